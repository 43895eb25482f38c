package identity

import (
	"crypto/ecdh"
	"crypto/ed25519"
	"crypto/hpke"
	"crypto/sha512"
	"errors"
	"fmt"

	"filippo.io/edwards25519"
)

// A letter of the hub to a station is the byte sealVersion and HPKE (X25519, HKDF-SHA256,
// AES-256-GCM). The hub knows one key of every station, the one it signs with, so the letter
// goes to the X25519 form of that key (RFC 7748, 4.1).
const (
	sealVersion = 1
	sealInfo    = "tramxa hub letter v1"
)

// ErrNotSealed says that a letter was not sealed for this station, or was changed.
var ErrNotSealed = errors.New("the letter is not sealed for this station")

// Seal makes a letter that only the station with this key opens; the hub cannot.
func Seal(station ed25519.PublicKey, plain []byte) ([]byte, error) {
	point, err := new(edwards25519.Point).SetBytes(station)
	if err != nil {
		return nil, fmt.Errorf("the station's key: %w", err)
	}
	to, err := hpke.DHKEM(ecdh.X25519()).NewPublicKey(point.BytesMontgomery())
	if err != nil {
		return nil, fmt.Errorf("the station's key: %w", err)
	}
	sealed, err := hpke.Seal(to, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(sealInfo), plain)
	return append([]byte{sealVersion}, sealed...), err
}

// Unseal opens what Seal made.
func Unseal(station ed25519.PrivateKey, letter []byte) ([]byte, error) {
	if len(letter) == 0 || letter[0] != sealVersion {
		return nil, ErrNotSealed
	}
	scalar := sha512.Sum512(station.Seed())
	key, err := hpke.DHKEM(ecdh.X25519()).NewPrivateKey(scalar[:32])
	if err != nil {
		return nil, err
	}
	plain, err := hpke.Open(key, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(sealInfo), letter[1:])
	if err != nil {
		return nil, ErrNotSealed
	}
	return plain, nil
}
