package phones_test

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
)

var (
	update = flag.Bool("update", false, "rewrite golden files")

	key  = []byte("thirty-two bytes of a test's key")
	when = time.Date(2026, 12, 20, 8, 0, 0, 0, time.UTC)
	one  = slip.Key{Area: population.NewID(7, 3), Month: population.MonthPeriod(2026, 12)}
)

const goldenName = "01020300000000000000000000000000.txd"

// example returns a Phone with every field set.
func example() phones.Phone {
	box := make([]byte, 16)
	copy(box, []byte{1, 2, 3})
	return phones.Phone{Version: 1, Box: box, Number: 2, User: 3, Health: true, By: 1, Invited: when, Until: 20814, Code: "7KQ2-M0DX-9PAB-EHT4", Waits: true, Closed: true, Shut: true,
		Heard: when, App: "a1b2", Up: 7, Got: 1766200000, Down: 1766200001, Wants: true, Book: phones.SentBook{At: when, Month: one.Month, Sum: "aa"}, Told: "bb",
		Slips: []phones.Slip{{Area: one.Area, Month: one.Month, Letter: 7, Last: 9, Known: 11, Done: true, Note: "Nhà số 9 đi vắng", Refs: []string{"a"}, Moved: []phones.Moved{{Ref: "b", Month: one.Month.Next()}}}},
		Late:  []phones.PendingRow{{Area: one.Area, Month: one.Month, Row: phonemsg.Row{Ref: "c", N: 8, Table: 1, Values: map[string][]string{"ho": {"12"}}}, Why: phones.SlipClosed, At: when}}}
}

func open(t *testing.T, dir string) *phones.Store {
	t.Helper()
	p, err := phones.Open(dir, key)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestChangesPersist(t *testing.T) {
	dir := t.TempDir()
	p := open(t, dir)
	if err := p.Add(example()); err != nil {
		t.Fatal(err)
	}
	id := example().ID()
	refused := errors.New("no")
	if _, err := p.Update(id, func(f *phones.Phone) error { f.User = 99; return refused }); !errors.Is(err, refused) {
		t.Error(err)
	}
	changed, err := p.Update(id, func(f *phones.Phone) error {
		if _, ok := f.RemovePending("c"); !ok {
			t.Error("the row that came late is not on the list")
		}
		s := f.Slip(one)
		s.Last = 12
		f.SetSlip(s)
		return nil
	})
	if err != nil || len(changed.Slips) != 1 || changed.Slips[0].Last != 12 || len(changed.Late) != 0 || changed.User != 3 {
		t.Fatalf("%+v, %v", changed, err)
	}
	if err := errors.Join(p.MarkProcessed(5), p.MarkProcessed(4), p.AddRejected(phones.RejectedMessage{At: when, Why: "strange"})); err != nil {
		t.Fatal(err)
	}
	again := open(t, dir)
	if got, _ := again.Get(id); !reflect.DeepEqual(got, changed) {
		t.Errorf("%+v", got)
	}
	if post := again.Mailbox(); post.After != 5 || len(post.Odd) != 1 || !reflect.DeepEqual(post, p.Mailbox()) {
		t.Errorf("%+v", post)
	}
}

// TestGolden pins the file format that deployed stations use.
func TestGolden(t *testing.T) {
	t.Run("first", func(t *testing.T) { testGolden(t, "v1_", example()) })
	t.Run("retiring", func(t *testing.T) {
		p := example()
		p.Replaces = true
		p.Retiring = true
		p.SentSince = true
		testGolden(t, "v1_retiring_", p)
	})
}

func testGolden(t *testing.T, prefix string, want phones.Phone) {
	golden := filepath.Join("testdata", prefix+goldenName)
	dir := t.TempDir()
	if *update {
		err := open(t, dir).Add(want)
		if err == nil {
			err = os.Rename(filepath.Join(dir, phones.Dir, goldenName), golden)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	b, err := os.ReadFile(golden)
	if err == nil {
		err = errors.Join(os.MkdirAll(filepath.Join(dir, phones.Dir), 0o700), os.WriteFile(filepath.Join(dir, phones.Dir, goldenName), b, 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(b), "7KQ2") {
		t.Error("the file is not sealed")
	}
	if got, _ := open(t, dir).Get(want.ID()); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestOpenSkipsDamagedFile(t *testing.T) {
	dir := t.TempDir()
	p := open(t, dir)
	other := example()
	other.Box = append([]byte{9}, other.Box[1:]...)
	if err := errors.Join(p.Add(example()), p.Add(other)); err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(dir, phones.Dir, goldenName)
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	b[len(b)/2] ^= 1
	if err := errors.Join(os.WriteFile(name, b, 0o600), os.WriteFile(name+vfs.TempSuffix, b[:9], 0o600)); err != nil {
		t.Fatal(err)
	}
	p, err = phones.Open(dir, key)
	if !errors.Is(err, phones.ErrDamaged) || len(p.List()) != 1 {
		t.Errorf("%v", err)
	}
}
