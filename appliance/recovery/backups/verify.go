package backups

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
	"tramxa/appliance/store/inventory"
)

// ErrDiffers means that a restored register differs from the one that was backed up.
var ErrDiffers = errors.New("restored register differs from the station's")

// VerifyOptions configure VerifyByRestore. KeyFile and Work are required.
type VerifyOptions struct {
	KeyFile  string
	Work     string // parent of the temporary folder "proof"
	Log      *slog.Logger
	Progress func(store.Progress)

	// FreeMemory, if not nil, makes room for a second register until undo is called.
	FreeMemory func(context.Context) (undo func())
}

// A VerifyResult is the result of VerifyByRestore.
type VerifyResult struct {
	Seq      journal.Seq
	State    store.State // of the register rebuilt from the backup's journal
	Compared bool        // State was compared with the state recorded in the backup
	// Items lists the items that a station restored from the backup would lack. The backup is
	// complete only if it is empty.
	Items inventory.Problems
}

// VerifyByRestore restores a backup into a temporary folder and opens it. It then deletes the
// checkpoints and view and rebuilds the register from the journal. Both registers must equal
// the one that was backed up. The backup is not modified.
func VerifyByRestore(ctx context.Context, c Backup, o VerifyOptions) (p VerifyResult, err error) {
	if o.Progress == nil {
		o.Progress = func(store.Progress) {}
	}
	dir := filepath.Join(o.Work, "proof")
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(o.Work, 0o700)); err != nil {
		return p, err
	}
	if err := checkRestoreSpace(o.Work, c.Size()); err != nil {
		return p, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if o.FreeMemory != nil {
		undo := o.FreeMemory(ctx)
		defer undo()
	}
	so := store.Options{Dir: dir, KeyFile: o.KeyFile, Log: o.Log, Reserve: 1, Ballast: -1, Progress: o.Progress}
	src, from := c.FS()
	m, err := store.RestoreFrom(ctx, src, from, so)
	if err != nil {
		return p, err
	}
	_, restored, err := stateOf(ctx, so, &p.Items)
	if err != nil {
		return p, err
	}
	for _, name := range []string{"view", "checkpoints", "clean.json"} {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return p, err
		}
	}
	if p.Seq, p.State, err = stateOf(ctx, so, nil); err != nil {
		return p, err
	}
	switch {
	case p.Seq != m.Seq:
		return p, fmt.Errorf("%w: the restored journal ends at record %d, but the manifest says %d", ErrDiffers, p.Seq, m.Seq)
	case p.State != restored:
		return p, fmt.Errorf("%w: the backup's checkpoint does not match its journal", ErrDiffers)
	}
	p.Compared, err = c.Matches(p.State)
	return p, err
}

// Matches compares a restored register's fingerprint with the one recorded in the backup, and returns
// ErrDiffers if they differ. It returns false and nil if none was recorded or the data levels differ.
func (c Backup) Matches(restored store.State) (bool, error) {
	if c.State.Fold != restored.Fold {
		return false, nil
	}
	if c.State != restored {
		return false, fmt.Errorf("%w: got %d rows with hash %x, but the backup recorded %d rows with hash %x", ErrDiffers, restored.Rows, restored.Hash[:8], c.State.Rows, c.State.Hash[:8])
	}
	return true, nil
}

// errNoRestoreSpace is an ErrNoSpace caused by the disk that holds the test restore, not by the target.
var errNoRestoreSpace = fmt.Errorf("%w", ErrNoSpace)

// checkRestoreSpace checks that dir has space to restore a backup of the given size and build its view.
func checkRestoreSpace(dir string, size int64) error {
	const factor, beside = 6, 128 << 20
	free, err := vfs.OS.Free(dir)
	if err != nil {
		return fmt.Errorf("get free disk space: %w", err)
	}
	if need := uint64(size)*factor + beside; free < need {
		return fmt.Errorf("%w: a test restore needs %d MiB and %d MiB are free", errNoRestoreSpace, need>>20, free>>20)
	}
	return nil
}

// stateOf opens a station, returns its register's fingerprint and closes it. If items is not nil, it
// also checks the inventory.
func stateOf(ctx context.Context, o store.Options, items *inventory.Problems) (journal.Seq, store.State, error) {
	s, err := store.Open(ctx, o)
	if err != nil {
		return 0, store.State{}, err
	}
	seq, state, err := s.State(ctx)
	if err == nil && items != nil {
		*items, err = s.CheckItems(ctx)
	}
	return seq, state, errors.Join(err, s.Close())
}
