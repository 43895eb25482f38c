package vfs

import (
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// WriteOutput is WriteAtomic for a path that a user names, such as the value of --out.
// The temporary file gets a random name, so it cannot replace another file of the user.
// A symbolic link is followed, and a replaced file gains no permission that it lacked.
// A device or pipe cannot be replaced and is written directly.
func WriteOutput(name string, perm fs.FileMode, write func(io.Writer) error) error {
	if info, err := os.Stat(name); err == nil {
		if !info.Mode().IsRegular() {
			f, err := os.OpenFile(name, os.O_WRONLY, 0)
			if err != nil {
				return err
			}
			return errors.Join(write(f), f.Close())
		}
		perm &= info.Mode().Perm() | 0o600
		if target, err := filepath.EvalSymlinks(name); err == nil {
			name = target
		}
	}
	return writeVia(outputFS{FS: OS}, outputTemp(name), name, perm, write)
}

// WriteOutputFile is WriteOutput with the signature of os.WriteFile.
func WriteOutputFile(name string, data []byte, perm fs.FileMode) error {
	return WriteOutput(name, perm, writeBytes(data))
}

// CreateOutputFile is WriteOutputFile for a file that must be new. If name exists,
// the error wraps fs.ErrExist and the file is unchanged.
func CreateOutputFile(name string, data []byte, perm fs.FileMode) error {
	return writeVia(outputFS{FS: OS, exclusive: true}, outputTemp(name), name, perm, writeBytes(data))
}

func outputTemp(name string) string {
	return filepath.Join(filepath.Dir(name), ".tramxa-"+rand.Text()[:12]+TempSuffix)
}

// outputFS is the real file system in a directory that the program does not own.
type outputFS struct {
	FS
	exclusive bool // Rename fails if the new name exists
}

func (o outputFS) Rename(oldname, newname string) error {
	if !o.exclusive {
		return o.FS.Rename(oldname, newname)
	}
	if os.Link(oldname, newname) == nil {
		return o.Remove(oldname)
	}
	// The name exists, or the file system has no hard links (FAT).
	if _, err := os.Lstat(newname); err == nil {
		return &fs.PathError{Op: "create", Path: newname, Err: fs.ErrExist}
	}
	return o.FS.Rename(oldname, newname)
}

// SyncDir ignores the errors of directories that cannot be synced: network shares and write-only folders.
func (o outputFS) SyncDir(dir string) error {
	err := o.FS.SyncDir(dir)
	if errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) || errors.Is(err, fs.ErrPermission) {
		return nil
	}
	return err
}
