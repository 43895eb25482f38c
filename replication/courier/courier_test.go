package courier

import (
	"bytes"
	"encoding/hex"
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"

	"tramxa/appliance/journal"
)

var secret = journal.Secret{1, 2, 3}

func file(t testing.TB) ([]byte, []Chunk) {
	t.Helper()
	var b bytes.Buffer
	w, err := NewWriter(&b, Header{ToHub, 7, 1}, secret)
	if err != nil {
		t.Fatal(err)
	}
	pieces := []Chunk{{Hello, []byte("hello")}, {Batch, bytes.Repeat([]byte("batch"), 100)}, {Batch, []byte{}}}
	for _, p := range pieces {
		if err := w.Put(p.Kind, p.Bytes); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes(), pieces
}

// TestReadRejectsDamagedFiles covers truncation, flipped bits, mixed files and another
// station's secret.
func TestReadRejectsDamagedFiles(t *testing.T) {
	f, want := file(t)
	got, err := Read(f, secret)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("%v, %v", got, err)
	}
	for i := range f {
		if got, err := Read(f[:i], secret); err == nil || got != nil {
			t.Fatalf("cut at %d: %v", i, err)
		}
		for bit := range 8 {
			f[i] ^= 1 << bit
			if got, err := Read(f, secret); err == nil || got != nil {
				t.Fatalf("bit %d of byte %d is flipped, and nobody sees it", bit, i)
			}
			f[i] ^= 1 << bit
		}
	}
	for _, bad := range [][]byte{nil, []byte("TX"), []byte("một bức ảnh"), append(bytes.Clone(f), 0)} {
		if _, err := Read(bad, secret); err == nil {
			t.Errorf("%.10q is taken", bad)
		}
	}
	if _, err := Read(f, journal.Secret{9}); !errors.Is(err, ErrAltered) {
		t.Errorf("with another station's secret: %v", err)
	}
	newer := bytes.Clone(f)
	newer[len(magic)]++
	if _, err := Read(newer, secret); !errors.Is(err, ErrNewer) {
		t.Errorf("of a later version: %v", err)
	}
	other, _ := file(t)
	if _, err := Read(append(bytes.Clone(f[:headSize]), other[headSize:]...), secret); !errors.Is(err, ErrAltered) {
		t.Errorf("pieces of another file: %v", err)
	}
	if bytes.Contains(f, []byte("batch")) {
		t.Error("the file can be read")
	}
}

// TestOldFilesAreRead checks that version 1 stays readable, since a file may be imported a year later.
func TestOldFilesAreRead(t *testing.T) {
	text, err := os.ReadFile("testdata/v1.hex")
	if err != nil {
		t.Fatal(err)
	}
	b, err := hex.DecodeString(strings.TrimSpace(string(text)))
	if err != nil {
		t.Fatal(err)
	}
	_, want := file(t)
	if got, err := Read(b, secret); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%v, %v", got, err)
	}
}

func FuzzRead(f *testing.F) {
	b, _ := file(f)
	f.Add(b)
	f.Fuzz(func(t *testing.T, b []byte) {
		if pieces, err := Read(b, secret); err != nil && pieces != nil {
			t.Fatal("an error, and pieces all the same")
		}
	})
}
