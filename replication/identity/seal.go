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

// A message from the hub to a station is the byte sealVersion followed by HPKE (X25519,
// HKDF-SHA256, AES-256-GCM). The hub has only the station's signing key, so it encrypts to the
// X25519 form of that key (RFC 7748, 4.1).
const (
	sealVersion = 1
	sealInfo    = "tramxa hub letter v1"
)

// ErrDecrypt means that a message was encrypted for another station or was modified.
var ErrDecrypt = errors.New("message is damaged or not encrypted for this station")

// Seal encrypts a message that only the station with the given key can decrypt.
func Seal(station ed25519.PublicKey, plain []byte) ([]byte, error) {
	point, err := new(edwards25519.Point).SetBytes(station)
	if err != nil {
		return nil, fmt.Errorf("invalid public key of the station: %w", err)
	}
	to, err := hpke.DHKEM(ecdh.X25519()).NewPublicKey(point.BytesMontgomery())
	if err != nil {
		return nil, fmt.Errorf("invalid public key of the station: %w", err)
	}
	sealed, err := hpke.Seal(to, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(sealInfo), plain)
	return append([]byte{sealVersion}, sealed...), err
}

// Unseal decrypts the output of Seal.
func Unseal(station ed25519.PrivateKey, letter []byte) ([]byte, error) {
	if len(letter) == 0 || letter[0] != sealVersion {
		return nil, ErrDecrypt
	}
	scalar := sha512.Sum512(station.Seed())
	key, err := hpke.DHKEM(ecdh.X25519()).NewPrivateKey(scalar[:32])
	if err != nil {
		return nil, err
	}
	plain, err := hpke.Open(key, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(sealInfo), letter[1:])
	if err != nil {
		return nil, ErrDecrypt
	}
	return plain, nil
}
