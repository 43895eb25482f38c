package backups

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
)

// ErrNoSpace means that a target has too little free space for a backup. Existing backups are
// unchanged.
var ErrNoSpace = errors.New("not enough disk space for the backup")

// A repository is a station's folder in a backup target. It implements store.Sink by storing each file
// once, under its hash, in a pool that all backups share.
type repository struct {
	fs      vfs.FS
	folder  string
	reserve uint64 // bytes to leave free
	written int64  // bytes put into the pool since it was opened

	pending []store.ManifestFile // files of an unfinished backup, which collect retains
	earlier []Backup             // newest first; loaded by the first call of Previous
}

func poolPath(folder string, sum journal.Hash) string {
	name := hex.EncodeToString(sum[:])
	return filepath.Join(folder, poolName, name[:2], name)
}

// Put implements store.Sink.
func (p *repository) Put(name string, open func() (io.ReadCloser, error)) (store.ManifestFile, error) {
	got, err := sumOf(open)
	if err != nil {
		return got, err
	}
	got.Name = name
	to := poolPath(p.folder, journal.Hash(got.SHA256))
	if size, err := p.fs.Stat(to); err == nil && size == got.Size {
		return got, nil // verification checks its contents later
	}
	if err := p.checkSpace(uint64(got.Size)); err != nil {
		return got, err
	}
	in, err := open()
	if err != nil {
		return got, err
	}
	defer in.Close()
	return got, p.put(to, in, got)
}

// Previous implements store.Sink.
func (p *repository) Previous(name string) iter.Seq[[]byte] {
	if p.earlier == nil {
		p.earlier, _, _ = List(p.fs, p.folder) // commit reports any error
		slices.Reverse(p.earlier)
	}
	return filesIn(p.earlier, name)
}

// checkSpace returns ErrNoSpace unless need bytes are free in addition to the reserve.
func (p *repository) checkSpace(need uint64) error {
	free, err := p.fs.Free(p.folder)
	if err != nil {
		return fmt.Errorf("get free disk space: %w", err)
	}
	if free < need+p.reserve {
		return hint.Wrap(fmt.Errorf("%w: %d MiB free, need %d MiB plus a reserve of %d MiB",
			ErrNoSpace, free>>20, need>>20+1, p.reserve>>20), "use a larger USB drive or disk, or remove files from this one")
	}
	return nil
}

// put atomically writes a file to the repository. Its size and hash must match want.
func (p *repository) put(to string, in io.Reader, want store.ManifestFile) error {
	if err := p.fs.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	return vfs.WriteAtomic(p.fs, to, 0o600, func(out io.Writer) error {
		sum := sha256.New()
		n, err := io.Copy(io.MultiWriter(out, sum), in)
		if err != nil {
			return err
		}
		if n != want.Size || [32]byte(sum.Sum(nil)) != [32]byte(want.SHA256) {
			return fmt.Errorf("%s changed while it was copied", want.Name)
		}
		p.written += n
		return nil
	})
}

func sumOf(open func() (io.ReadCloser, error)) (store.ManifestFile, error) {
	in, err := open()
	if err != nil {
		return store.ManifestFile{}, err
	}
	defer in.Close()
	sum := sha256.New()
	n, err := io.Copy(sum, in)
	f := store.ManifestFile{Size: n}
	copy(f.SHA256[:], sum.Sum(nil))
	return f, err
}

func (p *repository) replace(name string, b []byte) error {
	at := filepath.Join(p.folder, name)
	if old, err := vfs.ReadFile(p.fs, at, maxInfo); err == nil && string(old) == string(b) {
		return nil
	}
	return vfs.WriteFileAtomic(p.fs, at, b, 0o600)
}

