package docstore_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"tramxa/replication/docstore"
)

func TestFile(t *testing.T) {
	const notes, counter = docstore.Collection[string]("note"), docstore.Collection[int]("notes")
	name := filepath.Join(t.TempDir(), "documents.db")
	f, err := docstore.OpenFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if err := docstore.Write(t.Context(), f, notes.Set("a1", "x"), notes.Set("a2", "x"), notes.Set("ơ", "the marked body")); err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			err := docstore.Update(t.Context(), f, func(v docstore.Reader) ([]docstore.Edit, error) {
				d, err := counter.Get(v, "n")
				d.Value++
				return []docstore.Edit{counter.Put(d)}, err
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if err := docstore.Write(t.Context(), f, notes.Set("new", "x"), notes.Put(docstore.Doc[string]{Key: "a1"})); !errors.Is(err, docstore.ErrStale) {
		t.Errorf("write with an old version: %v, want ErrStale", err)
	}
	reopen := func(change func([]byte) []byte) (err error) {
		data, err := os.ReadFile(name)
		if err := errors.Join(err, f.Close(), os.WriteFile(name, change(data), 0o600)); err != nil {
			t.Fatal(err)
		}
		f, err = docstore.OpenFile(name)
		return err
	}
	if err := reopen(bytes.Clone); err != nil {
		t.Fatal(err)
	}
	if d, err := counter.Read(f, "n"); d.Value != 8 || err != nil {
		t.Errorf("counter = %d, %v; want 8", d.Value, err)
	}
	for r, want := range map[docstore.Range][]string{
		{}:                            {"a1", "a2", "ơ"},
		{Backward: true, Limit: 2}:    {"ơ", "a2"},
		{Prefix: "a", Backward: true}: {"a2", "a1"},
		{From: "a2"}:                  {"a2", "ơ"},
		{From: "a2", Backward: true}:  {"a2", "a1"},
		{From: "b", Backward: true}:   {"a2", "a1"},
	} {
		var got []string
		err := f.ViewDocuments(func(v docstore.Reader) error {
			list, err := notes.List(v, r)
			for _, d := range list {
				got = append(got, d.Key)
			}
			return err
		})
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%+v: %v, %v; want %v", r, got, err, want)
		}
	}

	if err := reopen(func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("marked"), []byte("marred")) }); err != nil {
		t.Fatal(err)
	}
	if _, err := notes.Read(f, "ơ"); !errors.Is(err, docstore.ErrDamaged) {
		t.Errorf("altered document: %v, want ErrDamaged", err)
	}
	if err := reopen(func(b []byte) []byte { return bytes.Repeat([]byte{7}, len(b)) }); !errors.Is(err, docstore.ErrDamaged) {
		t.Errorf("overwritten file: %v, want ErrDamaged", err)
	}
}

// A file that is cut anywhere either has all its documents, or is refused before bbolt reads beyond its end.
func TestTruncatedFile(t *testing.T) {
	const notes = docstore.Collection[string]("note")
	name, body := filepath.Join(t.TempDir(), "documents.db"), strings.Repeat("x", 70_000)
	f, err := docstore.OpenFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(docstore.Write(t.Context(), f, notes.Set("a", body)), f.Close()); err != nil {
		t.Fatal(err)
	}
	whole, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	for size := 0; size <= len(whole); size += 6000 {
		cut := filepath.Join(t.TempDir(), "documents.db")
		if err := os.WriteFile(cut, whole[:size], 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := docstore.OpenFile(cut)
		if err != nil {
			if !errors.Is(err, docstore.ErrDamaged) || !strings.Contains(err.Error(), "truncated") {
				t.Errorf("%d bytes: got %v, want ErrDamaged for a truncated file", size, err)
			}
			continue
		}
		if d, err := notes.Read(f, "a"); errors.Join(err, f.Close()) != nil || d.Value != body {
			t.Errorf("%d bytes: got a note of %d bytes, %v; want %d", size, len(d.Value), err, len(body))
		}
	}
}
