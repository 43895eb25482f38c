package backups

import (
	"io"

	"tramxa/appliance/lib/aesgcm"
	"tramxa/appliance/store"
)

// SealCheaply is SealKeys with a derivation that costs nothing.
func SealCheaply(k store.Keys, c RecoveryCode, rand io.Reader) ([]byte, error) {
	return sealKeys(k, c, rand, aesgcm.Cost{Time: 1, Memory: 8})
}

// SealKeysAtCost is SealKeys with the given cost.
var SealKeysAtCost = sealKeys

// ParseStatus is parseStatus.
var ParseStatus = parseStatus
