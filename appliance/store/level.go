package store

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// What is in a station's journal is folded: it was in force when it was written. What
// may be written is another question. An older program may have to come back and read
// it, and the hub has to fold it. So entries are written up to a level that rises once
// both are sure of it, and never falls.

// levelFile is the JSON of level.json, version 1, frozen. It can be lost: then the
// level is that of the rows, until who raised it does so again.
type levelFile struct {
	Version int   `json:"version"`
	Level   uint8 `json:"level"`
}

const levelVersion = 1

// LevelError says that an entry cannot be written yet: its kind came with a level that
// this station does not write. Nothing of the command was written.
type LevelError struct {
	Kind    population.Kind
	Needs   uint8 // the level of the entry
	InForce uint8 // what the station writes
}

func (e *LevelError) Error() string { return e.Unwrap().Error() }

// Unwrap returns the message with a hint.
func (e *LevelError) Unwrap() error {
	return hint.Wrap(fmt.Errorf("entries of kind %s are not written yet: they need level %d, this station writes level %d", e.Kind, e.Needs, e.InForce),
		"finalize the update, first at the province's hub ('tramxa hub finalize'), then here ('tramxa update finalize')")
}

// openLevel finds the level written before, and raises it to that of the options.
func (s *Store) openLevel() error {
	txn, _, done := s.view.read()
	level, err := levelOf(txn, s.origin.Station)
	done()
	if err != nil {
		s.suspect(s.view, err) // the writer makes it again
		level = 1
	}
	kept, err := readLevel(s.fs, s.dir)
	if err != nil {
		return err
	}
	s.level.Store(min(max(level, uint32(kept)), uint32(register.Newest())))
	return s.Raise(s.o.Level)
}

// readLevel reads the file; 0 when there is none or it does not hold together.
func readLevel(fsys vfs.FS, dir string) (uint8, error) {
	b, err := vfs.ReadFile(fsys, filepath.Join(dir, levelName), 4096)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, vfs.ErrTooLarge) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("read level: %w", err)
	}
	var f levelFile
	if unseal(b, &f) != nil || f.Version != levelVersion {
		return 0, nil
	}
	return f.Level, nil
}

// Level returns up to which level entries are written.
func (s *Store) Level() uint8 { return uint8(s.level.Load()) }

// Raise lets entries up to a level be written, but none that this program does not
// fold; that is durable when nil is returned. The level never falls. Who calls it knows
// that no older program comes back to this station, and that the hub folds the level or
// there is none.
func (s *Store) Raise(level uint8) error {
	s.levelMu.Lock()
	defer s.levelMu.Unlock()
	if level = min(level, register.Newest()); level <= s.Level() {
		return nil
	}
	b, err := seal(levelFile{Version: levelVersion, Level: level})
	if err == nil {
		err = vfs.WriteFileAtomic(s.fs, filepath.Join(s.dir, levelName), b, 0o600)
	}
	if err != nil {
		return fmt.Errorf("write level: %w", err)
	}
	s.level.Store(uint32(level))
	s.announce()
	return nil
}

// mayWrite refuses an entry above the level that is written: *LevelError. What this
// source does not know itself is carried as it is, as ever.
func (s *Store) mayWrite(e journal.Envelope) error {
	kind := population.Kind(e.Kind)
	if l := register.LevelOf(kind, e.Version); l > s.Level() && l != register.Unknown {
		return &LevelError{Kind: kind, Needs: l, InForce: s.Level()}
	}
	return nil
}

// errWaits says that rows were folded before this program's levels: they hold records as
// pending that it folds.
var errWaits = errors.New("records wait in it that are folded now")

// waits reports whether the committed rows hold such a record. A failure to read is for
// who reads them next.
func (v *view) waits(station journal.Station) (waits bool) {
	txn, _, done := v.read()
	defer done()
	reg := register.NewView(txn, station)
	err := reg.Outside(func(seq uint64, why register.Reason) bool {
		if m, ok := reg.Meta(seq); ok && why.Pending() {
			waits = register.LevelOf(population.Kind(m.Envelope.Kind), m.Envelope.Version) <= register.Newest()
		}
		return !waits
	})
	return waits && err == nil
}

// levelOf is the level of the rows that txn sees.
func levelOf(txn *badger.Txn, station journal.Station) (uint32, error) {
	reg := register.NewView(txn, station)
	level := uint32(reg.Level())
	return level, reg.Err()
}
