package sim

import (
	"bytes"
	"errors"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"tramxa/appliance/lib/vfs"
)

// A disk is a station's real directory with faults: it can stop, forget unsynced writes, or fill up.
// Package crashfs cannot replace it, because a station also opens its files directly.
type disk struct {
	vfs.FS
	mu     sync.Mutex
	left   int               // changes until it stops
	low    bool              // it has less space than the station reserves
	synced map[string][]byte // the durable content of each file with unsynced writes
}

func newDisk() *disk { return &disk{FS: vfs.OS, left: math.MaxInt, synced: make(map[string][]byte)} }

// stopAfter makes all but the next n changes fail, as if the process had died.
func (d *disk) stopAfter(n int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.left = n
}

func (d *disk) setLow(low bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.low = low
}

// loseUnsynced restores the durable content of all files. The station must have stopped.
func (d *disk) loseUnsynced() {
	for name, content := range d.synced {
		if _, err := os.Stat(name); err == nil {
			check(vfs.WriteFileAtomic(vfs.OS, name, content, 0o600))
		}
	}
}

// clone copies the directory of a running station as a kill would leave it, and returns a disk with d's faults.
func (d *disk) clone(from, to string) (*disk, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	copied := newDisk()
	copied.left, copied.low = d.left, d.low
	return copied, fs.WalkDir(os.DirFS(from), ".", func(name string, e fs.DirEntry, err error) error {
		var content []byte
		switch target := filepath.Join(to, name); {
		case err != nil:
		case e.IsDir():
			err = os.Mkdir(target, 0o700)
		case e.Type().IsRegular():
			if content, err = os.ReadFile(filepath.Join(from, name)); err == nil { // preallocated files stay sparse
				err = errors.Join(os.WriteFile(target, bytes.TrimRight(content, "\x00"), 0o600), os.Truncate(target, int64(len(content))))
			}
		}
		if errors.Is(err, fs.ErrNotExist) { // the station removes some files directly
			return nil
		}
		return err
	})
}

func (d *disk) change(do func() error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.left == 0 {
		return syscall.EIO
	}
	d.left--
	return do()
}

func (d *disk) Free(string) (uint64, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.low {
		return 48 << 20, nil // enough for the access log
	}
	return 100 << 30, nil
}

func (d *disk) Rename(from, to string) error {
	return d.change(func() error {
		delete(d.synced, to)
		if content, ok := d.synced[from]; ok {
			d.synced[to] = content
			delete(d.synced, from)
		}
		return d.FS.Rename(from, to)
	})
}

func (d *disk) Remove(name string) error {
	return d.change(func() error { delete(d.synced, name); return d.FS.Remove(name) })
}

// SyncDir does nothing, because changes of directories are never lost.
func (d *disk) SyncDir(string) error { return d.change(func() error { return nil }) }

func (d *disk) OpenFile(name string, flag int, perm fs.FileMode) (f vfs.File, err error) {
	open := func() error { f, err = d.FS.OpenFile(name, flag, perm); return err }
	if flag&(os.O_CREATE|os.O_TRUNC) != 0 {
		err = d.change(open)
	} else {
		err = open()
	}
	if err != nil {
		return nil, err
	}
	return &file{f, d, name}, nil
}

type file struct {
	vfs.File
	d    *disk
	name string
}

func (f *file) write(do func() error) error {
	return f.d.change(func() error {
		if _, ok := f.d.synced[f.name]; !ok {
			content, err := os.ReadFile(f.name)
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			f.d.synced[f.name] = content
		}
		return do()
	})
}

func (f *file) Write(p []byte) (n int, err error) {
	err = f.write(func() error { n, err = f.File.Write(p); return err })
	return n, err
}

func (f *file) WriteAt(p []byte, off int64) (n int, err error) {
	err = f.write(func() error { n, err = f.File.WriteAt(p, off); return err })
	return n, err
}

func (f *file) Truncate(size int64) error {
	return f.write(func() error { return f.File.Truncate(size) })
}

func (f *file) Allocate(off, n int64) error {
	return f.write(func() error { return f.File.Allocate(off, n) })
}

func (f *file) Sync() error {
	return f.d.change(func() error { delete(f.d.synced, f.name); return nil })
}
