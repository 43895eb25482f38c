package facts_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/synthetic/muddletest"
)

func encode(f *facts.Facts) []byte {
	var b bytes.Buffer
	must(0, facts.Write(&b, f, journal.Hash{1, 2, 3}))
	return b.Bytes()
}

func TestReadRejectsAnyDamage(t *testing.T) {
	t.Parallel()
	b, _ := muddled(t, 5, 2, 1)
	f := must(facts.Of(b.view()))
	file := encode(f)
	got, chain, err := facts.Read(bytes.NewReader(file), int64(len(file)))
	if err != nil || !got.Equal(f) || chain != (journal.Hash{1, 2, 3}) || f.Size() != int64(len(file)) {
		t.Fatalf("the facts did not survive a file: %v", err)
	}
	for i := range file {
		flipped := bytes.Clone(file)
		flipped[i] ^= 1 << (i % 8)
		for _, damaged := range [][]byte{flipped, file[:i]} {
			if _, _, err := facts.Read(bytes.NewReader(damaged), int64(len(damaged))); !errors.Is(err, facts.ErrFile) {
				t.Fatalf("damage at byte %d of %d: got %v, want ErrFile", i, len(file), err)
			}
		}
	}
}

// TestVersionIdentifiesTheFacts fails when the rows or their meaning change. Stations and hubs would go on
// using the facts that they stored, so raise Version, and then update the checksum here.
func TestVersionIdentifiesTheFacts(t *testing.T) {
	t.Parallel()
	b, _ := muddled(t, 6, 30, 24)
	f := must(facts.Of(b.view()))
	rows := fmt.Appendf(nil, "%+v", []any{f.Recorded, f.Persons, f.Households, f.Areas, f.Details, f.Residents, f.Visitors, slices.Concat(f.Events...), f.Size(), f.Revised(300, muddletest.Start+9, true)})
	got := fmt.Sprintf("version %d, checksum %08x", facts.Version, crc32.ChecksumIEEE(rows))
	if want := "version 8, checksum 63dc2060"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// FuzzRead corrects the checksum, so that the input reaches the validation.
func FuzzRead(f *testing.F) {
	b, _ := muddled(f, 5, 2, 1)
	f.Add(encode(must(facts.Of(b.view()))))
	f.Fuzz(func(t *testing.T, file []byte) {
		if n := len(file) - crc32.Size; n >= 0 {
			file = binary.NativeEndian.AppendUint32(file[:n:n], crc32.Checksum(file[:n], crc32.MakeTable(crc32.Castagnoli)))
		}
		got, _, err := facts.Read(bytes.NewReader(file), int64(len(file)))
		if err != nil {
			return
		}
		if got.Size() > int64(len(file)) {
			t.Errorf("a file of %d bytes gave %d bytes of facts", len(file), got.Size())
		}
		for run := range got.Residents.Overlapping(0, facts.Open-1) {
			for _, s := range run {
				_, _, _ = got.Persons[s.Person], got.Households[s.Household], got.Areas[s.Area]
			}
		}
		for e := range got.During(0, facts.Open).All() {
			_, _, _ = got.Persons[e.Mother], got.Details[e.Detail], got.Areas[e.FromArea]
		}
		got.Revised(0, muddletest.Start, true)
	})
}
