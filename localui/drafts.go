package localui

import (
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
)

// DraftKey returns the key with which drafts.js encrypts the user's drafts. Each user has her own,
// because colleagues share a browser.
func (p Page) DraftKey() (string, error) {
	key, err := hkdf.Key(sha256.New, p.draftSecret, nil, fmt.Sprint("tramxa draft key v1 ", p.User.Number), 32)
	return hex.EncodeToString(key), err
}
