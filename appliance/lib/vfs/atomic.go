package vfs

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// TempSuffix is the suffix of temporary files. Any that a crash leaves behind can be deleted.
const TempSuffix = ".tmp"

// WriteAtomic replaces the file name with what write produces. After an error or a
// power cut the file has its old or its new content, never a mixture. When WriteAtomic
// returns nil, the new content is durable.
//
// The temporary file is name+TempSuffix, so the next write reuses what a crash left.
// Callers must not write one name concurrently. For paths that users name, see WriteOutput.
func WriteAtomic(fsys FS, name string, perm fs.FileMode, write func(io.Writer) error) error {
	return writeVia(fsys, name+TempSuffix, name, perm, write)
}

// WriteFileAtomic is WriteAtomic for content that is in memory.
func WriteFileAtomic(fsys FS, name string, data []byte, perm fs.FileMode) error {
	return WriteAtomic(fsys, name, perm, writeBytes(data))
}

func writeBytes(data []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}

func writeVia(fsys FS, temp, name string, perm fs.FileMode, write func(io.Writer) error) error {
	t, err := CreateTemp(fsys, temp, perm)
	if err != nil {
		return err
	}
	defer t.Discard()
	if err := write(t.File); err != nil {
		return err
	}
	return t.Commit(name)
}

// A TempFile is an atomic write in progress. Use it instead of WriteAtomic to verify
// the content before it replaces a file, or when the name depends on the content.
type TempFile struct {
	File
	fsys            FS
	name            string
	closed, renamed bool
}

// CreateTemp creates or truncates the temporary file name. The caller must call Discard.
func CreateTemp(fsys FS, name string, perm fs.FileMode) (*TempFile, error) {
	f, err := fsys.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_TRUNC, perm)
	if err != nil {
		return nil, err
	}
	return &TempFile{File: f, fsys: fsys, name: name}, nil
}

// Commit syncs and closes the file, renames it to name, which must be in the same
// directory, and syncs the directory.
func (t *TempFile) Commit(name string) error {
	if err := t.Sync(); err != nil {
		return err
	}
	t.closed = true
	if err := t.Close(); err != nil {
		return err
	}
	if err := t.fsys.Rename(t.name, name); err != nil {
		return err
	}
	t.renamed = true
	return t.fsys.SyncDir(filepath.Dir(name))
}

// Discard removes the temporary file unless Commit renamed it. It ignores errors:
// the caller already has the one that matters.
func (t *TempFile) Discard() {
	if !t.closed {
		t.closed = true
		_ = t.Close()
	}
	if !t.renamed {
		_ = t.fsys.Remove(t.name)
	}
}
