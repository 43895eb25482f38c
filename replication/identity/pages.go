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
	"slices"
	"strings"

	"tramxa/appliance/lib/vfs"
)

// pageKeyFile names the file in which every node stores the result of CA.PageKey.
const pageKeyFile = "pages.key"

// PageKey returns the key of the root certificate for the hub's web pages. It is P-256, because
// browsers reject Ed25519. It is derived one-way from the CA key, so every node of a hub has
// the same one, even if created or restored years later.
//
// Each sorted list of revoked nodes has its own generation of the key. A counter could repeat after a restore.
func (c *CA) PageKey(revoked ...string) (*ecdsa.PrivateKey, error) {
	for try := 0; ; try++ {
		info := append([]string{fmt.Sprintf("tramxa pages v1 %d", try)}, revoked...)
		b, err := hkdf.Key(sha256.New, c.key.Seed(), nil, strings.Join(info, " "), 32)
		if err != nil {
			return nil, err
		}
		key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), b)
		if err == nil || try > 8 { // one value in four billion is not a valid P-256 key
			return key, err
		}
	}
}

// SavePageKey writes the result of PageKey to a node's directory. It replaces a damaged file or an
// earlier generation, but not another hub's key.
func (c *CA) SavePageKey(dir string) error {
	known, err1 := c.Pin().ReadRevocations(vfs.OS, filepath.Join(dir, RevokedFile))
	revoked := known.Union(c.revoked).Nodes()
	key, err2 := c.PageKey(revoked...)
	earlier, err3 := c.PageKey(pageKeyGeneration(dir)...)
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	there, err := LoadPageKey(dir)
	switch {
	case err == nil && there.Equal(key) && key.Equal(earlier):
		return nil
	case err == nil && (there.Equal(earlier) || there.Equal(key)):
	case err == nil:
		return fmt.Errorf("%w: %s belongs to another hub", ErrExists, filepath.Join(dir, pageKeyFile))
	case !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, ErrFormat):
		return err
	}
	text, err := c.encodePageKey(revoked)
	if err != nil {
		return err
	}
	return vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, pageKeyFile), text, 0o600)
}

// encodePageKey returns the contents of pageKeyFile.
func (c *CA) encodePageKey(revoked []string) ([]byte, error) {
	key, err := c.PageKey(revoked...)
	if err != nil {
		return nil, err
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	block := &pem.Block{Type: pemKey, Bytes: der}
	if len(revoked) > 0 {
		block.Headers = map[string]string{generationHeader: strings.Join(revoked, " ")}
	}
	return pem.EncodeToMemory(block), err
}

// generationHeader is the PEM header of pageKeyFile that has the arguments of PageKey.
const generationHeader = "Revoked"

func pageKeyGeneration(dir string) []string {
	b, _ := vfs.ReadFile(vfs.OS, filepath.Join(dir, pageKeyFile), maxFile) // LoadPageKey reports the error
	if block, _ := pem.Decode(b); block != nil {
		return strings.Fields(block.Headers[generationHeader])
	}
	return nil
}

// IsPageKeyCurrent reports whether the page key in dir was derived after all the given revocations.
func IsPageKeyCurrent(dir string, revoked Revocations) bool {
	generation := pageKeyGeneration(dir)
	return !slices.ContainsFunc(revoked, func(r Revocation) bool { return !slices.Contains(generation, r.Node) })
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
