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
	ctx      context.Context
	one      phones.Phone
	rows     []phonemsg.Row // of the message
	was      phones.Slip    // state before this message
	now      phones.Slip
	t        Result
	why      phones.Reason // if not "", why the slip accepts no rows
	late     []phones.PendingRow
	loss     loss
	released []string // refs of the rows that no longer await the officer
}

// fill merges the rows of a phone's message into the station's copy of the slip.
func (p *Syncer) fill(ctx context.Context, t Result, phone phones.Phone, u phonemsg.FromPhone, number uint64) (Result, error) {
	k := slip.Key{Area: u.Area, Month: u.Month}
	t.Slip, t.Outcome = k, Applied
	was := phone.Slip(k)
	lost := p.lossOf(phone, was)
	// A message holds the phone's whole slip, so an older one has nothing to add.
	needed := lost.resend || lacksVersions(was)
	if number < was.Letter || number == was.Letter && !needed {
		t.Outcome = Duplicate
		return t, nil
	}

	// Change the rows before submitting the slip, so that the officer is not asked to approve half a message.
	f := &slipMerge{Syncer: p, ctx: ctx, one: phone, rows: u.Rows, was: was, now: was.Clone(), t: t, loss: lost}
	f.now.Unapplied = false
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

	// Save the phone's state after the slip. A power cut between the two repeats the merge;
	// in the other order, the rows would count as received and be lost.
	f.now.Came = p.o.Now().UTC().Truncate(time.Second)
	f.now.Letter = number
	f.now.Done, f.now.Note = u.Done, u.Note
	f.now.Refs = nil
	for _, r := range u.Rows {
		f.now.Refs = append(f.now.Refs, r.Ref)
		f.now.Last = max(f.now.Last, r.N)
	}
	for _, g := range u.Gone {
		f.now.Last = max(f.now.Last, g.N)
	}
	if f.why == "" {
		f.now.Asked = u.Asked
	}
	f.notePlaced(u)
	_, err := p.o.Phones.Update(phone.ID(), func(file *phones.Phone) error {
		file.Late = slices.DeleteFunc(slices.Clone(file.Late), func(l phones.PendingRow) bool {
			recovered := l.Why == phones.Damaged && !f.now.Unapplied && f.now.Placed[l.Row.Ref] >= l.Row.N
			return recovered || slices.Contains(f.released, l.Row.Ref)
		})
		for _, l := range f.late {
			file.SetPending(l)
		}
		file.SetSlip(f.now)
		noteKnown(file, u.Have)
		return nil
	})
	return f.t, err
}

// notePlaced records which of a message's rows are in the station's slip, for lossOf.
func (f *slipMerge) notePlaced(u phonemsg.FromPhone) {
	own, err := f.o.Slips.Await(f.was.Key())
	f.now.Unapplied = f.now.Unapplied || err != nil
	if err == nil {
		f.now.Lines, f.now.Lost = own.Lines, own.Lost
	}
	f.now.Placed = make(map[string]uint64)
	for _, r := range u.Rows {
		at, home, err := f.locate(f.one, f.now, r.Ref, f.o.Slips.Await)
		f.now.SetHome(r.Ref, at.Month)
		_, placed := f.was.Placed[r.Ref]
		if row, there := home.Row(slipentry.PhoneRef(f.one.User, r.Ref)); there {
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
		case k.Month > this+1: // a slip may be handed in before its month ends
			f.why = phones.TooSoon
		case k.Month < this-monthsBack:
			f.why = phones.TooOld
		case !slices.ContainsFunc(DeviceAreas(v, f.one), func(a *population.Area) bool { return a.ID == k.Area }):
			f.why = phones.NotAssigned
		}
		return nil
	})
}

func (f *slipMerge) hold(k slip.Key, r phonemsg.Row, why phones.Reason) {
	f.t.Pending++
	f.late = append(f.late, phones.PendingRow{Area: k.Area, Month: k.Month, Row: r, Why: why, At: f.o.Now().UTC().Truncate(time.Second)})
}

