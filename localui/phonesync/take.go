package phonesync

import (
	"context"
	"errors"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Outcome says what became of a letter.
type Outcome string

// The outcomes. Those after Asked name a letter that changed nothing.
const (
	Met     Outcome = "met"     // a phone introduced itself
	Filled  Outcome = "filled"  // the slip has what it says
	Asked   Outcome = "asked"   // she gets the book anew
	Known   Outcome = "known"   // it came before, or a newer one of the same slip did
	Unknown Outcome = "unknown" // nobody invited this phone: it may be another station's
	Closed  Outcome = "closed"  // the phone is closed; its rows wait for the officer
	Over    Outcome = "over"    // the invitation was over when the phone used it
	Strange Outcome = "strange" // not sealed for this station, or not signed by the phone
	Newer   Outcome = "newer"   // of an app that says more than this program knows
	NotUp   Outcome = "not_up"  // a letter to a phone, not from one
)

// Taken is what a letter brought.
type Taken struct {
	Outcome Outcome
	Box     phonemsg.BoxID
	User    uint32 // whose phone it is
	Slip    slip.Key
	New     int  // rows that were not there, or are as she corrected them
	Removed int  // rows
	Differ  int  // rows that the office has changed too: both are kept
	Late    int  // rows that wait for the officer
	Done    bool // the slip was handed in with it
}

// Harmless reports whether a letter changed nothing and wants a word to the officer.
func (t Taken) Harmless() bool {
	return t.Outcome != Met && t.Outcome != Filled && t.Outcome != Asked && t.Outcome != Known
}

// Take reads a letter. When the error is nil, what it says is durable, or the outcome says
// why it changed nothing; otherwise it is to be taken again.
func (p *Post) Take(ctx context.Context, sealed []byte) (Taken, error) {
	p.taking.Lock()
	defer p.taking.Unlock()
	h, err := phonemsg.ParseHead(sealed)
	if err != nil {
		return Taken{Outcome: Strange}, nil
	}
	t := Taken{Box: h.Box}
	if h.Down {
		t.Outcome = NotUp
		return t, nil
	}
	one, ok := p.o.Phones.Get(h.Box)
	if !ok {
		if one, ok, err = p.remember(ctx, h.Box); err != nil {
			return t, err
		}
	}
	t.User = one.User
	if !ok {
		t.Outcome = Unknown
		return t, nil
	}
	if one.Number != 0 {
		if one.Closed, err = p.closeIfRetired(ctx, one); err != nil {
			return t, err
		}
	}
	paired, keys, err := p.paired(ctx, h.Box)
	switch {
	case err != nil:
		return t, err
	case one.Closed || paired.Closed:
		one.Closed = true
		if paired.Number != 0 {
			if u, bad := p.o.Keys.Open(sealed, keys); bad == nil && u.Kind == phonemsg.KindSlip {
				t, err = p.fill(ctx, t, one, u, h.Number)
			}
		}
		t.Outcome = Closed
		return t, err
	case one.Number == 0 || paired.Number == 0: // the second: a restored book has lost the pairing
		return p.meet(ctx, t, one, sealed)
	}
	u, err := p.o.Keys.Open(sealed, keys)
	if err != nil {
		t.Outcome = Strange
		return t, nil
	}
	switch u.Kind {
	case phonemsg.KindSlip:
		t, err = p.fill(ctx, t, one, u, h.Number)
	case phonemsg.KindAsks:
		if t.Outcome = Asked; h.Number <= one.Up {
			t.Outcome = Known
		}
	case phonemsg.KindHello:
		t.Outcome = Known
	default:
		t.Outcome = Newer
	}
	if err != nil {
		return t, err
	}
	_, err = p.o.Phones.Change(h.Box, func(f *phones.Phone) error {
		f.Wants = f.Wants || t.Outcome == Asked && u.Want == phonemsg.WantBook
		if u.Kind == phonemsg.KindHello && h.Number > f.Up && f.Got == 0 { // she says it again: no book has come
			f.Wants = true
		}
		p.heard(f, u, h.Number)
		return nil
	})
	return t, err
}

// heard keeps that a phone wrote.
func (p *Post) heard(f *phones.Phone, u phonemsg.Up, number uint64) {
	f.Heard, f.Got = p.o.Now().UTC().Truncate(time.Second), max(f.Got, u.Got)
	if number > f.Up {
		f.Up, f.App = number, u.App
	}
}

// meet takes the first letter of a phone that was invited.
func (p *Post) meet(ctx context.Context, t Taken, one phones.Phone, sealed []byte) (Taken, error) {
	u, keys, err := p.o.Keys.Meet(sealed)
	if err != nil {
		t.Outcome = Strange
		return t, nil
	}
	// The day counts on which the phone was admitted, which nobody here knows: what comes
	// within a month of the invitation's end may have waited for a line.
	const grace = 31
	if phonemsg.Day(p.o.Now()) > one.Until+grace || one.InvitedAfter(p.o.Now()) {
		t.Outcome = Over
		return t, nil
	}
	number, err := p.pair(ctx, one, keys, u.Device)
	if errors.Is(err, errRefused) { // she is no collaborator any more; the letters behind this one must go on
		t.Outcome = Over
		return t, nil
	}
	if err != nil {
		return t, err
	}
	t.Outcome = Met
	_, err = p.o.Phones.Change(t.Box, func(f *phones.Phone) error {
		f.Number, f.Code = number, ""
		p.heard(f, u, 1)
		return nil
	})
	return t, err
}

// paired is the phone with a mailbox as the register has it; Number 0: it has none.
func (p *Post) paired(ctx context.Context, id phonemsg.BoxID) (found population.Phone, keys phonemsg.Phone, err error) {
	err = p.view(ctx, func(v *register.View) error {
		for _, f := range v.Phones() {
			if k, err := phonemsg.ParsePhone(f.Keys); err == nil && k.Box == id {
				found, keys = f, k
			}
		}
		return nil
	})
	return found, keys, err
}

// remember begins the file of a phone anew that the register knows.
func (p *Post) remember(ctx context.Context, id phonemsg.BoxID) (one phones.Phone, ok bool, err error) {
	f, _, err := p.paired(ctx, id)
	if err != nil || f.Number == 0 {
		return one, false, err
	}
	one = phones.Phone{Box: id[:], Number: f.Number, User: f.User, Health: f.Health, Closed: f.Closed, Invited: p.o.Now().UTC().Truncate(time.Second)}
	return one, true, p.o.Phones.Add(one)
}
