package phonesync

import (
	"context"
	"slices"

	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// isClosed reports whether a slip takes no more rows, because it is approved or its month was signed without it.
func isClosed(v *register.View, now slip.Slip) bool {
	return now.State() == slip.Approved || now.Lines == 0 && v.PeriodClosed(now.Month) && slipentry.UntrackedOp(v, now) == 0
}

func (p *Syncer) checkClosed(ctx context.Context, now slip.Slip) (closed bool, err error) {
	err = p.view(ctx, func(v *register.View) error { closed = isClosed(v, now); return nil })
	return closed, err
}

// nextOpen returns the area's first slip from k on that takes rows. The error is slip.ErrClosed if even next month's does not.
func (p *Syncer) nextOpen(ctx context.Context, k slip.Key) (slip.Key, error) {
	for ; k.Month <= population.PeriodOf(p.o.Today())+1; k.Month++ {
		now, err := p.o.Slips.Await(k)
		if err != nil {
			return k, err
		}
		if closed, err := p.checkClosed(ctx, now); err != nil || !closed && now.State() != slip.Approving {
			return k, err
		}
	}
	return k, slip.ErrClosed
}

// locate returns the slip that has the row ref of the phone's slip sent, or else the one that should have it.
// It also searches the recent slips, because the phone's file lacks the moves of an earlier pairing or an interrupted merge.
func (p *Syncer) locate(phone phones.Phone, sent phones.Slip, ref string, get func(slip.Key) (slip.Slip, error)) (slip.Key, slip.Slip, error) {
	at, full := sent.Home(ref), slipentry.PhoneRef(phone.User, ref)
	now, err := get(at)
	if _, there := now.Row(full); there {
		return at, now, nil
	}
	const months = 12
	next := population.PeriodOf(p.o.Today()) + 1
	first := next - months
	if sent.Month <= next { // or else the phone's clock was wrong
		first = max(first, sent.Month-1)
	}
	for k := (slip.Key{Area: at.Area, Month: first}); k.Month <= next; k.Month++ {
		other, _ := get(k) // an unreadable slip has no rows
		if _, there := other.Row(full); there && (k == sent.Key() || !slices.Contains(phone.Slip(k).Refs, ref)) {
			return k, other, nil
		}
	}
	return at, now, err
}
