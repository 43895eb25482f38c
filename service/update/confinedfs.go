package update

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"tramxa/appliance/lib/vfs"
)

// ConfinedFS is a [vfs.FS] that is confined to one directory and follows no symbolic link out
// of it. A privileged process uses it in a directory that other users can write.
type ConfinedFS struct {
	dir  string
	root *os.Root
}

var _ vfs.FS = (*ConfinedFS)(nil)

// OpenConfined returns a ConfinedFS for dir. Names passed to its methods must start with dir.
func OpenConfined(dir string) (*ConfinedFS, error) {
	root, err := os.OpenRoot(dir)
	return &ConfinedFS{filepath.Clean(dir), root}, err
}

// Close closes the directory.
func (i *ConfinedFS) Close() error { return i.root.Close() }

func (i *ConfinedFS) rel(name string) (string, error) {
	rel, err := filepath.Rel(i.dir, name)
	if err == nil && !filepath.IsLocal(rel) {
		err = fmt.Errorf("%s is not inside %s", name, i.dir)
	}
	return rel, err
}

// OpenFile implements [vfs.FS].
func (i *ConfinedFS) OpenFile(name string, flag int, perm fs.FileMode) (vfs.File, error) {
	rel, err := i.rel(name)
	if err != nil {
		return nil, err
	}
	f, err := i.root.OpenFile(rel, flag, perm)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = fmt.Errorf("%s is not a file", name)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return confinedFile{f}, nil
}

// ReadDir implements [vfs.FS].
func (i *ConfinedFS) ReadDir(dir string) ([]string, error) {
	rel, err := i.rel(dir)
	if err != nil {
		return nil, err
	}
	f, err := i.root.Open(rel)
	if err != nil {
		return nil, err
	}
	names, err := f.Readdirnames(-1)
	slices.Sort(names)
	return names, errors.Join(err, f.Close())
}

// Rename implements [vfs.FS].
func (i *ConfinedFS) Rename(oldname, newname string) error {
	from, err := i.rel(oldname)
	if err != nil {
		return err
	}
	to, err := i.rel(newname)
	if err != nil {
		return err
	}
	return i.root.Rename(from, to)
}

// Remove implements [vfs.FS].
func (i *ConfinedFS) Remove(name string) error {
	rel, err := i.rel(name)
	if err != nil {
		return err
	}
	return i.root.Remove(rel)
}

// MkdirAll implements [vfs.FS].
func (i *ConfinedFS) MkdirAll(dir string, perm fs.FileMode) error {
	rel, err := i.rel(dir)
	if err != nil {
		return err
	}
	return i.root.MkdirAll(rel, perm)
}

// Stat implements [vfs.FS].
func (i *ConfinedFS) Stat(name string) (int64, error) {
	rel, err := i.rel(name)
	if err != nil {
		return 0, err
	}
	info, err := i.root.Stat(rel)
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// SyncDir implements [vfs.FS]. It does not sync on Windows.
func (i *ConfinedFS) SyncDir(dir string) error {
	rel, err := i.rel(dir)
	if err != nil {
		return err
	}
	f, err := i.root.Open(rel)
	if err != nil {
		return err
	}
	if filepath.Separator == '/' {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// Free implements [vfs.FS].
func (i *ConfinedFS) Free(string) (uint64, error) { return vfs.OS.Free(i.dir) }

type confinedFile struct{ *os.File }

func (f confinedFile) Size() (int64, error) {
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// Allocate only extends the file, because files here are written once and completely.
func (f confinedFile) Allocate(off, n int64) error { return f.Truncate(off + n) }
