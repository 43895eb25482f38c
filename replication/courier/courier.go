package courier

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/aesgcm"
)

// The file, version 1, frozen. Numbers are big-endian.
//
//	"TXK" ‖ u8 1 ‖ u8 way ‖ u32 station ‖ u32 epoch ‖ 16 salt     the head, in the clear
//	u32 length ‖ piece, sealed with AES-256-GCM                    again and again
//
// A piece is its kind and its bytes. The last one has no bytes and the kind 0. The key is
// HKDF-SHA256 of the epoch's secret, the salt, and "tramxa courier v1" ‖ way; the nonce is
// the number of the piece, the head is sealed with it. So pieces can be neither left out,
// exchanged nor taken from another file.
const (
	magic    = "TXK"
	version  = 1
	saltSize = 16
	headSize = len(magic) + 2 + 4 + 4 + saltSize

	// MaxPiece bounds the bytes of a piece: a batch, or a letter.
	MaxPiece = 256 << 10
	// MaxFile bounds a file: the first sync of the largest ward, many times over.
	MaxFile = 64 << 20

	// Extension is how the names of the files end.
	Extension = ".tramxa-thu"
)

// Way says who wrote a file.
type Way uint8

// The ways.
const (
	ToHub     Way = 1
	ToStation Way = 2
)

// Kind says what a piece is.
type Kind uint8

// The kinds; 0 ends a file.
const (
	Hello   Kind = 1 // link.Hello
	Batch   Kind = 2 // package batch
	Welcome Kind = 3 // link.Welcome
	Again   Kind = 4 // no bytes: the hub wants the records after its marks once more

	Suffixes Kind = 5 // batch.SignSuffixes of the batch before it

	FileRequest Kind = 6 // stationfiles.Request
	FileList    Kind = 7 // stationfiles.Reply: a page of the list of the station's files

	Calendar Kind = 9 // link.PackCalendar
)

// Errors of Read and Open.
var (
	// ErrNotCourier: not a file of a courier.
	ErrNotCourier = errors.New("this is not a file that a station or the province wrote for carrying")
	// ErrNewer: a later program wrote it.
	ErrNewer = errors.New("a newer version of tramxa wrote this file")
	// ErrCut: the end is missing.
	ErrCut = errors.New("a part of the file is missing: copy it again")
	// ErrAltered: it is not as it was written, or for another station.
	ErrAltered = errors.New("the file was changed on the way, or belongs to another station")
)

// Head is what a file tells without a key.
type Head struct {
	Way     Way
	Station journal.Station
	Epoch   journal.Epoch
}

// Writer writes a file. Close ends it; without, it counts as cut.
type Writer struct {
	to io.Writer
	c  *aesgcm.ChunkCipher
}

// New begins a file.
func New(to io.Writer, h Head, secret journal.Secret) (*Writer, error) {
	head := append([]byte(magic), version, byte(h.Way))
	head = binary.BigEndian.AppendUint32(head, uint32(h.Station))
	head = binary.BigEndian.AppendUint32(head, uint32(h.Epoch))
	head = append(head, make([]byte, saltSize)...)
	if _, err := rand.Read(head[headSize-saltSize:]); err != nil {
		return nil, err
	}
	c, err := newCipher(head, secret)
	if err != nil {
		return nil, err
	}
	_, err = to.Write(head)
	return &Writer{to: to, c: c}, err
}

// newCipher returns the cipher for the pieces of a file. A piece of kind 0 marks the end, so no nonce does.
func newCipher(head []byte, secret journal.Secret) (*aesgcm.ChunkCipher, error) {
	aead, err := aesgcm.Derive(secret[:], head[headSize-saltSize:], "tramxa courier v1"+string(head[len(magic)+1]))
	return &aesgcm.ChunkCipher{AEAD: aead, Data: head, CounterOffset: 4}, err
}

// Put adds a piece.
func (w *Writer) Put(k Kind, b []byte) error {
	if len(b) > MaxPiece {
		return fmt.Errorf("courier: a piece of %d bytes, at most %d", len(b), MaxPiece)
	}
	piece := w.c.Seal(nil, append([]byte{byte(k)}, b...), false)
	_, err := w.to.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(piece))), piece...))
	return err
}

// Close writes the end.
func (w *Writer) Close() error { return w.Put(0, nil) }

// ReadHead reads whose file it is.
func ReadHead(file []byte) (Head, error) {
	if !bytes.HasPrefix(file, []byte(magic)) {
		return Head{}, ErrNotCourier
	}
	if len(file) > len(magic) && file[len(magic)] > version {
		return Head{}, ErrNewer
	}
	if len(file) < headSize {
		return Head{}, ErrCut
	}
	b := file[len(magic)+1:]
	h := Head{Way: Way(b[0]), Station: journal.Station(binary.BigEndian.Uint32(b[1:])), Epoch: journal.Epoch(binary.BigEndian.Uint32(b[5:]))}
	if h.Way != ToHub && h.Way != ToStation || h.Station == 0 || h.Epoch == 0 || file[len(magic)] != version {
		return Head{}, ErrNotCourier
	}
	return h, nil
}

// Piece is one of a file.
type Piece struct {
	Kind  Kind
	Bytes []byte
}

// Read opens a whole file: all of its pieces, or an error and none.
func Read(file []byte, secret journal.Secret) ([]Piece, error) {
	if _, err := ReadHead(file); err != nil {
		return nil, err
	}
	head, rest := file[:headSize], file[headSize:]
	c, err := newCipher(head, secret)
	if err != nil {
		return nil, err
	}
	var pieces []Piece
	for {
		if len(rest) < 4 {
			return nil, ErrCut
		}
		n := int64(binary.BigEndian.Uint32(rest))
		if n > MaxPiece+1+aesgcm.Overhead {
			return nil, ErrAltered
		}
		if n > int64(len(rest)-4) {
			return nil, ErrCut
		}
		b, err := c.Open(nil, rest[4:4+n], false)
		if err != nil || len(b) == 0 {
			return nil, ErrAltered
		}
		rest = rest[4+n:]
		if b[0] != 0 {
			pieces = append(pieces, Piece{Kind(b[0]), b[1:]})
			continue
		}
		if len(b) > 1 || len(rest) > 0 {
			return nil, ErrAltered
		}
		return pieces, nil
	}
}
