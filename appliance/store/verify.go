package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store/inventory"
)

// Verification is what Verify found.
type Verification struct {
	Lanes       [2]journal.VerifyReport
	Seq         journal.Seq  // the view was compared at
	Rows        int          // of the register
	View, Fold  journal.Hash // of the view's rows, and of the journal folded anew; must be equal
	Checkpoints []journal.Seq
	Bad         []journal.Seq // checkpoints that do not verify
	Items       inventory.Problems
}

// errEnough ends a reading of the journal; it never leaves the package.
var errEnough = errors.New("enough")

// Verify proves the whole station: every byte of both journals, every
// checkpoint and inventory item, and that the view is the fold of the journal, by folding it anew
// beside. That takes as long as a start without checkpoints and some memory. A
// view that is not is made again by itself; a checkpoint that does not verify is
// left for the next Checkpoint to replace. The error is the first thing found wrong.
func (s *Store) Verify(ctx context.Context, progress func(Progress)) (Verification, error) {
	if progress == nil {
		progress = func(Progress) {}
	}
	var r Verification
	var first error
	note := func(err error) error {
		if first == nil {
			first = err
		}
		return ctx.Err()
	}
	for lane := range s.lanes {
		var err error
		if r.Lanes[lane], err = VerifyLane(ctx, s.o, journal.Lane(lane), progress); err != nil {
			if err := note(fmt.Errorf("lane %d: %w", lane, err)); err != nil {
				return r, err
			}
		}
	}
	if err := s.verifyCheckpoints(ctx, &r, note); err != nil {
		return r, err
	}
	var err error
	if r.Items, err = s.CheckItems(ctx); err != nil {
		if err := note(err); err != nil {
			return r, err
		}
	}
	if err := s.compareFold(ctx, &r, progress); err != nil {
		if err := note(err); err != nil {
			return r, err
		}
	}
	return r, cmp.Or(first, r.Items.Err())
}

func (s *Store) verifyCheckpoints(ctx context.Context, r *Verification, note func(error) error) error {
	s.checkpointing.Lock() // none is removed meanwhile
	defer s.checkpointing.Unlock()
	seqs, err := checkpoints(s.fs, s.dir)
	if err != nil {
		return err
	}
	for _, seq := range seqs {
		r.Checkpoints = append(r.Checkpoints, seq)
		if err := verifyCheckpoint(ctx, s.fs, ckptPath(s.dir, seq), s.keys.Data); err != nil {
			r.Bad = append(r.Bad, seq)
			s.forgetCheckpoint()
			if err := note(fmt.Errorf("checkpoint %d: %w", seq, err)); err != nil {
				return err
			}
		}
	}
	return nil
}

// VerifyLane reads every byte of one journal of the station in o without
// opening it for writing: what is left to ask when Open refuses.
func VerifyLane(ctx context.Context, o Options, lane journal.Lane, progress func(Progress)) (journal.VerifyReport, error) {
	o, err := o.defaults()
	if err != nil {
		return journal.VerifyReport{}, err
	}
	if progress == nil {
		progress = func(Progress) {}
	}
	keys, err := ReadKeys(o.FS, o.KeyFile)
	if err != nil {
		return journal.VerifyReport{}, err
	}
	jo := journal.Options{FS: o.FS, Dir: laneDir(o.Dir, keys.Epoch, lane), Lane: lane, Key: keys.Data, Secret: keys.Secret, Log: o.Log}
	g, err := journal.ReadGenesis(o.FS, jo.Dir)
	if err != nil {
		return journal.VerifyReport{}, err
	}
	var known journal.Seq // asked first: the journal may grow meanwhile
	var source string
	if lane == journal.LaneRegister {
		if known, source, err = knownDurable(o.FS, o.Dir, g.Origin); err != nil {
			return journal.VerifyReport{}, err
		}
	}
	r, err := journal.Verify(ctx, jo, func(done, total int64) { progress(Progress{Stage: StageJournal, Done: done, Total: total}) })
	if err != nil {
		return r, err
	}
	err = checkTail(r.Head, known, source)
	if d := (*journal.Damage)(nil); errors.As(err, &d) {
		r.Damage = append(r.Damage, d)
	}
	return r, err
}

