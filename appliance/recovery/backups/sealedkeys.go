package backups

import (
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/aesgcm"
	"tramxa/appliance/lib/typedcode"
	"tramxa/appliance/store"
)

// KeysFileName is the name of the file that holds the station's keys, encrypted with the
// recovery code. It is stored in the station's directory and in every backup target.
const KeysFileName = "keys.sealed"

// KeysFileSize is the largest size of the encrypted keys file in bytes.
const KeysFileSize = sealedSize + 4 + store.MaxAccessSeeds*ed25519.SeedSize

// Layout of keys.sealed, version 1, frozen; numbers are big-endian. Version 2 appends the generation of the
// access keys to the header, and their seeds to the plaintext. See FORMAT.md.
const (
	sealedMagic   = "TXKS"
	sealedVersion = 2 // the newest
	kdfArgon2id   = 1
	cipherAESGCM  = 1
	sealedHeader  = 56
	sealedPlain   = 4 + 3*32
	sealedSize    = sealedHeader + sealedPlain + 16 + 4
)

// Errors returned by OpenKeys.
var (
	ErrBadKeysFile = errors.New("encrypted keys file is damaged or has an unknown format")
	ErrWrongCode   = errors.New("recovery code does not open these keys; hint: it is the sheet of another station, or an older one; otherwise " + typedcode.Advice)
)

// KeysInfo is the unencrypted part of the encrypted keys file. It is authenticated only once
// OpenKeys succeeds.
type KeysInfo struct {
	Station    journal.Station
	Epoch      journal.Epoch
	Generation uint32 // of the access keys
}

// sealedHead is the unencrypted header of the encrypted keys file.
type sealedHead struct {
	KeysInfo
	wrap aesgcm.KeyWrap
}

func (h sealedHead) append(b []byte) []byte {
	b = append(b, sealedMagic...)
	b = append(b, 1+byte(min(h.Generation, 1)), kdfArgon2id, cipherAESGCM, 0)
	b = binary.BigEndian.AppendUint32(b, uint32(h.Station))
	b = binary.BigEndian.AppendUint32(b, uint32(h.Epoch))
	b = binary.BigEndian.AppendUint32(b, h.wrap.Time)
	b = binary.BigEndian.AppendUint32(b, h.wrap.Memory)
	b = append(b, 1, 0, 0, 0) // threads
	b = append(b, h.wrap.Salt[:]...)
	b = append(b, h.wrap.Nonce[:]...)
	if h.Generation > 0 {
		b = binary.BigEndian.AppendUint32(b, h.Generation)
	}
	return b
}

// parseSealed checks the size and checksum of an encrypted keys file and decodes its header.
func parseSealed(b []byte) (sealedHead, error) {
	bad := func(what string) (sealedHead, error) { return sealedHead{}, fmt.Errorf("%w: %s", ErrBadKeysFile, what) }
	if len(b) < sealedSize || len(b) > KeysFileSize {
		return bad(fmt.Sprintf("%d bytes instead of %d to %d", len(b), sealedSize, KeysFileSize))
	}
	body, sum := b[:len(b)-4], binary.BigEndian.Uint32(b[len(b)-4:])
	if crc32.Checksum(body, crc32.MakeTable(crc32.Castagnoli)) != sum {
		return bad("checksum mismatch")
	}
	if string(b[:4]) == sealedMagic && b[4] > sealedVersion {
		return sealedHead{}, fmt.Errorf("%w: %w: version %d", ErrBadKeysFile, journal.ErrNewer, b[4])
	}
	if string(b[:4]) != sealedMagic || b[4] == 0 {
		return bad("unknown format or version")
	}
	if b[5] != kdfArgon2id || b[6] != cipherAESGCM || b[7] != 0 || b[24] != 1 || b[25]|b[26]|b[27] != 0 {
		return bad("unsupported encryption parameters")
	}
	h := sealedHead{
		KeysInfo: KeysInfo{Station: journal.Station(binary.BigEndian.Uint32(b[8:])), Epoch: journal.Epoch(binary.BigEndian.Uint32(b[12:]))},
		wrap: aesgcm.KeyWrap{Salt: [16]byte(b[28:44]), Nonce: [12]byte(b[44:56]),
			Cost: aesgcm.Cost{Time: binary.BigEndian.Uint32(b[16:]), Memory: binary.BigEndian.Uint32(b[20:])}},
	}
	seeds := len(b) - sealedSize
	if b[4] > 1 {
		h.Generation, seeds = binary.BigEndian.Uint32(b[sealedHeader:]), seeds-4
	}
	if h.Station == 0 || h.Epoch == 0 || !h.wrap.Valid() || !store.ValidAccessSeeds(h.Generation, seeds) || b[4] > 1 && h.Generation == 0 {
		return bad("a number is out of range")
	}
	return h, nil
}

// ParseKeysInfo returns the station and epoch of an encrypted keys file. The error wraps
// ErrBadKeysFile.
func ParseKeysInfo(b []byte) (KeysInfo, error) {
	h, err := parseSealed(b)
	return h.KeysInfo, err
}

// SealKeys encrypts a station's keys with the recovery code. rand should be crypto/rand.Reader.
// Key derivation takes a few tenths of a second and 64 MiB.
func SealKeys(k store.Keys, code RecoveryCode, rand io.Reader) ([]byte, error) {
	return sealKeys(k, code, rand, aesgcm.DefaultCost)
}

func sealKeys(k store.Keys, code RecoveryCode, rand io.Reader, cost aesgcm.Cost) ([]byte, error) {
	if code.text == "" || k.Station == 0 || k.Epoch == 0 || len(k.Signer) != ed25519.PrivateKeySize {
		return nil, errors.New("encrypt keys: recovery code or keys are incomplete")
	}
	wrap, err := aesgcm.NewKeyWrap(cost, rand)
	if err != nil {
		return nil, fmt.Errorf("encrypt keys: %w", err)
	}
	plain := binary.BigEndian.AppendUint32(make([]byte, 0, sealedPlain), k.Data.ID)
	plain = append(plain, k.Data.Bytes[:]...)
	plain = append(plain, k.Secret[:]...)
	plain = append(plain, k.Signer.Seed()...)
	plain = append(plain, k.AccessSeeds...)
	b := sealedHead{KeysInfo{k.Station, k.Epoch, k.Generation}, wrap}.append(nil)
	box, err := wrap.Seal(code.text, plain, b)
	if err != nil {
		return nil, fmt.Errorf("encrypt keys: %w", err)
	}
	b = append(b, box...)
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli))), nil
}

// OpenKeys decrypts the output of SealKeys. The error wraps ErrBadKeysFile or ErrWrongCode.
func OpenKeys(b []byte, code RecoveryCode) (store.Keys, error) {
	h, err := parseSealed(b)
	if err != nil {
		return store.Keys{}, err
	}
	header := len(h.append(nil))
	plain, err := h.wrap.Open(code.text, b[header:len(b)-4], b[:header])
	if err != nil {
		return store.Keys{}, ErrWrongCode
	}
	k := store.Keys{Station: h.Station, Epoch: h.Epoch, Data: journal.Key{ID: binary.BigEndian.Uint32(plain)}}
	copy(k.Data.Bytes[:], plain[4:])
	copy(k.Secret[:], plain[36:])
	k.Signer = ed25519.NewKeyFromSeed(plain[68:100])
	k.Generation, k.AccessSeeds = h.Generation, append([]byte(nil), plain[sealedPlain:]...)
	if k.Data.ID == 0 {
		return store.Keys{}, fmt.Errorf("%w: key id is 0", ErrBadKeysFile)
	}
	return k, nil
}
