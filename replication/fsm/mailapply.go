package fsm

import (
	"crypto/sha256"
	"errors"

	"tramxa/appliance/journal"
)

// openBox creates a mailbox. A retry gets Duplicate.
func (w *work) openBox(c OpenBox) (Verdict, error) {
	st, _, v, err := w.current(c.Station, c.Epoch)
	switch {
	case err != nil || v.Outcome != Done:
		return v, err
	case st.Fenced:
		return Verdict{Outcome: Fenced, Reason: "this epoch of the station has ended"}, nil
	}
	if _, own := c.Box.Owner(); own || c.Box == (BoxID{}) || c.Access == ([32]byte{}) {
		return refuse("a new mailbox needs its own ID and a reader")
	}
	b, ok, err := w.Box(c.Box)
	switch {
	case err != nil:
		return Verdict{}, err
	case ok && b.over(c.At):
		return Verdict{Outcome: BoxClosed}, nil
	case ok && (b.Access != c.Access || b.Station != c.Station):
		return Verdict{Outcome: Differs, Reason: "the mailbox belongs to another reader"}, nil
	case ok:
		return Verdict{Outcome: Duplicate}, nil
	}
	own, _, err := w.Box(StationBox(c.Station))
	if err != nil {
		return Verdict{}, err
	}
	if own.Boxes >= MaxBoxes {
		return Verdict{Outcome: MailFull, Reason: "the station has too many mailboxes open"}, nil
	}
	own.Boxes++
	b = BoxRow{ID: c.Box, Station: c.Station, Access: c.Access, Opened: c.At, Until: c.Until}
	return done(errors.Join(w.setBox(own), w.setBox(b)))
}

// applyCloseBox closes a mailbox; the next sweep removes its messages. A mailbox that does not
// exist yet is stored as closed, which invalidates its invitation.
func (w *work) shutBox(c ShutBox) (Verdict, error) {
	if _, own := c.Box.Owner(); own || c.Box == (BoxID{}) {
		return refuse("a station's own mailbox cannot be closed")
	}
	b, ok, err := w.Box(c.Box)
	switch {
	case err != nil:
		return Verdict{}, err
	case ok && b.Station != c.Station:
		return Verdict{Outcome: NoBox}, nil
	case ok:
		return done(w.closeBox(&b, c.At))
	}
	if _, known, err := w.Station(c.Station); err != nil || !known {
		return Verdict{Outcome: Unregistered}, err
	}
	return done(w.setBox(BoxRow{ID: c.Box, Station: c.Station, Closed: max(c.At, 1)}))
}

func (w *work) setBox(b BoxRow) error { return w.set(boxKey(b.ID), b.encode()) }

// closeBox closes a phone's mailbox unless it is already closed.
func (w *work) closeBox(b *BoxRow, at int64) error {
	if b.Closed != 0 {
		return nil
	}
	own, _, err := w.Box(StationBox(b.Station))
	if err != nil {
		return err
	}
	own.Boxes--
	b.Closed = max(at, 1)
	return errors.Join(w.setBox(own), w.setBox(*b))
}

// putMessage adds a message to a mailbox. A retry gets Duplicate and the same number.
func (w *work) letter(c PutLetter) (Verdict, error) {
	if len(c.Sealed) == 0 || c.Sent == 0 {
		return refuse("a message needs a number and content")
	}
	b, v, err := w.receiver(c)
	if err != nil || v.Outcome != Done {
		return v, err
	}
	sum := sha256.Sum256(c.Sealed)
	s := sentRow{Sent: c.Sent, Size: uint64(len(c.Sealed)), Hash: [16]byte(sum[:])}
	newest, _, err := row(&w.View, newestKey(c.To, c.From), decodeSent)
	if err != nil {
		return Verdict{}, err
	}
	if s.Sent <= newest.Sent {
		return w.again(c, s, newest)
	}
	s.Number = s.Sent
	if _, own := c.To.Owner(); own {
		// The number also grows with time, so that a hub restored from a backup does not reuse
		// a number that the reader has passed.
		s.Number = max(b.Last+1, uint64(c.At))
	}
	if ok, err := w.makeRoom(&b, c.From, s.Size); err != nil || !ok {
		return Verdict{Outcome: MailFull}, err
	}
	b.Last, b.Letters, b.Bytes = s.Number, b.Letters+1, b.Bytes+s.Size
	head := letterRow{From: c.From, Sent: s.Sent, At: c.At, Size: s.Size}
	err = errors.Join(w.setBox(b), w.set(newestKey(c.To, c.From), s.encode()), w.set(sentKey(c.To, c.From, s.Sent), s.encode()),
		w.set(letterKey(c.To, s.Number, 0), head.encode()))
	for p := byte(1); p <= pieces(s.Size) && err == nil; p++ {
		from := int(p-1) * pieceSize
		err = w.set(letterKey(c.To, s.Number, p), c.Sealed[from:min(from+pieceSize, len(c.Sealed))])
	}
	return Verdict{Outcome: Done, Seq: journal.Seq(s.Number)}, err
}

