package journal

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"

	"tramxa/appliance/lib/vfs"
)

// A Key encrypts records at rest. ID is stored in each segment, to distinguish this key from
// later ones.
type Key struct {
	ID    uint32
	Bytes [32]byte
}

// Options specify a journal's location and keys.
type Options struct {
	FS          vfs.FS  // nil: OS
	Dir         string  // one directory per lane
	Genesis     Genesis // required by Create; if zero, Open and Verify use the genesis stored in Dir
	Lane        Lane
	Key         Key                // encrypts records at rest
	Secret      Secret             // the epoch secret, for the hash chain
	Signer      ed25519.PrivateKey // signs segment seals; its public key is Genesis.Key. Not needed by Verify
	SegmentSize int64              // in bytes; 0 or more than MaxSegmentSize means MaxSegmentSize
	Log         *slog.Logger       // nil: discard
	OnDamage    func(error)        // called when Read or HashAt cannot read saved records; may be nil

	salts io.Reader // source of segment salts; nil: crypto/rand. Tests set it for reproducible files
}

func (o Options) defaults() Options {
	o.FS = cmp.Or(o.FS, vfs.OS)
	if o.SegmentSize <= 0 || o.SegmentSize > MaxSegmentSize {
		o.SegmentSize = MaxSegmentSize
	}
	o.Log = cmp.Or(o.Log, slog.New(slog.DiscardHandler))
	if o.OnDamage == nil {
		o.OnDamage = func(error) {}
	}
	o.salts = cmp.Or(o.salts, rand.Reader)
	return o
}

func (o Options) path(name string) string { return filepath.Join(o.Dir, name) }

// Create creates the directory of an empty journal and writes the signed genesis. It returns
// fs.ErrExist if the directory already holds a journal.
func Create(o Options) error {
	o = o.defaults()
	if err := o.Genesis.Verify(); err != nil {
		return err
	}
	if err := o.FS.MkdirAll(o.Dir, dirPerm); err != nil {
		return err
	}
	names, err := o.FS.ReadDir(o.Dir)
	if err != nil {
		return err
	}
	for _, name := range names {
		if _, ok := segmentNumber(name); ok || name == genesisName {
			return fmt.Errorf("journal already exists in %s: %w", o.Dir, os.ErrExist)
		}
	}
	return vfs.WriteFileAtomic(o.FS, o.path(genesisName), o.Genesis.Marshal(), filePerm)
}

// ReadGenesis returns the verified genesis of the journal in dir. A nil fsys means vfs.OS.
func ReadGenesis(fsys vfs.FS, dir string) (Genesis, error) {
	fsys = cmp.Or(fsys, vfs.OS)
	b, err := vfs.ReadFile(fsys, filepath.Join(dir, genesisName), MaxGenesis)
	if err != nil {
		return Genesis{}, fmt.Errorf("genesis: %w", err)
	}
	return ParseGenesis(b)
}

func (o Options) genesis() (Genesis, error) {
	g, err := ReadGenesis(o.FS, o.Dir)
	if err != nil {
		return Genesis{}, err
	}
	if o.Genesis.Key != nil && !bytes.Equal(o.Genesis.Marshal(), g.Marshal()) {
		return Genesis{}, fmt.Errorf("%w: %s has a different genesis", ErrFormat, o.Dir)
	}
	return g, nil
}

// checkSigner returns an error unless o.Signer is the private key of the public key in the genesis.
func (o Options) checkSigner(g Genesis) error {
	if len(o.Signer) != ed25519.PrivateKeySize {
		return errors.New("journal needs the station's signing key to seal segments")
	}
	if !g.Key.Equal(o.Signer.Public()) {
		return fmt.Errorf("%w: signing key does not match the genesis", ErrWrongKey)
	}
	return nil
}
