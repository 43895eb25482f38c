package phonesync

import (
	"context"
	"slices"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// statusRetention is how long a phone gets the status of a slip older than monthsBack, counted
// from the slip's arrival.
const statusRetention = 90 * 24 * time.Hour

// slipStatuses returns a message with the status of a collaborator's slips, from any of that
// user's phones. It covers the last monthsBack months and all recently received slips.
func (p *Syncer) slipStatuses(ctx context.Context, phone phones.Phone) (phonemsg.ToPhone, error) {
	this := population.PeriodOf(p.o.Today())
	out := phonemsg.ToPhone{Kind: phonemsg.KindSlips, From: this - monthsBack}
	var keys []slip.Key
	err := p.view(ctx, func(v *register.View) error {
		for _, a := range DeviceAreas(v, phone) {
			for month := out.From; month <= this; month++ {
				keys = append(keys, slip.Key{Area: a.ID, Month: month})
			}
		}
		return nil
	})
	if err != nil {
		return out, err
	}
	served := len(keys)
	for _, s := range phone.Slips {
		if (s.Month >= out.From || p.o.Now().Sub(s.Came) < statusRetention) && !slices.Contains(keys, s.Key()) {
			keys = append(keys, s.Key())
		}
	}
	for i, k := range keys {
		f, any, err := p.slipStatus(ctx, phone, k, i < served)
		if err != nil {
			return out, err
		}
		if any {
			out.Slips = append(out.Slips, f)
		}
	}
	return out, nil
}

// slipStatus returns the status of one slip, and whether the user has sent anything for it.
// Rows from the user's other phones are included only if the user still serves the area.
func (p *Syncer) slipStatus(ctx context.Context, phone phones.Phone, k slip.Key, served bool) (f phonemsg.SlipStatus, any bool, err error) {
	sent := phone.Slip(k)
	now, err := p.o.Slips.Get(k)
	if lost := p.lossOf(phone, sent); err != nil || lost.unreadable || lost.resend {
		// Acknowledge nothing, so that the phone keeps its rows and sends them again.
		return phonemsg.SlipStatus{Area: k.Area, Month: k.Month, State: phonemsg.Received, Resend: lost.resend}, sent.Letter > 0, nil
	}
	annulled, err := p.annulledRows(ctx, now)
	if err != nil {
		return f, false, err
	}
	hers := func(r slip.Row) bool { user, _, ok := slipentry.FromPhone(r); return ok && user == phone.User }
	f = phonemsg.SlipStatus{Area: k.Area, Month: k.Month, State: stateOf(now), Last: sent.Last, Letter: sent.Letter}
	if f.State == phonemsg.Returned && (len(now.Rows) == 0 || slices.ContainsFunc(now.Rows, hers)) {
		f.Note = now.Steps[len(now.Steps)-1].Note
	}
	seen := make(map[string]bool)
	for _, r := range now.Rows {
		user, ref, ok := slipentry.FromPhone(r)
		if !ok || user != phone.User || slices.ContainsFunc(phone.Slips, func(s phones.Slip) bool { return s.Key() != k && moved(s, ref) }) {
			continue
		}
		seen[ref] = true
		row := phonemsg.RowStatus{Ref: ref, State: phonemsg.Received}
		switch back := slipentry.ReturnReason(r); {
		case annulled[r.Ref]:
			row.Note = p.o.Words.Text("phone.row_annulled") // not Returned, because the collaborator cannot correct it
		case now.Taken[r.Ref]:
			row.State = phonemsg.InBook
		case back != "" && back != slipentry.RemovedOnPhone:
			row.State, row.Note = phonemsg.Returned, back
		}
		foreign := !slices.Contains(sent.Refs, ref)
		if foreign && !served {
			continue
		}
		if foreign {
			row.N, row.Table, row.Values = slipentry.ChangeNumber(r), r.Table, slipentry.UserValues(r)
		}
		if foreign || row.Note != "" || row.State == phonemsg.InBook && f.State != phonemsg.Approved {
			f.Rows = append(f.Rows, row)
		}
	}
	for _, ref := range sent.Refs {
		if seen[ref] {
			continue
		}
		f.Rows = append(f.Rows, p.missingRowStatus(phone, sent, ref))
	}
	return f, sent.Letter > 0 || len(f.Rows) > 0, nil
}

// annulledRows returns the refs of the approved rows whose entries have all been annulled.
func (p *Syncer) annulledRows(ctx context.Context, s slip.Slip) (map[string]bool, error) {
	refs := make(map[string]bool)
	err := p.view(ctx, func(v *register.View) error {
		for _, r := range s.Rows {
			if s.Taken[r.Ref] {
				live, annulled := slipentry.EntriesOfRow(v, s, r)
				refs[r.Ref] = len(live) == 0 && annulled > 0
			}
		}
		return nil
	})
	return refs, err
}

func moved(s phones.Slip, ref string) bool {
	return slices.ContainsFunc(s.Moved, func(m phones.Moved) bool { return m.Ref == ref })
}

func (p *Syncer) missingRowStatus(phone phones.Phone, sent phones.Slip, ref string) phonemsg.RowStatus {
	out := phonemsg.RowStatus{Ref: ref, State: phonemsg.Returned, Note: p.o.Words.Text("phone.row_out")}
	for _, l := range phone.Late {
		if l.Row.Ref == ref {
			out.State, out.Note = phonemsg.Received, p.o.Words.Text("phone.row_late")
		}
	}
	for _, m := range sent.Moved {
		if m.Ref == ref {
			out.State, out.Note = phonemsg.Received, p.o.Words.Text("phone.row_moved", "month", p.o.Words.Period(m.Month))
		}
	}
	return out
}

func stateOf(now slip.Slip) phonemsg.State {
	switch now.State() {
	case slip.Returned:
		return phonemsg.Returned
	case slip.Approved:
		return phonemsg.Approved
	}
	return phonemsg.Received
}
