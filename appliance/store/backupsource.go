package store

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
)

// A BackupSource is a Source that reads records from a backup.
type BackupSource struct {
	dir  string
	fs   vfs.FS // holds the backup
	keys Keys
	m    Manifest
	good [2]bool // the lane's chain is verified
}

// OpenBackupFrom opens the backup in dir on the file system src as a Source for RepairJournal.
// o identifies the station to repair, whose keys must match the backup. A nil src means vfs.OS.
func OpenBackupFrom(src vfs.FS, dir string, o Options) (*BackupSource, error) {
	o, err := o.defaults()
	if err != nil {
		return nil, err
	}
	keys, err := ReadKeys(o.FS, o.KeyFile)
	if err != nil {
		return nil, err
	}
	return OpenBackupWithKeys(src, dir, keys)
}

// OpenBackupWithKeys is like OpenBackupFrom but takes the keys directly.
func OpenBackupWithKeys(src vfs.FS, dir string, keys Keys) (*BackupSource, error) {
	src = cmp.Or(src, vfs.OS)
	m, err := ReadManifest(src, dir)
	if err == nil && (m.Station != keys.Station || m.Epoch != keys.Epoch) {
		err = fmt.Errorf("%w: the backup is of station %d, epoch %d", journal.ErrWrongKey, m.Station, m.Epoch)
	}
	return &BackupSource{dir: dir, fs: src, keys: keys, m: m}, err
}

// Records implements Source. It verifies the lane's whole hash chain before it returns the
// first record.
func (b *BackupSource) Records(ctx context.Context, s journal.Range, fn func(journal.Record) error) error {
	if s.Epoch != b.m.Epoch || s.From > [...]journal.Seq{b.m.Seq, b.m.Access}[s.Lane] {
		return nil
	}
	jo := journal.Options{FS: b.fs, Dir: laneDir(b.dir, b.m.Epoch, s.Lane), Lane: s.Lane, Key: b.keys.Data, Secret: b.keys.Secret}
	var err error
	if jo.Genesis, err = journal.ReadGenesis(b.fs, jo.Dir); err != nil {
		return fmt.Errorf("%w: %w", ErrBadBackup, err)
	}
	if !b.good[s.Lane] {
		if _, err := journal.Verify(ctx, jo, nil); err != nil {
			return fmt.Errorf("%w: lane %d: %w", ErrBadBackup, s.Lane, err)
		}
		b.good[s.Lane] = true
	}
	chain := journal.Chain{Secret: b.keys.Secret, Lane: s.Lane, Hash: journal.InitialChainHash(jo.Genesis, s.Lane)}
	err = journal.Salvage(ctx, jo, func(r journal.Record) error {
		if chain.Seq+1 == s.From && chain.Hash != s.Pre {
			return fmt.Errorf("%w: the backup differs at or before record %d", journal.ErrForked, chain.Seq)
		}
		if s.To > 0 && r.Seq > s.To {
			return errStopRead
		}
		if chain.Add(r.Head, r.Body); r.Seq < s.From {
			return nil
		}
		return fn(journal.Record{Seq: r.Seq, Head: bytes.Clone(r.Head), Body: bytes.Clone(r.Body)})
	}, func(journal.Seq, journal.Hash) error { return nil })
	if errors.Is(err, errStopRead) {
		return nil
	}
	return err
}
