package tunnel

import (
	"crypto/rand"
	"encoding/hex"
	"path/filepath"
	"strings"

	"tramxa/appliance/lib/aesgcm"
	"tramxa/appliance/lib/volatile"
)

// An encrypted password is lockedPrefix, and then the nonce and ciphertext in hex.
const (
	lockedPrefix    = "tramxa-locked-1-"
	lockedNonceSize = 12
)

// SetProxyKey makes this process encrypt and decrypt the proxy's password in dir with key. A nil key ends that.
func SetProxyKey(dir string, key []byte) { volatile.Hold(filepath.Join(dir, ProxyFile), key) }

func proxyKey(dir string) []byte { return volatile.Get(filepath.Join(dir, ProxyFile)) }

// LockProxy returns setting with its password encrypted. It returns setting itself if key is nil or no password is in clear.
func LockProxy(setting string, key []byte) string {
	p, _ := ParseProxy(strings.TrimPrefix(setting, "\ufeff")) // an invalid setting has no password
	if key == nil || p.Password == "" || strings.HasPrefix(p.Password, lockedPrefix) {
		return setting
	}
	aead, _ := aesgcm.NewDerived(key, nil, lockedPrefix) // any key is valid
	nonce := make([]byte, lockedNonceSize)
	rand.Read(nonce)
	p.Password = lockedPrefix + hex.EncodeToString(aead.Seal(nonce, nonce, []byte(p.Password), nil))
	return p.Setting()
}

// UnlockProxy reverses LockProxy. With a wrong key it omits the password, so that the connection test asks for it.
func UnlockProxy(setting string, key []byte) string {
	p, _ := ParseProxy(setting) // an invalid setting has no password
	text, locked := strings.CutPrefix(p.Password, lockedPrefix)
	if !locked {
		return setting
	}
	var password []byte
	if b, err := hex.DecodeString(text); err == nil && len(b) > lockedNonceSize {
		aead, _ := aesgcm.NewDerived(key, nil, lockedPrefix) // any key is valid
		password, _ = aead.Open(nil, b[:lockedNonceSize], b[lockedNonceSize:], nil)
	}
	p.Password = string(password)
	return p.Setting()
}
