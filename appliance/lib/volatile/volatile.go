// Package volatile keeps small secrets in the machine's memory, where they outlive the process but not a reboot.
//
// A secret is named by the path of the file that it belongs to, so a copy of that file elsewhere has none.
// Only the account that stored it, the service's account and administrators can read it.
package volatile

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"sync"
)

const maxSize = 16 << 10

// held has the secrets that only this process knows, by id.
var held sync.Map

// id returns the same name for every spelling of path.
func id(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		path = abs
	}
	if dir, err := filepath.EvalSymlinks(filepath.Dir(path)); err == nil {
		path = filepath.Join(dir, filepath.Base(path))
	}
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(path)))
}

// Hold keeps the secret of path until this process ends.
func Hold(path string, secret []byte) { held.Store(id(path), secret) }

// Put keeps the secret of path until the machine stops. Even if it fails, this process can get the secret.
func Put(path string, secret []byte) error {
	if err := put(path, secret); err != nil {
		Hold(path, secret)
		return fmt.Errorf("keep a secret in the machine's memory: %w", err)
	}
	held.Delete(id(path))
	return nil
}

// Get returns the secret of path, or nil.
func Get(path string) []byte {
	if secret, ok := held.Load(id(path)); ok {
		return secret.([]byte)
	}
	return get(path)
}

// Delete forgets the secret of path, if there is one.
func Delete(path string) {
	held.Delete(id(path))
	remove(path)
}
