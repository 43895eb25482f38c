package backups

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
)

// verify reads a new backup back, or restores it if restore is set. If stored files are damaged, it
// backs up once more and updates c.
func (r *run) verify(ctx context.Context, p *repository, c *Backup, restore bool) (Verification, error) {
	how, err := r.verifyOnce(ctx, *c, restore)
	if !errors.Is(err, store.ErrBadBackup) {
		return how, err
	}
	bad := p.damaged(*c)
	r.n.o.Log.Warn("backups: damaged pool files are copied again", "place", p.folder, "files", len(bad), "cause", err)
	if len(bad) == 0 {
		return Unverified, err
	}
	if err := p.discard(bad); err != nil {
		return Unverified, err
	}
	again, terr := r.backUp(ctx, p)
	if terr != nil {
		return Unverified, errors.Join(err, terr)
	}
	*c = again
	return r.verifyOnce(ctx, again, restore)
}

func (r *run) verifyOnce(ctx context.Context, c Backup, restore bool) (Verification, error) {
	if restore {
		_, err := VerifyByRestore(ctx, c, r.n.verifyOptions())
		if err == nil {
			return VerifiedByRestore, nil
		}
		if !errors.Is(err, ErrNoSpace) {
			return Unverified, err
		}
		if verr := r.n.readBack(ctx, c); verr != nil {
			return Unverified, verr
		}
		return VerifiedByRead, err
	}
	if err := r.n.readBack(ctx, c); err != nil {
		return Unverified, err
	}
	return VerifiedByRead, nil
}

func (n *Scheduler) verifyOptions() VerifyOptions {
	return VerifyOptions{KeyFile: n.o.KeyFile, Work: n.o.Home, Log: n.o.Log, FreeMemory: n.o.FreeMemory}
}

func (n *Scheduler) readBack(ctx context.Context, c Backup) error {
	keys, err := store.ReadKeys(vfs.OS, n.o.KeyFile)
	if err != nil {
		return err
	}
	src, from := c.FS()
	_, err = store.VerifyBackup(ctx, src, from, keys)
	return err
}

// restoreEvery is the interval between test restores of a target's backups. It is short of a week,
// so that a run that starts a little earlier than last week's is not skipped.
const restoreEvery = 7*24*time.Hour - 12*time.Hour

// verifyOldest restores a target's oldest backup, which completes the target's weekly test.
func (r *run) verifyOldest(ctx context.Context, p *repository, st *TargetStatus) error {
	list, _, err := List(p.fs, p.folder)
	if err != nil || len(list) == 0 {
		return err
	}
	if len(list) > 1 || st.Verified != VerifiedByRestore {
		if _, err := VerifyByRestore(ctx, list[0], r.n.verifyOptions()); err != nil {
			return fmt.Errorf("oldest backup, number %d: %w", list[0].Number, err)
		}
	}
	st.Oldest = r.now.UTC().Truncate(time.Second)
	return nil
}
