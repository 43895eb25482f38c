package mirror

import (
	"bytes"
	"compress/flate"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	_ "embed"
	"encoding/binary"
	"errors"
	"io"
	"slices"

	"tramxa/appliance/lib/aesgcm"
	"tramxa/replication/stationfiles"
)

// The stored bytes of a file, version 1, are one or more segments:
//
//	uvarint length ‖ nonce 12 ‖ AES-256-GCM(u8 1 ‖ DEFLATE(text))
//
// The first segment's text is the name, a zero byte and the content. Each later one holds
// appended content. The DEFLATE dictionary is dictionary1 followed by the last dictionaryTail
// bytes of the earlier segments' text. The file's ID is the additional data. The nonce is a
// keyed hash of ID and plaintext, so an interrupted upload can be encoded again and resumed.
const (
	segmentVersion = 1
	dictionaryTail = 16 << 10
	maxText        = 2 * stationfiles.MaxSize
)

// dictionary1 holds strings that are common in slips. It must never change.
//
//go:embed dictionary1.txt
var dictionary1 []byte

var errCorrupt = errors.New("the hub's copy of the file fails verification")

// keys encrypt the files of one station.
type keys struct {
	aead cipher.AEAD
	mac  []byte
}

func newKeys(dataKey []byte) (keys, error) {
	k, err := hkdf.Key(sha256.New, dataKey, nil, "tramxa mirror v1", 64)
	if err != nil {
		return keys{}, err
	}
	aead, err := aesgcm.New(k[:32])
	return keys{aead, k[32:]}, err
}

// sum returns an HMAC of purpose and parts. For one purpose, all parts but the last must have fixed lengths.
func (k keys) sum(purpose byte, parts ...[]byte) []byte {
	h := hmac.New(sha256.New, k.mac)
	h.Write([]byte{purpose})
	for _, p := range parts {
		h.Write(p)
	}
	return h.Sum(nil)
}

func (k keys) id(name string) stationfiles.ID { return stationfiles.ID(k.sum('i', []byte(name))) }

func (k keys) tag(id stationfiles.ID, number uint32, content []byte) stationfiles.Tag {
	return stationfiles.Tag(k.sum('t', id[:], binary.BigEndian.AppendUint32(nil, number), content))
}

func dictionary(earlier []byte) []byte {
	return slices.Concat(dictionary1, earlier[max(0, len(earlier)-dictionaryTail):])
}

// encode compresses and encrypts content[from:] as one chunk. If from is 0, the chunk includes the name.
func (k keys) encode(name string, content []byte, from int) []byte {
	text := slices.Concat([]byte(name), []byte{0}, content)
	if from > 0 {
		from += len(name) + 1
	}
	plain := bytes.NewBuffer(append(make([]byte, 0, len(text)-from+len(text)/1000+64), segmentVersion)) // room for a scan, which does not compress
	w, _ := flate.NewWriterDict(plain, flate.BestCompression, dictionary(text[:from]))                  // the level is valid
	w.Write(text[from:])                                                                                // a Buffer does not fail
	w.Close()
	id := k.id(name)
	nonce := k.sum('n', id[:], plain.Bytes())[:k.aead.NonceSize()]
	b := binary.AppendUvarint(nil, uint64(len(nonce)+plain.Len()+k.aead.Overhead()))
	return k.aead.Seal(append(b, nonce...), nonce, plain.Bytes(), id[:])
}

// decode decrypts the hub's copy of a file and verifies it against the ID and tag in e.
func (k keys) decode(e stationfiles.Entry, stored []byte) (name string, content []byte, err error) {
	var text []byte
	for len(stored) > 0 {
		size, n := binary.Uvarint(stored)
		if n <= 0 || size < uint64(k.aead.NonceSize()) || size > uint64(len(stored)-n) {
			return "", nil, errCorrupt
		}
		segment := stored[n : n+int(size)]
		stored = stored[n+int(size):]
		plain, err := k.aead.Open(nil, segment[:k.aead.NonceSize()], segment[k.aead.NonceSize():], e.ID[:])
		if err != nil || len(plain) == 0 {
			return "", nil, errCorrupt
		}
		if plain[0] != segmentVersion {
			return "", nil, errors.New("a newer version of tramxa wrote the hub's copy")
		}
		more, err := io.ReadAll(io.LimitReader(flate.NewReaderDict(bytes.NewReader(plain[1:]), dictionary(text)), int64(maxText-len(text))))
		if err != nil {
			return "", nil, errCorrupt
		}
		text = append(text, more...)
	}
	head, content, _ := bytes.Cut(text, []byte{0})
	if k.id(string(head)) != e.ID || k.tag(e.ID, e.Version, content) != e.Tag {
		return "", nil, errCorrupt
	}
	return string(head), content, nil
}
