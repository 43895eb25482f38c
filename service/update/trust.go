package update

import (
	"encoding/base64"
	"errors"
	"fmt"
)

const signaturesFormat = "tramxa-signatures"

// releaseKeys is the key set that this program trusts, set by the release build:
// -ldflags "-X tramxa/service/update.releaseKeys=<base64 of the key set>".
var releaseKeys = ""

// ErrDevelopment is returned when a binary without release keys is asked to verify or install
// an update.
var ErrDevelopment = errors.New("this is a development build without release keys: it takes no updates; install a released package first")

// Signatures holds the signatures on a release's manifest and the rotation history of the signing keys.
type Signatures struct {
	Format     string      `json:"format"` // "tramxa-signatures"
	Version    int         `json:"version"`
	Chain      Chain       `json:"chain"`
	Signatures []Signature `json:"signatures"`
}

// NewSignatures combines a key rotation history and the signatures of a manifest.
func NewSignatures(chain Chain, sigs ...Signature) Signatures {
	return Signatures{Format: signaturesFormat, Version: 1, Chain: chain, Signatures: sigs}
}

// Bytes returns the canonical encoding of s.
func (s Signatures) Bytes() ([]byte, error) {
	b, err := canonical(s)
	if err == nil && len(b) > MaxSignatures {
		err = fmt.Errorf("%w: signatures have %d bytes, the limit is %d", ErrFormat, len(b), MaxSignatures)
	}
	return b, err
}

// ParseSignatures parses a document encoded by [Signatures.Bytes]. It does not verify the signatures.
func ParseSignatures(b []byte) (Signatures, error) {
	var s Signatures
	if err := decode("signatures", b, MaxSignatures, &s); err != nil {
		return Signatures{}, err
	}
	if s.Format != signaturesFormat || s.Version != 1 {
		return Signatures{}, fmt.Errorf("%w: signatures of format %q version %d; this program knows %q version 1", ErrFormat, s.Format, s.Version, signaturesFormat)
	}
	return s, nil
}

// Release is a manifest whose signatures have been verified. Only [Trust.Verify] creates one.
type Release struct {
	Manifest
	manifest, signatures []byte
	keys                 KeySet // the set that signed it
}

// ManifestBytes returns the manifest exactly as it was signed.
func (r Release) ManifestBytes() []byte { return r.manifest }

// SignatureBytes returns the signatures document exactly as it was read.
func (r Release) SignatureBytes() []byte { return r.signatures }

// KeySet returns the key set that signed the release.
func (r Release) KeySet() KeySet { return r.keys }

// A Trust verifies releases against trusted keys. The zero value rejects every release with ErrDevelopment.
type Trust struct {
	keys KeySet
	min  int  // number of a key set that chains must include
	at   Hash // hash of that set
}

// NewTrust returns a Trust that accepts releases signed by s or by a key set rotated from it.
func NewTrust(s KeySet) Trust { return Trust{keys: s, min: s.Number, at: s.Hash()} }

// BuiltInTrust returns a Trust for the release keys built into this binary, or ErrDevelopment if it has none.
func BuiltInTrust() (Trust, error) {
	if releaseKeys == "" {
		return Trust{}, ErrDevelopment
	}
	b, err := base64.StdEncoding.Strict().DecodeString(releaseKeys)
	if err != nil {
		return Trust{}, fmt.Errorf("parse built-in release keys: %w", err)
	}
	s, err := ParseKeySet(b)
	if err != nil {
		return Trust{}, fmt.Errorf("parse built-in release keys: %w", err)
	}
	return NewTrust(s), nil
}

// reaching returns a Trust that also requires a release's key rotation history to include the key set
// with this number and hash.
func (t Trust) reaching(number int, at Hash) Trust {
	if number > t.min {
		t.min, t.at = number, at
	}
	return t
}

// Verify parses and verifies a manifest and its signatures. Errors wrap ErrFormat, ErrUnsigned or
// ErrDevelopment.
func (t Trust) Verify(manifest, signatures []byte) (Release, error) {
	if t.keys.Number == 0 {
		return Release{}, ErrDevelopment
	}
	m, err := ParseManifest(manifest)
	if err != nil {
		return Release{}, err
	}
	s, err := ParseSignatures(signatures)
	if err != nil {
		return Release{}, err
	}
	if err := s.Chain.verify(t.keys); err != nil {
		return Release{}, err
	}
	if len(s.Chain) < t.min || s.Chain[t.min-1].Keys.Hash() != t.at {
		return Release{}, fmt.Errorf("%w: the release's key chain does not include key set %d, which this machine has already seen", ErrUnsigned, t.min)
	}
	if err := s.Chain.Last().verify(domainManifest, manifest, s.Signatures); err != nil {
		return Release{}, err
	}
	return Release{Manifest: m, manifest: manifest, signatures: signatures, keys: s.Chain.Last()}, nil
}
