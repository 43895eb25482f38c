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

// pageKeyFile names the file in which every node stores the result of CA.PageKey.
const pageKeyFile = "pages.key"

// PageKey returns the key of the root certificate for the hub's web pages. It is P-256, because
// browsers reject Ed25519. It is derived one-way from the CA key, so every node of a hub has
// the same one, even if created or restored years later.
func (c *CA) PageKey() (*ecdsa.PrivateKey, error) {
	for try := 0; ; try++ {
		b, err := hkdf.Key(sha256.New, c.key.Seed(), nil, fmt.Sprintf("tramxa pages v1 %d", try), 32)
		if err != nil {
			return nil, err
		}
		key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), b)
		if err == nil || try > 8 { // one value in four billion is not a valid P-256 key
			return key, err
		}
	}
}

// SavePageKey writes the result of PageKey to a node's directory. It replaces a damaged file, but not
// another hub's key.
func (c *CA) SavePageKey(dir string) error {
	key, err := c.PageKey()
	if err != nil {
		return err
	}
	there, err := LoadPageKey(dir)
	switch {
	case err == nil && there.Equal(key):
		return nil
	case err == nil:
		return fmt.Errorf("%w: %s belongs to another hub", ErrExists, filepath.Join(dir, pageKeyFile))
	case !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, ErrFormat):
		return err
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	return vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, pageKeyFile), pem.EncodeToMemory(&pem.Block{Type: pemKey, Bytes: der}), 0o600)
}

// LoadPageKey loads the key written by CA.SavePageKey.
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
