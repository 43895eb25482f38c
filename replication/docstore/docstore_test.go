package docstore_test

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

const (
	words  docstore.Collection[string]          = "word"
	guests docstore.Collection[map[string]bool] = "words"
)

// retryUnknown retries do while its outcome is unknown.
func retryUnknown(do func() error) error {
	for {
		if err := do(); !errors.Is(err, hub.ErrUnknownOutcome) {
			return err
		}
	}
}

func TestDocumentStore(t *testing.T) {
	w := replicationtest.New(t, replicationtest.Options{Stations: 1})
	for _, n := range w.Nodes {
		w.WaitStatus(n, "the desk", func(s hub.Status) bool { return s.Fold >= fsm.DocumentsFold })
	}
	h := w.Follower().Hub()
	write := func(edits ...docstore.Edit) error {
		defer w.WaitConverged(replicationtest.Timeout)
		return retryUnknown(func() error { return docstore.Write(t.Context(), h, edits...) })
	}
	keys := func(r docstore.Range) (keys []string) {
		if err := h.View(func(v *fsm.View) error {
			list, err := words.List(v, r)
			for _, d := range list {
				keys = append(keys, d.Key)
			}
			return err
		}); err != nil {
			t.Fatal(err)
		}
		return keys
	}

	t.Run("writers on all nodes lose nothing", func(t *testing.T) {
		var all sync.WaitGroup
		for _, n := range w.Nodes {
			all.Go(func() {
				for _, name := range []string{"a", "b", "c"} {
					if err := retryUnknown(func() error { return docstore.Change(t.Context(), n.Hub(), invite(n.ID+name)) }); err != nil {
						t.Error(err)
					}
				}
			})
		}
		all.Wait()
		w.WaitConverged(replicationtest.Timeout)
		if d, err := guests.Read(h, "list"); err != nil || len(d.Value) != 9 {
			t.Errorf("%v, %v; want nine", d.Value, err)
		}
	})
	t.Run("ranges", func(t *testing.T) {
		if err := write(words.Set("a1", "x"), words.Set("a2", "x"), words.Set("ơ", "x")); err != nil {
			t.Fatal(err)
		}
		for r, want := range map[docstore.Range][]string{
			{}:                            {"a1", "a2", "ơ"},
			{Backward: true, Limit: 2}:    {"ơ", "a2"},
			{Prefix: "a", Backward: true}: {"a2", "a1"},
			{From: "a2"}:                  {"a2", "ơ"},
			{From: "a2", Backward: true}:  {"a2", "a1"},
		} {
			if got := keys(r); !slices.Equal(got, want) {
				t.Errorf("%+v: %v, want %v", r, got, want)
			}
		}
	})
	t.Run("all or nothing", func(t *testing.T) {
		err := write(words.Set("new", "x"), words.Put(docstore.Doc[string]{Key: "a1", Value: "y"}))
		if !errors.Is(err, docstore.ErrStale) || keys(docstore.Range{Prefix: "new"}) != nil {
			t.Errorf("%v, and the shelf has %v", err, keys(docstore.Range{}))
		}
	})
	t.Run("what nodes cannot read stops none", func(t *testing.T) {
		for _, e := range []docstore.Edit{words.Set(strings.Repeat("k", 300), "x"), words.Set("k", strings.Repeat("x", fsm.MaxDocument))} {
			if err := write(e); !errors.Is(err, hub.ErrRefused) {
				t.Errorf("%v, want a refusal", err)
			}
		}
	})
	w.Check()
}

func invite(name string) func(*fsm.View) ([]docstore.Edit, error) {
	return func(v *fsm.View) ([]docstore.Edit, error) {
		d, err := guests.Get(v, "list")
		if !d.Found() {
			d.Value = make(map[string]bool)
		}
		d.Value[name] = true
		return []docstore.Edit{guests.Put(d)}, err
	}
}
