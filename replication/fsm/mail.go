package fsm

import (
	"encoding/binary"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/tuple"
)

// Mailboxes carry sealed letters between collaborators' phones, stations and the hub.
// Nothing here can open one. The commands came with fold version 3: who proposes them
// looks at that first.

// BoxID names a mailbox. Those of phones are random. A station's own is twelve zero
// bytes and its number, big-endian; the zero value is the hub itself as a sender.
type BoxID [16]byte

// StationBox is a station's own mailbox.
func StationBox(s journal.Station) (id BoxID) {
	binary.BigEndian.PutUint32(id[12:], uint32(s))
	return id
}

// Owner is the station whose own mailbox this is; false for all other boxes.
func (id BoxID) Owner() (journal.Station, bool) {
	if [12]byte(id[:12]) != [12]byte{} || id == (BoxID{}) {
		return 0, false
	}
	return journal.Station(binary.BigEndian.Uint32(id[12:])), true
}

// Bounds of mailboxes.
const (
	// MaxLetter bounds a sealed letter of a station or of the hub, in bytes.
	MaxLetter = 240 << 10
	// MaxPhoneLetter bounds one of a phone.
	MaxPhoneLetter = 64 << 10
	// MaxBoxes bounds how many open mailboxes of phones a station has.
	MaxBoxes = 1000
	// MaxReads bounds the boxes of one MarkRead.
	MaxReads = 1000

	// What may lie in a box of one sender. Letters that were read make room for new
	// ones; without such the box is full for this sender, and for nobody else.
	maxLettersOf, maxBytesOf           = 400, 4 << 20
	maxLettersOfPhone, maxBytesOfPhone = 100, 512 << 10
	// What may lie in a box at all: more than all phones of a station can fill.
	maxLettersIn, maxBytesIn = 200_000, 1 << 30

	// ReadDays is how long a letter stays after its reader said that it has it. A
	// station restored from an older copy reads it again.
	ReadDays = 35
	// UnreadDays is how long a letter waits for a reader.
	UnreadDays = 400

	day = 24 * 60 * 60
)

// OpenBox opens a mailbox. A phone's is opened by an invitation that its station
// signed, which package hub has verified; one for a typed invitation by the station.
type OpenBox struct {
	At      int64
	Box     BoxID
	Station journal.Station // whose phone it is
	Epoch   journal.Epoch   // that signed the invitation
	Access  [32]byte        // SHA-256 of the secret by which its reader is known
	Until   int64           // second since 1970 at which the box goes, letters and all; 0 never
}

// ShutBox closes a mailbox for ever, also one that was never opened.
type ShutBox struct {
	At      int64
	Box     BoxID
	Station journal.Station // whose box it must be
}

// PutLetter puts a letter into a mailbox.
type PutLetter struct {
	At     int64
	To     BoxID
	From   BoxID
	Sent   uint64 // the sender's own number: rises with each letter from it to this box
	Sealed []byte
}

// MarkRead says how far readers are.
type MarkRead struct {
	At    int64
	Reads []Read
}

// Read says that the reader of a box has its letters up to a number, durably.
type Read struct {
	Box   BoxID
	After uint64
}

// SweepMail removes letters and boxes whose time is over at At, or a part of them: then
// the verdict's Want is not 0, and the command is to come again.
type SweepMail struct{ At int64 }

func (OpenBox) kind() commandKind   { return kindOpenBox }
func (ShutBox) kind() commandKind   { return kindShutBox }
func (PutLetter) kind() commandKind { return kindLetter }
func (MarkRead) kind() commandKind  { return kindRead }
func (SweepMail) kind() commandKind { return kindSweep }

func (c OpenBox) body(w *tuple.Writer) {
	w.Int(c.At)
	w.Bytes(c.Box[:])
	w.Uint(uint64(c.Station))
	w.Uint(uint64(c.Epoch))
	w.Bytes(c.Access[:])
	w.Int(c.Until)
}

func (c ShutBox) body(w *tuple.Writer) {
	w.Int(c.At)
	w.Bytes(c.Box[:])
	w.Uint(uint64(c.Station))
}

func (c PutLetter) body(w *tuple.Writer) {
	w.Int(c.At)
	w.Bytes(c.To[:])
	w.Bytes(c.From[:])
	w.Uint(c.Sent)
	w.Bytes(c.Sealed)
}

func (c MarkRead) body(w *tuple.Writer) {
	w.Int(c.At)
	w.List(len(c.Reads))
	for _, r := range c.Reads {
		w.List(2)
		w.Bytes(r.Box[:])
		w.Uint(r.After)
	}
}

func (c SweepMail) body(w *tuple.Writer) { w.Int(c.At) }

// readMail reads a command about mailboxes; nil for other kinds.
func readMail(kind commandKind, r *tuple.Reader) Command {
	at := readSecond(r)
	switch kind {
	case kindOpenBox:
		c := OpenBox{At: at, Box: readBox(r), Station: readStation(r), Epoch: readEpoch(r)}
		fixed(r, c.Access[:])
		c.Until = readSecond(r)
		return c
	case kindShutBox:
		return ShutBox{At: at, Box: readBox(r), Station: readStation(r)}
	case kindLetter:
		return PutLetter{At: at, To: readBox(r), From: readBox(r), Sent: r.Uint(tuple.MaxInt), Sealed: clone(r.Bytes(MaxLetter))}
	case kindRead:
		c := MarkRead{At: at}
		for range r.List(MaxReads) {
			if n := r.List(2); n != 2 {
				r.Fail(fmt.Errorf("%w: a reader's mark of %d fields", tuple.ErrMalformed, n))
			}
			c.Reads = append(c.Reads, Read{Box: readBox(r), After: r.Uint(tuple.MaxInt)})
			r.End()
		}
		r.End()
		return c
	case kindSweep:
		return SweepMail{At: at}
	}
	return nil
}

func readBox(r *tuple.Reader) (id BoxID) {
	fixed(r, id[:])
	return id
}

// MailAt returns a command about mailboxes with another time: that of who proposes it.
// nil: it is about something else.
func MailAt(c Command, at int64) Command {
	switch c := c.(type) {
	case OpenBox:
		c.At = at
		return c
	case ShutBox:
		c.At = at
		return c
	case PutLetter:
		c.At = at
		return c
	case MarkRead:
		c.At = at
		return c
	}
	return nil
}