// commit writes the manifest of a backup whose files are already stored, under the next backup number.
func (p *repository) commit(m store.Manifest, state store.State) (Backup, error) {
	list, bad, err := List(p.fs, p.folder)
	if err != nil {
		return Backup{}, err
	}
	c := Backup{Folder: p.folder, Number: 1, Manifest: m, State: state, fs: p.fs}
	for _, old := range list {
		c.Number = max(c.Number, old.Number+1)
	}
	for _, name := range bad {
		if n, ok := copyNumber(name); ok {
			c.Number = max(c.Number, n+1)
		}
	}
	b, err := c.Marshal()
	if err != nil {
		return c, err
	}
	if err := p.fs.MkdirAll(filepath.Join(p.folder, copiesName), 0o700); err != nil {
		return c, err
	}
	return c, vfs.WriteFileAtomic(p.fs, filepath.Join(p.folder, copiesName, copyName(c.Number)), b, 0o600)
}

// damaged returns the backup's files that are unreadable or do not match the manifest.
func (p *repository) damaged(c Backup) (bad []store.ManifestFile) {
	for _, f := range c.Manifest.Files {
		at := poolPath(p.folder, journal.Hash(f.SHA256))
		got, err := sumOf(func() (io.ReadCloser, error) { return uncachedFS{p.fs}.OpenFile(at, os.O_RDONLY, 0) })
		if err != nil || got.Size != f.Size || got.SHA256 != f.SHA256 {
			bad = append(bad, f)
		}
	}
	return bad
}

// discard renames damaged files in the repository, so that the next backup copies them again.
func (p *repository) discard(bad []store.ManifestFile) error {
	for _, f := range bad {
		at := poolPath(p.folder, journal.Hash(f.SHA256))
		if err := p.fs.Rename(at, at+badExt); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := p.fs.SyncDir(filepath.Dir(at)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (p *repository) prune(gone []Backup) error {
	for _, c := range gone {
		if err := p.fs.Remove(filepath.Join(p.folder, copiesName, copyName(c.Number))); err != nil {
			return err
		}
	}
	if len(gone) > 0 {
		if err := p.fs.SyncDir(filepath.Join(p.folder, copiesName)); err != nil {
			return err
		}
	}
	return p.collect()
}

// collect removes the stored files that no backup references. It first sets corrupt manifests aside,
// since their references are unknown.
func (p *repository) collect() error {
	list, bad, err := List(p.fs, p.folder)
	if err != nil {
		return err
	}
	for _, name := range bad {
		at := filepath.Join(p.folder, copiesName, name)
		if err := p.fs.Rename(at, at+badExt); err != nil {
			return err
		}
	}
	needed := map[string]bool{}
	for _, f := range p.pending {
		name := filepath.Base(poolPath("", journal.Hash(f.SHA256)))
		needed[name], needed[name+partExt] = true, true
	}
	for _, c := range list {
		for _, f := range c.Manifest.Files {
			needed[filepath.Base(poolPath("", journal.Hash(f.SHA256)))] = true
		}
	}
	return p.eachPooled(func(dir, name string) error {
		if needed[strings.ToLower(name)] { // some systems show short FAT names in upper case
			return nil
		}
		return p.fs.Remove(filepath.Join(dir, name))
	})
}

func (p *repository) eachPooled(fn func(dir, name string) error) error {
	pool := filepath.Join(p.folder, poolName)
	dirs, err := p.fs.ReadDir(pool)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, d := range dirs {
		if len(d) != 2 || err != nil {
			continue
		}
		var names []string
		if names, err = p.fs.ReadDir(filepath.Join(pool, d)); err != nil {
			return err
		}
		for _, name := range names {
			if strings.HasPrefix(strings.ToLower(name), strings.ToLower(d)) && err == nil {
				err = fn(filepath.Join(pool, d), name)
			}
		}
	}
	return err
}

// size returns the total size in bytes of the files that the repository stores.
func (p *repository) size() (sum int64) {
	_ = p.eachPooled(func(dir, name string) error { // unreadable files are not counted
		n, err := p.fs.Stat(filepath.Join(dir, name))
		sum += n
		return err
	})
	return sum
}
