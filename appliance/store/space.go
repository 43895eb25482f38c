package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/diskspace"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
)

// Writes stop before the disk is full, and a ballast file reserves the space that the next
// start needs; see package diskspace.
const (
	defaultBallast = 64 << 20

	// viewHeadroom is the disk space that badger may use to open, flush and close.
	viewHeadroom = 32 << 20
)

// ErrFull means that free disk space is below the reserve. Nothing was written. Reads still
// work, and writes resume once space is available.
var ErrFull = diskspace.ErrFull

func reserve(o Options) uint64 {
	if o.Reserve != 0 {
		return o.Reserve
	}
	if o.FS != nil { // not the system's disk
		return 0
	}
	return diskspace.Reserve(o.Dir)
}

// ensureSpace ensures that need bytes are free on the view's disk, so that badger never hits a
// full disk. If necessary it deletes the ballast and then the view that was set aside. It
// returns ErrFull if that is not enough.
func (s *Store) ensureSpace(need uint64) error {
	beside := filepath.Dir(s.o.ViewDir)
	give := []func() error{
		func() error { return nil },
		s.space.RemoveBallast,
		func() error { return s.dropAside(beside) },
	}
	var free uint64
	for i, up := range give {
		if err := up(); err != nil {
			return fmt.Errorf("free disk space: %w", err)
		}
		var err error
		if free, err = vfs.OS.Free(beside); err != nil {
			return fmt.Errorf("get free disk space: %w", err)
		}
		if free >= need {
			if i > 0 {
				s.log.Warn("store: disk is full, deleted the ballast or the old view to open the register", "free", free)
			}
			return nil
		}
	}
	return hint.Wrap(fmt.Errorf("%w: %d MiB free, the register needs %d MiB to open",
		ErrFull, free>>20, need>>20), "remove files that are not the station's")
}

// dropAside deletes the old, untrusted views that setAside renamed.
func (s *Store) dropAside(dir string) error {
	old, err := vfs.Glob(dir, badName+"*")
	for _, o := range old {
		err = errors.Join(err, os.RemoveAll(o))
	}
	return err
}

// viewNeeds returns a generous estimate of the disk space, in bytes, needed to rebuild the view.
func (s *Store) viewNeeds() (uint64, error) {
	size, err := s.storedSize(journal.LaneRegister)
	return viewHeadroom + 4*uint64(size), err
}

// storedSize estimates the size in bytes of the checkpoints and of the given lanes.
func (s *Store) storedSize(lanes ...journal.Lane) (int64, error) {
	dirs := []string{filepath.Join(s.dir, ckptName)}
	for _, lane := range lanes {
		dirs = append(dirs, laneDir(s.dir, s.keys.Epoch, lane))
	}
	var sum int64
	for _, dir := range dirs {
		names, err := s.fs.ReadDir(dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return 0, err
		}
		for _, name := range names {
			// A concurrent checkpoint renames its temporary file and prunes older ones.
			if size, err := s.fs.Stat(filepath.Join(dir, name)); err == nil {
				sum += size
			}
		}
	}
	return sum, nil
}
