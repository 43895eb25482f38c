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
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/replication/identity"
)

// KeyName is the file with the key of a node's copies, in the node's directory.
const KeyName = "copies.key"

// Layout of the key file and of the sealed keys, version 1, frozen: FORMAT.md.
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

// Errors about keys.
var (
	ErrBadKeys   = errors.New("file with the key of a hub's copies is damaged or not of this program")
	ErrWrongCode = hint.New("recovery code does not open this copy", "it is the code of another hub or node, or an older one")
	ErrWrongKey  = hint.New("this key does not open this copy", "it is the key of another hub or node, or a later one; the recovery code of that time opens it")
)

func checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// Keys are what a node needs to make copies and to prove them.
type Keys struct {
	Pin    identity.Pin
	data   [32]byte
	sealed [sealedSize]byte // opens with the recovery code
}

// NewKeys makes keys for the copies of a hub and seals them, with the hub's
// authority unless ca is nil, under the code. rand is crypto/rand.Reader but in
// tests. It takes some tenths of a second and 64 MiB.
func NewKeys(pin identity.Pin, code backups.RecoveryCode, ca ed25519.PrivateKey, rand io.Reader) (Keys, error) {
	return newKeys(pin, code, ca, rand, aesgcm.DefaultCost)
}

func newKeys(pin identity.Pin, code backups.RecoveryCode, ca ed25519.PrivateKey, rand io.Reader, cost aesgcm.Cost) (Keys, error) {
	k := Keys{Pin: pin}
	if codeText(code) == "" {
		return k, errors.New("seal keys: a code is needed")
	}
	if ca != nil && (len(ca) != ed25519.PrivateKeySize || identity.Pin(ca.Public().(ed25519.PublicKey)) != pin) {
		return k, hint.New("the authority is not this hub's", "its file was made by the first 'tramxa hub init'")
	}
	if _, err := io.ReadFull(rand, k.data[:]); err != nil {
		return k, fmt.Errorf("make keys: %w", err)
	}
	wrap, err := aesgcm.NewKeyWrap(cost, rand)
	if err != nil {
		return k, fmt.Errorf("make keys: %w", err)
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

// codeText is what the code's key is derived from: its 25 characters.
func codeText(code backups.RecoveryCode) string {
	g := code.Groups()
	return strings.Join(g[:], "")
}

// codeData is what is authenticated beside the keys.
func codeData(head []byte, pin identity.Pin) []byte {
	return append(append([]byte(nil), head...), pin[:]...)
}

// parseKeyWrap reads the parameters at the start of encrypted keys.
func parseKeyWrap(b []byte) aesgcm.KeyWrap {
	cost := aesgcm.Cost{Time: binary.BigEndian.Uint32(b[4:]), Memory: binary.BigEndian.Uint32(b[8:])}
	return aesgcm.KeyWrap{Cost: cost, Salt: [16]byte(b[12:28]), Nonce: [12]byte(b[28:40])}
}

// checkSealed says whether sealed keys can be tried; what they cost is bounded.
func checkSealed(b []byte) error {
	if b[0] != kdfArgon2id || b[1] != cipherGCM || b[2]|b[3] != 0 {
		return fmt.Errorf("%w: another way of sealing", ErrBadKeys)
	}
	if !parseKeyWrap(b).Valid() {
		return fmt.Errorf("%w: a number is out of its range", ErrBadKeys)
	}
	return nil
}

// openSealed opens sealed keys; ErrWrongCode. ca is nil when they hold none.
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

// Marshal gives the bytes of the key file.
func (k Keys) Marshal() []byte {
	b := append([]byte(keyMagic), version)
	b = append(append(append(b, k.Pin[:]...), k.data[:]...), k.sealed[:]...)
	return binary.BigEndian.AppendUint32(b, checksum(b))
}

// ParseKeys reads what Marshal gave; ErrBadKeys.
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

// LoadKeys reads a key file; fs.ErrNotExist, ErrBadKeys.
func LoadKeys(name string) (Keys, error) {
	b, err := vfs.ReadFile(vfs.OS, name, keyFileSize)
	if err != nil {
		return Keys{}, err
	}
	return ParseKeys(b)
}

// Save writes the key file of a node, for its owner alone. It replaces one: the
// copies made before open with the code of their time.
func (k Keys) Save(dir string) error {
	return vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, KeyName), k.Marshal(), 0o600)
}

// id names the data key without giving it away.
func (k Keys) id() [8]byte {
	id, _ := hkdf.Key(sha256.New, k.data[:], nil, "tramxa hub copy key id", 8) // fails only for lengths beyond 8 kB
	return [8]byte(id)
}

// chunks is the cipher of the copy with this header.
func (k Keys) chunks(head []byte, salt [32]byte) (*aesgcm.ChunkCipher, error) {
	sum := sha256.Sum256(head)
	aead, err := aesgcm.Derive(k.data[:], salt[:], "tramxa hub copy v1"+string(sum[:]))
	return &aesgcm.ChunkCipher{AEAD: aead, CounterOffset: 3}, err
}

// String does not show the key.
func (Keys) String() string { return "keys of a hub's copies (secret)" }

// GoString is String.
func (k Keys) GoString() string { return k.String() }
