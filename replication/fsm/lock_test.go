package fsm_test

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"tramxa/replication/fsm"
)

// TestLockExcludesEarlierReleases checks both directions against badger's lock, which releases up to 0.5.0 take.
func TestLockExcludesEarlierReleases(t *testing.T) {
	dir := t.TempDir()
	earlier := badger.DefaultOptions(filepath.Join(dir, "state-1")).WithLogger(nil).WithValueLogFileSize(16 << 20)
	m := open(t, dir)
	if db, err := badger.OpenManaged(earlier); err == nil {
		db.Close()
		t.Fatal("badger on an open state: got no error, want a refusal")
	}
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	db, err := badger.OpenManaged(earlier)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := fsm.Open(options(dir)); !errors.Is(err, fsm.ErrInUse) {
		t.Errorf("Open while badger has the state: got %v, want ErrInUse", err)
	}
}
