package main

import (
	"context"
	"strconv"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/store"
	"tramxa/service/update"
)

// TestDataLevelCoversEntryKinds checks that a released data level gets no new entry kind and
// that no kind is above the newest level. Rollback depends on both. See 'go doc
// ./service/update'.
func TestDataLevelCoversEntryKinds(t *testing.T) {
	t.Parallel()
	// lastKind[n-1] is the highest kind of released level n. A release appends its level.
	lastKind := []population.Kind{25, 42, 42, 42, 49, 51, 54, 54}
	f := update.ThisFormats
	if f.Reads[1] != register.FoldVersion || f.Writes > f.Reads[1] || f.Reads[1] > len(lastKind)+1 || population.Version != 1 {
		t.Errorf("formats %+v do not match fold version %d, entry version %d and %d released levels", f, register.FoldVersion, population.Version, len(lastKind))
	}
	for _, k := range population.Kinds() {
		want := 1
		for _, last := range lastKind {
			if k > last {
				want++
			}
		}
		if k.Level() != want || want > f.Reads[1] {
			t.Errorf("kind %s has level %d, want %d; this source reads up to level %d", k, k.Level(), want, f.Reads[1])
		}
	}
}

// cmdKinds checks that a stopped station's journal has every entry kind that a data level
// introduced: kinds LEVEL DIR KEYFILE.
func cmdKinds(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: kinds LEVEL DIR KEYFILE")
	}
	level, err := strconv.Atoi(args[0])
	ts.Check(err)
	ctx := context.Background()
	s, err := store.Open(ctx, store.Options{Dir: ts.MkAbs(args[1]), KeyFile: ts.MkAbs(args[2])})
	ts.Check(err)
	defer func() { ts.Check(s.Close()) }()
	stored := make(map[population.Kind]bool)
	ts.Check(s.Journal(journal.LaneRegister).Read(ctx, 1, func(r journal.Record) error {
		e, err := journal.ParseEnvelope(r.Head)
		stored[population.Kind(e.Kind)] = true
		return err
	}))
	for _, k := range population.Kinds() {
		if k.Level() == level && !stored[k] {
			ts.Fatalf("got no entry of kind %s, want every kind of level %d", k, level)
		}
	}
}
