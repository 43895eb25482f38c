package phonesync

import (
	"context"
	"errors"
	"slices"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// monthsBack is the number of past months whose slips still accept rows from phones.
const monthsBack = 3

// slipMerge is the state of merging a phone's slip into the station's.
type slipMerge struct {
	*Syncer
	ctx    context.Context
	one    phones.Phone
	was    phones.Slip // state before this message
	now    phones.Slip
	t      Result
	why    phones.Reason // if not "", why the slip accepts no rows
	late   []phones.PendingRow
	loss   loss
	others []phones.Slip // the same slip as the user's other phones sent it
}

// fill merges the rows of a phone's message into the station's copy of the slip.
func (p *Syncer) fill(ctx context.Context, t Result, phone phones.Phone, u phonemsg.FromPhone, number uint64) (Result, error) {
	k := slip.Key{Area: u.Area, Month: u.Month}
	t.Slip, t.Outcome = k, Applied
	was := phone.Slip(k)
	lost := p.lossOf(phone, was)
	if number < was.Letter || number == was.Letter && !lost.resend {
		t.Outcome = Duplicate
		return t, nil
	}
	f := &slipMerge{Syncer: p, ctx: ctx, one: phone, was: was, now: was, t: t, loss: lost}
	f.now.Unapplied = false
	for _, other := range p.o.Phones.List() {
		if other.User == phone.User && other.ID() != phone.ID() {
			f.others = append(f.others, other.Slip(k))
		}
	}
	if err := f.checkOpen(k); err != nil {
		return t, err
	}
	for _, r := range u.Rows {
		if err := retryOnConflict(func() error { return f.row(k, r) }); err != nil {
			return t, err
		}
	}
	for _, g := range u.Gone {
		if err := retryOnConflict(func() error { return f.deleteRow(k, g) }); err != nil {
			return t, err
		}
	}
	if err := f.handIn(k, u); err != nil {
		return t, err
	}
	f.now.Came = p.o.Now().UTC().Truncate(time.Second)
	f.now.Letter, f.now.Done, f.now.Note, f.now.Refs = number, u.Done, u.Note, nil
	for _, r := range u.Rows {
		f.now.Refs, f.now.Last = append(f.now.Refs, r.Ref), max(f.now.Last, r.N)
	}
	for _, g := range u.Gone {
		f.now.Last = max(f.now.Last, g.N)
	}
	f.notePlaced(u)
	_, err := p.o.Phones.Update(phone.ID(), func(file *phones.Phone) error {
		file.Late = slices.DeleteFunc(slices.Clone(file.Late), func(l phones.PendingRow) bool {
			return l.Why == phones.Damaged && !f.now.Unapplied && f.now.Placed[l.Row.Ref] >= l.Row.N
		})
		for _, l := range f.late {
			file.SetPending(l)
		}
		file.SetSlip(f.now)
		for _, h := range u.Have {
			if s := file.Slip(slip.Key{Area: h.Area, Month: h.Month}); h.Last > s.Known && h.Last > s.Last {
				s.Known = h.Last
				file.SetSlip(s)
			}
		}
		return nil
	})
	return f.t, err
}

// notePlaced records which of a message's rows are in the station's slip, for lossOf.
func (f *slipMerge) notePlaced(u phonemsg.FromPhone) {
	own, err := f.o.Slips.Await(f.was.Key())
	if f.now.Unapplied = f.now.Unapplied || err != nil; err == nil {
		f.now.Lines, f.now.Lost = own.Lines, own.Lost
	}
	f.now.Placed = make(map[string]uint64)
	for _, r := range u.Rows {
		now, err := own, err
		if at := f.home(r.Ref); at != f.was.Key() {
			now, err = f.o.Slips.Await(at)
			if f.now.Home(r.Ref) != at { // moved under an earlier pairing
				f.now.Moved = append(slices.Clone(f.now.Moved), phones.Moved{Ref: r.Ref, Month: at.Month})
			}
		}
		_, placed := f.was.Placed[r.Ref]
		if row, there := now.Row(slipentry.PhoneRef(f.one.User, r.Ref)); there {
			f.now.Placed[r.Ref] = slipentry.ChangeNumber(row)
		} else if err != nil && (placed || f.was.Placed == nil || r.N > f.was.Last) {
			f.now.Placed[r.Ref] = r.N // expected once the slip is readable
		}
	}
}

func retryOnConflict(fn func() error) (err error) {
	for range 3 {
		if err = fn(); !errors.Is(err, slip.ErrChanged) && !errors.Is(err, slip.ErrRecorded) {
			break
		}
	}
	return err
}

// checkOpen stores in f.why the reason, if any, why the slip accepts no rows from this phone.
func (f *slipMerge) checkOpen(k slip.Key) error {
	this := population.PeriodOf(f.o.Today())
	return f.view(f.ctx, func(v *register.View) error {
		switch {
		case f.one.Closed:
			f.why = phones.ClosedNew
		case v.Area(k.Area) == nil:
			f.why = phones.NoArea
		case k.Month > this:
			f.why = phones.TooSoon
		case k.Month < this-monthsBack:
			f.why = phones.TooOld
		case !slices.ContainsFunc(DeviceAreas(v, f.one), func(a *population.Area) bool { return a.ID == k.Area }):
			f.why = phones.NotAssigned
		}
		return nil
	})
}

// home returns the key of the slip that holds a row. The officer may have moved the row to another
// month, whether it came from this phone or from the user's earlier one.
func (f *slipMerge) home(ref string) slip.Key {
	k := f.was.Key()
	if at := f.was.Home(ref); at != k {
		return at
	}
	for _, other := range f.others {
		if at := other.Home(ref); at != k {
			return at
		}
	}
	return k
}

func (f *slipMerge) hold(k slip.Key, r phonemsg.Row, why phones.Reason) {
	f.t.Pending++
	f.late = append(f.late, phones.PendingRow{Area: k.Area, Month: k.Month, Row: r, Why: why, At: f.o.Now().UTC().Truncate(time.Second)})
}

// row stores a phone's row in its slip. A row that was received before is skipped, because the officer
// may have deleted it, unless it was lost with the slip's file.
func (f *slipMerge) row(k slip.Key, r phonemsg.Row) error {
	at, ref := f.home(r.Ref), slipentry.PhoneRef(f.one.User, r.Ref)
	fresh := r.N > f.was.Last || f.loss.rows[r.Ref]
	now, err := f.o.Slips.Await(at)
	if err != nil {
		if fresh {
			f.hold(k, r, phones.Damaged)
		}
		return nil
	}
	old, there := now.Row(ref)
	if f.one.Closed && there {
		if fresh && r.N > slipentry.ChangeNumber(old) {
			f.hold(k, r, phones.ClosedEdit)
		}
		return nil
	}
	placed := at != k || now.Taken[ref] || there && f.why == phones.NotAssigned // moving it to this month would duplicate it
	if f.why != "" && !placed || f.one.Closed {
		if fresh {
			f.hold(k, r, f.why)
		}
		return nil
	}
	if r.N <= slipentry.ChangeNumber(old) || !there && !fresh {
		return nil
	}
	typed := slip.Key{Area: k.Area, Month: min(k.Month, at.Month)} // a moved row keeps the month of its abbreviated dates
	next, err := f.settle(typed, now, slip.Row{Ref: ref, Table: r.Table, Values: r.Values, Seen: old.Seen})
	if err != nil {
		return err
	}
	same, count := there && slipentry.EqualRows(old, next), &f.t.New
	switch {
	case now.Taken[ref] && !fresh: // the officer may have dropped the edit
		return nil
	case now.Taken[ref] && same:
		return f.release(r.Ref)
	case now.Taken[ref]:
		f.hold(k, r, phones.RowInBook)
		return nil
	case there && slipentry.EditedAtStation(old) && !same:
		next, count = slipentry.AddConflict(old, next, r.N), &f.t.Conflicts
	default:
		next = slipentry.MarkFromPhone(next, r.N)
	}
	_, err = f.o.Slips.Put(at, f.one.User, next)
	if err == nil && !same {
		*count++
	}
	return f.holdIfRejected(k, r, err)
}

// holdIfRejected sets a row aside for the officer if err means that the slip rejected it. It returns
// other errors.
func (f *slipMerge) holdIfRejected(k slip.Key, r phonemsg.Row, err error) error {
	switch {
	case errors.Is(err, slip.ErrClosed):
		f.hold(k, r, phones.SlipClosed)
	case errors.Is(err, slip.ErrFull), errors.Is(err, slip.ErrInvalid):
		f.hold(k, r, phones.SlipFull)
	case errors.Is(err, slip.ErrDamaged):
		f.now.Unapplied = true
		f.hold(k, r, phones.Damaged)
	default:
		return err
	}
	return nil
}

func (f *slipMerge) settle(k slip.Key, now slip.Slip, r slip.Row) (out slip.Row, err error) {
	err = f.view(f.ctx, func(v *register.View) error {
		out = slipentry.Book{V: v, Today: f.o.Today(), Rows: now.Rows}.Resolve(k, r)
		return nil
	})
	return out, err
}

// deleteRow removes a row that was deleted on the phone.
func (f *slipMerge) deleteRow(k slip.Key, g phonemsg.DeletedRow) error {
	if g.N <= f.was.Last && !f.loss.resend {
		return nil
	}
	at, ref := f.home(g.Ref), slipentry.PhoneRef(f.one.User, g.Ref)
	now, err := f.o.Slips.Await(at)
	old, there := now.Row(ref)
	if err != nil || !there {
		return f.release(g.Ref)
	}
	row := phonemsg.Row{Ref: g.Ref, N: g.N, Table: old.Table, Values: slipentry.UserValues(old)}
	if f.one.Closed {
		f.hold(k, row, phones.ClosedGone)
		return nil
	}
	if now.Taken[ref] { // even if it is annulled, because a restore or another approval would record it again
		f.hold(k, row, phones.RowGone)
		return nil
	}
	if slipentry.EditedAtStation(old) {
		_, err = f.o.Slips.Put(at, f.one.User, slipentry.MarkReturned(old, slipentry.RemovedOnPhone)) // the office edited the row, so the officer decides
		if err == nil {
			f.t.Conflicts++
		}
		return f.holdIfRejected(k, row, err)
	}
	_, err = f.o.Slips.Remove(at, f.one.User, ref, old.Seen)
	if err == nil {
		f.t.Removed++
		return f.release(g.Ref)
	}
	return f.holdIfRejected(k, row, err)
}

// release removes a slip row from the list of rows that await the officer's decision.
func (f *slipMerge) release(ref string) error {
	f.late = slices.DeleteFunc(f.late, func(l phones.PendingRow) bool { return l.Row.Ref == ref })
	_, err := f.o.Phones.Update(f.one.ID(), func(file *phones.Phone) error { file.RemovePending(ref); return nil })
	return err
}

// handIn submits the slip for approval if the phone has marked it done. A slip that the officer sent
// back is resubmitted only once it changes, because the phone may not know yet that it was sent back.
func (f *slipMerge) handIn(k slip.Key, u phonemsg.FromPhone) error {
	if !u.Done || f.why != "" {
		return nil
	}
	now, err := f.o.Slips.Await(k)
	if err != nil {
		return nil // notePlaced marks the message as unapplied
	}
	changed := !f.was.Done || f.was.Unapplied || u.Note != f.was.Note ||
		slices.ContainsFunc(u.Rows, func(r phonemsg.Row) bool { return r.N > f.was.Last }) ||
		slices.ContainsFunc(u.Gone, func(g phonemsg.DeletedRow) bool { return g.N > f.was.Last })
	if now.State() != slip.Draft && (now.State() != slip.Returned || !changed) {
		return nil
	}
	_, err = f.o.Slips.SetState(k, f.one.User, slip.HandedIn, u.Note)
	f.t.Done = err == nil
	if errors.Is(err, slip.ErrDamaged) {
		f.now.Unapplied = true
		return nil
	}
	return err
}
