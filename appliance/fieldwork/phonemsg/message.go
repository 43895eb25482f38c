package phonemsg

import (
	"bytes"
	"compress/flate"
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hpke"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/big"
)

// The message format, version 1, must not change. Numbers are big-endian:
//
//	u8 1 | 16 box of the phone | u8 direction | u64 number | 65 enc | ciphertext
//
// The plaintext is encrypted with info = "tramxa letter v1\0" | box | direction | number:
//
//	u8 1 | 64 signature | u8 packing | u32 length | payload | zeros to a multiple of 256
//
// The signature is ECDSA P-256 with SHA-256, r and s, over info | packing | packed payload. The
// payload is JSON.
const (
	version  = 1
	headSize = 1 + 16 + 1 + 8
	sigSize  = 64
	openSize = 1 + sigSize + 1 + 4
	padding  = 256

	plain    = 0
	deflated = 1 // raw DEFLATE

	// MaxUp and MaxDown are the maximum sizes of a message to a station and to a phone.
	MaxUp   = 64 << 10
	MaxDown = 240 << 10
	// MaxPayload is the maximum size of an uncompressed payload.
	MaxPayload = 1 << 20
)

// Errors from encoding and decoding messages.
var (
	// ErrDecrypt means that a message was encrypted for another recipient or was modified.
	ErrDecrypt = errors.New("cannot decrypt the message: it is for another recipient or was modified")
	// ErrSignature means that a message is not from its claimed sender.
	ErrSignature = errors.New("the message is not signed by its claimed sender")
	// ErrTooLarge means that the data exceeds the size limit of a message or of a QR code series.
	ErrTooLarge = errors.New("message too large")
)

// Header is the unencrypted start of a message.
type Header struct {
	Box    MailboxID // of the phone
	Down   bool      // to the phone
	Number uint64    // the sender's increasing message number
}

// ParseHeader parses the header of a message and checks the message's size.
func ParseHeader(msg []byte) (h Header, err error) {
	if len(msg) <= headSize+PublicSize || msg[0] != version || msg[17] > 1 {
		return h, fmt.Errorf("%w: letter", ErrFormat)
	}
	copy(h.Box[:], msg[1:])
	h.Down, h.Number = msg[17] == 1, binary.BigEndian.Uint64(msg[18:])
	if len(msg) > h.maxSize() {
		return h, fmt.Errorf("%w: a message of %d bytes exceeds the size limit", ErrFormat, len(msg))
	}
	return h, nil
}

func (h Header) maxSize() int {
	if h.Down {
		return MaxDown
	}
	return MaxUp
}

func (h Header) bytes() []byte {
	b := append([]byte{version}, h.Box[:]...)
	if h.Down {
		b = append(b, 1)
	} else {
		b = append(b, 0)
	}
	return binary.BigEndian.AppendUint64(b, h.Number)
}

func (h Header) info() []byte { return append([]byte("tramxa letter v1\x00"), h.bytes()[1:]...) }

// Seal signs payload with the private key sign, encrypts it for the public key to, and returns the message.
func Seal(h Header, to []byte, sign *ecdsa.PrivateKey, payload []byte) ([]byte, error) {
	point, err := ecdh.P256().NewPublicKey(to)
	if err != nil {
		return nil, fmt.Errorf("%w: key: %w", ErrFormat, err)
	}
	key, err := hpke.NewDHKEMPublicKey(point)
	if err != nil {
		return nil, err
	}
	if len(payload) > MaxPayload {
		return nil, ErrTooLarge
	}
	packing, packed, err := pack(payload)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(signedText(h, packing, packed))
	r, s, err := ecdsa.Sign(rand.Reader, sign, sum[:])
	if err != nil {
		return nil, err
	}
	text := make([]byte, openSize, openSize+len(packed)+padding)
	text[0] = version
	r.FillBytes(text[1:33])
	s.FillBytes(text[33:65])
	text[65] = packing
	binary.BigEndian.PutUint32(text[66:], uint32(len(packed)))
	text = append(text, packed...)
	text = append(text, make([]byte, (padding-len(text)%padding)%padding)...)
	sealed, err := hpke.Seal(key, hpke.HKDFSHA256(), hpke.AES256GCM(), h.info(), text)
	if err != nil {
		return nil, err
	}
	out := append(h.bytes(), sealed...)
	if len(out) > h.maxSize() {
		return nil, ErrTooLarge
	}
	return out, nil
}

