package store_test

import (
	"context"
	"testing"

	"tramxa/appliance/store"
)

// again calls do, and retries once after the rebuild if it found the view damaged.
func again(t *testing.T, s *store.Store, do func() error) {
	t.Helper()
	for range 3 {
		if err := do(); err == nil {
			return
		}
		if err := s.CheckHealth(bounded(t)); err != nil { // the writer mends before it answers
			t.Fatal(err)
		}
	}
	if err := do(); err != nil {
		t.Fatalf("not mended: %v", err)
	}
}

// stateOf returns the register's state, retrying after a rebuild.
func stateOf(t *testing.T, s *store.Store) (st store.State) {
	t.Helper()
	again(t, s, func() (err error) { _, st, err = s.State(context.Background()); return err })
	return st
}
