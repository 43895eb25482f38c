package vfs

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// OS is the operating system's file system.
//
// On Windows, a directory cannot be synced, so SyncDir does nothing and Rename writes through
// instead. Rename and Remove retry while another process, such as a virus scanner, has the file open.
var OS FS = osFS{}

type osFS struct{}

type osFile struct{ *os.File }

func (osFS) OpenFile(name string, flag int, perm fs.FileMode) (File, error) {
	f, err := os.OpenFile(name, flag, perm)
	if err != nil {
		return nil, err
	}
	return osFile{f}, nil
}

func (osFS) ReadDir(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	names := make([]string, 0, len(entries))
	for _, e := range entries {
		names = append(names, e.Name())
	}
	slices.Sort(names)
	return names, nil
}

func (osFS) Rename(oldname, newname string) error {
	return retry(isBusy, func() error { return rename(oldname, newname) })
}

func (osFS) Remove(name string) error {
	return retry(isBusy, func() error { return os.Remove(name) })
}

// MkdirAll also syncs the parent of each directory that it creates.
func (osFS) MkdirAll(dir string, perm fs.FileMode) error {
	top := filepath.Clean(dir)
	for {
		if _, err := os.Stat(top); err == nil {
			break
		}
		up := filepath.Dir(top)
		if up == top {
			break
		}
		top = up
	}
	if err := os.MkdirAll(dir, perm); err != nil {
		return err
	}
	for d := filepath.Clean(dir); d != top; {
		d = filepath.Dir(d)
		if err := syncDir(d); err != nil {
			return err
		}
	}
	return nil
}

func (osFS) Stat(name string) (int64, error) {
	info, err := os.Stat(name)
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

func (osFS) SyncDir(dir string) error { return syncDir(dir) }

func (osFS) Free(dir string) (uint64, error) { return freeBytes(dir) }

func (f osFile) Size() (int64, error) {
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

func (f osFile) Allocate(off, n int64) error { return allocate(f.File, off, n) }

// writeZeros implements Allocate on systems without fallocate.
func writeZeros(f *os.File, off, n int64) error {
	zeros := make([]byte, 64<<10)
	for n > 0 {
		m := min(n, int64(len(zeros)))
		if _, err := f.WriteAt(zeros[:m], off); err != nil {
			return err
		}
		off, n = off+m, n-m
	}
	return nil
}
