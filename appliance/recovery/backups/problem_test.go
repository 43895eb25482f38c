package backups

import (
	"errors"
	"syscall"
	"testing"
)

// A larger USB drive does not help when the station's own disk cannot hold a test restore.
func TestProblemOfTellsWhichDiskIsFull(t *testing.T) {
	target := Target{Dir: t.TempDir(), Kind: USB}
	restore := checkRestoreSpace(target.Dir, 1<<56)
	if !errors.Is(restore, ErrNoSpace) {
		t.Fatalf("checkRestoreSpace = %v, want ErrNoSpace", restore)
	}
	for err, want := range map[error]Problem{restore: NotTestRestored, ErrNoSpace: NoSpace, syscall.ENOSPC: NoSpace} {
		if got := problemOf(err, target); got != want {
			t.Errorf("problemOf(%v) = %q, want %q", err, got, want)
		}
	}
}
