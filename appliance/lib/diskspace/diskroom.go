// Package diskspace keeps a disk from being filled to its last byte.
//
// Badger writes through a mapping of sparse files: on a full disk the system kills the
// process, and it cannot come up again while the disk is full. So writing stops early
// (the reserve), and a ballast file keeps the room that the next start needs.
package diskspace

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
)

const (
	smallestReserve = 512 << 20
	largestReserve  = 2 << 30
	ballastName     = "ballast"
)

// ErrFull means that the disk has less room than the reserve: nothing was written,
// reading goes on, and writing goes on by itself when there is room.
var ErrFull = errors.New("disk is nearly full")

// Reserve is the room that stays free of the disk of dir: max(512 MiB, min(5 % of the
// disk, 2 GiB)).
func Reserve(dir string) uint64 {
	total, err := diskSize(dir)
	if err != nil {
		return smallestReserve
	}
	return max(smallestReserve, min(total/20, largestReserve))
}

// Guard watches over the disk of a directory.
type Guard struct {
	FS      vfs.FS
	Dir     string
	Reserve uint64
	Ballast int64 // bytes; 0 none
}

// Check returns ErrFull when the disk is under the reserve.
func (g *Guard) Check() error { return g.Need(g.Reserve) }

// Need returns ErrFull when less than so many bytes are free.
func (g *Guard) Need(bytes uint64) error {
	free, err := g.FS.Free(g.Dir)
	if err != nil {
		return fmt.Errorf("ask for free space: %w", err)
	}
	if free < bytes {
		return hint.Wrap(fmt.Errorf("%w: %d MiB free, %d MiB are kept in reserve", ErrFull, free>>20, bytes>>20), "remove files that are not tramxa's")
	}
	return nil
}

// Load makes the ballast, really allocated, when there is room for it beside the
// reserve. Having none is not an error: the reserve is the first guard.
func (g *Guard) Load() error {
	name := filepath.Join(g.Dir, ballastName)
	if size, err := g.FS.Stat(name); g.Ballast == 0 || err == nil && size == g.Ballast {
		return nil
	}
	free, err := g.FS.Free(g.Dir)
	if err != nil || free < g.Reserve+uint64(g.Ballast) {
		return err
	}
	f, err := g.FS.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if err = f.Allocate(0, g.Ballast); err == nil {
		err = f.Sync()
	}
	if cerr := f.Close(); err == nil {
		err = cerr
	}
	if err != nil {
		return errors.Join(err, g.FS.Remove(name))
	}
	return nil
}

// Drop gives the ballast up.
func (g *Guard) Drop() error {
	err := g.FS.Remove(filepath.Join(g.Dir, ballastName))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}
