package store

import (
	"context"
	"errors"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// A record of a newer version can be stored and chained, but not folded: the persons it created
// would be missing, and their serials would be reused. This package therefore neither opens nor
// restores such a station.

// rejectNewer returns journal.ErrNewer if a checkpoint has a newer data level and the journal
// has an unsupported record. It runs before the view is modified.
func (s *Store) rejectNewer(ctx context.Context) error {
	if later, err := hasNewerCheckpoint(s.fs, s.dir); err != nil || !later {
		return err
	}
	return s.lanes[journal.LaneRegister].Read(ctx, 1, rejectNewerRecord)
}

// rejectPending returns journal.ErrNewer if the register has pending records that only a newer version
// can fold. It catches those that rejectNewer misses.
func (s *Store) rejectPending() error {
	txn, _, done := s.view.read()
	defer done()
	var first uint64
	err := register.NewView(txn, s.origin.Station).EachUnfolded(func(seq uint64, why register.SkipReason) bool {
		if why.Pending() {
			first = seq
		}
		return first == 0
	})
	if err != nil {
		s.suspect(s.view, err) // the writer rebuilds it
		return nil
	}
	if first != 0 {
		return newerRecord(journal.Seq(first))
	}
	return nil
}

func rejectNewerRecord(r journal.Record) error {
	if e, err := r.Envelope(); err == nil && register.LevelOf(population.Kind(e.Kind), e.Version) > register.MaxLevel() {
		return newerRecord(r.Seq)
	}
	return nil
}

func newerRecord(seq journal.Seq) error {
	return fmt.Errorf("%w: record %d, and possibly later records, cannot be folded", journal.ErrNewer, seq)
}

// rejectNewerIn is like rejectNewer for a backup or a stopped station.
func rejectNewerIn(ctx context.Context, fsys vfs.FS, dir string, keys Keys) error {
	if later, err := hasNewerCheckpoint(fsys, dir); err != nil || !later {
		return err
	}
	o := journal.Options{FS: fsys, Dir: laneDir(dir, keys.Epoch, journal.LaneRegister), Lane: journal.LaneRegister, Key: keys.Data, Secret: keys.Secret}
	var err error
	if o.Genesis, err = journal.ReadGenesis(fsys, o.Dir); err != nil {
		return err
	}
	return journal.Salvage(ctx, o, rejectNewerRecord, func(journal.Seq, journal.Hash) error { return nil })
}

// hasNewerCheckpoint reports whether a checkpoint in dir has a data level that this version
// does not support. Only then is the journal searched for unsupported records. Corrupt
// checkpoints are ignored.
func hasNewerCheckpoint(fsys vfs.FS, dir string) (bool, error) {
	seqs, err := checkpoints(fsys, dir)
	if err != nil {
		return false, err
	}
	for _, seq := range seqs {
		info, err := readCheckpointInfo(fsys, ckptPath(dir, seq))
		if err == nil && info.Fold > uint32(register.MaxLevel()) {
			return true, nil
		}
	}
	return false, nil
}

// badBackup wraps err in ErrBadBackup, unless it is journal.ErrNewer, which is not damage.
func badBackup(what string, err error) error {
	if errors.Is(err, journal.ErrNewer) {
		return fmt.Errorf("backup: %s: %w", what, err)
	}
	return fmt.Errorf("%w: %s: %w", ErrBadBackup, what, err)
}
