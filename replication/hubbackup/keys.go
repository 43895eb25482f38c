package hubbackup

import (
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"path/filepath"
	"strings"

	"tramxa/appliance/lib/aesgcm"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/typedcode"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/replication/identity"
)

// KeyName is the name of the backup key file in a node's directory.
const KeyName = "copies.key"

// Layout of the key file and the encrypted keys, version 1. It must not change; see FORMAT.md.
const (
	keyMagic    = "TXHK"
	version     = 1
	keyFileSize = 4 + 1 + 32 + 32 + sealedSize + 4
	sealedHead  = 4 + 4 + 4 + 16 + 12
	sealedPlain = 32 + 1 + ed25519.SeedSize
	sealedSize  = sealedHead + sealedPlain + 16
	kdfArgon2id = 1
	cipherGCM   = 1
)

// Errors about the backup key file and the recovery code.
var (
	ErrBadKeys   = errors.New("hub backup key file is damaged or not a tramxa file")
	ErrWrongCode = hint.New("recovery code does not open this backup", "it is the code of another hub or node, or an older one; otherwise "+typedcode.Advice)
	ErrWrongKey  = hint.New("this key does not open this backup", "it is the key of another hub or node, or a later one; the recovery code of that time opens it")
)

func checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// Keys are the keys with which a node creates and verifies backups.
type Keys struct {
	Pin    identity.Pin
	data   [32]byte
	sealed [sealedSize]byte // encrypted with the recovery code
}

// NewKeys generates backup keys and encrypts them with the recovery code, together with the
// hub's CA key unless ca is nil. rand is crypto/rand.Reader except in tests. It takes a few
// tenths of a second and 64 MiB.
func NewKeys(pin identity.Pin, code backups.RecoveryCode, ca ed25519.PrivateKey, rand io.Reader) (Keys, error) {
	return newKeys(pin, code, ca, rand, aesgcm.DefaultCost)
}

func newKeys(pin identity.Pin, code backups.RecoveryCode, ca ed25519.PrivateKey, rand io.Reader, cost aesgcm.Cost) (Keys, error) {
	k := Keys{Pin: pin}
	if codeText(code) == "" {
		return k, errors.New("encrypt keys: a recovery code is needed")
	}
	if ca != nil && (len(ca) != ed25519.PrivateKeySize || identity.Pin(ca.Public().(ed25519.PublicKey)) != pin) {
		return k, hint.New("the CA key does not belong to this hub", "its file was made by the first 'tramxa hub init'")
	}
	if _, err := io.ReadFull(rand, k.data[:]); err != nil {
		return k, fmt.Errorf("generate backup keys: %w", err)
	}
	wrap, err := aesgcm.NewKeyWrap(cost, rand)
	if err != nil {
		return k, fmt.Errorf("generate backup keys: %w", err)
	}
	head := []byte{kdfArgon2id, cipherGCM, 0, 0}
	head = binary.BigEndian.AppendUint32(head, wrap.Time)
	head = binary.BigEndian.AppendUint32(head, wrap.Memory)
	head = append(append(head, wrap.Salt[:]...), wrap.Nonce[:]...)
	plain := make([]byte, sealedPlain)
	copy(plain, k.data[:])
	if ca != nil {
		plain[32] = 1
		copy(plain[33:], ca.Seed())
	}
	box, err := wrap.Seal(codeText(code), plain, codeData(head, pin))
	copy(k.sealed[:], append(head, box...))
	return k, err
}

// codeText returns the 25 characters of the recovery code, from which an encryption key is derived.
func codeText(code backups.RecoveryCode) string {
	g := code.Groups()
	return strings.Join(g[:], "")
}

// codeData returns the additional authenticated data of the encrypted keys.
func codeData(head []byte, pin identity.Pin) []byte {
	return append(append([]byte(nil), head...), pin[:]...)
}

func parseKeyWrap(b []byte) aesgcm.KeyWrap {
	cost := aesgcm.Cost{Time: binary.BigEndian.Uint32(b[4:]), Memory: binary.BigEndian.Uint32(b[8:])}
	return aesgcm.KeyWrap{Cost: cost, Salt: [16]byte(b[12:28]), Nonce: [12]byte(b[28:40])}
}

