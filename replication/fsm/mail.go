package fsm

import (
	"encoding/binary"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/tuple"
)

// Mailboxes relay encrypted messages between collaborators' phones, stations and the hub, which
// cannot decrypt them. The proposer of a mail command must check that the fold version is at
// least 3.

// BoxID identifies a mailbox. A phone's is random. A station's is twelve zero bytes and its
// big-endian number. The zero value is the hub as a sender.
type BoxID [16]byte

// StationBox returns the ID of a station's own mailbox.
func StationBox(s journal.Station) (id BoxID) {
	binary.BigEndian.PutUint32(id[12:], uint32(s))
	return id
}

// Owner returns the station that id belongs to, or false if id is not a station's own mailbox.
func (id BoxID) Owner() (journal.Station, bool) {
	if [12]byte(id[:12]) != [12]byte{} || id == (BoxID{}) {
		return 0, false
	}
	return journal.Station(binary.BigEndian.Uint32(id[12:])), true
}

// Mailbox limits.
const (
	// MaxMessage is the size limit in bytes of a message from a station or the hub.
	MaxMessage = 240 << 10
	// MaxPhoneMessage is the size limit of a message from a phone.
	MaxPhoneMessage = 64 << 10
	// MaxBoxes is the most open phone mailboxes that a station may have.
	MaxBoxes = 1000
	// MaxReads bounds the boxes of one MarkRead.
	MaxReads = 1000

	// Quota of one sender in one mailbox. Read messages are evicted to admit new ones. If none
	// can be evicted, the mailbox is full for that sender only.
	maxSenderMessages, maxSenderBytes = 400, 4 << 20
	maxPhoneMessages, maxPhoneBytes   = 100, 512 << 10
	// Total quota of a mailbox. It exceeds what all phones of a station can use.
	maxBoxMessages, maxBoxBytes = 200_000, 1 << 30

	// ReadDays is how many days a message is retained after it is acknowledged, so that a
	// station restored from a backup can read it again.
	ReadDays = 35
	// UnreadDays is how many days an unread message is retained.
	UnreadDays = 400

	day = 24 * 60 * 60
)

// OpenBox is the command that creates a mailbox. Package hub proposes it when a phone presents an
// invitation signed by its station, or when a station requests it for an invitation that is typed in.
type OpenBox struct {
	At      int64
	Box     BoxID
	Station journal.Station // the station that owns it
	Epoch   journal.Epoch   // that signed the invitation
	Access  [32]byte        // SHA-256 of the reader's secret
	Until   int64           // Unix time at which the mailbox and its messages expire; 0: never
}

// CloseBox closes a mailbox permanently, even if it was never opened.
type CloseBox struct {
	At      int64
	Box     BoxID
	Station journal.Station // must be the owner
}

// PutMessage adds an encrypted message to a mailbox.
type PutMessage struct {
	At         int64
	To         BoxID
	From       BoxID
	Sent       uint64 // the sender's own number; increases with each of its messages to this mailbox
	Ciphertext []byte
}

// MarkRead acknowledges messages in several mailboxes.
type MarkRead struct {
	At    int64
	Reads []ReadAck
}

// A ReadAck confirms that the reader of mailbox Box has durably stored the messages up to number After.
type ReadAck struct {
	Box   BoxID
	After uint64
}

// SweepMail removes the messages and mailboxes that have expired by At. If Result.Want is not
// 0, more remain and the command should be repeated.
type SweepMail struct{ At int64 }

func (OpenBox) kind() commandKind    { return kindOpenBox }
func (CloseBox) kind() commandKind   { return kindCloseBox }
func (PutMessage) kind() commandKind { return kindMessage }
func (MarkRead) kind() commandKind   { return kindRead }
func (SweepMail) kind() commandKind  { return kindSweep }

func (c OpenBox) body(w *tuple.Writer) {
	w.Int(c.At)
	w.Bytes(c.Box[:])
	w.Uint(uint64(c.Station))
	w.Uint(uint64(c.Epoch))
	w.Bytes(c.Access[:])
	w.Int(c.Until)
}

func (c CloseBox) body(w *tuple.Writer) {
	w.Int(c.At)
	w.Bytes(c.Box[:])
	w.Uint(uint64(c.Station))
}

func (c PutMessage) body(w *tuple.Writer) {
	w.Int(c.At)
	w.Bytes(c.To[:])
	w.Bytes(c.From[:])
	w.Uint(c.Sent)
	w.Bytes(c.Ciphertext)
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

// readMail decodes a mail command. It returns nil for other kinds.
func readMail(kind commandKind, r *tuple.Reader) Command {
	at := readSecond(r)
	switch kind {
	case kindOpenBox:
		c := OpenBox{At: at, Box: readBox(r), Station: readStation(r), Epoch: readEpoch(r)}
		fixed(r, c.Access[:])
		c.Until = readSecond(r)
		return c
	case kindCloseBox:
		return CloseBox{At: at, Box: readBox(r), Station: readStation(r)}
	case kindMessage:
		return PutMessage{At: at, To: readBox(r), From: readBox(r), Sent: r.Uint(tuple.MaxInt), Ciphertext: clone(r.Bytes(MaxMessage))}
	case kindRead:
		c := MarkRead{At: at}
		for range r.List(MaxReads) {
			if n := r.List(2); n != 2 {
				r.Fail(fmt.Errorf("%w: a read acknowledgment has %d fields instead of 2", tuple.ErrMalformed, n))
			}
			c.Reads = append(c.Reads, ReadAck{Box: readBox(r), After: r.Uint(tuple.MaxInt)})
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

// RestampMail returns c with its time set to at. It returns nil unless c is an OpenBox,
// CloseBox, PutMessage or MarkRead.
func RestampMail(c Command, at int64) Command {
	switch c := c.(type) {
	case OpenBox:
		c.At = at
		return c
	case CloseBox:
		c.At = at
		return c
	case PutMessage:
		c.At = at
		return c
	case MarkRead:
		c.At = at
		return c
	}
	return nil
}
