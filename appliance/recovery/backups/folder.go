package backups

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
	"tramxa/appliance/store/inventory"
)

const partExt = ".part"

// A Folder is a station's backup folder whose files arrive over a network. It needs no keys.
type Folder struct {
	FS  vfs.FS
	Dir string
}

func (f Folder) repository() *repository { return &repository{fs: f.FS, folder: f.Dir} }

func (f Folder) path(file store.ManifestFile) string {
	return poolPath(f.Dir, journal.Hash(file.SHA256))
}

// Has reports whether the pool has file, without reading it.
func (f Folder) Has(file store.ManifestFile) bool {
	size, err := f.FS.Stat(f.path(file))
	return err == nil && size == file.Size
}

// Open opens a file of the pool.
func (f Folder) Open(file store.ManifestFile) (vfs.File, error) {
	return f.FS.OpenFile(f.path(file), os.O_RDONLY, 0)
}

// Read returns the content of a small file of the pool, or nil if it is unreadable.
func (f Folder) Read(file store.ManifestFile) []byte {
	b, _ := vfs.ReadFile(f.FS, f.path(file), inventory.MaxSize+1<<10)
	return b
}

// Received returns how many bytes of file an interrupted Receive has stored.
func (f Folder) Received(file store.ManifestFile) int64 {
	size, _ := f.FS.Stat(f.path(file) + partExt) // 0 if there are none
	return min(size, file.Size)
}

// Receive reads the bytes of file from the offset at on, and adds the file to the pool. If they do not
// match its hash, the error is store.ErrBadBackup, and the transfer must start again.
func (f Folder) Receive(file store.ManifestFile, at int64, r io.Reader) error {
	if at < 0 || at > f.Received(file) {
		return store.ErrBadBackup
	}
	part := f.path(file) + partExt
	if err := f.FS.MkdirAll(filepath.Dir(part), 0o700); err != nil {
		return err
	}
	out, err := f.FS.OpenFile(part, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if err = out.Truncate(at); err == nil {
		_, err = io.CopyN(io.NewOffsetWriter(out, at), r, file.Size-at)
	}
	if err = errors.Join(err, out.Sync(), out.Close()); err != nil {
		return err
	}
	got, err := sumOf(func() (io.ReadCloser, error) { return f.FS.OpenFile(part, os.O_RDONLY, 0) })
	if err != nil || got.SHA256 != file.SHA256 {
		return cmp.Or(f.FS.Remove(part), err, store.ErrBadBackup)
	}
	if err := f.FS.Rename(part, f.path(file)); err != nil {
		return err
	}
	return f.FS.SyncDir(filepath.Dir(part))
}

// Add adds a file with the content b to the pool.
func (f Folder) Add(name string, b []byte) (store.ManifestFile, error) {
	return f.repository().Put(name, func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(b)), nil })
}

// Verify reads files back from the disk and sets the damaged ones aside, so that Has no longer reports
// them. It reports whether all are intact.
func (f Folder) Verify(files ...store.ManifestFile) (bool, error) {
	bad := f.repository().damaged(Backup{Manifest: store.Manifest{Files: files}})
	return len(bad) == 0, f.repository().discard(bad)
}

// Commit completes the backup c, whose files are in the pool, under the next number.
func (f Folder) Commit(c Backup) (Backup, error) { return f.repository().commit(c.Manifest, c.State) }

// Prune removes the backups gone, and the files that neither another backup nor pending has.
func (f Folder) Prune(gone []Backup, pending []store.ManifestFile) error {
	p := f.repository()
	p.pending = pending
	return p.prune(gone)
}

// Size returns the size in bytes of the pool and of the index files.
func (f Folder) Size() (pool, indexes int64) {
	names, _ := f.FS.ReadDir(filepath.Join(f.Dir, copiesName)) // unreadable files are not counted
	for _, name := range names {
		size, _ := f.FS.Stat(filepath.Join(f.Dir, copiesName, name))
		indexes += size
	}
	return f.repository().size(), indexes
}
