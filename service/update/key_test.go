package update

import (
	"bytes"
	"crypto/ed25519"
)

// testKey returns a deterministic key.
func testKey(seed byte) *PrivateKey {
	return &PrivateKey{ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))}
}
