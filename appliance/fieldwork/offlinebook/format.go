package offlinebook

import (
	"encoding/binary"
	"errors"
	"fmt"

	"tramxa/appliance/population"
)

// The format, version 1, frozen. Numbers are varints but where bytes are named:
//
//	1 byte version · mint under which ids are written · day on which it was cut, 4 bytes
//	for each entry, by sequence: what is added to the sequence before · kind · 1 byte
//	version of the body · length of the body · body as in the journal
//
// What an older phone does not understand of an entry it passes over.
const version = 1

// maxEntries bounds a book; an area of 130 households has a few thousand.
const maxEntries = 200_000

// ErrNewer: the book is of a station newer than the reader.
var ErrNewer = errors.New("the book is written for a newer app")

var errDamaged = errors.New("not a collaborator's book")

// Write makes a book of entries, given in the order of their sequences. It leaves nothing
// out: Cut decides what a collaborator may have.
func Write(mint population.Mint, made population.Date, entries []population.Located) ([]byte, error) {
	out := binary.AppendUvarint([]byte{version}, uint64(mint))
	out = append(binary.BigEndian.AppendUint16(out, made.Year), made.Month, made.Day)
	last := uint64(0)
	for _, l := range entries {
		kind, version, body, err := population.EncodeBody(mint, l.Entry)
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", l.Seq, err)
		}
		out = binary.AppendUvarint(out, l.Seq-last)
		out = append(binary.AppendUvarint(out, uint64(kind)), version)
		out = append(binary.AppendUvarint(out, uint64(len(body))), body...)
		last = l.Seq
	}
	return out, nil
}

// reader takes numbers and bytes off a book; after the first that is not there it gives
// zeros.
type reader struct {
	b      []byte
	broken bool
}

func (r *reader) uint() uint64 {
	n, size := binary.Uvarint(r.b)
	if size <= 0 {
		r.b, r.broken = nil, true
		return 0
	}
	r.b = r.b[size:]
	return n
}

func (r *reader) bytes(n uint64) []byte {
	if n > uint64(len(r.b)) {
		r.b, r.broken = nil, true
		return make([]byte, min(n, 8))
	}
	b := r.b[:n]
	r.b = r.b[n:]
	return b
}

// Read makes the book that Write wrote.
func Read(b []byte) (*Book, error) {
	r := reader{b: b}
	if v := r.bytes(1)[0]; v != version {
		if v > version {
			return nil, ErrNewer
		}
		return nil, errDamaged
	}
	mint, day := population.Mint(r.uint()), r.bytes(4)
	book := newBook()
	book.made = population.Date{Year: binary.BigEndian.Uint16(day), Month: day[2], Day: day[3]}
	var list []population.Located
	for seq := uint64(0); len(r.b) > 0; {
		step, kind, v := r.uint(), r.uint(), r.bytes(1)[0]
		body := r.bytes(r.uint())
		if r.broken || step == 0 || seq+step < seq || len(list) == maxEntries {
			return nil, errDamaged
		}
		seq += step
		e, err := population.DecodeBody(mint, population.Kind(kind), v, body)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", errDamaged, err)
		}
		if _, newer := e.(population.Unknown); !newer {
			list = append(list, population.Located{Seq: seq, Entry: e})
		}
	}
	if r.broken || !book.made.Valid() {
		return nil, errDamaged
	}
	book.add(list...)
	return book, nil
}
