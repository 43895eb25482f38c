package phonesync

import (
	"context"
	"errors"
	"maps"
	"slices"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// ErrNotPending means that the row is no longer held for the officer, or cannot be moved.
var ErrDecided = errors.New("the row is no longer pending")

// Movable reports whether a held row can be moved to the current month's slip.
func Movable(l phones.Late) bool {
	return slices.Contains([]phones.Why{phones.SlipClosed, phones.TooOld, phones.TooSoon, phones.NotHers, phones.Damaged, phones.ClosedNew}, l.Why)
}

// ResolveRow returns a held row as it would be stored in its slip, with short dates completed.
func (p *Post) Settled(v *register.View, l phones.Late) slip.Row {
	k := slip.Key{Area: l.Area, Month: l.Month}
	if this := population.PeriodOf(p.o.Today()); l.Month > this { // the phone's clock was wrong
		k.Month = this
	}
	return slipentry.Book{V: v, Today: p.o.Today()}.Settle(k, slip.Row{Table: l.Row.Table, Values: l.Row.Values})
}

// Move moves a held row to the current month's slip. It is safe to retry and never duplicates the row.
func (p *Post) Move(ctx context.Context, id phonemsg.BoxID, ref string) (slip.Key, error) {
	p.taking.Lock()
	defer p.taking.Unlock()
	one, l, err := p.late(id, ref)
	if err != nil {
		return slip.Key{}, err
	}
	to := slip.Key{Area: l.Area, Month: population.PeriodOf(p.o.Today())}
	if !Movable(l) {
		return to, ErrDecided
	}
	var row slip.Row
	err = p.view(ctx, func(v *register.View) error { row = p.Settled(v, l); return nil })
	if err != nil {
		return to, err
	}
	now, err := p.o.Slips.Get(to)
	if err != nil {
		return to, err
	}
	row.Ref = slipentry.PhoneRef(one.User, ref)
	if old, there := now.Row(row.Ref); there {
		row.Seen = old.Seen
	}
	from, err := p.o.Slips.Get(slip.Key{Area: l.Area, Month: l.Month})
	if old, there := from.Row(row.Ref); err == nil && there && slipentry.Change(old) >= l.Row.N {
		to = from.Key // a later pairing has delivered the row
	} else if _, err := p.o.Slips.Put(to, one.User, slipentry.Mark(row, l.Row.N)); err != nil {
		return to, err
	}
	_, err = p.o.Phones.Change(id, func(f *phones.Phone) error {
		f.TakeLate(ref)
		s := f.Slip(slip.Key{Area: l.Area, Month: l.Month})
		if s.Key() != to {
			s.Moved = append(slices.DeleteFunc(slices.Clone(s.Moved), func(m phones.Moved) bool { return m.Ref == ref }), phones.Moved{Ref: ref, Month: to.Month})
		}
		if s.Placed = maps.Clone(s.Placed); s.Placed != nil {
			s.Placed[ref] = l.Row.N
		}
		f.SetSlip(s)
		return nil
	})
	return to, err
}

// Drop discards a held row.
func (p *Post) Drop(id phonemsg.BoxID, ref string) error {
	p.taking.Lock()
	defer p.taking.Unlock()
	_, err := p.o.Phones.Change(id, func(f *phones.Phone) error {
		l, ok := f.TakeLate(ref)
		if !ok {
			return ErrDecided
		}
		s := f.Slip(slip.Key{Area: l.Area, Month: l.Month})
		if s.Placed == nil {
			s.Placed = placedBefore(*f, s)
		}
		s.Placed = maps.Clone(s.Placed)
		delete(s.Placed, ref) // its absence from the slip is no loss
		f.SetSlip(s)
		return nil
	})
	return err
}

func (p *Post) late(id phonemsg.BoxID, ref string) (phones.Phone, phones.Late, error) {
	one, ok := p.o.Phones.Get(id)
	if !ok {
		return one, phones.Late{}, phones.ErrNone
	}
	for _, l := range one.Late {
		if l.Row.Ref == ref {
			return one, l, nil
		}
	}
	return one, phones.Late{}, ErrDecided
}

// Phones returns the store of the station's phones.
func (p *Post) Phones() *phones.Phones { return p.o.Phones }
