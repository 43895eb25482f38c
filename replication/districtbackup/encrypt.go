package districtbackup

import (
	"crypto/hmac"
	"crypto/sha256"
	"io/fs"
	"slices"
	"strings"

	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/lib/aesgcm"
	"tramxa/appliance/store"
	"tramxa/appliance/store/inventory"
)

const encryptionInfo = "tramxa district backup 1"

// isEncrypted reports whether the station itself encrypts the named file. The others, such as notices and
// the headings of imported lists, may name a person.
func isEncrypted(name string) bool {
	dir, _, _ := strings.Cut(name, "/")
	return fs.ValidPath(name) && slices.Contains([]string{"journal", "checkpoints", slip.Dir, phones.Dir, inventory.PapersDir}, dir)
}

// encrypt returns a 32-byte salt and b, encrypted with AES-256-GCM under a key for that salt. The salt
// is a MAC of the name and content, so an unchanged file has the same result and is not sent again.
func encrypt(k store.Keys, name string, b []byte) ([]byte, error) {
	mac := hmac.New(sha256.New, k.Data.Bytes[:])
	mac.Write([]byte(encryptionInfo + "\x00" + name + "\x00"))
	mac.Write(b)
	salt := mac.Sum(nil)
	aead, err := aesgcm.NewDerived(k.Data.Bytes[:], salt, encryptionInfo)
	if err != nil {
		return nil, err
	}
	return aead.Seal(salt, make([]byte, aead.NonceSize()), b, []byte(name)), nil
}

// decrypt reverses encrypt.
func decrypt(k store.Keys, name string, b []byte) ([]byte, error) {
	if len(b) < sha256.Size {
		return nil, ErrDamaged
	}
	aead, err := aesgcm.NewDerived(k.Data.Bytes[:], b[:sha256.Size], encryptionInfo)
	if err != nil {
		return nil, err
	}
	if b, err = aead.Open(nil, make([]byte, aead.NonceSize()), b[sha256.Size:], []byte(name)); err != nil {
		return nil, ErrDamaged
	}
	return b, nil
}
