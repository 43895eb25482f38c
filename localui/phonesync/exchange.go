package phonesync

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
)

// Mail is the way to the province's mailboxes. spoke.Mail is one.
type Mail interface {
	// Open makes a box of the station's own until a moment; who knows the secret reads it.
	Open(ctx context.Context, id phonemsg.BoxID, secretSum [32]byte, until time.Time) error
	// Shut closes the box of a phone for ever, and its invitation.
	Shut(ctx context.Context, id phonemsg.BoxID) error
	// Put puts a letter into a box of the station's. A *NumberError says that a number was
	// given before.
	Put(ctx context.Context, to phonemsg.BoxID, number uint64, sealed []byte) error
	// Take calls fn for the letters in the station's own box after a number, in order; fn
	// returns when the letter is durable.
	Take(ctx context.Context, after uint64, fn func(number uint64, sealed []byte) error) error
}

// NumberError says that a letter needs a number above Last.
type NumberError struct{ Last uint64 }

func (e *NumberError) Error() string {
	return fmt.Sprintf("the number was given before; the last is %d", e.Last)
}

// Errors of a Mail that end the matter: the box takes no letter, now or ever.
var (
	ErrBoxFull   = errors.New("the mailbox of the phone is full")
	ErrBoxClosed = errors.New("the mailbox of the phone is closed")
	ErrNoBox     = errors.New("the province has no such mailbox yet")
)

// Exchanged is what one exchange moved.
type Exchanged struct {
	Taken []Taken
	Put   int // letters to phones
}

// Exchange takes what the phones wrote and hands over what is for them. Broken off, it is
// to be done again.
func (p *Post) Exchange(ctx context.Context, m Mail) (x Exchanged, err error) {
	p.sends.Lock()
	err = m.Take(ctx, p.o.Phones.Post().After, func(number uint64, sealed []byte) error {
		t, err := p.Receive(ctx, sealed)
		if err != nil {
			return err
		}
		x.Taken = append(x.Taken, t)
		return p.o.Phones.Passed(number)
	})
	p.sends.Unlock()
	if err == nil {
		x.Put, err = p.Deliver(ctx, m)
	}
	return x, err
}

// Deliver hands over what is for the phones, and returns how many letters that were. It
// asks the province for nothing when there is none. A letter that cannot be prepared does not
// block the letters to other phones.
func (p *Post) Deliver(ctx context.Context, m Mail) (put int, err error) {
	p.sends.Lock()
	defer p.sends.Unlock()
	errs := []error{p.CloseRetired(ctx)}
	for _, one := range p.o.Phones.List() {
		did, err := false, p.boxes(ctx, m, one)
		if err == nil {
			did, err = p.deliver(ctx, m, one)
		}
		if did {
			put++
		}
		if errs = append(errs, err); err != nil && !errors.Is(err, errPrepare) {
			break // the hub is unreachable, or the disk fails
		}
	}
	return put, errors.Join(errs...)
}

// errPrepare marks an error that concerns the letter to one phone.
var errPrepare = errors.New("prepare a letter")

// Receive is Take, and keeps a word for the officer about a letter that changed nothing.
func (p *Post) Receive(ctx context.Context, sealed []byte) (Taken, error) {
	t, err := p.Take(ctx, sealed)
	if err == nil && t.Harmless() {
		err = p.o.Phones.Note(phones.Odd{At: p.o.Now().UTC().Truncate(time.Second), Why: string(t.Outcome), From: fmt.Sprintf("%x", t.Box[:4])})
	}
	return t, err
}

// boxes lets the province know of invitations to be typed, and of phones that are closed.
func (p *Post) boxes(ctx context.Context, m Mail, one phones.Phone) error {
	id := one.ID()
	switch {
	case one.Closed && !one.Shut:
		if err := m.Shut(ctx, id); err != nil && !errors.Is(err, ErrNoBox) {
			return err
		}
		_, err := p.o.Phones.Change(id, func(f *phones.Phone) error { f.Shut = true; return nil })
		return err
	case one.Number != 0 || one.Closed || one.Waits || phonemsg.Day(p.o.Now()) > one.Until || one.InvitedAfter(p.o.Now()):
		return nil
	}
	i, err := p.Invitation(ctx, id)
	if err != nil {
		return fmt.Errorf("%w: %w", errPrepare, err)
	}
	sealed, err := i.Code.Seal(i.Invitation)
	if err != nil {
		return err
	}
	const day = 24 * time.Hour
	if err := m.Open(ctx, i.Code.Box, sha256.Sum256(i.Code.Access[:]), time.Unix(0, 0).Add(time.Duration(one.Until+1)*day)); err != nil {
		return err
	}
	var given *NumberError // it came before the power went
	if err := m.Put(ctx, i.Code.Box, 1, sealed); err != nil && !errors.As(err, &given) {
		return err
	}
	_, err = p.o.Phones.Change(id, func(f *phones.Phone) error { f.Waits = true; return nil })
	return err
}

// deliver puts what is due to a phone into its box.
func (p *Post) deliver(ctx context.Context, m Mail, one phones.Phone) (put bool, err error) {
	out, err := p.due(ctx, one)
	if err != nil {
		return false, fmt.Errorf("%w: %w", errPrepare, err)
	}
	if out == nil {
		return false, nil
	}
	for above := uint64(0); ; {
		sealed, number, err := p.write(ctx, one, out, above)
		if err != nil {
			return false, fmt.Errorf("%w: %w", errPrepare, err)
		}
		if sealed == nil {
			return false, nil
		}
		err = m.Put(ctx, one.ID(), number, sealed)
		var given *NumberError
		switch {
		case err == nil:
			return true, p.sent(one.ID(), out, number)
		case errors.As(err, &given) && given.Last >= number:
			above = given.Last
		case errors.Is(err, ErrBoxFull), errors.Is(err, ErrBoxClosed), errors.Is(err, ErrNoBox):
			return false, nil // she has not come for long, or hands over files
		default:
			return false, err
		}
	}
}

// File is what is for a phone, to be carried: the book, and what became of her slips.
// Whether it arrives is known when she writes again, so the province's mailbox is used as
// if there were no file. ErrNone: the phone has not been heard of.
func (p *Post) File(ctx context.Context, id phonemsg.BoxID) ([]byte, error) {
	return p.carry(ctx, id, true)
}

// Note is File without the book: small enough for QR codes.
func (p *Post) Note(ctx context.Context, id phonemsg.BoxID) ([]byte, error) {
	return p.carry(ctx, id, false)
}

func (p *Post) carry(ctx context.Context, id phonemsg.BoxID, book bool) ([]byte, error) {
	one, ok := p.o.Phones.Get(id)
	if !ok || one.Number == 0 || one.Closed {
		return nil, phones.ErrNone
	}
	if closed, err := p.closeIfRetired(ctx, one); err != nil || closed {
		return nil, cmp.Or(err, phones.ErrNone)
	}
	fates, err := p.fates(ctx, one)
	if err != nil {
		return nil, err
	}
	out := &Outgoing{Down: fates}
	if book {
		out.Kind = phonemsg.KindBook
		if out.Book, err = p.book(ctx, one); err != nil {
			return nil, err
		}
	}
	sealed, number, err := p.write(ctx, one, out, 0)
	if err != nil {
		return nil, err
	}
	if sealed == nil {
		return nil, phones.ErrNone
	}
	_, err = p.o.Phones.Change(id, func(f *phones.Phone) error { f.Down = max(f.Down, number); return nil })
	return sealed, err
}
