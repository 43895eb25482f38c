package hubbackup

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/stall"
	"tramxa/appliance/lib/vfs"
	"tramxa/replication/fsm"
)

// Errors of Create, Verify and Restore.
var (
	// ErrMismatch means that the restored state differs from the one in the manifest.
	ErrMismatch = errors.New("the restored state differs from the hub's")
	// ErrNoSpace means that the operation would nearly fill a disk.
	ErrNoSpace = errors.New("not enough disk space")
)

// Verify restores the backup into a temporary directory under work and compares the result with
// the manifest. It does not modify the backup. Errors include ErrMismatch, ErrDamaged,
// ErrNoSpace, fsm.ErrNewer and ctx.Err().
func (c *Backup) Verify(ctx context.Context, work string, log *slog.Logger) error {
	return c.verify(ctx, work, log, vfs.OS.Free)
}

// ReadBack reads and authenticates the whole file. Unlike Verify it needs no disk space, and it suffices
// for a backup that Create has verified. Errors include ErrDamaged.
// It calls progress after each piece.
func (c *Backup) ReadBack(progress func()) error {
	from, err := c.snapshot()
	if err != nil {
		return err
	}
	defer from.Close()
	_, err = io.Copy(io.Discard, stall.Reader(from, progress))
	return err
}

func (c *Backup) verify(ctx context.Context, work string, log *slog.Logger, free freeSpace) (err error) {
	dir := filepath.Join(work, "proof")
	if err := errors.Join(os.RemoveAll(dir), vfs.OS.MkdirAll(work, 0o700)); err != nil {
		return err
	}
	if err := checkSpace(work, c.size, free); err != nil {
		return fmt.Errorf("verify the backup by restoring it: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	from, err := c.snapshot()
	if err != nil {
		return err
	}
	defer from.Close()
	restored := false
	err = fsm.TrialRestore(fsm.Options{Dir: dir, BlockCache: 8 << 20, IndexCache: 8 << 20, ValueLogFile: 16 << 20, Log: log},
		&spaceCheckReader{Reader: from, ctx: ctx, dir: work, free: free}, func(v *fsm.View) error {
			restored = true
			return c.checkState(ctx, v)
		})
	switch {
	case err == nil, restored, errors.Is(err, ErrNoSpace), errors.Is(err, fsm.ErrNewer): // these errors do not mean that the file is damaged
		return err
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, fsm.ErrSnapshot) && !errors.Is(err, errSpaceUnknown):
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	// The cause is not wrapped, because callers take fsm.ErrDamaged to describe the node's own state.
	return hint.New(fmt.Sprintf("cannot test the backup in %s: %v", work, err), "the backup may be intact; check the disk of that folder, and try again")
}

// A freeSpace returns the free bytes on the disk of dir. Tests replace vfs.FS.Free with it.
type freeSpace func(dir string) (uint64, error)

// verifyReserve is the disk space that Verify leaves free. It uses the hub's data disk, and the
// hub stops if that fills up.
const verifyReserve = 256 << 20

// verifyCheckBytes is how much of a backup is read between disk space checks. It expands several times.
const verifyCheckBytes = 1 << 20

// errSpaceUnknown marks an error of a spaceCheckReader that says nothing about the backup.
var errSpaceUnknown = errors.New("cannot check free disk space")

// spaceCheckReader fails when ctx is done or the disk of dir has less than verifyReserve free.
type spaceCheckReader struct {
	io.Reader
	ctx  context.Context
	dir  string
	free freeSpace
	left int // bytes until the next check
}

func (r *spaceCheckReader) Read(p []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	if r.left <= 0 {
		free, err := r.free(r.dir)
		if err != nil {
			return 0, fmt.Errorf("%w: %w", errSpaceUnknown, err)
		}
		if free < verifyReserve {
			return 0, hint.Wrap(fmt.Errorf("%w: %d MiB are free in %s, %d MiB must stay free", ErrNoSpace, free>>20, r.dir, verifyReserve>>20), "free some space there")
		}
		r.left = verifyCheckBytes
	}
	n, err := r.Reader.Read(p)
	r.left -= n
	return n, err
}

func (c *Backup) checkState(ctx context.Context, v *fsm.View) error {
	m := c.Manifest
	hash, err := v.HashWithCheck(ctx.Err)
	if err != nil {
		return err
	}
	incarnation, err := v.Incarnation()
	if err != nil {
		return err
	}
	switch at := v.Applied(); {
	case hash != m.StateHash():
		return fmt.Errorf("%w: the state hash is %x, but the manifest has %s", ErrMismatch, hash[:8], m.State[:16])
	case at.Index != m.Index || at.Term != m.Term:
		return fmt.Errorf("%w: the restored raft index is %d, but the manifest has %d", ErrMismatch, at.Index, m.Index)
	case hex.EncodeToString(incarnation[:]) != m.Incarnation:
		return fmt.Errorf("%w: the hub's incarnation ID does not match the manifest", ErrMismatch)
	}
	return nil
}

// checkSpace checks that dir has space to restore a backup of the given size as a snapshot and
// a database.
func checkSpace(dir string, size int64, ask freeSpace) error {
	const factor = 3
	free, err := ask(dir)
	if err != nil {
		return fmt.Errorf("check free disk space: %w", err)
	}
	if need := uint64(size)*factor + verifyReserve; free < need {
		return fmt.Errorf("%w: %d MiB are needed in %s and %d MiB are free", ErrNoSpace, need>>20, dir, free>>20)
	}
	return nil
}
