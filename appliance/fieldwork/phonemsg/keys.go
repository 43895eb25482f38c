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

// BoxID names a mailbox of the province.
type BoxID [16]byte

// Secret is what the station and the phone that it invited know, and nobody else.
type Secret [16]byte

// PublicSize is the length of a public key: P-256, a point uncompressed.
const PublicSize = 65

// Station is a station's keys for letters. It may be used from any goroutine.
type Station struct {
	seed   []byte
	signer ed25519.PrivateKey
	open   hpke.PrivateKey
	sign   *ecdsa.PrivateKey
	sealed [PublicSize]byte // public half of open
	signed [PublicSize]byte // public half of sign
}

// NewStation derives the keys from the one that the key file has for signing.
func NewStation(signer ed25519.PrivateKey) (*Station, error) {
	if len(signer) != ed25519.PrivateKeySize {
		return nil, errors.New("letters need the station's key")
	}
	s := &Station{seed: signer.Seed(), signer: signer}
	var err error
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

// Public returns the key that letters to the station are sealed with.
func (s *Station) Public() [PublicSize]byte { return s.sealed }

// Secret returns what stands in the invitation of a box. It is derived too: a restored
// station knows those whom it invited.
func (s *Station) Secret(of BoxID) (out Secret) {
	b, err := hkdf.Key(sha256.New, s.seed, of[:], "tramxa invitation secret v1", len(out))
	if err != nil {
		panic(err) // only for lengths that are not asked for
	}
	copy(out[:], b)
	return out
}

// Proof shows a phone that the key which letters to it are signed with is the station's.
func Proof(secret Secret, key []byte) []byte {
	m := hmac.New(sha256.New, secret[:])
	m.Write(key)
	return m.Sum(nil)
}

// Phone is the public half of a phone's keys.
type Phone struct {
	Box  BoxID
	Seal [PublicSize]byte
	Sign [PublicSize]byte
}

// Marshal returns the form in which the register keeps them (population.PhonePaired).
func (p Phone) Marshal() []byte {
	return append(append(append([]byte{1}, p.Box[:]...), p.Seal[:]...), p.Sign[:]...)
}

// ParsePhone reads what Marshal writes.
func ParsePhone(b []byte) (p Phone, err error) {
	if len(b) != 1+len(p.Box)+2*PublicSize || b[0] != 1 {
		return p, fmt.Errorf("%w: keys of a phone", ErrFormat)
	}
	b = b[1:]
	b = b[copy(p.Box[:], b):]
	b = b[copy(p.Seal[:], b):]
	copy(p.Sign[:], b)
	return p, p.check()
}

// check refuses what is no point of the curve.
func (p Phone) check() error {
	_, err := ecdh.P256().NewPublicKey(p.Seal[:])
	if err == nil {
		_, err = ecdsa.ParseUncompressedPublicKey(elliptic.P256(), p.Sign[:])
	}
	if err != nil {
		return fmt.Errorf("%w: keys of a phone: %w", ErrFormat, err)
	}
	return nil
}
