package hub

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
	"go.etcd.io/bbolt"

	"tramxa/appliance/lib/vfs"
)

// logFS is raft-wal's file system on vfs.OS. Raft-wal's own syncs directories, which Windows
// denies (hashicorp/raft-wal issue 42).
type logFS struct{}

func (logFS) ListDir(dir string) ([]string, error) { return vfs.OS.ReadDir(dir) }

func (logFS) Create(dir, name string, size uint64) (types.WritableFile, error) {
	f, err := vfs.OS.OpenFile(filepath.Join(dir, name), os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if err = f.Allocate(0, int64(size)); err == nil {
		err = vfs.OS.SyncDir(dir)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close(), vfs.OS.Remove(filepath.Join(dir, name)))
	}
	return f, nil
}

func (logFS) Delete(dir, name string) error {
	if err := vfs.OS.Remove(filepath.Join(dir, name)); err != nil {
		return err
	}
	return vfs.OS.SyncDir(dir)
}

func (logFS) OpenReader(dir, name string) (types.ReadableFile, error) {
	return vfs.OS.OpenFile(filepath.Join(dir, name), os.O_RDONLY, 0)
}

// OpenWriter syncs dir, because the process that created the file may have died before it did.
func (logFS) OpenWriter(dir, name string) (types.WritableFile, error) {
	if err := vfs.OS.SyncDir(dir); err != nil {
		return nil, err
	}
	return vfs.OS.OpenFile(filepath.Join(dir, name), os.O_RDWR, 0)
}

// createMeta creates raft-wal's meta database if it is missing. Package metadb would do the
// same, and then sync the directory.
func createMeta(dir string) error {
	name := filepath.Join(dir, metadb.FileName)
	if size, err := vfs.OS.Stat(name); err == nil {
		return checkMeta(name, size)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if names, _ := vfs.OS.ReadDir(dir); slices.ContainsFunc(names, func(n string) bool { return filepath.Ext(n) == ".wal" }) {
		return fmt.Errorf("%w: %s is missing", ErrLogLost, name) // raft-wal would delete the segments
	}
	temp := name + ".tmp"
	if err := os.RemoveAll(temp); err != nil {
		return err
	}
	db, err := bbolt.Open(temp, 0o600, nil)
	if err != nil {
		return err
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		_, err1 := tx.CreateBucket([]byte(metadb.MetaBucket))
		_, err2 := tx.CreateBucket([]byte(metadb.StableBucket))
		return errors.Join(err1, err2)
	})
	if err := errors.Join(err, db.Close()); err != nil {
		return err
	}
	if err := vfs.OS.Rename(temp, name); err != nil {
		return err
	}
	return vfs.OS.SyncDir(dir)
}

// checkMeta returns ErrLogLost if the meta database is unreadable or truncated, on which bbolt would crash.
func checkMeta(name string, size int64) error {
	db, err := bbolt.Open(name, 0o600, &bbolt.Options{ReadOnly: true})
	if errors.Is(err, fs.ErrPermission) {
		return err
	}
	if err == nil {
		err = errors.Join(db.View(func(tx *bbolt.Tx) error {
			if tx.Size() > size {
				return io.ErrUnexpectedEOF
			}
			return nil
		}), db.Close())
	}
	if err != nil {
		return fmt.Errorf("%w: %s is damaged: %w", ErrLogLost, name, err)
	}
	return nil
}

// finishRotation starts a new segment if the last one is full. Raft-wal seals a full segment and
// records its successor in the background; after a stop in between, it would refuse every entry.
func finishRotation(dir string, meta types.MetaStore, filer types.SegmentFiler) error {
	state, err := meta.Load(dir)
	if err != nil || len(state.Segments) == 0 {
		return err
	}
	tail := &state.Segments[len(state.Segments)-1]
	w, err := filer.RecoverTail(*tail)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // raft-wal creates it
	} else if err != nil {
		return err
	}
	last := w.LastIndex()
	sealed, _, err := w.Sealed()
	if err := errors.Join(err, w.Close()); err != nil || !sealed {
		return err
	}
	if last == 0 { // its only write was torn
		return filer.Delete(tail.BaseIndex, tail.ID)
	}
	now := time.Now()
	tail.SealTime, tail.MaxIndex = now, last // no IndexStart: the index may be torn, so recoveringFiler scans
	state.Segments = append(state.Segments, types.SegmentInfo{ID: state.NextSegmentID, BaseIndex: last + 1, MinIndex: last + 1,
		Codec: tail.Codec, SizeLimit: tail.SizeLimit, CreateTime: now})
	state.NextSegmentID++
	return meta.CommitState(state)
}

// recoveringFiler opens segments that were sealed by a truncation. Before 0.4.1, raft-wal
// sealed them without writing an index and could not reopen them (hashicorp/raft-wal issue 31),
// and hubs still have such logs. It scans them like an unsealed segment. The next segment's
// base index hides the truncated entries.
type recoveringFiler struct{ *segment.Filer }

func (f recoveringFiler) Open(info types.SegmentInfo) (types.SegmentReader, error) {
	if info.IndexStart == 0 {
		return f.RecoverTail(info)
	}
	return f.Filer.Open(info)
}
