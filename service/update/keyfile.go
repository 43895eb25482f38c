package update

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"

	"golang.org/x/crypto/argon2"
	"golang.org/x/crypto/chacha20poly1305"
	"golang.org/x/text/unicode/norm"
)

const (
	privateFormat = "tramxa-private-key"
	maxKeyFile    = 4 << 10

	// MinPassphrase is the minimum length of a passphrase, in bytes.
	MinPassphrase = 10
)

// ErrPassphrase reports that a passphrase does not decrypt a key file.
var ErrPassphrase = errors.New("the passphrase does not open this key")

// PrivateKey is a key that signs releases. It is stored on the maintainers' machines, never on
// a station.
type PrivateKey struct{ key ed25519.PrivateKey }

// NewPrivateKey generates a random signing key.
func NewPrivateKey() (*PrivateKey, error) {
	_, key, err := ed25519.GenerateKey(rand.Reader)
	return &PrivateKey{key}, err
}

// Public returns the public key, for use in a [KeySet].
func (k *PrivateKey) Public() PublicKey {
	var p PublicKey
	copy(p[:], k.key.Public().(ed25519.PublicKey))
	return p
}

// SignManifest signs the bytes of a manifest.
func (k *PrivateKey) SignManifest(manifest []byte) Signature { return k.sign(domainManifest, manifest) }

// SignKeySet signs the list of release keys s. k must belong to s or to the set that s replaces.
func (k *PrivateKey) SignKeySet(s KeySet) Signature { return k.sign(domainKeySet, s.Bytes()) }

func (k *PrivateKey) sign(domain string, doc []byte) Signature {
	return Signature{Key: k.Public().ID(), Sig: ed25519.Sign(k.key, append([]byte(domain), doc...))}
}

// keyFile is an encrypted private key: the Ed25519 seed encrypted with XChaCha20-Poly1305 under
// a key that Argon2id derives from a passphrase.
type keyFile struct {
	Format  string    `json:"format"`
	Version int       `json:"version"`
	Public  PublicKey `json:"public"`
	Time    uint32    `json:"argon2_time"`
	Memory  uint32    `json:"argon2_memory_kib"`
	Salt    []byte    `json:"salt"`
	Nonce   []byte    `json:"nonce"`
	Sealed  []byte    `json:"sealed"`
}

// Argon2 cost of opening a key file: about half a second and 256 MiB, paid once per release.
const (
	sealTime   = 4
	sealMemory = 256 << 10 // KiB
)

// Seal returns the contents of a key file that holds k encrypted with passphrase.
func (k *PrivateKey) Seal(passphrase string) ([]byte, error) {
	return k.seal(passphrase, sealTime, sealMemory, rand.Reader)
}

// SealForTest is Seal with the lowest cost that Argon2 allows. The file does not
// resist guessing of the passphrase; it is for tests.
func (k *PrivateKey) SealForTest(passphrase string) ([]byte, error) {
	return k.seal(passphrase, 1, 8, rand.Reader)
}

func (k *PrivateKey) seal(passphrase string, time, memory uint32, random io.Reader) ([]byte, error) {
	if len(passphrase) < MinPassphrase {
		return nil, fmt.Errorf("a passphrase of %d bytes is too short; use at least %d, for example four words", len(passphrase), MinPassphrase)
	}
	f := keyFile{
		Format: privateFormat, Version: 1, Public: k.Public(), Time: time, Memory: memory,
		Salt: make([]byte, 16), Nonce: make([]byte, chacha20poly1305.NonceSizeX),
	}
	for _, b := range [][]byte{f.Salt, f.Nonce} {
		if _, err := io.ReadFull(random, b); err != nil {
			return nil, err
		}
	}
	aead, err := chacha20poly1305.NewX(f.stretch(passphrase))
	if err != nil {
		return nil, err
	}
	f.Sealed = aead.Seal(nil, f.Nonce, k.key.Seed(), f.Public[:])
	return canonical(f)
}

func (f keyFile) stretch(passphrase string) []byte {
	return argon2.IDKey([]byte(norm.NFC.String(passphrase)), f.Salt, f.Time, f.Memory, 1, chacha20poly1305.KeySize)
}

// OpenPrivateKey decrypts a key file written by [PrivateKey.Seal]. It returns ErrPassphrase for
// a wrong passphrase.
func OpenPrivateKey(b []byte, passphrase string) (*PrivateKey, error) {
	f, err := parseKeyFile(b)
	if err != nil {
		return nil, err
	}
	aead, err := chacha20poly1305.NewX(f.stretch(passphrase))
	if err != nil {
		return nil, err
	}
	seed, err := aead.Open(nil, f.Nonce, f.Sealed, f.Public[:])
	if err != nil {
		return nil, ErrPassphrase
	}
	k := &PrivateKey{ed25519.NewKeyFromSeed(seed)}
	if k.Public() != f.Public {
		return nil, fmt.Errorf("%w: the private key in the key file does not match its public key", ErrFormat)
	}
	return k, nil
}

func parseKeyFile(b []byte) (keyFile, error) {
	var f keyFile
	if err := decode("key file", b, maxKeyFile, &f); err != nil {
		return f, err
	}
	switch {
	case f.Format != privateFormat || f.Version != 1:
		return f, fmt.Errorf("%w: key file of format %q version %d; this program knows %q version 1", ErrFormat, f.Format, f.Version, privateFormat)
	case f.Time < 1 || f.Time > 16 || f.Memory < 8 || f.Memory > 1<<20:
		return f, fmt.Errorf("%w: key file has an invalid Argon2 cost of %d passes over %d KiB", ErrFormat, f.Time, f.Memory)
	case len(f.Salt) != 16 || len(f.Nonce) != chacha20poly1305.NonceSizeX || len(f.Sealed) != ed25519.SeedSize+chacha20poly1305.Overhead:
		return f, fmt.Errorf("%w: the key file's salt, nonce or ciphertext has the wrong length", ErrFormat)
	}
	return f, nil
}

// ReadPrivateKey reads and decrypts the named key file.
func ReadPrivateKey(name, passphrase string) (*PrivateKey, error) {
	b, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	k, err := OpenPrivateKey(b, passphrase)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return k, nil
}

// Embedded returns the key set encoded for the linker flag -X tramxa/service/update.releaseKeys=TEXT.
func (s KeySet) Embedded() string { return base64.StdEncoding.EncodeToString(s.Bytes()) }
