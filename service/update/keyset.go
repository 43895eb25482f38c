package update

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
)

const (
	keySetFormat = "tramxa-keys"
	chainFormat  = "tramxa-key-chain"
	maxKeySet    = 4 << 10 // bytes
	maxKeys      = 9
	maxChain     = 16 // key sets in a chain

	domainKeySet   = "tramxa key set v1\n"
	domainManifest = "tramxa manifest v1\n"
)

// PublicKey is an Ed25519 key that may sign releases. Its text is base64.
type PublicKey [ed25519.PublicKeySize]byte

// ID returns the key's identifier, 16 hex digits, as used in signatures and messages.
func (k PublicKey) ID() string {
	sum := sha256.Sum256(k[:])
	return hex.EncodeToString(sum[:8])
}

// MarshalText implements [encoding.TextMarshaler].
func (k PublicKey) MarshalText() ([]byte, error) {
	return []byte(base64.StdEncoding.EncodeToString(k[:])), nil
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (k *PublicKey) UnmarshalText(text []byte) error {
	b, err := base64.StdEncoding.Strict().DecodeString(string(text))
	if err != nil || len(b) != len(k) {
		return fmt.Errorf("%w: %q is not a public key", ErrFormat, text)
	}
	copy(k[:], b)
	return nil
}

// KeySet lists the keys that may sign releases; a release needs signatures from Threshold of
// them. Sets are numbered from 1. Set n+1 is valid only if it is signed by the threshold of set
// n and by its own threshold.
type KeySet struct {
	Format    string      `json:"format"` // "tramxa-keys"
	Version   int         `json:"version"`
	Number    int         `json:"number"`
	Threshold int         `json:"threshold"`
	Keys      []PublicKey `json:"keys"`
}

// NewKeySet returns key set number n, which requires signatures from threshold of the keys.
func NewKeySet(n, threshold int, keys ...PublicKey) (KeySet, error) {
	s := KeySet{Format: keySetFormat, Version: 1, Number: n, Threshold: threshold, Keys: keys}
	return s, s.check()
}

// Bytes returns the canonical encoding of s, which is signed and stored.
func (s KeySet) Bytes() []byte {
	b, err := canonical(s)
	if err != nil {
		panic(err) // cannot happen: s holds only integers and text
	}
	return b
}

// Hash returns the SHA-256 of the canonical encoding of s.
func (s KeySet) Hash() Hash { return sha256.Sum256(s.Bytes()) }

// ParseKeySet parses and validates a key set encoded by [KeySet.Bytes].
func ParseKeySet(b []byte) (KeySet, error) {
	var s KeySet
	if err := decode("key set", b, maxKeySet, &s); err != nil {
		return KeySet{}, err
	}
	return s, s.check()
}

func (s KeySet) check() error {
	switch {
	case s.Format != keySetFormat || s.Version != 1:
		return fmt.Errorf("%w: key set of format %q version %d; this program knows %q version 1", ErrFormat, s.Format, s.Version, keySetFormat)
	case s.Number < 1 || s.Number > maxChain:
		return fmt.Errorf("%w: the key set has number %d, want 1 to %d", ErrFormat, s.Number, maxChain)
	case len(s.Keys) == 0 || len(s.Keys) > maxKeys:
		return fmt.Errorf("%w: the key set has %d keys, want 1 to %d", ErrFormat, len(s.Keys), maxKeys)
	case s.Threshold < 1 || s.Threshold > len(s.Keys):
		return fmt.Errorf("%w: a key set cannot require %d signatures from %d keys", ErrFormat, s.Threshold, len(s.Keys))
	}
	for i, k := range s.Keys {
		if slices.Contains(s.Keys[:i], k) {
			return fmt.Errorf("%w: duplicate key %s in key set", ErrFormat, k.ID())
		}
	}
	return nil
}

// ErrUnsigned is wrapped by errors about signatures that are missing, invalid or made by
// untrusted keys.
var ErrUnsigned = errors.New("not signed by the keys that this program trusts")

// Signature is one key's signature of a document.
type Signature struct {
	Key string `json:"key"` // PublicKey.ID
	Sig []byte `json:"sig"` // 64 bytes
}

// verify checks that Threshold distinct keys of the set have signed doc, prefixed with domain. An
// invalid signature is an error even if the others suffice.
func (s KeySet) verify(domain string, doc []byte, sigs []Signature) error {
	message := append([]byte(domain), doc...)
	var signed []string
	for _, sig := range sigs {
		i := slices.IndexFunc(s.Keys, func(k PublicKey) bool { return k.ID() == sig.Key })
		if i < 0 {
			continue // a key of the previous or next set
		}
		if !ed25519.Verify(s.Keys[i][:], message, sig.Sig) {
			return fmt.Errorf("%w: the signature of key %s is invalid", ErrUnsigned, sig.Key)
		}
		if !slices.Contains(signed, sig.Key) {
			signed = append(signed, sig.Key)
		}
	}
	if len(signed) < s.Threshold {
		return fmt.Errorf("%w: found %d of %d signatures required by key set %d", ErrUnsigned, len(signed), s.Threshold, s.Number)
	}
	return nil
}

// A SignedKeySet is one key set in a [Chain] with the signatures that authorize it. The first needs none.
type SignedKeySet struct {
	Keys       KeySet      `json:"keys"`
	Signatures []Signature `json:"signatures"`
}

// A Chain is the rotation history of the release keys: every key set from number 1 to the current one.
type Chain []SignedKeySet

// chainFile is the file format in which maintainers store the rotation history of the release keys.
type chainFile struct {
	Format  string `json:"format"` // "tramxa-key-chain"
	Version int    `json:"version"`
	Chain   Chain  `json:"chain"`
}

// NewChain returns a key rotation history that contains only the first key set.
func NewChain(first KeySet) (Chain, error) {
	c := Chain{{Keys: first, Signatures: []Signature{}}}
	return c, c.verify(first)
}

// Rotate returns c with the key set next appended. The signers must include the required number of keys
// of both the current set and next.
func (c Chain) Rotate(next KeySet, signers ...*PrivateKey) (Chain, error) {
	l := SignedKeySet{Keys: next, Signatures: []Signature{}}
	for _, k := range signers {
		l.Signatures = append(l.Signatures, k.SignKeySet(next))
	}
	longer := append(slices.Clone(c), l)
	if len(c) == 0 {
		return nil, fmt.Errorf("%w: cannot rotate an empty key chain", ErrFormat)
	}
	return longer, longer.verify(c[0].Keys)
}

// Bytes encodes the key rotation history as the file that maintainers store.
func (c Chain) Bytes() ([]byte, error) {
	return canonical(chainFile{Format: chainFormat, Version: 1, Chain: c})
}

// ParseChain parses a key rotation history encoded by [Chain.Bytes] and verifies each rotation.
func ParseChain(b []byte) (Chain, error) {
	var f chainFile
	if err := decode("chain of key sets", b, MaxSignatures, &f); err != nil {
		return nil, err
	}
	if f.Format != chainFormat || f.Version != 1 || len(f.Chain) == 0 {
		return nil, fmt.Errorf("%w: key chain of format %q version %d; this program knows %q version 1", ErrFormat, f.Format, f.Version, chainFormat)
	}
	return f.Chain, f.Chain.verify(f.Chain[0].Keys)
}

// Last returns the current key set.
func (c Chain) Last() KeySet { return c[len(c)-1].Keys }

// verify checks that c contains the trusted key set from and that every later set is properly signed.
func (c Chain) verify(from KeySet) error {
	if len(c) == 0 || len(c) > maxChain {
		return fmt.Errorf("%w: the key chain has %d key sets, want 1 to %d", ErrFormat, len(c), maxChain)
	}
	for i, l := range c {
		if l.Keys.Number != i+1 {
			return fmt.Errorf("%w: key set %d is at the wrong position %d of the key chain", ErrFormat, l.Keys.Number, i+1)
		}
		if err := l.Keys.check(); err != nil {
			return err
		}
	}
	if len(c) < from.Number {
		return fmt.Errorf("%w: signed with key set %d, which key set %d has replaced", ErrUnsigned, len(c), from.Number)
	}
	if !bytes.Equal(c[from.Number-1].Keys.Bytes(), from.Bytes()) {
		return fmt.Errorf("%w: the release's key set %d differs from the one built into this program", ErrUnsigned, from.Number)
	}
	for i := from.Number; i < len(c); i++ {
		doc := c[i].Keys.Bytes()
		if err := c[i-1].Keys.verify(domainKeySet, doc, c[i].Signatures); err != nil {
			return fmt.Errorf("verify that key set %d is signed by the previous set: %w", i+1, err)
		}
		if err := c[i].Keys.verify(domainKeySet, doc, c[i].Signatures); err != nil {
			return fmt.Errorf("verify that key set %d is signed by its own keys: %w", i+1, err)
		}
	}
	return nil
}
