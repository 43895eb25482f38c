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

// These reasons replace phones.RowInBook while the row's earlier version is annulled. They are not stored,
// because an annulment can be undone.
const (
	annulledRow       phones.Reason = "annulled"
	annulledThisMonth phones.Reason = "annulled_now" // there is no later slip yet
	annulledLongAgo   phones.Reason = "annulled_old"
)

// Destination returns the month of the slip that can take a pending row, or 0, and why the row is pending.
func (p *Syncer) Destination(v *register.View, phone phones.Phone, l phones.PendingRow) (population.Period, phones.Reason) {
	this := population.PeriodOf(p.o.Today())
	if slices.Contains([]phones.Reason{phones.SlipClosed, phones.TooOld, phones.TooSoon, phones.NotAssigned, phones.Damaged, phones.ClosedNew}, l.Why) {
		return this, l.Why
	}
	if l.Why != phones.RowInBook {
		return 0, l.Why
	}
	k := slip.Key{Area: l.Area, Month: l.Month}
	home, err := p.o.Slips.Get(homeOf(phone.Slip(k), p.otherCopies(phone, k), l.Row.Ref))
	old, there := home.Row(slipentry.PhoneRef(phone.User, l.Row.Ref))
	switch {
	case err != nil, home.Taken[old.Ref] && !isAnnulled(v, home, old):
		return 0, l.Why
	case !there && home.State() == slip.Approved: // it was approved again without the row
		return this, annulledRow
	case !home.Taken[old.Ref]: // the whole slip was undone
		return home.Month, annulledRow
	case home.Month >= this:
		return 0, annulledThisMonth
	case home.Month < this-slipentry.CorrectionMonths:
		return 0, annulledLongAgo
	}
	return this, annulledRow
}

// ResolveRow returns a phone's unaccepted row as a slip would store it, with abbreviated dates completed.
func (p *Syncer) ResolveRow(v *register.View, l phones.PendingRow) slip.Row {
	k := slip.Key{Area: l.Area, Month: l.Month}
	if this := population.PeriodOf(p.o.Today()); l.Month > this { // the phone's clock was wrong
		k.Month = this
	}
	return slipentry.Book{V: v, Today: p.o.Today()}.Resolve(k, slip.Row{Table: l.Row.Table, Values: l.Row.Values})
}

// MovePendingRow moves a row that its own slip did not accept to its [Syncer.Destination]. It is idempotent.
func (p *Syncer) MovePendingRow(ctx context.Context, id phonemsg.MailboxID, ref string) (slip.Key, error) {
	p.applyMu.Lock()
	defer p.applyMu.Unlock()
	phone, l, err := p.findPending(id, ref)
	if err != nil {
		return slip.Key{}, err
	}
	to := slip.Key{Area: l.Area}
	var row slip.Row
	err = p.view(ctx, func(v *register.View) error {
		to.Month, _ = p.Destination(v, phone, l)
		row = p.ResolveRow(v, l)
		return nil
	})
	if err != nil {
		return to, err
	}
	if to.Month == 0 {
		return to, ErrNotPending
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
	} else if old, there := now.Row(row.Ref); !there || slipentry.ChangeNumber(old) < l.Row.N {
		if _, err := p.o.Slips.Put(to, phone.User, slipentry.MarkFromPhone(row, l.Row.N)); err != nil {
			return to, err
		}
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
