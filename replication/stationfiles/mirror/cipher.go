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
	"tramxa/replication/batch"
	"tramxa/replication/stationfiles"
)

// The stored bytes of a file are one or more segments:
//
//	uvarint length ‖ nonce 12 ‖ AES-256-GCM(u8 method ‖ compressed text)
//
// The first segment's text is the name, a zero byte and the content. Each later one holds
// appended content. The compressor starts from the method's dictionary, followed by the last
// dictionaryTail bytes of the earlier segments' text. The file's ID is the additional data. The nonce
// is a keyed hash of ID and plaintext, so an interrupted upload can be encoded again and resumed.
const (
	deflated       = 1 // DEFLATE with dictionary1
	modeled        = 2 // batch.PackText with dictionary2
	dictionaryTail = 16 << 10
	maxText        = 2 * stationfiles.MaxSize
)

// dictionary1 holds strings that are common in slips. It must never change.
//
//go:embed dictionary1.txt
var dictionary1 []byte

// dictionary2 holds synthetic slips, typed at a station and on phones. It must never change.
//
//go:embed dictionary2.bin
var dictionary2 []byte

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

func dictionary(base, earlier []byte) []byte {
	return slices.Concat(base, earlier[max(0, len(earlier)-dictionaryTail):])
}

// encode compresses and encrypts content[from:] as one segment. If from is 0, the segment includes
// the name. If model is set, it also tries the modeled method, which is slower.
func (k keys) encode(name string, content []byte, from int, model bool) []byte {
	text := slices.Concat([]byte(name), []byte{0}, content)
	if from > 0 {
		from += len(name) + 1
	}
	buf := bytes.NewBuffer(append(make([]byte, 0, len(text)-from+len(text)/1000+64), deflated))   // room for a scan, which does not compress
	w, _ := flate.NewWriterDict(buf, flate.BestCompression, dictionary(dictionary1, text[:from])) // the level is valid
	w.Write(text[from:])                                                                          // a Buffer does not fail
	w.Close()
	plain := buf.Bytes()
	if model && len(text)-from <= batch.MaxText {
		if packed := batch.PackText(dictionary(dictionary2, text[:from]), text[from:]); 1+len(packed) < len(plain) {
			plain = append([]byte{modeled}, packed...)
		}
	}
	id := k.id(name)
	nonce := k.sum('n', id[:], plain)[:k.aead.NonceSize()]
	b := binary.AppendUvarint(nil, uint64(len(nonce)+len(plain)+k.aead.Overhead()))
	return k.aead.Seal(append(b, nonce...), nonce, plain, id[:])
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
		var more []byte
		switch plain[0] {
		case deflated:
			more, err = io.ReadAll(io.LimitReader(flate.NewReaderDict(bytes.NewReader(plain[1:]), dictionary(dictionary1, text)), int64(maxText-len(text))))
		case modeled:
			more, err = batch.UnpackText(dictionary(dictionary2, text), plain[1:])
		default:
			return "", nil, errors.New("a newer version of tramxa wrote the hub's copy")
		}
		if err != nil || len(text)+len(more) > maxText {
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
