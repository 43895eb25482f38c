package hubbackup

import (
	"crypto/ed25519"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"time"

	"tramxa/appliance/lib/aesgcm"
	"tramxa/appliance/lib/pagecache"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
)

// Backup is an opened backup file. Its snapshot is authenticated only when Verify or Restore
// has read all of it.
type Backup struct {
	Header   Header
	Manifest Manifest
	CA       ed25519.PrivateKey // the hub's CA key; nil unless the backup has it and was opened with the recovery code

	fs   vfs.FS
	path string
	keys Keys
	size int64
}

// Open opens a backup with the key of the node that created it. Errors include ErrWrongKey,
// ErrDamaged and ErrNewer.
func Open(path string, k Keys) (*Backup, error) { return openBackup(vfs.OS, path, k) }

// OpenWithCode opens a backup with the recovery code. Errors include ErrWrongCode, ErrDamaged
// and ErrNewer.
func OpenWithCode(path string, code backups.RecoveryCode) (*Backup, error) {
	h, err := headerOf(path)
	if err != nil {
		return nil, err
	}
	k, ca, err := openSealed(h.sealed, h.Pin, code)
	if err != nil {
		return nil, err
	}
	c, err := Open(path, k)
	if err == nil {
		c.CA = ca
	}
	return c, err
}

func openBackup(fsys vfs.FS, path string, k Keys) (*Backup, error) {
	c := &Backup{fs: fsys, path: path, keys: k}
	f, r, err := c.open()
	if err != nil {
		return nil, err
	}
	defer f.Close()
	c.size, err = f.Size()
	if err == nil {
		err = c.readManifest(r)
	}
	return c, err
}

func (c *Backup) open() (vfs.File, io.Reader, error) {
	f, err := c.fs.OpenFile(c.path, os.O_RDONLY, 0)
	if err != nil {
		return nil, nil, err
	}
	pagecache.Drop(f) // best effort
	r, err := c.decrypt(f)
	if err != nil {
		_ = f.Close() // err is the more useful error
		return nil, nil, err
	}
	return f, r, nil
}

func (c *Backup) decrypt(f io.Reader) (io.Reader, error) {
	h, err := ReadHeader(f)
	if err != nil {
		return nil, err
	}
	if h.keyID != c.keys.id() || h.Pin != c.keys.Pin {
		return nil, ErrWrongKey
	}
	box, err := c.keys.chunks(h.encode(), h.salt)
	if err != nil {
		return nil, err
	}
	c.Header = h
	return aesgcm.NewReader(f, box, ErrDamaged), nil
}

func (c *Backup) readManifest(r io.Reader) error {
	var n [4]byte
	if _, err := io.ReadFull(r, n[:]); err != nil {
		return fmt.Errorf("%w: manifest: %w", ErrDamaged, err)
	}
	size := binary.BigEndian.Uint32(n[:])
	if size > maxManifest {
		return fmt.Errorf("%w: the manifest of %d bytes is too large", ErrDamaged, size)
	}
	b := make([]byte, size)
	if _, err := io.ReadFull(r, b); err != nil {
		return fmt.Errorf("%w: manifest: %w", ErrDamaged, err)
	}
	m, err := parseManifest(b)
	if err != nil {
		return err
	}
	if m.Pin != c.Header.Pin.String() || m.Made != c.Header.Made.Format(time.RFC3339) {
		return fmt.Errorf("%w: header and manifest disagree", ErrDamaged)
	}
	c.Manifest = m
	return nil
}

// Size returns the size of the backup file in bytes.
func (c *Backup) Size() int64 { return c.size }

// Path returns the path of the backup file.
func (c *Backup) Path() string { return c.path }

func (c *Backup) snapshot() (io.ReadCloser, error) {
	f, r, err := c.open()
	if err != nil {
		return nil, err
	}
	if err := c.readManifest(r); err != nil {
		_ = f.Close()
		return nil, err
	}
	return struct {
		io.Reader
		io.Closer
	}{r, f}, nil
}
