package aesgcm

import (
	"bytes"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"io"
	"slices"
	"testing"
	"testing/iotest"
)

var errDamaged = errors.New("damaged")

func newCipher(t testing.TB, prefixed bool) *ChunkCipher {
	aead, err := NewDerived([]byte("secret"), []byte("salt"), "test")
	if err != nil {
		t.Fatal(err)
	}
	return &ChunkCipher{AEAD: aead, Data: []byte("header"), Prefixed: prefixed}
}

func encrypt(t testing.TB, prefixed bool, plain []byte) []byte {
	var b bytes.Buffer
	w := NewWriter(&b, newCipher(t, prefixed))
	if _, err := w.Write(plain); errors.Join(err, w.Close()) != nil {
		t.Fatal("cannot encrypt")
	}
	return b.Bytes()
}

func TestNonces(t *testing.T) {
	for _, tt := range []struct {
		offset int
		last   bool
		want   string
	}{
		{0, false, "000000000000010200000000"}, // checkpoint
		{0, true, "000000000000010200000001"},
		{3, false, "000000000000000000010200"}, // hub backup
		{3, true, "000000000000000000010201"},
		{4, false, "000000000000000000000102"}, // courier file
	} {
		c := ChunkCipher{CounterOffset: tt.offset, n: 0x0102}
		if got := hex.EncodeToString(c.nextNonce(tt.last)); got != tt.want || c.n != 0x0103 {
			t.Errorf("offset %d, last %t: nonce = %s, want %s", tt.offset, tt.last, got, tt.want)
		}
	}
}

func TestStream(t *testing.T) {
	for prefixed, step := range map[bool]int{false: ChunkSize + Overhead, true: 4 + ChunkSize + Overhead} {
		decrypt := func(r io.Reader) ([]byte, error) { return io.ReadAll(NewReader(r, newCipher(t, prefixed), errDamaged)) }
		for _, size := range []int{0, 1, ChunkSize - 1, ChunkSize, ChunkSize + 1, 3 * ChunkSize} {
			plain := make([]byte, size)
			rand.Read(plain)
			file := encrypt(t, prefixed, plain)
			if got, err := decrypt(iotest.HalfReader(bytes.NewReader(file))); err != nil || !bytes.Equal(got, plain) {
				t.Errorf("prefixed %t, size %d: read %d bytes, %v", prefixed, size, len(got), err)
			}
			flipped := slices.Clone(file)
			flipped[len(file)/2] ^= 1
			bad := [][]byte{nil, flipped, file[:len(file)-1]}
			if size == 3*ChunkSize {
				bad = append(bad, file[:2*step], slices.Concat(file[step:2*step], file[:step], file[2*step:]))
			}
			for i, b := range bad {
				if got, err := decrypt(bytes.NewReader(b)); !errors.Is(err, errDamaged) || !bytes.HasPrefix(plain, got) {
					t.Errorf("prefixed %t, size %d, damage %d: read %d bytes, %v", prefixed, size, i, len(got), err)
				}
			}
			// Only a prefixed stream may be followed by other data, which stays unread.
			r := bytes.NewReader(append(file, "end"...))
			if _, err := decrypt(r); prefixed && (err != nil || r.Len() != 3) || !prefixed && !errors.Is(err, errDamaged) {
				t.Errorf("prefixed %t, size %d, trailer: %d bytes unread, %v", prefixed, size, r.Len(), err)
			}
		}
		if _, err := decrypt(iotest.ErrReader(io.ErrClosedPipe)); err != io.ErrClosedPipe {
			t.Errorf("prefixed %t: read error = %v, want it unchanged", prefixed, err)
		}
	}
}

func FuzzReader(f *testing.F) {
	for _, prefixed := range []bool{false, true} {
		f.Add(encrypt(f, prefixed, []byte("plain")), prefixed)
	}
	f.Fuzz(func(t *testing.T, file []byte, prefixed bool) {
		got, err := io.ReadAll(NewReader(bytes.NewReader(file), newCipher(t, prefixed), errDamaged))
		if err == nil && string(got) != "plain" || err != nil && !errors.Is(err, errDamaged) {
			t.Errorf("read %q, %v", got, err)
		}
	})
}

func TestKeyWrap(t *testing.T) {
	w, err := NewKeyWrap(Cost{Time: 1, Memory: 8}, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	b, err := w.Seal("code", []byte("keys"), []byte("header"))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := w.Open("code", b, []byte("header")); string(got) != "keys" {
		t.Errorf("Open = %q, %v", got, err)
	}
	if _, err := w.Open("other", b, []byte("header")); err == nil {
		t.Error("Open accepted another code")
	}
	if _, err := w.Open("code", b, []byte("other")); err == nil {
		t.Error("Open accepted another header")
	}
	for _, w.Cost = range []Cost{{0, 8}, {17, 8}, {1, 7}, {1, 256<<10 + 1}} {
		if _, err := w.Seal("code", nil, nil); err == nil {
			t.Errorf("Seal accepted cost %v", w.Cost)
		}
	}
}
