package offlinebook

import (
	"encoding/binary"
	"errors"
	"fmt"

	"tramxa/appliance/population"
)

// version is the format version. Version 1 must not change. Numbers are varints unless a size is given:
//
//	1 byte version · mint of the IDs · day of extraction, 4 bytes
//	for each entry, in order: sequence delta · kind · 1 byte body version ·
//	body length · body as in the journal
//
// An older phone skips entries that it does not understand.
const version = 1

// maxEntries limits the entries of an offline book; an area of 130 households has a few thousand.
const maxEntries = 200_000

// ErrNewer is returned by Decode for a book in a newer format.
var ErrNewer = errors.New("the offline book requires a newer app")

var errDamaged = errors.New("invalid offline book")

// Encode encodes entries, which must be sorted by sequence number, as an offline book. It does
// not filter them; Extract does.
func Encode(mint population.Mint, made population.Date, entries []population.LiveEntry) ([]byte, error) {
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

// TruncateDate sets the day of extraction of an encoded book to the first of its month, so that the
// bytes of an unchanged book are equal throughout the month.
func TruncateDate(book []byte) {
	r := reader{b: book}
	r.bytes(1)
	r.uint()
	r.bytes(4)[3] = 1
}

// reader decodes numbers and bytes. Once the input is exhausted, it sets broken and returns zeros.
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

// Decode decodes a book encoded by Encode or Extract.
func Decode(b []byte) (*Book, error) {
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
	var list []population.LiveEntry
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
			list = append(list, population.LiveEntry{Seq: seq, Entry: e})
		}
	}
	if r.broken || !book.made.Valid() {
		return nil, errDamaged
	}
	book.add(list...)
	return book, nil
}
