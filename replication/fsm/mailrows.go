package fsm

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/tuple"
)

// BoxRow is what the hub keeps of a mailbox.
type BoxRow struct {
	ID      BoxID
	Station journal.Station // whose it is
	Access  [32]byte        // see OpenBox; zero: a station's own, which is read over the link
	Opened  int64
	Until   int64
	Closed  int64  // 0: open
	Last    uint64 // number of the newest letter that ever came
	After   uint64 // the reader has the letters up to this one
	Letters uint64 // that lie in it
	Bytes   uint64 // of them
	Boxes   uint64 // a station's own: its open mailboxes of phones

	passed []passed // ascending; only those of which letters may still be there
}

// passed says that the letters up to After were read on Day at the latest.
type passed struct {
	Day   int64 // since 1970
	After uint64
}

// maxPassed is more than the days that a letter stays after it was read.
const maxPassed = 2 * ReadDays

func (b BoxRow) encode() []byte {
	var w tuple.Writer
	w.Uint(uint64(b.Station))
	if b.Access == ([32]byte{}) {
		w.Bytes(nil)
	} else {
		w.Bytes(b.Access[:])
	}
	w.Int(b.Opened)
	w.Int(b.Until)
	w.Int(b.Closed)
	for _, n := range []uint64{b.Last, b.After, b.Letters, b.Bytes, b.Boxes} {
		w.Uint(n)
	}
	w.List(len(b.passed))
	for _, p := range b.passed {
		w.List(2)
		w.Int(p.Day)
		w.Uint(p.After)
	}
	return w.Tuple()
}

func decodeBox(id BoxID, b []byte) (BoxRow, error) {
	r := tuple.NewReader(b)
	x := BoxRow{ID: id, Station: readStation(r)}
	if access := r.Bytes(len(x.Access)); access != nil {
		fill(r, x.Access[:], access)
	}
	x.Opened, x.Until, x.Closed = r.Int(), r.Int(), r.Int()
	for _, n := range []*uint64{&x.Last, &x.After, &x.Letters, &x.Bytes, &x.Boxes} {
		*n = r.Uint(tuple.MaxInt)
	}
	for range r.List(maxPassed) {
		r.List(2)
		x.passed = append(x.passed, passed{Day: r.Int(), After: r.Uint(tuple.MaxInt)})
		r.End()
	}
	r.End()
	return x, r.Close()
}

// over reports whether nobody may use the box any more at a time.
func (b BoxRow) over(at int64) bool { return b.Closed != 0 || b.Until != 0 && at >= b.Until }

// read moves the reader on; false when that is nothing new. Reads of one day share a
// mark, so there are few, and a clock that goes back shortens no letter's time.
func (b *BoxRow) read(after uint64, at int64) bool {
	after = min(after, b.Last)
	if after <= b.After {
		return false
	}
	b.After = after
	p := passed{Day: at / day, After: after}
	if n := len(b.passed); n > 0 && p.Day <= b.passed[n-1].Day {
		b.passed[n-1].After = after
		return true
	}
	if len(b.passed) == maxPassed { // a clock that ran ahead for years: the oldest waits for the next
		b.passed = b.passed[1:]
	}
	b.passed = append(b.passed, p)
	return true
}

// forgets takes away the marks that are over and returns up to which number letters go.
func (b *BoxRow) forgets(at int64) (upTo uint64) {
	for len(b.passed) > 0 && at/day > b.passed[0].Day+ReadDays {
		upTo, b.passed = b.passed[0].After, b.passed[1:]
	}
	return upTo
}

// letterRow is what is known of a letter without its bytes.
type letterRow struct {
	From BoxID
	Sent uint64
	At   int64
	Size uint64
}

func (l letterRow) encode() []byte {
	var w tuple.Writer
	w.Bytes(l.From[:])
	w.Uint(l.Sent)
	w.Int(l.At)
	w.Uint(l.Size)
	return w.Tuple()
}

func decodeLetter(b []byte) (letterRow, error) {
	r := tuple.NewReader(b)
	l := letterRow{From: readBox(r), Sent: r.Uint(tuple.MaxInt), At: r.Int(), Size: r.Uint(MaxLetter)}
	return l, r.Close()
}

// sentRow is a letter as its sender numbers it: the newest one, for ever, and all that
// still lie in the box.
type sentRow struct {
	Sent   uint64
	Number uint64 // in the box
	Size   uint64
	Hash   [16]byte // of its bytes: SHA-256, cut
}

func (s sentRow) encode() []byte {
	var w tuple.Writer
	w.Uint(s.Sent)
	w.Uint(s.Number)
	w.Uint(s.Size)
	w.Bytes(s.Hash[:])
	return w.Tuple()
}

