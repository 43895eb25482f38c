package identity_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"testing"

	"tramxa/replication/identity"
)

// sealedV1 is "Tập huấn" for the station whose seed is all zeros.
const sealedV1 = "010030d84ce2f0bb04885ada77a7235516604854a5585cff498f4f15775bffac4a8fb0d6d3ea01e15c8a1e6c8cca54bd3ce1bd5d334b96baea9a5e4ce2"

func TestOnlyRecipientCanUnseal(t *testing.T) {
	const text = "Tập huấn"
	key, other := ed25519.NewKeyFromSeed(make([]byte, 32)), ed25519.NewKeyFromSeed(bytes.Repeat([]byte{1}, 32))
	fresh, err := identity.Seal(key.Public().(ed25519.PublicKey), []byte(text))
	if err != nil || bytes.Contains(fresh, []byte(text)) {
		t.Fatalf("%q, %v", fresh, err)
	}
	old, _ := hex.DecodeString(sealedV1)
	for _, letter := range [][]byte{fresh, old} {
		if got, err := identity.Unseal(key, letter); err != nil || string(got) != text {
			t.Errorf("%q, %v; a fresh one is %x", got, err, fresh)
		}
	}
	if _, err := identity.Unseal(other, fresh); err == nil {
		t.Error("another station opens it")
	}
	for i := range fresh {
		flipped := bytes.Clone(fresh)
		flipped[i] ^= 0x80
		for _, bad := range [][]byte{flipped, fresh[:i]} {
			if _, err := identity.Unseal(key, bad); err == nil {
				t.Errorf("damage at byte %d is not noticed", i)
			}
		}
	}
}
