package register

import (
	"errors"

	"tramxa/appliance/lib/badblocks"
)

// A Stamp says which state of a register a view reads. A cache takes one before it reads, keeps it with its
// result, and later asks whether that result is still valid:
//
//	now := v.Stamp()
//	switch now.Since(c.stamp) {
//	case register.Same:
//		return c.result
//	case register.Follow:
//		// read only the records after c.stamp.Seq
//	case register.Rebuild:
//		// read everything
//	}
//	c.stamp = now
//
// The zero Stamp is that of an empty cache. A Stamp means nothing to another process, so it is never stored.
type Stamp struct {
	Seq   uint64 // the newest record
	Level uint8  // the data level of the rows

	rows      *Slot  // identifies the store's copy of the rows; nil in a Tx
	badBlocks uint64 // the corrupt blocks that the process had met
}

// Stamp returns the stamp of v's whole book.
func (v *View) Stamp() Stamp {
	s := Stamp{badBlocks: badblocks.Count()} // first, because the next lines already read
	s.Seq = v.NewestSeq()
	s.Level = v.Level()
	if v.book.inForce == 0 {
		s.rows = v.slot()
	}
	return s
}

// A Validity says what a cache must do before it answers for a view.
type Validity uint8

// The values of Validity.
const (
	Rebuild Validity = iota // its result may be wrong anywhere
	Follow                  // records were added, and nothing else has changed
	Same                    // nothing has changed
)

// Since says whether a result that was read at the stamp was is valid at now. For example, after the save of
// a birth it answers Follow. A cache may still prefer to rebuild if the records are many; see [View.ChangesExceed].
func (now Stamp) Since(was Stamp) Validity {
	switch {
	case !now.SameRows(was):
		return Rebuild
	case now.Level != was.Level: // a higher level folds the records that were pending
		return Rebuild
	case now.badBlocks != was.badBlocks: // a row in a corrupt block looks like a missing one
		return Rebuild
	case now.Seq < was.Seq: // the request began before a save that the cache has seen
		return Rebuild
	case now.Seq > was.Seq:
		return Follow
	}
	return Same
}

// Committed reports whether s has only records that stay. It is false in a Tx, which may be rolled back, so that
// nothing read there may be kept. It is also false for the zero Stamp.
func (s Stamp) Committed() bool { return s.rows != nil }

// SameRows reports whether two stamps are of one copy of the rows. A station makes a new copy when it repairs or
// restores its view. What was read from the old one may then be wrong, although the journal is the same.
//
// A hub's views share no copy, so there it is true only for the stamps of one view.
func (s Stamp) SameRows(o Stamp) bool { return s.Committed() && s.rows == o.rows }

// ErrBadBlock means that rows may have been missed.
var ErrBadBlock = errors.New("the database has a corrupt block; try again after it has been repaired")

// CheckBlocks returns [ErrBadBlock] if any database of the process has met a corrupt block since s was taken.
// A cache that writes its result to a file must call it after reading, because the file outlives the stamp.
func (s Stamp) CheckBlocks() error {
	if badblocks.Count() != s.badBlocks {
		return ErrBadBlock
	}
	return nil
}
