// Package vfs provides a file system interface with explicit durability, and atomic file writes on top of it.
//
// Production code uses [OS]. Tests use package crashfs, which simulates power cuts and disk errors.
package vfs

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// An FS is a writable file system.
// Its errors match fs.ErrNotExist and fs.ErrExist with errors.Is. [IsNoSpace], [IsProtected] and [IsIOError] classify others.
type FS interface {
	// OpenFile is like os.OpenFile, but does not support os.O_APPEND.
	OpenFile(name string, flag int, perm fs.FileMode) (File, error)
	// ReadDir returns the sorted names of the entries in dir.
	ReadDir(dir string) ([]string, error)
	// Rename renames oldname, replacing newname if it exists. The change is durable after SyncDir.
	Rename(oldname, newname string) error
	Remove(name string) error
	MkdirAll(dir string, perm fs.FileMode) error
	// Stat returns the size of a file in bytes.
	Stat(name string) (size int64, err error)
	// SyncDir makes creations, renames and removals in dir durable.
	SyncDir(dir string) error
	// Free returns the disk space in dir that is available to an unprivileged process.
	Free(dir string) (bytes uint64, err error)
}

// A File is an open file. Read and Write share one offset, which ReadAt and WriteAt
// do not change. ReadAt is safe for concurrent use.
type File interface {
	io.ReadWriteCloser
	io.ReaderAt
	io.WriterAt
	// Sync makes the content and size durable. If it fails, the state of all writes since
	// the last successful Sync is unknown, even if a later call succeeds.
	Sync() error
	Truncate(size int64) error
	Size() (int64, error)
	// Allocate extends the file, whose size must be off, by n zero bytes and reserves
	// disk space for them. If it fails, the file may have grown by fewer bytes.
	Allocate(off, n int64) error
}

// ErrTooLarge is returned when a file exceeds its size limit.
var ErrTooLarge = errors.New("file too large")

// ReadFile returns the content of the named file, or ErrTooLarge if it exceeds max bytes.
func ReadFile(fsys FS, name string, max int64) ([]byte, error) {
	f, err := fsys.OpenFile(name, os.O_RDONLY, 0)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	size, err := f.Size()
	if err != nil {
		return nil, err
	}
	if size > max {
		return nil, fmt.Errorf("%w: %s has %d bytes, at most %d are read", ErrTooLarge, filepath.Base(name), size, max)
	}
	data := make([]byte, size)
	if err := ReadFull(f, data, 0); err != nil {
		return nil, fmt.Errorf("read %s: %w", filepath.Base(name), err)
	}
	return data, nil
}

// ReadFull reads len(p) bytes at offset off. It returns io.ErrUnexpectedEOF if the file ends first.
func ReadFull(f io.ReaderAt, p []byte, off int64) error {
	n, err := f.ReadAt(p, off)
	if n == len(p) {
		return nil
	}
	if err == nil || err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return err
}