// checkSealed checks the algorithms of encrypted keys and bounds their Argon2 cost.
func checkSealed(b []byte) error {
	if b[0] != kdfArgon2id || b[1] != cipherGCM || b[2]|b[3] != 0 {
		return fmt.Errorf("%w: unknown encryption method", ErrBadKeys)
	}
	if !parseKeyWrap(b).Valid() {
		return fmt.Errorf("%w: the Argon2 cost is out of range", ErrBadKeys)
	}
	return nil
}

// openSealed decrypts the backup keys with the recovery code, or returns ErrWrongCode. ca may be nil.
func openSealed(sealed [sealedSize]byte, pin identity.Pin, code backups.RecoveryCode) (k Keys, ca ed25519.PrivateKey, err error) {
	head := sealed[:sealedHead]
	plain, err := parseKeyWrap(head).Open(codeText(code), sealed[sealedHead:], codeData(head, pin))
	if err != nil {
		return k, nil, ErrWrongCode
	}
	k = Keys{Pin: pin, sealed: sealed}
	copy(k.data[:], plain)
	if plain[32] == 1 {
		ca = ed25519.NewKeyFromSeed(plain[33:])
	}
	return k, ca, nil
}

// OpensWith reports whether code opens the backups that are made with k.
func (k Keys) OpensWith(code backups.RecoveryCode) bool {
	_, _, err := openSealed(k.sealed, k.Pin, code)
	return err == nil
}

// Marshal returns the contents of the key file.
func (k Keys) Marshal() []byte {
	b := append([]byte(keyMagic), version)
	b = append(append(append(b, k.Pin[:]...), k.data[:]...), k.sealed[:]...)
	return binary.BigEndian.AppendUint32(b, checksum(b))
}

// ParseKeys decodes the output of Keys.Marshal. The error is ErrBadKeys.
func ParseKeys(b []byte) (Keys, error) {
	if len(b) != keyFileSize || string(b[:4]) != keyMagic || binary.BigEndian.Uint32(b[keyFileSize-4:]) != checksum(b[:keyFileSize-4]) {
		return Keys{}, ErrBadKeys
	}
	if b[4] != version {
		return Keys{}, hint.Wrap(fmt.Errorf("%w: version %d", ErrBadKeys, b[4]), "a newer tramxa made it")
	}
	k := Keys{Pin: identity.Pin(b[5:37])}
	copy(k.data[:], b[37:69])
	copy(k.sealed[:], b[69:])
	return k, checkSealed(k.sealed[:])
}

// LoadKeys reads a key file. Errors include fs.ErrNotExist and ErrBadKeys.
func LoadKeys(name string) (Keys, error) {
	b, err := vfs.ReadFile(vfs.OS, name, keyFileSize)
	if err != nil {
		return Keys{}, err
	}
	return ParseKeys(b)
}

// Save writes the backup key file to dir, readable only by its owner. It replaces an existing file,
// after which older backups open only with the recovery code of their time.
func (k Keys) Save(dir string) error {
	return vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, KeyName), k.Marshal(), 0o600)
}

// id returns an identifier of the backup encryption key that does not reveal the key.
func (k Keys) id() [8]byte {
	id, _ := hkdf.Key(sha256.New, k.data[:], nil, "tramxa hub copy key id", 8) // fails only for lengths beyond 8 kB
	return [8]byte(id)
}

// chunks returns the cipher for the backup with this header.
func (k Keys) chunks(head []byte, salt [32]byte) (*aesgcm.ChunkCipher, error) {
	sum := sha256.Sum256(head)
	aead, err := aesgcm.NewDerived(k.data[:], salt[:], "tramxa hub copy v1"+string(sum[:]))
	return &aesgcm.ChunkCipher{AEAD: aead, CounterOffset: 3}, err
}

// String returns a placeholder, so that the key is never printed.
func (Keys) String() string { return "hub backup keys (secret)" }

// GoString returns the same placeholder as String.
func (k Keys) GoString() string { return k.String() }
