// Package spare keeps a second copy of a small file, and heals the file from it.
//
// The copy is in the same directory and readable only by its owner, so it is protected like the file.
package spare

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/vfs"
)

// Suffix turns a file's name into that of its copy.
const Suffix = ".spare"

const maxSize = 4 << 20

// A File is a small file with a second copy.
type File struct {
	FS     vfs.FS // nil: vfs.OS
	Name   string
	Verify func([]byte) error // returns an error for damaged content

	// Exact forbids healing from a copy that may be older than the file. The copy then counts only
	// while Name+vfs.TempSuffix holds its hash. Every atomic write of the file consumes that name,
	// even one by a version that keeps no copy.
	Exact bool
}

// Checksummed returns the named file, which is in the format of package crcjson. fsys may be nil.
func Checksummed(fsys vfs.FS, name string) File {
	return File{FS: fsys, Name: name, Verify: func(b []byte) error { _, err := crcjson.Body(b); return err }}
}

func (f File) fs() vfs.FS { return cmp.Or(f.FS, vfs.OS) }

func (f File) read(name string) ([]byte, error) {
	b, err := vfs.ReadFile(f.fs(), name, maxSize)
	if err == nil {
		err = f.Verify(b)
	}
	return b, err
}

func stamp(b []byte) []byte { return fmt.Appendf(nil, "spare 1 %x\n", sha256.Sum256(b)) }

// Copy returns the content of the copy, or nil if it is missing, damaged or, for an Exact file, outdated.
func (f File) Copy() []byte {
	b, err := f.read(f.Name + Suffix)
	if err != nil {
		return nil
	}
	if f.Exact {
		if got, _ := vfs.ReadFile(f.fs(), f.Name+vfs.TempSuffix, 1<<10); !bytes.Equal(got, stamp(b)) {
			return nil
		}
	}
	return b
}

// Write atomically replaces the file, and then its copy. It succeeds if the file is written.
func (f File) Write(b []byte) error {
	if err := vfs.WriteFileAtomic(f.fs(), f.Name, b, 0o600); err != nil {
		return err
	}
	if f.Keep() != nil {
		_ = f.fs().Remove(f.Name + Suffix) // the next Keep reports the failure
	}
	return nil
}

// Remove removes the copy and then the file, so that Heal does not restore it. Either may be missing.
func (f File) Remove() error {
	for _, name := range []string{f.Name + Suffix, f.Name} {
		err := f.fs().Remove(name)
		if err == nil {
			err = f.fs().SyncDir(filepath.Dir(name))
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// Keep brings the copy up to date. It does nothing if the file is missing or damaged.
func (f File) Keep() error {
	b, err := f.read(f.Name)
	if err != nil || bytes.Equal(b, f.Copy()) {
		return nil
	}
	if err := f.duplicate(b, f.Name, f.Name+Suffix); err != nil || !f.Exact {
		return err
	}
	return vfs.WriteFileAtomic(f.fs(), f.Name+vfs.TempSuffix, stamp(b), 0o600)
}

// Heal replaces a missing or damaged file with its copy, if that is usable, and reports whether it did.
func (f File) Heal() (bool, error) {
	if _, err := f.read(f.Name); err == nil || errors.Is(err, fs.ErrPermission) {
		return false, nil
	}
	b := f.Copy()
	if b == nil {
		return false, nil
	}
	err := f.duplicate(b, f.Name+Suffix, f.Name)
	return err == nil, err
}

// duplicate writes b, the content of the file from, to the file to, with the same modification time.
// Its temporary file is not that of f.Name, so an interrupted Heal can be repeated.
func (f File) duplicate(b []byte, from, to string) error {
	t, err := vfs.CreateTemp(f.fs(), f.Name+Suffix+vfs.TempSuffix, 0o600)
	if err != nil {
		return err
	}
	defer t.Discard()
	if _, err := t.Write(b); err != nil {
		return err
	}
	if err := t.Commit(to); err != nil {
		return err
	}
	if info, err := os.Stat(from); err == nil && f.fs() == vfs.OS {
		_ = os.Chtimes(to, info.ModTime(), info.ModTime()) // the content is what matters
	}
	return nil
}