func decodeSent(b []byte) (sentRow, error) {
	r := tuple.NewReader(b)
	s := sentRow{Sent: r.Uint(tuple.MaxInt), Number: r.Uint(tuple.MaxInt), Size: r.Uint(MaxLetter)}
	fixed(r, s.Hash[:])
	return s, r.Close()
}

// A letter's bytes lie in rows of this size: below what badger puts into its value log,
// from which nothing is ever removed.
const pieceSize = valueThreshold - 256

func pieces(size uint64) byte { return byte((size + pieceSize - 1) / pieceSize) }

func boxKey(id BoxID) []byte { return append(stateKey(tableBox), id[:]...) }

// letterKey is that of a letter's row for piece 0, and of its bytes for 1, 2 …
func letterKey(box BoxID, number uint64, piece byte) []byte {
	return append(be64(append(stateKey(tableLetter), box[:]...), number), piece)
}

func newestKey(box, from BoxID) []byte {
	return append(append(stateKey(tableNewest), box[:]...), from[:]...)
}

func sentKey(box, from BoxID, sent uint64) []byte {
	return be64(append(append(stateKey(tableSent), box[:]...), from[:]...), sent)
}

// Box returns a mailbox; false when there is none. A station's own is there as soon as
// the station is registered.
func (v *View) Box(id BoxID) (BoxRow, bool, error) {
	b, ok, err := row(v, boxKey(id), func(b []byte) (BoxRow, error) { return decodeBox(id, b) })
	if s, own := id.Owner(); own && !ok && err == nil {
		_, ok, err = v.Station(s)
		b = BoxRow{ID: id, Station: s}
	}
	return b, ok, err
}

// Boxes calls fn for every mailbox that has a row, by id.
func (v *View) Boxes(fn func(BoxRow) error) error {
	return scan(v, stateKey(tableBox), len(BoxID{}), fn, func(id, value []byte) (BoxRow, error) {
		return decodeBox(BoxID(id), value)
	})
}

// Letter is a letter as its reader gets it.
type Letter struct {
	Number uint64
	From   BoxID
	Sent   uint64
	At     int64
	Sealed []byte
}

// Letters returns the letters after a number, in order, as many as have max bytes
// together, but at least one.
func (v *View) Letters(box BoxID, after uint64, max int) (list []Letter, err error) {
	err = v.heads(box, after, func(number uint64, l letterRow) (bool, error) {
		if max -= int(l.Size); max < 0 && len(list) > 0 {
			return false, nil
		}
		list = append(list, Letter{Number: number, From: l.From, Sent: l.Sent, At: l.At, Sealed: make([]byte, 0, l.Size)})
		return true, nil
	})
	for i := range list {
		l := &list[i]
		for p := byte(1); p <= pieces(uint64(cap(l.Sealed))) && err == nil; p++ {
			var b []byte
			var ok bool
			if b, ok, err = v.get(letterKey(box, l.Number, p)); err == nil && (!ok || len(b) > cap(l.Sealed)-len(l.Sealed)) {
				err = fmt.Errorf("piece %d of letter %d is missing", p, l.Number)
			}
			l.Sealed = append(l.Sealed, b...)
		}
	}
	return list, err
}

// heads calls fn for the letters of a box after a number, in order, while it says so.
func (v *View) heads(box BoxID, after uint64, fn func(number uint64, l letterRow) (more bool, err error)) error {
	prefix := append(stateKey(tableLetter), box[:]...)
	if after == math.MaxUint64 {
		return nil
	}
	it := v.txn.NewIterator(badger.IteratorOptions{Prefix: prefix})
	defer it.Close()
	for it.Seek(letterKey(box, after+1, 0)); it.Valid(); {
		key := it.Item().Key()
		if len(key) != len(prefix)+9 || key[len(key)-1] != 0 {
			return fmt.Errorf("letter key of %d bytes", len(key))
		}
		number := binary.BigEndian.Uint64(key[len(prefix):])
		var l letterRow
		err := it.Item().Value(func(b []byte) (err error) {
			l, err = decodeLetter(b)
			return err
		})
		if err != nil {
			return fmt.Errorf("row of table %q: %w", tableLetter, err)
		}
		if more, err := fn(number, l); err != nil || !more {
			return err
		}
		it.Seek(letterKey(box, number, math.MaxUint8))
	}
	return nil
}

// sentBy calls fn for the letters of one sender that lie in a box, oldest first.
func (v *View) sentBy(box, from BoxID, fn func(sentRow) error) error {
	return v.each(sentKey(box, from, 0)[:2+2*len(box)], true, func(_, value []byte) error {
		s, err := decodeSent(value)
		if err != nil {
			return fmt.Errorf("row of table %q: %w", tableSent, err)
		}
		return fn(s)
	})
}