func signedText(h Header, packing byte, packed []byte) []byte {
	return append(append(h.info(), packing), packed...)
}

// Unverified is a decrypted message whose sender is not yet authenticated. Call Verify before trusting it.
type Unverified struct {
	Header  Header
	Payload []byte // uncompressed

	signature []byte
	signed    []byte // the bytes that the signature covers
}

// Unseal decrypts a message without verifying its signature. Errors wrap ErrDecrypt or ErrFormat.
func Unseal(msg []byte, key hpke.PrivateKey) (o Unverified, err error) {
	if o.Header, err = ParseHeader(msg); err != nil {
		return o, err
	}
	text, err := hpke.Open(key, hpke.HKDFSHA256(), hpke.AES256GCM(), o.Header.info(), msg[headSize:])
	if err != nil {
		return o, ErrDecrypt
	}
	bad := fmt.Errorf("%w: the decrypted message has a wrong version, length or padding", ErrFormat)
	if len(text) < openSize || len(text)%padding != 0 || text[0] != version {
		return o, bad
	}
	size, rest := binary.BigEndian.Uint32(text[66:]), text[openSize:]
	if uint64(size) > uint64(len(rest)) || len(rest)-int(size) >= padding || len(bytes.Trim(rest[size:], "\x00")) > 0 {
		return o, bad
	}
	o.signature, o.signed = text[1:1+sigSize], signedText(o.Header, text[65], rest[:size])
	o.Payload, err = unpack(text[65], rest[:size])
	return o, err
}

// Verify checks the message's signature against the sender's public key. It returns
// ErrSignature if they do not match.
func (o Unverified) Verify(key []byte) error {
	pub, err := ecdsa.ParseUncompressedPublicKey(elliptic.P256(), key)
	if err != nil {
		return fmt.Errorf("%w: key: %w", ErrFormat, err)
	}
	sum := sha256.Sum256(o.signed)
	if !ecdsa.Verify(pub, sum[:], new(big.Int).SetBytes(o.signature[:32]), new(big.Int).SetBytes(o.signature[32:])) {
		return ErrSignature
	}
	return nil
}

// pack compresses payload with DEFLATE, unless that would not make it smaller.
func pack(payload []byte) (packing byte, packed []byte, err error) {
	var b bytes.Buffer
	w, err := flate.NewWriter(&b, flate.BestCompression)
	if err != nil {
		return 0, nil, err
	}
	if _, err = w.Write(payload); err == nil {
		err = w.Close()
	}
	if err != nil {
		return 0, nil, err
	}
	if b.Len() >= len(payload) {
		return plain, payload, nil
	}
	return deflated, b.Bytes(), nil
}

func unpack(packing byte, packed []byte) ([]byte, error) {
	switch packing {
	case plain:
		return packed, nil
	case deflated:
		r := flate.NewReader(bytes.NewReader(packed))
		b, err := io.ReadAll(io.LimitReader(r, MaxPayload+1))
		if err != nil {
			return nil, fmt.Errorf("%w: cannot decompress the message: %w", ErrFormat, err)
		}
		if len(b) > MaxPayload {
			return nil, fmt.Errorf("%w: uncompressed payload too large", ErrFormat)
		}
		return b, nil
	}
	return nil, fmt.Errorf("%w: packing %d", ErrFormat, packing)
}
