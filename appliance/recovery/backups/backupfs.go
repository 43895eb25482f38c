package backups

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/pagecache"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
)

var errReadOnly = errors.New("backup is read-only")

// backupFS presents a nightly backup, whose files are stored by hash, as a read-only folder with the
// file names in its manifest.
type backupFS struct {
	fs       vfs.FS
	folder   string
	files    map[string]string   // name in the backup → path in the pool
	dirs     map[string][]string // folder in the backup → names in it
	manifest []byte
}

func newBackupFS(c Backup) vfs.FS {
	f := backupFS{fs: c.fs, folder: filepath.Clean(c.Folder), files: map[string]string{}, dirs: map[string][]string{}}
	f.manifest, _ = c.Manifest.Marshal() // on error it is empty, and fails to parse
	f.add(store.ManifestName)
	for _, file := range c.Manifest.Files {
		f.files[file.Name] = poolPath(c.Folder, journal.Hash(file.SHA256))
		f.add(file.Name)
	}
	for dir, names := range f.dirs {
		slices.Sort(names)
		f.dirs[dir] = slices.Compact(names)
	}
	return f
}

// add adds name and its ancestors to their directories' listings.
func (f backupFS) add(name string) {
	for name != "." {
		dir, base := path.Dir(name), path.Base(name)
		_, known := f.dirs[dir]
		f.dirs[dir] = append(f.dirs[dir], base)
		if known {
			return
		}
		name = dir
	}
}

// rel converts a path to the form used in the manifest.
func (f backupFS) rel(name string) (string, error) {
	rel, err := filepath.Rel(f.folder, name)
	if err != nil || !filepath.IsLocal(rel) {
		return "", fmt.Errorf("%s: %w", name, fs.ErrNotExist)
	}
	return filepath.ToSlash(rel), nil
}

func (f backupFS) OpenFile(name string, flag int, perm fs.FileMode) (vfs.File, error) {
	rel, err := f.rel(name)
	if err != nil {
		return nil, err
	}
	if flag != os.O_RDONLY {
		return nil, errReadOnly
	}
	if rel == store.ManifestName {
		return &memFile{b: f.manifest}, nil
	}
	at, ok := f.files[rel]
	if !ok {
		return nil, fmt.Errorf("%s: %w", rel, fs.ErrNotExist)
	}
	return uncachedFS{f.fs}.OpenFile(at, flag, perm)
}

func (f backupFS) ReadDir(dir string) ([]string, error) {
	rel, err := f.rel(dir)
	if err != nil {
		return nil, err
	}
	names, ok := f.dirs[rel]
	if !ok {
		return nil, fmt.Errorf("%s: %w", rel, fs.ErrNotExist)
	}
	return slices.Clone(names), nil
}

func (f backupFS) Stat(name string) (int64, error) {
	rel, err := f.rel(name)
	if err != nil {
		return 0, err
	}
	if rel == store.ManifestName {
		return int64(len(f.manifest)), nil
	}
	if at, ok := f.files[rel]; ok {
		return f.fs.Stat(at)
	}
	return 0, fmt.Errorf("%s: %w", rel, fs.ErrNotExist)
}

func (f backupFS) Rename(string, string) error         { return errReadOnly }
func (f backupFS) Remove(string) error                 { return errReadOnly }
func (f backupFS) MkdirAll(string, fs.FileMode) error  { return errReadOnly }
func (f backupFS) SyncDir(string) error                { return errReadOnly }
func (f backupFS) Free(string) (bytes uint64, e error) { return 0, errReadOnly }

// uncachedFS bypasses the page cache where the system allows. Otherwise data just written to a
// USB drive would be read back from memory.
type uncachedFS struct{ vfs.FS }

func (c uncachedFS) OpenFile(name string, flag int, perm fs.FileMode) (vfs.File, error) {
	f, err := c.FS.OpenFile(name, flag, perm)
	if err == nil {
		pagecache.Drop(f) // where it fails, the weekly verification of an older backup compensates
	}
	return f, err
}

type memFile struct {
	b  []byte
	at strings.Reader
}

func (m *memFile) reader() *strings.Reader {
	if m.at.Size() == 0 {
		m.at.Reset(string(m.b))
	}
	return &m.at
}

func (m *memFile) Read(p []byte) (int, error)              { return m.reader().Read(p) }
func (m *memFile) ReadAt(p []byte, off int64) (int, error) { return m.reader().ReadAt(p, off) }
func (m *memFile) Size() (int64, error)                    { return int64(len(m.b)), nil }
func (m *memFile) Close() error                            { return nil }
func (m *memFile) Write([]byte) (int, error)               { return 0, errReadOnly }
func (m *memFile) WriteAt([]byte, int64) (int, error)      { return 0, errReadOnly }
func (m *memFile) Sync() error                             { return errReadOnly }
func (m *memFile) Truncate(int64) error                    { return errReadOnly }
func (m *memFile) Allocate(int64, int64) error             { return errReadOnly }
