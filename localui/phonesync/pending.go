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

// ErrNotPending means that a slip row no longer awaits the officer's decision, or cannot be moved.
var ErrNotPending = errors.New("the slip row no longer awaits the officer's decision")

// CanMoveRow reports whether a row that its own slip did not accept can go into the current month's slip.
func CanMoveRow(l phones.PendingRow) bool {
	return slices.Contains([]phones.Reason{phones.SlipClosed, phones.TooOld, phones.TooSoon, phones.NotAssigned, phones.Damaged, phones.ClosedNew}, l.Why)
}

// ResolveRow returns a phone's unaccepted row as a slip would store it, with abbreviated dates completed.
func (p *Syncer) ResolveRow(v *register.View, l phones.PendingRow) slip.Row {
	k := slip.Key{Area: l.Area, Month: l.Month}
	if this := population.PeriodOf(p.o.Today()); l.Month > this { // the phone's clock was wrong
		k.Month = this
	}
	return slipentry.Book{V: v, Today: p.o.Today()}.Resolve(k, slip.Row{Table: l.Row.Table, Values: l.Row.Values})
}

// MovePendingRow moves a row that its own slip did not accept to the current month's slip. It is idempotent.
func (p *Syncer) MovePendingRow(ctx context.Context, id phonemsg.MailboxID, ref string) (slip.Key, error) {
	p.applyMu.Lock()
	defer p.applyMu.Unlock()
	phone, l, err := p.findPending(id, ref)
	if err != nil {
		return slip.Key{}, err
	}
	to := slip.Key{Area: l.Area, Month: population.PeriodOf(p.o.Today())}
	if !CanMoveRow(l) {
		return to, ErrNotPending
	}
	var row slip.Row
	err = p.view(ctx, func(v *register.View) error { row = p.ResolveRow(v, l); return nil })
	if err != nil {
		return to, err
	}
	now, err := p.o.Slips.Get(to)
	if err != nil {
		return to, err
	}
	row.Ref = slipentry.PhoneRef(phone.User, ref)
	if old, there := now.Row(row.Ref); there {
		row.Seen = old.Seen
	}
	from, err := p.o.Slips.Get(slip.Key{Area: l.Area, Month: l.Month})
	if old, there := from.Row(row.Ref); err == nil && there && slipentry.ChangeNumber(old) >= l.Row.N {
		to = from.Key // a later pairing has delivered the row
	} else if _, err := p.o.Slips.Put(to, phone.User, slipentry.MarkFromPhone(row, l.Row.N)); err != nil {
		return to, err
	}
	_, err = p.o.Phones.Update(id, func(f *phones.Phone) error {
		f.RemovePending(ref)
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

// DropPendingRow discards a phone's row that its slip did not accept.
func (p *Syncer) DropPendingRow(id phonemsg.MailboxID, ref string) error {
	p.applyMu.Lock()
	defer p.applyMu.Unlock()
	_, err := p.o.Phones.Update(id, func(f *phones.Phone) error {
		l, ok := f.RemovePending(ref)
		if !ok {
			return ErrNotPending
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

func (p *Syncer) findPending(id phonemsg.MailboxID, ref string) (phones.Phone, phones.PendingRow, error) {
	phone, ok := p.o.Phones.Get(id)
	if !ok {
		return phone, phones.PendingRow{}, phones.ErrNotFound
	}
	for _, l := range phone.Late {
		if l.Row.Ref == ref {
			return phone, l, nil
		}
	}
	return phone, phones.PendingRow{}, ErrNotPending
}

// Phones returns the store of the station's phones.
func (p *Syncer) Phones() *phones.Store { return p.o.Phones }
