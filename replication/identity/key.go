package identity

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"

	"tramxa/appliance/lib/vfs"
)

// Errors that callers test for.
var (
	ErrExists = errors.New("key file exists already")
	ErrFormat = errors.New("invalid key or certificate")
)

const (
	pemKey  = "PRIVATE KEY"
	pemCert = "CERTIFICATE"
	maxFile = 64 << 10
)

// CreateKey generates an Ed25519 key and saves it in a new file (PKCS#8, PEM) that only its
// owner can read. It never overwrites a file.
func CreateKey(path string) (ed25519.PrivateKey, error) {
	_, priv, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	return priv, SaveKey(path, priv)
}

// SaveKey saves a key as CreateKey does. It returns ErrFormat if priv is not a consistent Ed25519 key.
func SaveKey(path string, priv ed25519.PrivateKey) error {
	if err := checkKey(priv); err != nil {
		return err
	}
	der, err := x509.MarshalPKCS8PrivateKey(priv)
	if err != nil {
		return err
	}
	return writeNew(path, pem.EncodeToMemory(&pem.Block{Type: pemKey, Bytes: der}), 0o600)
}

// checkKey checks the length of priv and that its public half matches its seed. Files store
// only the seed.
func checkKey(priv ed25519.PrivateKey) error {
	if len(priv) != ed25519.PrivateKeySize || !ed25519.NewKeyFromSeed(priv.Seed()).Equal(priv) {
		return fmt.Errorf("%w: not an Ed25519 key", ErrFormat)
	}
	return nil
}

// LoadKey reads a key written by CreateKey.
func LoadKey(path string) (ed25519.PrivateKey, error) {
	der, err := readPEM(path, pemKey)
	if err != nil {
		return nil, err
	}
	key, err := x509.ParsePKCS8PrivateKey(der)
	if err != nil {
		return nil, fmt.Errorf("%w: %s", ErrFormat, path)
	}
	priv, ok := key.(ed25519.PrivateKey)
	if !ok {
		return nil, fmt.Errorf("%w: %s is not an Ed25519 key", ErrFormat, path)
	}
	return priv, nil
}

func writeNew(path string, data []byte, perm fs.FileMode) error {
	if _, err := vfs.OS.Stat(path); err == nil {
		return fmt.Errorf("%w: %s", ErrExists, path)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return vfs.WriteFileAtomic(vfs.OS, path, data, perm)
}

func readPEM(path, kind string) ([]byte, error) {
	data, err := vfs.ReadFile(vfs.OS, path, maxFile)
	if err != nil {
		return nil, err
	}
	block, rest := pem.Decode(data)
	if block == nil || block.Type != kind || len(rest) > 0 {
		return nil, fmt.Errorf("%w: %s", ErrFormat, path)
	}
	return block.Bytes, nil
}
