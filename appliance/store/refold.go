package store

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
)

// Refold rebuilds the register of a stopped station from its journal alone. It verifies the
// journals, then deletes the checkpoints, sets the view aside and replays every record. It
// reports progress as Open does.
func Refold(ctx context.Context, o Options) (seq journal.Seq, state State, err error) {
	o, err = o.defaults()
	if err != nil {
		return 0, State{}, err
	}
	keys, release, err := lockOffline(o)
	if err != nil {
		return 0, State{}, err
	}
	if err := rejectNewerIn(ctx, o.FS, o.Dir, keys); err != nil {
		return 0, State{}, errors.Join(err, release())
	}
	for _, lane := range []journal.Lane{journal.LaneRegister, journal.LaneAccess} {
		if _, err := VerifyLane(ctx, o, lane, o.Progress); err != nil {
			return 0, State{}, errors.Join(err, release())
		}
	}
	err = errors.Join(removeFile(o.FS, filepath.Join(o.Dir, cleanName)), dropCheckpoints(o), release())
	if err != nil {
		return 0, State{}, err
	}
	s, err := Open(ctx, o)
	if err != nil {
		return 0, State{}, err
	}
	seq, state, err = s.State(ctx)
	return seq, state, errors.Join(err, s.Close())
}

func dropCheckpoints(o Options) error {
	folder := filepath.Join(o.Dir, ckptName)
	names, err := o.FS.ReadDir(folder)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, name := range names {
		err = errors.Join(err, o.FS.Remove(filepath.Join(folder, name)))
	}
	return errors.Join(err, o.FS.SyncDir(folder))
}

// InitFromGenesis creates empty journals for an existing epoch from its genesis, so that Rejoin can
// fetch the records of a station whose disk is lost. The key file must exist and match.
// InitFromGenesis returns fs.ErrExist if the directory is not empty.
func InitFromGenesis(o Options, g journal.Genesis) error {
	o, err := o.defaults()
	if err != nil {
		return err
	}
	keys, err := ReadKeys(o.FS, o.KeyFile)
	if err != nil {
		return err
	}
	if err := g.Verify(); err != nil {
		return err
	}
	if !g.Key.Equal(keys.Signer.Public()) || g.Origin.Station != keys.Station || g.Origin.Epoch != keys.Epoch {
		return journal.ErrWrongKey
	}
	if err := emptyDir(o.FS, o.Dir); err != nil {
		return errors.Join(fs.ErrExist, err)
	}
	if err := ResetCopyID(o.FS, o.Dir); err != nil {
		return err
	}
	for _, lane := range []journal.Lane{journal.LaneAccess, journal.LaneRegister} { // lane 0 last: it marks the station as complete
		if err := journal.Create(journal.Options{FS: o.FS, Dir: laneDir(o.Dir, keys.Epoch, lane), Lane: lane, Genesis: g}); err != nil {
			return err
		}
	}
	return nil
}

// ReadGenesis reads the genesis of a station's directory or of a backup, from either lane. A nil
// fsys means vfs.OS.
func ReadGenesis(fsys vfs.FS, dir string, epoch journal.Epoch) (journal.Genesis, error) {
	g, err := journal.ReadGenesis(fsys, laneDir(dir, epoch, journal.LaneRegister))
	if err == nil {
		return g, nil
	}
	other, oerr := journal.ReadGenesis(fsys, laneDir(dir, epoch, journal.LaneAccess))
	if oerr == nil {
		return other, nil
	}
	return g, err
}
