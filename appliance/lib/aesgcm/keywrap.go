package aesgcm

import (
	"crypto/cipher"
	"errors"
	"io"

	"golang.org/x/crypto/argon2"
)

// A Cost holds the time and memory parameters of Argon2id, which runs with one thread.
type Cost struct {
	Time   uint32 // passes
	Memory uint32 // KiB
}

// DefaultCost is the Argon2id cost for recovery codes; it fits a PC with 1 GB of memory. A code has 100
// random bits, so the cost is only a second defense.
var DefaultCost = Cost{Time: 3, Memory: 64 << 10}

// Valid reports whether c is within limits, so that a damaged file cannot exhaust CPU or memory.
func (c Cost) Valid() bool {
	return c.Time >= 1 && c.Time <= 16 && c.Memory >= 8 && c.Memory <= 256<<10
}

// A KeyWrap holds the parameters for encrypting one set of keys under a recovery code.
// The caller stores them with the ciphertext.
type KeyWrap struct {
	Cost
	Salt  [16]byte
	Nonce [nonceSize]byte
}

// NewKeyWrap returns a KeyWrap with the given cost, and a salt and a nonce read from rand in that order.
func NewKeyWrap(cost Cost, rand io.Reader) (KeyWrap, error) {
	w := KeyWrap{Cost: cost}
	_, err := io.ReadFull(rand, w.Salt[:])
	if err == nil {
		_, err = io.ReadFull(rand, w.Nonce[:])
	}
	return w, err
}

func (w KeyWrap) aead(code string) (cipher.AEAD, error) {
	if !w.Valid() {
		return nil, errors.New("key derivation cost is out of range")
	}
	return New(argon2.IDKey([]byte(code), w.Salt[:], w.Time, w.Memory, 1, keySize))
}

// Seal encrypts keys with the recovery code, using data as additional authenticated data.
func (w KeyWrap) Seal(code string, keys, data []byte) ([]byte, error) {
	aead, err := w.aead(code)
	if err != nil {
		return nil, err
	}
	return aead.Seal(nil, w.Nonce[:], keys, data), nil
}

// Open returns the keys that Seal encrypted. It fails if code or data differ.
func (w KeyWrap) Open(code string, ciphertext, data []byte) ([]byte, error) {
	aead, err := w.aead(code)
	if err != nil {
		return nil, err
	}
	return aead.Open(nil, w.Nonce[:], ciphertext, data)
}
