package store

import (
	"crypto/hkdf"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
)

// viewKey derives the key that encrypts the view at rest.
func viewKey(data journal.Key) ([]byte, error) {
	return hkdf.Key(sha256.New, data.Bytes[:], nil, "tramxa view key v1", 32)
}

// Badger encrypts not with the key it is given but with a data key from its registry, which it
// creates when the last one is older than the rotation period. It dates an empty registry to
// 1970, so with a long period, or a clock in 1970, it creates no key and silently writes
// plaintext.

// firstDataKey is the id of a view's only encryption key in badger's key registry.
const firstDataKey = 1

// ensureDataKey creates badger's key registry and encryption key for the view in dir if they are missing.
func ensureDataKey(dir string, key []byte) error {
	r, err := badger.OpenKeyRegistry(badger.KeyRegistryOptions{
		Dir: dir, EncryptionKey: key, EncryptionKeyRotationDuration: math.MinInt64, // forces a new key
	})
	if err != nil {
		return fmt.Errorf("open the view's encryption key registry: %w", err)
	}
	if _, err = r.DataKey(firstDataKey); err != nil {
		_, err = r.LatestDataKey()
	}
	return errors.Join(err, r.Close())
}

// isUnencrypted reports whether the view in dir was written without a key, as by earlier
// versions. A view with an unreadable registry counts as unencrypted.
func isUnencrypted(dir string, key []byte) bool {
	if _, err := os.Stat(filepath.Join(dir, badger.KeyRegistryFileName)); errors.Is(err, fs.ErrNotExist) {
		return true
	}
	r, err := badger.OpenKeyRegistry(badger.KeyRegistryOptions{Dir: dir, ReadOnly: true, EncryptionKey: key})
	if err != nil {
		return true
	}
	_, err = r.DataKey(firstDataKey)
	return err != nil
}
