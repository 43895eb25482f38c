package hubbackup

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"io"

	"tramxa/appliance/lib/aesgcm"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/replication/identity"
)

// CheapKeys is NewKeys with a derivation that costs nothing.
func CheapKeys(pin identity.Pin, code backups.RecoveryCode, ca ed25519.PrivateKey, rand io.Reader) (Keys, error) {
	return newKeys(pin, code, ca, rand, aesgcm.Cost{Time: 1, Memory: 8})
}

// OpenOn is Open on another file system.
func OpenOn(fsys vfs.FS, path string, k Keys) (*Backup, error) { return openBackup(fsys, path, k) }

// VerifyOn is Verify with a function that reports the free disk space.
func (c *Backup) VerifyOn(ctx context.Context, work string, free func(string) (uint64, error)) error {
	return c.verify(ctx, work, nil, free)
}

// NumbersOn lists the complete backups of a node.
func NumbersOn(fsys vfs.FS, place string, pin identity.Pin, node string) ([]uint64, error) {
	return numbers(fsys, place+"/"+folderName(pin, node))
}

// PathOf returns the path of a node's backup.
func PathOf(place string, pin identity.Pin, node string, number uint64) string {
	return place + "/" + folderName(pin, node) + "/" + backupName(number)
}

// EncodeHeader encodes a header with the keys k and the given salt.
func EncodeHeader(h Header, k Keys, salt [32]byte) []byte {
	h.Pin, h.sealed, h.keyID, h.salt = k.Pin, k.sealed, k.id(), salt
	return h.encode()
}

// Chunks encrypts b as the body of a backup with this header.
func Chunks(k Keys, head []byte, salt [32]byte, b []byte) ([]byte, error) {
	box, err := k.chunks(head, salt)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	s := aesgcm.NewWriter(&out, box)
	if _, err := s.Write(b); err != nil {
		return nil, err
	}
	err = s.Close()
	return out.Bytes(), err
}

// OpenChunks decrypts the output of Chunks.
func OpenChunks(k Keys, head []byte, salt [32]byte, b []byte) ([]byte, error) {
	box, err := k.chunks(head, salt)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(aesgcm.NewReader(bytes.NewReader(b), box, ErrDamaged))
}

// ParseManifest decodes a manifest.
func ParseManifest(b []byte) (Manifest, error) { return parseManifest(b) }

// MarshalManifest encodes a manifest.
func MarshalManifest(m Manifest) ([]byte, error) { return m.marshal() }

// HeaderSize and ChunkSize are bytes.
const (
	HeaderSize = headerSize
	ChunkSize  = aesgcm.ChunkSize
)

// Encode encodes a parsed header.
func (h Header) Encode() []byte { return h.encode() }
