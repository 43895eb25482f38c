// Package cryptfile keeps files beside the book, encrypted, each with a key of its own
// that is made from the station's. What was kept is there after a power cut. Lists that
// people hand in lie in one that is swept (Run): for a day at most, and nothing else of
// the station needs it. Signed papers lie in one that is not.
package cryptfile

import (
	"context"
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

// Day is how long a file is kept where the drawer is swept.
const Day = 24 * time.Hour

const saltSize = 32

// Errors of a drawer.
var (
	ErrNone     = errors.New("nothing of that name is in the drawer")
	ErrTooLarge = errors.New("too large for the drawer")
	ErrEmpty    = errors.New("there is nothing to be kept")
	ErrDamaged  = errors.New("what is in the drawer cannot be read")
)

// Drawer is a folder of encrypted files. Names are the caller's own, never a
// user's. Methods may be called from any goroutine, of one name one at a time.
type Drawer struct {
	dir string
	key []byte
	now func() time.Time

	ledger Ledger
}

// A Ledger records the saves and removals of files whose loss must be noticed. Names are
// relative to the parent of the drawer's folder. An inventory.Inventory is a Ledger.
type Ledger interface {
	Update(name string, write func() error) error
	Remove(name string) error
}

// Track makes Put and Remove go through l. It must be called before the drawer is used.
func (d *Drawer) Track(l Ledger) { d.ledger = l }

func (d *Drawer) ledgerName(name string) string { return filepath.Base(d.dir) + "/" + name }

// Open makes the folder where needed. key is a secret of the station; now tells
// the time, nil: time.Now.
func Open(dir string, key []byte, now func() time.Time) (*Drawer, error) {
	if now == nil {
		now = time.Now
	}
	return &Drawer{dir: dir, key: key, now: now}, os.MkdirAll(dir, 0o700)
}

// config is how the file name with that salt is encrypted.
func (d *Drawer) config(name string, salt []byte) (sio.Config, error) {
	key, err := hkdf.Key(sha256.New, d.key, salt, "tramxa drawer v1 "+name, 32)
	return sio.Config{MinVersion: sio.Version20, Key: key}, err
}

// Put keeps what r has, at most limit bytes, in the place of what had the name. It
// is durable when nil is returned; otherwise what was there stays.
func (d *Drawer) Put(name string, r io.Reader, limit int64) error {
	if d.ledger == nil {
		return d.put(name, r, limit)
	}
	return d.ledger.Update(d.ledgerName(name), func() error { return d.put(name, r, limit) })
}

func (d *Drawer) put(name string, r io.Reader, limit int64) error {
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

// Get opens a file for reading; ErrNone, ErrDamaged. Damage further on is an error
// of Read.
func (d *Drawer) Get(name string) (io.ReadCloser, error) {
	f, err := os.Open(filepath.Join(d.dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNone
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
				return opened{r, f}, nil
			}
		}
	}
	_ = f.Close()
	return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
}

type opened struct {
	io.Reader
	io.Closer
}

// Names lists what is in the drawer, in the order of the names.
func (d *Drawer) Names() (names []string, err error) {
	list, err := os.ReadDir(d.dir)
	for _, e := range list {
		if filepath.Ext(e.Name()) != vfs.TempSuffix { // else a power cut left it half written
			names = append(names, e.Name())
		}
	}
	return names, err
}

// Remove takes a file out; one that is not there is no error.
func (d *Drawer) Remove(name string) error {
	if d.ledger != nil {
		return d.ledger.Remove(d.ledgerName(name))
	}
	if err := os.Remove(filepath.Join(d.dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Run empties the drawer of what has been left for a day, now and every hour until
// ctx ends. It tells failed of errors, and tries again.
func (d *Drawer) Run(ctx context.Context, failed func(error)) {
	tick := time.NewTicker(time.Hour)
	defer tick.Stop()
	for {
		if err := d.Sweep(); err != nil {
			failed(err)
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// Sweep removes what is older than a day, what a power cut left half written too.
func (d *Drawer) Sweep() error {
	list, err := os.ReadDir(d.dir)
	if err != nil {
		return err
	}
	for _, e := range list {
		info, err := e.Info()
		if err != nil {
			continue
		}
		// A clock that was put back must not keep a file for years.
		if age := d.now().Sub(info.ModTime()); age > Day || age < -Day {
			if err := d.Remove(e.Name()); err != nil {
				return err
			}
		}
	}
	return nil
}
