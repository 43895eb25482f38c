// Package cryptfile stores encrypted files in a directory. Each file has its own key, derived from the
// station's key, and writes are atomic and durable. Uploaded lists are stored in a directory that
// [Dir.Sweep] clears of files older than a day; signed documents are never removed.
package cryptfile

import (
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/minio/sio"

	"tramxa/appliance/lib/vfs"
)

// MaxAge is the age at which [Dir.Sweep] removes a file.
const MaxAge = 24 * time.Hour

const saltSize = 32

// Errors returned by the methods of Dir.
var (
	ErrNotFound = errors.New("encrypted file not found")
	ErrTooLarge = errors.New("file is too large to store")
	ErrEmpty    = errors.New("file to store is empty")
	ErrDamaged  = errors.New("encrypted file is damaged")
)

// Dir is a directory of encrypted files. File names must come from the program, never from user
// input. Methods may be called concurrently, but not for the same name.
type Dir struct {
	dir string
	key []byte
	now func() time.Time

	ledger Ledger
}

// A Ledger records the saves and removals of files whose loss must be detected. Names are
// relative to the parent of the Dir. An inventory.Inventory is a Ledger.
type Ledger interface {
	Update(name string, write func() error) error
	Remove(name string) error
}

// SetLedger makes Put and Remove record their changes in l. It must be called before d is used.
func (d *Dir) SetLedger(l Ledger) { d.ledger = l }

func (d *Dir) ledgerName(name string) string { return filepath.Base(d.dir) + "/" + name }

// Open returns the Dir at dir, creating the directory if needed. File keys are derived from
// key, a secret of the station. If now is nil, time.Now is used.
func Open(dir string, key []byte, now func() time.Time) (*Dir, error) {
	if now == nil {
		now = time.Now
	}
	return &Dir{dir: dir, key: key, now: now}, os.MkdirAll(dir, 0o700)
}

func (d *Dir) config(name string, salt []byte) (sio.Config, error) {
	key, err := hkdf.Key(sha256.New, d.key, salt, "tramxa drawer v1 "+name, 32)
	return sio.Config{MinVersion: sio.Version20, Key: key}, err
}

// Put stores the content of r, at most limit bytes, under name, replacing any existing file. On
// success the file is durable; on error the old file is unchanged.
func (d *Dir) Put(name string, r io.Reader, limit int64) error {
	if d.ledger == nil {
		return d.put(name, r, limit)
	}
	return d.ledger.Update(d.ledgerName(name), func() error { return d.put(name, r, limit) })
}

func (d *Dir) put(name string, r io.Reader, limit int64) error {
	if err := os.MkdirAll(d.dir, 0o700); err != nil {
		return err
	}
	salt := make([]byte, saltSize)
	_, _ = rand.Read(salt) // never fails
	c, err := d.config(name, salt)
	if err != nil {
		return err
	}
	return vfs.WriteAtomic(vfs.OS, filepath.Join(d.dir, name), 0o600, func(w io.Writer) error {
		if _, err := w.Write(salt); err != nil {
			return err
		}
		in := &io.LimitedReader{R: r, N: limit + 1}
		if _, err := sio.Encrypt(w, in, c); err != nil {
			return err
		}
		switch in.N {
		case 0:
			return ErrTooLarge
		case limit + 1:
			return ErrEmpty
		}
		return nil
	})
}

// Get opens a file for reading. It returns ErrNotFound or ErrDamaged on failure; damage after
// the header is reported by Read.
func (d *Dir) Get(name string) (io.ReadCloser, error) {
	f, err := os.Open(filepath.Join(d.dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNotFound
	}
	if err != nil {
		return nil, err
	}
	salt := make([]byte, saltSize)
	_, err = io.ReadFull(f, salt)
	if err == nil {
		var c sio.Config
		if c, err = d.config(name, salt); err == nil {
			var r io.Reader
			if r, err = sio.DecryptReader(f, c); err == nil {
				return readCloser{r, f}, nil
			}
		}
	}
	_ = f.Close()
	return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
}

type readCloser struct {
	io.Reader
	io.Closer
}

// Names returns the names of the stored files, sorted.
func (d *Dir) Names() (names []string, err error) {
	list, err := os.ReadDir(d.dir)
	for _, e := range list {
		if filepath.Ext(e.Name()) != vfs.TempSuffix { // skip partial files left by a power failure
			names = append(names, e.Name())
		}
	}
	return names, err
}

// Remove deletes a file. A missing file is not an error.
func (d *Dir) Remove(name string) error {
	if d.ledger != nil {
		return d.ledger.Remove(d.ledgerName(name))
	}
	if err := os.Remove(filepath.Join(d.dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Sweep removes the files older than MaxAge, including partial files left by a power failure.
func (d *Dir) Sweep() error {
	list, err := os.ReadDir(d.dir)
	if err != nil {
		return err
	}
	for _, e := range list {
		info, err := e.Info()
		if err != nil {
			continue
		}
		// Also remove files dated in the future, in case the clock was set back.
		if age := d.now().Sub(info.ModTime()); age > MaxAge || age < -MaxAge {
			if err := d.Remove(e.Name()); err != nil {
				return err
			}
		}
	}
	return nil
}
