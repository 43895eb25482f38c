package phonemsg

import (
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/hpke"
	"crypto/sha256"
	"errors"
	"fmt"
)

// MailboxID identifies a mailbox at the province.
type MailboxID [16]byte

// Secret is the secret shared by a station and an invited phone.
type Secret [16]byte

// PublicSize is the size of a public key, an uncompressed P-256 point.
const PublicSize = 65

// Station holds a station's keys for exchanging messages with phones. It is safe for concurrent use.
type Station struct {
	seed   []byte
	signer ed25519.PrivateKey
	open   hpke.PrivateKey
	sign   *ecdsa.PrivateKey
	sealed [PublicSize]byte // public half of open
	signed [PublicSize]byte // public half of sign
	former *Station         // the keys that these have replaced, or nil
}

// NewStation derives the message keys from the station's access key. The former keys, newest first, only decrypt.
func NewStation(signer ed25519.PrivateKey, former ...ed25519.PrivateKey) (*Station, error) {
	if len(signer) != ed25519.PrivateKeySize {
		return nil, errors.New("phone messages require the station's signing key")
	}
	s := &Station{seed: signer.Seed(), signer: signer}
	var err error
	if len(former) > 0 {
		if s.former, err = NewStation(former[0], former[1:]...); err != nil {
			return nil, err
		}
	}
	if s.open, err = s.derive("tramxa mailbox v1"); err != nil {
		return nil, err
	}
	copy(s.sealed[:], s.open.PublicKey().Bytes())
	sign, err := s.derive("tramxa mailbox sign v1")
	if err != nil {
		return nil, err
	}
	raw, err := sign.Bytes()
	if err != nil {
		return nil, err
	}
	copy(s.signed[:], sign.PublicKey().Bytes())
	s.sign, err = ecdsa.ParseRawPrivateKey(elliptic.P256(), raw)
	return s, err
}

func (s *Station) derive(purpose string) (hpke.PrivateKey, error) {
	ikm, err := hkdf.Key(sha256.New, s.seed, nil, purpose, 32)
	if err != nil {
		return nil, err
	}
	return hpke.DHKEM(ecdh.P256()).DeriveKeyPair(ikm)
}

// PublicKey returns the station's public encryption key.
func (s *Station) PublicKey() [PublicSize]byte { return s.sealed }

// Secret returns the invitation secret for a mailbox. It is derived from the station's key, so
// a restored station still recognizes the phones that it invited.
func (s *Station) Secret(of MailboxID) (out Secret) {
	b, err := hkdf.Key(sha256.New, s.seed, of[:], "tramxa invitation secret v1", len(out))
	if err != nil {
		panic(err) // only for invalid lengths
	}
	copy(out[:], b)
	return out
}

// KeyProof returns an HMAC of the station's public signing key, with which a phone authenticates that key.
func KeyProof(secret Secret, key []byte) []byte {
	m := hmac.New(sha256.New, secret[:])
	m.Write(key)
	return m.Sum(nil)
}

// Phone holds a phone's mailbox ID and its public encryption and signing keys.
type Phone struct {
	Box  MailboxID
	Seal [PublicSize]byte
	Sign [PublicSize]byte
}

// Marshal encodes p in the format that a population.PhonePaired entry stores.
func (p Phone) Marshal() []byte {
	return append(append(append([]byte{1}, p.Box[:]...), p.Seal[:]...), p.Sign[:]...)
}

// ParsePhone decodes and validates keys encoded by Marshal.
func ParsePhone(b []byte) (p Phone, err error) {
	if len(b) != 1+len(p.Box)+2*PublicSize || b[0] != 1 {
		return p, fmt.Errorf("%w: the phone's keys have the wrong length or version", ErrFormat)
	}
	b = b[1:]
	b = b[copy(p.Box[:], b):]
	b = b[copy(p.Seal[:], b):]
	copy(p.Sign[:], b)
	return p, p.check()
}

func (p Phone) check() error {
	_, err := ecdh.P256().NewPublicKey(p.Seal[:])
	if err == nil {
		_, err = ecdsa.ParseUncompressedPublicKey(elliptic.P256(), p.Sign[:])
	}
	if err != nil {
		return fmt.Errorf("%w: the phone's public key is invalid: %w", ErrFormat, err)
	}
	return nil
}