// destination returns the target mailbox and checks that the sender may write to it. A phone
// may write to its station, a station to its phones and to any station, and the hub to any
// station.
func (w *work) receiver(c PutLetter) (BoxRow, Verdict, error) {
	b, ok, err := w.Box(c.To)
	if err != nil {
		return b, Verdict{}, err
	}
	_, toStation := c.To.Owner()
	sender, fromStation := c.From.Owner()
	switch {
	case !ok:
	case b.over(c.At):
		return b, Verdict{Outcome: BoxClosed}, nil
	case fromStation:
		ok = toStation || b.Station == sender
	case c.From == BoxID{}:
		ok = toStation
	default:
		phone, known, err := w.Box(c.From)
		if err != nil {
			return b, Verdict{}, err
		}
		if known && phone.over(c.At) {
			return b, Verdict{Outcome: BoxClosed}, nil
		}
		ok = known && toStation && phone.Station == b.Station
		if ok && len(c.Sealed) > MaxPhoneLetter {
			v, err := refuse("message has %d bytes; the limit for a phone is %d", len(c.Sealed), MaxPhoneLetter)
			return b, v, err
		}
	}
	if !ok {
		return b, Verdict{Outcome: NoBox}, nil
	}
	return b, Verdict{Outcome: Done}, nil
}

// repeatedMessage returns the result for a message whose number does not exceed its sender's newest.
func (w *work) again(c PutLetter, s, newest sentRow) (Verdict, error) {
	was, ok := newest, true
	if s.Sent < newest.Sent {
		var err error
		if was, ok, err = row(&w.View, sentKey(c.To, c.From, s.Sent), decodeSent); err != nil {
			return Verdict{}, err
		}
	}
	if ok && was.Size == s.Size && was.Hash == s.Hash {
		return Verdict{Outcome: Duplicate, Seq: journal.Seq(was.Number)}, nil
	}
	return Verdict{Outcome: Differs, Want: journal.Seq(newest.Sent)}, nil
}

// evictRead removes a sender's read messages, oldest first, until a message of size bytes fits
// the quota. If that is impossible, it removes nothing and returns false.
func (w *work) makeRoom(b *BoxRow, from BoxID, size uint64) (bool, error) {
	maxLetters, maxBytes := uint64(maxLettersOf), uint64(maxBytesOf)
	if _, station := from.Owner(); !station && from != (BoxID{}) {
		maxLetters, maxBytes = maxLettersOfPhone, maxBytesOfPhone
	}
	var list []sentRow
	letters, bytes := uint64(1), size
	err := w.sentBy(b.ID, from, func(s sentRow) error {
		letters, bytes = letters+1, bytes+s.Size
		list = append(list, s)
		return nil
	})
	n := 0
	for ; n < len(list) && list[n].Number <= b.After && (letters > maxLetters || bytes > maxBytes); n++ {
		letters, bytes = letters-1, bytes-list[n].Size
	}
	if err != nil || letters > maxLetters || bytes > maxBytes || n == 0 && (b.Letters >= maxLettersIn || b.Bytes+size > maxBytesIn) {
		return false, err
	}
	for _, s := range list[:n] {
		if err := w.remove(b, s.Number, letterRow{From: from, Sent: s.Sent, Size: s.Size}); err != nil {
			return false, err
		}
	}
	return true, nil
}

// remove deletes a message and updates b, which the caller must store.
func (w *work) remove(b *BoxRow, number uint64, l letterRow) error {
	b.Letters, b.Bytes = b.Letters-1, b.Bytes-l.Size
	err := w.drop(sentKey(b.ID, l.From, l.Sent))
	for p := byte(0); p <= pieces(l.Size) && err == nil; p++ {
		err = w.drop(letterKey(b.ID, number, p))
	}
	return err
}

func (w *work) markRead(c MarkRead) (Verdict, error) {
	for _, r := range c.Reads {
		b, ok, err := w.Box(r.Box)
		if err != nil {
			return Verdict{}, err
		}
		if !ok || b.over(c.At) || !b.read(r.After, c.At) {
			continue
		}
		if err := w.setBox(b); err != nil {
			return Verdict{}, err
		}
	}
	return done(nil)
}