// row merges a phone's row. A row that was received before is skipped, because the officer
// may have deleted it, unless it was lost with the slip's file.
func (f *slipMerge) row(k slip.Key, r phonemsg.Row) error {
	fresh := r.N > f.was.Last || f.loss.rows[r.Ref]
	at, now, err := f.locate(f.one, f.now, r.Ref, f.o.Slips.Await)
	if err != nil {
		if fresh {
			f.now.Unapplied = true
			f.hold(k, r, phones.Damaged)
		}
		return nil
	}
	ref := slipentry.PhoneRef(f.one.User, r.Ref)
	old, there := now.Row(ref)
	next, version, err := f.resolve(k, now, old, r)
	if err != nil {
		return err
	}
	known := f.was.Versions[r.Ref]
	sent := slices.Contains(f.was.Refs, r.Ref)
	if fresh || known == "" || !sent {
		f.now.Versions[r.Ref] = version
	}
	if r.N <= f.now.Refused[r.Ref].N && !f.loss.rows[r.Ref] { // the officer has refused this change
		return nil
	}
	delete(f.now.Refused, r.Ref)
	same := there && version == slipentry.Version(old)
	notNewer := r.N <= slipentry.ChangeNumber(old)
	editedOnPhone := fresh && known != "" && known != version
	// Each of a user's devices has its own counter, so an edit may have a lower number than the slip's version.
	concurrent := editedOnPhone && notNewer &&
		slipentry.EditedAtStation(slipentry.KeepPhoneMark(old, next)) // or else next is the version that the office has edited
	removedCopy := !sent && known == version && now.Removed[ref] > 0 // a copy from the user's other device
	readOnly := func() bool { return isFixed(now, old) || f.one.Closed }
	switch {
	case !there && (!fresh || removedCopy): // stays deleted
	case !there && f.why != "" && (at == k || f.one.Closed):
		f.hold(k, r, f.why)
	case !there:
		if at, err = f.slipFor(now, r.Ref, next); err != nil {
			return f.holdIfRejected(k, r, err)
		}
		return f.put(k, at, r, slipentry.MarkDevice(old, slipentry.MarkFromPhone(next, r.N), f.one.Number), &f.t.New)
	case same && (readOnly() || notNewer):
		f.released = append(f.released, r.Ref)
	case notNewer && !concurrent, !fresh && readOnly(): // nothing new
	case f.one.Closed:
		f.hold(k, r, phones.ClosedEdit)
	case isFixed(now, old):
		f.hold(k, r, phones.RowInBook)
	case !same && (concurrent || slipentry.EditedAtStation(old)):
		next = slipentry.AddConflict(old, next, max(r.N, slipentry.ChangeNumber(old)))
		return f.put(k, at, r, slipentry.MarkDevice(old, next, f.one.Number), &f.t.Conflicts)
	default:
		count := &f.t.New
		if same { // keep the officer's answers
			next.Values, count = old.Values, new(int)
		}
		return f.put(k, at, r, slipentry.MarkDevice(old, slipentry.MarkFromPhone(next, r.N), f.one.Number), count)
	}
	return nil
}

// isFixed reports whether a row can change only through the officer, because the register has it or may have it.
func isFixed(now slip.Slip, r slip.Row) bool {
	return now.Taken[r.Ref] || now.State() == slip.Approving && !r.IsReport()
}