// compareFold folds the journal into a view of its own and compares the rows. A view
// that has others makes place for it.
func (s *Store) compareFold(ctx context.Context, r *Verification, progress func(Progress)) error {
	seq, state, err := s.State(ctx)
	if err != nil {
		return err
	}
	r.Seq, r.Rows, r.View = seq, state.Rows, state.Hash
	if need, err := s.viewNeeds(); err != nil {
		return err
	} else if free, err := vfs.OS.Free(filepath.Dir(s.o.ViewDir)); err != nil || free < need+s.o.Reserve {
		return errors.Join(fmt.Errorf("%w: no room to fold the journal anew beside", ErrFull), err)
	}
	dir, err := os.MkdirTemp(filepath.Dir(s.o.ViewDir), verifyName)
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // else the next start does
	if r.Fold, err = s.foldAnew(ctx, dir, seq, progress); err != nil {
		return err
	}
	if r.Fold != r.View {
		err := fmt.Errorf("%w: it is not the fold of the journal at %d; it is made again", errBadView, seq)
		return errors.Join(err, s.between(ctx, func() error { return s.adoptFold(dir, err) }))
	}
	return nil
}

// adoptFold puts the view in dir, folded from the journal alone, in the place of one
// that has other rows. The checkpoints may be why it had, so they go.
func (s *Store) adoptFold(dir string, why error) error {
	s.checkpointing.Lock()
	defer s.checkpointing.Unlock()
	return s.healWith(why, func(ctx context.Context, key []byte, why error) (*view, error) {
		aside, _, err := s.setAside(key)
		if err != nil {
			return nil, err
		}
		s.log.Warn("store: the view is changed for the fold of the journal", "cause", why, "old", aside)
		if err := errors.Join(dropCheckpoints(s.o), vfs.OS.Rename(dir, s.o.ViewDir)); err != nil {
			return nil, err
		}
		v, err := openView(s.o.ViewDir, s.o.View, key, s.log)
		if err != nil {
			return nil, err
		}
		if err := v.adopt(s.origin.Station); err != nil {
			return nil, errors.Join(err, v.close())
		}
		return s.finish(ctx, v, ViewState{Why: why.Error(), SetAside: aside})
	})
}

// foldAnew folds the records up to seq into a view in dir and returns the hash of its
// rows.
func (s *Store) foldAnew(ctx context.Context, dir string, seq journal.Seq, progress func(Progress)) (h journal.Hash, err error) {
	key, err := viewKey(s.keys.Data)
	if err != nil {
		return h, err
	}
	v, err := openView(dir, s.o.View, key, s.log)
	if err != nil {
		return h, err
	}
	defer func() { err = errors.Join(err, v.close()) }()
	f := newFolder(v, s.origin)
	defer f.discard()
	err = s.lanes[journal.LaneRegister].Read(ctx, 1, func(rec journal.Record) error {
		if rec.Seq > seq {
			return errEnough
		}
		if rec.Seq%1024 == 0 {
			progress(Progress{Stage: StageReplay, Done: int64(rec.Seq), Total: int64(seq)})
		}
		return f.fold(rec)
	})
	if err != nil && !errors.Is(err, errEnough) {
		return h, err
	}
	if err := f.finish(); err != nil {
		return h, err
	}
	txn, _, done := v.read()
	defer done()
	state, err := v.state(txn, seq, s.origin.Station)
	return state.Hash, err
}

// verifyCheckpoint decodes a checkpoint without using it.
func verifyCheckpoint(ctx context.Context, fsys vfs.FS, name string, key journal.Key) error {
	f, err := fsys.OpenFile(name, os.O_RDONLY, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	_, _, err = readCheckpoint(ctx, f, key, func(CheckpointInfo) error { return nil }, func(_, _ []byte) error { return nil })
	return err
}
