package docstore

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"tramxa/appliance/lib/vfs"
	"tramxa/replication/fsm"
)

// A File is a Store in one local bbolt file, for a server without raft.
//
// The bucket's name is the format's version. A key is a document's name. A value is the CRC-32 of the
// name and the rest of the value (4 bytes), the document's version (8 bytes), and its body.
type File struct{ db *bbolt.DB }

var bucket = []byte("documents-1")

const headerSize = 4 + 8

// Errors of a File.
var (
	ErrLocked  = errors.New("the document file is in use by another process")
	ErrDamaged = errors.New("the document file is damaged")
)

// OpenFile opens the named file, creating it if needed. Only one process can have it open.
func OpenFile(name string) (f *File, err error) {
	if _, err := os.Stat(name); errors.Is(err, os.ErrNotExist) {
		if err := createFile(name); err != nil {
			return nil, fmt.Errorf("create %s: %w", name, err)
		}
	}
	defer recoverDamage(&err, debug.SetPanicOnFault(true))
	var db *bbolt.DB
	if err = checkSize(name); err == nil {
		db, err = bbolt.Open(name, 0o600, &bbolt.Options{Timeout: time.Second})
	}
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		err = ErrLocked
	case errors.Is(err, bolterrors.ErrInvalid), errors.Is(err, bolterrors.ErrChecksum):
		err = fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", name, err)
	}
	f = &File{db}
	if err := f.ViewDocuments(func(Reader) error { return nil }); err != nil {
		return nil, fmt.Errorf("open %s: %w", name, errors.Join(err, db.Close()))
	}
	return f, nil
}

// checkSize returns ErrDamaged if the file is truncated. Opening such a file for writing makes bbolt read
// its list of free pages from beyond its memory map, which need not fault.
func checkSize(name string) error {
	const metaPages = 2 * 4096
	truncated := fmt.Errorf("%w: it is truncated", ErrDamaged)
	if size, err := vfs.OS.Stat(name); err != nil || size < metaPages {
		return cmp.Or(err, truncated)
	}
	db, err := bbolt.Open(name, 0o600, &bbolt.Options{Timeout: time.Second, ReadOnly: true})
	if err != nil {
		return err
	}
	return errors.Join(db.View(func(tx *bbolt.Tx) error {
		if size, err := vfs.OS.Stat(name); err != nil || size < tx.Size() {
			return cmp.Or(err, truncated)
		}
		return nil
	}), db.Close())
}

// createFile initializes the file under a temporary name, because bbolt cannot open a file whose
// initialization was interrupted.
func createFile(name string) error {
	temp := name + vfs.TempSuffix
	if err := os.Remove(temp); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	db, err := bbolt.Open(temp, 0o600, &bbolt.Options{Timeout: time.Second})
	if err != nil {
		return err
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		_, err := tx.CreateBucket(bucket)
		return err
	})
	if err := errors.Join(err, db.Close()); err != nil {
		return err
	}
	if err := vfs.OS.Rename(temp, name); err != nil {
		return err
	}
	return vfs.OS.SyncDir(filepath.Dir(name))
}

// recoverDamage turns the panic or memory fault that bbolt raises on a damaged page into ErrDamaged.
func recoverDamage(err *error, panicOnFault bool) {
	debug.SetPanicOnFault(panicOnFault)
	if p := recover(); p != nil {
		*err = fmt.Errorf("%w: %v", ErrDamaged, p)
	}
}

// Close closes the file.
func (f *File) Close() error { return f.db.Close() }

// ViewDocuments implements Store.
func (f *File) ViewDocuments(fn func(Reader) error) error {
	return f.db.View(func(tx *bbolt.Tx) error {
		v, err := viewOf(tx)
		if err != nil {
			return err
		}
		return fn(v)
	})
}

// EditDocuments implements Store.
func (f *File) EditDocuments(_ context.Context, c fsm.EditDocuments) (err error) {
	defer recoverDamage(&err, debug.SetPanicOnFault(true))
	return f.db.Update(func(tx *bbolt.Tx) error {
		v, err := viewOf(tx)
		if err != nil {
			return err
		}
		for _, e := range c.Edits {
			if len(e.Name) > fsm.MaxDocumentName {
				return fmt.Errorf("a document's name has %d bytes, but the limit is %d", len(e.Name), fsm.MaxDocumentName)
			}
			if e.Unconditional {
				continue
			}
			d, err := v.Document(e.Name)
			if err != nil {
				return err
			}
			if d.Version != e.IfVersion {
				return ErrStale
			}
		}
		for _, e := range c.Edits {
			if err := v.apply(e, c.Version); err != nil {
				return err
			}
		}
		return nil
	})
}

// A fileView is a transaction of a File.
type fileView struct{ b *bbolt.Bucket }

func viewOf(tx *bbolt.Tx) (v fileView, err error) {
	defer recoverDamage(&err, debug.SetPanicOnFault(true))
	if v.b = tx.Bucket(bucket); v.b == nil {
		return v, fmt.Errorf("%w, or a newer version of tramxa wrote it", ErrDamaged)
	}
	return v, nil
}

func (v fileView) apply(e fsm.DocumentEdit, version uint64) error {
	name := []byte(e.Name)
	if len(e.Body) == 0 {
		return v.b.Delete(name)
	}
	value := append(binary.BigEndian.AppendUint64(make([]byte, 4), version), e.Body...)
	binary.BigEndian.PutUint32(value, checksum(name, value[4:]))
	return v.b.Put(name, value)
}

func checksum(name, rest []byte) uint32 {
	return crc32.Update(crc32.ChecksumIEEE(name), crc32.IEEETable, rest)
}

func parse(name, value []byte) (fsm.Document, error) {
	if len(value) < headerSize || binary.BigEndian.Uint32(value) != checksum(name, value[4:]) {
		return fsm.Document{}, fmt.Errorf("%w: document %q has a wrong checksum", ErrDamaged, name)
	}
	return fsm.Document{Name: string(name), Version: binary.BigEndian.Uint64(value[4:]), Body: bytes.Clone(value[headerSize:])}, nil
}

func (v fileView) Document(name string) (d fsm.Document, err error) {
	defer recoverDamage(&err, debug.SetPanicOnFault(true))
	value := v.b.Get([]byte(name))
	if value == nil {
		return d, nil
	}
	return parse([]byte(name), value)
}

func (v fileView) Documents(prefix, from string, backward bool, fn func(fsm.Document) bool) (err error) {
	defer recoverDamage(&err, debug.SetPanicOnFault(true))
	c := v.b.Cursor()
	start, next := []byte(max(prefix, from)), c.Next
	if backward && from == "" {
		start = append(start, 0xff) // sorts after any UTF-8 name
	}
	name, value := c.Seek(start)
	if backward {
		next = c.Prev
		if name == nil {
			name, value = c.Last()
		} else if !bytes.Equal(name, start) {
			name, value = c.Prev()
		}
	}
	for ; name != nil && bytes.HasPrefix(name, []byte(prefix)); name, value = next() {
		d, err := parse(name, value)
		if err != nil || !fn(d) {
			return err
		}
	}
	return nil
}
