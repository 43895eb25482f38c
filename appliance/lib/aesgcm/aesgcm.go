// Package aesgcm provides the AES-256-GCM constructions that stored formats share: key
// derivation, chunked streams and key wrapping under a recovery code.
//
// Released files depend on every byte that it produces. New formats should use package cryptfile.
package aesgcm

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
)

const (
	keySize   = 32
	nonceSize = 12

	// Overhead is the size of the authentication tag that follows each ciphertext.
	Overhead = 16
)

// New returns AES-GCM with the given key.
func New(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

// NewDerived returns AES-256-GCM with the key HKDF-SHA256(secret, salt, info).
func NewDerived(secret, salt []byte, info string) (cipher.AEAD, error) {
	key, err := hkdf.Key(sha256.New, secret, salt, info, keySize)
	if err != nil {
		return nil, err
	}
	return New(key)
}
