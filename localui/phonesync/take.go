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

// Outcome is the result of applying a message.
type Outcome string

// The outcomes. Result.Rejected is true for those after Duplicate.
const (
	Met     Outcome = "met"     // an invited phone was paired
	Filled  Outcome = "filled"  // the message was merged into the slip
	Asked   Outcome = "asked"   // the phone will be sent its register again
	Known   Outcome = "known"   // this or a newer message of the same slip was already applied
	Unknown Outcome = "unknown" // the phone was not invited by this station
	Closed  Outcome = "closed"  // the phone is closed; its rows are held for the officer
	Over    Outcome = "over"    // the invitation is no longer valid
	Strange Outcome = "strange" // not encrypted for this station, or not signed by the phone
	Newer   Outcome = "newer"   // an unknown message kind, from a newer app
	NotUp   Outcome = "not_up"  // a message to a phone, not from one
)

// Result describes the effects of one message.
type Taken struct {
	Outcome Outcome
	Box     phonemsg.BoxID
	User    uint32 // the phone's owner
	Slip    slip.Key
	New     int  // rows added or corrected
	Removed int  // rows
	Differ  int  // rows that the office also edited; both versions are kept
	Late    int  // rows held for the officer
	Done    bool // the message submitted the slip
}

// Rejected reports whether the message was not applied normally and the officer should be notified.
func (t Taken) Harmless() bool {
	return t.Outcome != Met && t.Outcome != Filled && t.Outcome != Asked && t.Outcome != Known
}

// Apply decrypts and applies a message. If the error is nil, the effects are durable or the
// Outcome explains why there are none. Otherwise the caller must retry.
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
	case one.Number == 0 || paired.Number == 0: // the latter if a restore lost the pairing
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
		if u.Kind == phonemsg.KindHello && h.Number > f.Up && f.Got == 0 { // a repeated hello means that the register never arrived
			f.Wants = true
		}
		p.heard(f, u, h.Number)
		return nil
	})
	return t, err
}

// noteContact records that a message came from the phone.
func (p *Post) heard(f *phones.Phone, u phonemsg.Up, number uint64) {
	f.Heard, f.Got = p.o.Now().UTC().Truncate(time.Second), max(f.Got, u.Got)
	if number > f.Up {
		f.Up, f.App = number, u.App
	}
}

// applyHello applies an invited phone's first message and pairs it.
func (p *Post) meet(ctx context.Context, t Taken, one phones.Phone, sealed []byte) (Taken, error) {
	u, keys, err := p.o.Keys.Meet(sealed)
	if err != nil {
		t.Outcome = Strange
		return t, nil
	}
	// The station does not know when the hub admitted the phone. Allow a month after expiry,
	// because the message may have waited for a connection.
	const grace = 31
	if phonemsg.Day(p.o.Now()) > one.Until+grace || one.InvitedAfter(p.o.Now()) {
		t.Outcome = Over
		return t, nil
	}
	number, err := p.pair(ctx, one, keys, u.Device)
	if errors.Is(err, errRefused) { // no longer a collaborator; do not block later messages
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

// paired returns the register's record of the phone with mailbox id. Its Number is 0 if there is none.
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

// recreatePhone recreates a phone's missing file from the register.
func (p *Post) remember(ctx context.Context, id phonemsg.BoxID) (one phones.Phone, ok bool, err error) {
	f, _, err := p.paired(ctx, id)
	if err != nil || f.Number == 0 {
		return one, false, err
	}
	one = phones.Phone{Box: id[:], Number: f.Number, User: f.User, Health: f.Health, Closed: f.Closed, Invited: p.o.Now().UTC().Truncate(time.Second)}
	return one, true, p.o.Phones.Add(one)
}
