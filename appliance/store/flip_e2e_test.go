//go:build e2e || race

package store_test

import (
	"os"
	"testing"

	"tramxa/appliance/store"
)

// TestNoCommandRunsOnDamagedView blocks the writer until both a command and a damage report are
// pending. The view must be rebuilt first.
//
//ci:race
func TestNoCommandRunsOnDamagedView(t *testing.T) {
	from, _ := template(t)
	for n := range 6 { // select would pick one at random
		if heals := decidedOnBad(t, from); heals == 0 {
			t.Errorf("station %d: a command is decided on a view that was found damaged", n)
		}
	}
}

// decidedOnBad destroys the view of a copy of the station in from while the writer is blocked,
// and returns the number of rebuilds before the queued command ran.
func decidedOnBad(t *testing.T, from string) (heals int) {
	t.Helper()
	root := quickDir(t)
	if err := os.CopyFS(root, os.DirFS(from)); err != nil {
		t.Fatal(err)
	}
	o := inRoot(root)
	s := open(t, o)
	ctx := bounded(t)
	release := holdWriter(t, ctx, s)
	destroy(t, o)
	if _, err := s.Verify(ctx, nil); err == nil {
		t.Error("a destroyed view is proven whole")
	}
	decided := make(chan error, 1)
	go func() {
		_, err := s.Update(ctx, func(tx *store.Tx) error {
			heals = int(s.Status().Rebuilds)
			return content(tx, 1, flipCommands+1)
		})
		decided <- err
	}()
	waitQueued(t, ctx, s, 1, decided)
	release()
	if err := <-decided; err != nil {
		t.Error(err)
	}
	closeStore(t, s)
	return heals
}
