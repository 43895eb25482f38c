package identity

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"tramxa/appliance/lib/vfs"
)

// pageKeyFile holds the key that PageKey makes, on every node.
const pageKeyFile = "pages.key"

// PageKey is the key of the authority that browsers know the hub's pages by. It is
// P-256, because they refuse Ed25519. It follows from this authority's key and
// nothing leads back: every node of a hub has the same, also one that is made or
// restored years later.
func (c *CA) PageKey() (*ecdsa.PrivateKey, error) {
	for try := 0; ; try++ {
		b, err := hkdf.Key(sha256.New, c.key.Seed(), nil, fmt.Sprintf("tramxa pages v1 %d", try), 32)
		if err != nil {
			return nil, err
		}
		key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), b)
		if err == nil || try > 8 { // one in four thousand million is no key of the curve
			return key, err
		}
	}
}

// KeepPageKey keeps the authority's key for pages in the directory of a node; one
// that is there must be the same, or damaged.
func (c *CA) KeepPageKey(dir string) error {
	key, err := c.PageKey()
	if err != nil {
		return err
	}
	there, err := LoadPageKey(dir)
	switch {
	case err == nil && there.Equal(key):
		return nil
	case err == nil:
		return fmt.Errorf("%w: %s is of another hub", ErrExists, filepath.Join(dir, pageKeyFile))
	case !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, ErrFormat):
		return err
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	return vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, pageKeyFile), pem.EncodeToMemory(&pem.Block{Type: pemKey, Bytes: der}), 0o600)
}

// LoadPageKey reads what KeepPageKey kept.
func LoadPageKey(dir string) (*ecdsa.PrivateKey, error) {
	name := filepath.Join(dir, pageKeyFile)
	der, err := readPEM(name, pemKey)
	if err != nil {
		return nil, err
	}
	key, err := x509.ParsePKCS8PrivateKey(der)
	priv, ok := key.(*ecdsa.PrivateKey)
	if err != nil || !ok || priv.Curve != elliptic.P256() {
		return nil, fmt.Errorf("%w: %s is not a P-256 key", ErrFormat, name)
	}
	// The parser ignores the public half in the file, and a damaged private half is another valid key.
	if public, err := priv.PublicKey.Bytes(); err != nil || !bytes.Contains(der, public) {
		return nil, fmt.Errorf("%w: %s is damaged", ErrFormat, name)
	}
	return priv, nil
}
