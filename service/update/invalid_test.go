package update

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"
)

// rejectsEdits checks that parse accepts a golden file, and rejects each edit of it with an error that contains the edit's key.
func rejectsEdits[T any](t *testing.T, file string, parse func([]byte) (T, error), edits map[string]func(*T)) {
	t.Helper()
	valid, err := os.ReadFile("testdata/" + file)
	must(t, err)
	for want, edit := range edits {
		v, err := parse(valid)
		must(t, err)
		edit(&v)
		b, err := canonical(v)
		must(t, err)
		if _, err := parse(b); !errors.Is(err, ErrFormat) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want a format error with %q", file, err, want)
		}
	}
}

func TestInvalidManifests(t *testing.T) {
	rejectsEdits(t, "manifest1.json", ParseManifest, map[string]func(*Manifest){
		"version 2":            func(m *Manifest) { m.FormatV = 2 },
		"for the product":      func(m *Manifest) { m.Product = "other" },
		"channel":              func(m *Manifest) { m.Channel = "two words" },
		"min_from":             func(m *Manifest) { m.MinFrom = m.Sequence + 1 },
		"invalid version":      func(m *Manifest) { m.Version = "" },
		"in this order":        func(m *Manifest) { m.Expires = m.Released.Add(-time.Second) },
		"has 0 files":          func(m *Manifest) { m.Files = m.Files[:0] },
		"two files":            func(m *Manifest) { m.Files = append(m.Files, m.Files[0]) },
		"data levels":          func(m *Manifest) { m.Formats.Writes = m.Formats.Reads[1] + 1 },
		"invalid requirements": func(m *Manifest) { m.Requires.RAM = -1 },
		"invalid requirement:": func(m *Manifest) { m.Requires.OSMin = []OSMin{{System: "linux", Version: "new"}} },
		"invalid file kind":    func(m *Manifest) { m.Files[0].Kind = "" },
		"invalid size":         func(m *Manifest) { m.Files[0].Size = maxFileSize + 1 },
		"0 encodings":          func(m *Manifest) { m.Files[0].Packings = []Packing{} },
		"the full file":        func(m *Manifest) { m.Files[0].Packings[0].From = Hash{1} },
		"the limit is":         func(m *Manifest) { m.Version = strings.Repeat("1", MaxManifest) },
	})
}

func TestInvalidKeySets(t *testing.T) {
	rejectsEdits(t, "keyset1.json", ParseKeySet, map[string]func(*KeySet){
		"version 2":            func(s *KeySet) { s.Version = 2 },
		"number 0":             func(s *KeySet) { s.Number = 0 },
		"has 0 keys":           func(s *KeySet) { s.Keys = s.Keys[:0] },
		"require 0 signatures": func(s *KeySet) { s.Threshold = 0 },
		"require 9 signatures": func(s *KeySet) { s.Threshold = 9 },
		"duplicate key":        func(s *KeySet) { s.Keys[1] = s.Keys[0] },
	})
}

func TestInvalidKeyFiles(t *testing.T) {
	rejectsEdits(t, "privatekey1.json", parseKeyFile, map[string]func(*keyFile){
		"version 2":    func(f *keyFile) { f.Version = 2 },
		"0 passes":     func(f *keyFile) { f.Time = 0 },
		"2097152 KiB":  func(f *keyFile) { f.Memory = 2 << 20 },
		"wrong length": func(f *keyFile) { f.Nonce = f.Nonce[1:] },
	})
	if _, err := testKey(1).Seal("short"); err == nil {
		t.Error("a short passphrase: got no error, want one")
	}
}

func TestInvalidStateIsNotSaved(t *testing.T) {
	m := newMaker(t)
	w := newMachine(t, m, 1)
	s := w.store()
	w.stage(s, m.release(2, one))
	for want, edit := range map[string]func(*State){
		"version 2":     func(s *State) { s.Version = 2 },
		"level 0":       func(s *State) { s.Level = 0 },
		"no program":    func(s *State) { s.Factory = nil },
		"previous slot": func(s *State) { s.Previous = s.Current },
		"trial slot":    func(s *State) { s.Trial.Slot = "other" },
		"tries":         func(s *State) { s.Trial.Tries = MaxTries + 1 },
		"reports":       func(s *State) { s.Reports = make([]Report, maxReports+1) },
	} {
		st := w.state(s)
		edit(&st)
		if _, err := st.marshal(); !errors.Is(err, ErrFormat) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a format error with %q", err, want)
		}
	}
}