// put stores row, the phone's row r of the slip k, in the slip at, and increments count.
func (f *slipMerge) put(k, at slip.Key, r phonemsg.Row, row slip.Row, count *int) error {
	_, err := f.o.Slips.Put(at, f.one.User, row)
	if errors.Is(err, slip.ErrClosed) { // an approval was interrupted meanwhile
		return slip.ErrChanged
	}
	if err == nil {
		*count++
		f.now.SetHome(r.Ref, at.Month)
		f.released = append(f.released, r.Ref)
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

// resolve returns r as the slip now would store it in place of old, and its version. That is old's version if the
// two differ only because the register has changed, as when a newborn has got an ID.
func (f *slipMerge) resolve(k slip.Key, now slip.Slip, old slip.Row, r phonemsg.Row) (next slip.Row, version string, err error) {
	k.Month = min(k.Month, now.Month) // a moved row keeps the month of its abbreviated dates
	err = f.view(f.ctx, func(v *register.View) error {
		b := slipentry.Book{V: v, Today: f.o.Today(), Rows: now.Rows}
		next = b.Resolve(k, slipRow(f.one, r))
		next.Seen, version = old.Seen, slipentry.Version(next)
		if version == slipentry.Version(b.Resolve(k, old)) {
			version = slipentry.Version(old)
		}
		return nil
	})
	return next, version, err
}

// slipRow converts a phone's row. It drops the columns that only the station may set.
func slipRow(phone phones.Phone, r phonemsg.Row) slip.Row {
	values := slipentry.UserValues(slip.Row{Values: r.Values})

	// A phone that got the row from the station sends the officer's choice back, even after she has typed another name.
	delete(values, slipentry.ColSpouse)
	delete(values, slipentry.ColReturns)
	return slip.Row{Ref: slipentry.PhoneRef(phone.User, r.Ref), Table: r.Table, Values: values}
}

// deleteRow removes a row that was deleted on the phone.
func (f *slipMerge) deleteRow(k slip.Key, g phonemsg.DeletedRow) error {
	if g.N <= f.was.Last && !f.loss.resend || g.N < f.now.Refused[g.Ref].N {
		return nil
	}
	delete(f.now.Versions, g.Ref)
	delete(f.now.Refused, g.Ref)
	f.released = append(f.released, g.Ref)
	ref := slipentry.PhoneRef(f.one.User, g.Ref)
	at, now, err := f.locate(f.one, f.now, g.Ref, f.o.Slips.Await)
	old, there := now.Row(ref)
	if err != nil || !there {
		f.now.Unapplied = f.now.Unapplied || err != nil
		return nil
	}
	row := phonemsg.Row{Ref: g.Ref, N: g.N, Table: old.Table, Values: slipentry.UserValues(old)}
	if f.one.Closed {
		f.hold(k, row, phones.ClosedGone)
		return nil
	}
	var entry uint64
	if err := f.view(f.ctx, func(v *register.View) error { entry = slipentry.EntryFromReport(v, at, old); return nil }); err != nil {
		return err
	}
	if entry != 0 || isFixed(now, old) { // even if it is annulled, because a restore or another approval would record it again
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
	}
	return f.holdIfRejected(k, row, err)
}

// handIn submits the slip for approval if the phone has marked it done. A slip that the officer sent
// back is resubmitted only once it changes, because the phone may not know yet that it was sent back.
func (f *slipMerge) handIn(k slip.Key, u phonemsg.FromPhone) error {
	if !u.Done || f.why != "" {
		return nil
	}
	current, err := f.o.Slips.Await(k)
	if err != nil {
		return nil // notePlaced marks the message as unapplied
	}
	closed, err := f.checkClosed(f.ctx, current)
	if err != nil {
		return err
	}
	if closed && isIdleDraft(current) {
		return nil
	}
	newChanges := slices.ContainsFunc(u.Rows, func(r phonemsg.Row) bool { return r.N > f.was.Last }) ||
		slices.ContainsFunc(u.Gone, func(g phonemsg.DeletedRow) bool { return g.N > f.was.Last })
	sameSubmission := f.was.Done && !f.was.Unapplied && u.Note == f.was.Note
	changed := newChanges || !sameSubmission
	if !current.CanSubmit() || current.State() == slip.Returned && !changed {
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
