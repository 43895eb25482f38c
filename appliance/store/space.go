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

// Writing stops early and a ballast keeps the room that the next start needs: see
// package diskroom.
const (
	defaultBallast = 64 << 20

	// viewRoom is what badger may write while it opens, flushes and closes.
	viewRoom = 32 << 20
)

// ErrFull means that the disk has less room than the reserve: nothing was
// written, reading goes on, and writing goes on by itself when there is room.
var ErrFull = diskspace.ErrFull

// reserve is the room that must stay free, or what the options say.
func reserve(o Options) uint64 {
	if o.Reserve != 0 {
		return o.Reserve
	}
	if o.FS != nil { // not the system's disk
		return 0
	}
	return diskspace.Reserve(o.Dir)
}

// makeRoom makes sure that badger can write need bytes beside the view, so that
// it never meets a full disk. For that the ballast is given up, then the view
// that was set aside. ErrFull when it is not enough.
func (s *Store) makeRoom(need uint64) error {
	beside := filepath.Dir(s.o.ViewDir)
	give := []func() error{
		func() error { return nil },
		s.space.Drop,
		func() error { return s.dropAside(beside) },
	}
	var free uint64
	for i, up := range give {
		if err := up(); err != nil {
			return fmt.Errorf("make room: %w", err)
		}
		var err error
		if free, err = vfs.OS.Free(beside); err != nil {
			return fmt.Errorf("ask for free space: %w", err)
		}
		if free >= need {
			if i > 0 {
				s.log.Warn("store: disk is full, ballast or the old view given up for the register", "free", free)
			}
			return nil
		}
	}
	return hint.Wrap(fmt.Errorf("%w: %d MiB free, the register needs %d MiB to open",
		ErrFull, free>>20, need>>20), "remove files that are not the station's")
}

// dropAside removes what setAside has kept.
func (s *Store) dropAside(dir string) error {
	old, err := filepath.Glob(filepath.Join(dir, badName+"*"))
	for _, o := range old {
		err = errors.Join(err, os.RemoveAll(o))
	}
	return err
}

// viewNeeds estimates, generously, how many bytes a view takes that is made from
// checkpoint and journal.
func (s *Store) viewNeeds() (uint64, error) {
	var sum int64
	for _, dir := range []string{laneDir(s.dir, s.keys.Epoch, journal.LaneRegister), filepath.Join(s.dir, ckptName)} {
		names, err := s.fs.ReadDir(dir)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return 0, err
		}
		for _, name := range names {
			size, err := s.fs.Stat(filepath.Join(dir, name))
			if err != nil {
				return 0, err
			}
			sum += size
		}
	}
	return viewRoom + 4*uint64(sum), nil
}
