package registrar

import (
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
)

// effects returns the entries that recording es makes live, and those that it annuls or replaces.
func effects(v *register.View, es []population.Entry) (starts, ends []population.Entry) {
	for _, e := range es {
		switch e := e.(type) {
		case population.Amendment:
			if old, live := v.Entry(e.Target); live && e.By != nil {
				starts, ends = append(starts, e.By), append(ends, old)
			}
		case population.Annulment:
			eachToggled(v, e, func(l population.LiveEntry, restored bool) {
				if restored {
					starts = append(starts, l.Entry)
				} else {
					ends = append(ends, l.Entry)
				}
			})
		default:
			starts = append(starts, e)
		}
	}
	return starts, ends
}

// eachToggled calls fn for each entry that recording a would annul or restore. It follows annulments of
// annulments and does not pass them to fn.
func eachToggled(v *register.View, a population.Annulment, fn func(l population.LiveEntry, restored bool)) {
	if a.Last-a.First >= population.MaxEntities { // the rules refuse it
		return
	}
	var walk func(a population.Annulment, by uint64)
	walk = func(a population.Annulment, by uint64) { // by is the annulment that ends, or 0 if a takes effect
		for seq := a.First; seq <= a.Last; seq++ {
			h, err := v.HistoryEntry(seq)
			if err != nil || h.AnnulledBy != by {
				continue
			}
			switch inner, ok := h.Entry.(population.Annulment); {
			case !ok:
				fn(h.LiveEntry, by != 0)
			case by == 0:
				walk(inner, seq)
			default:
				walk(inner, 0)
			}
		}
	}
	walk(a, 0)
}

// redate writes the result of rules.Backdate or rules.RestoreDates. The amendments are committed with
// the command but have no key or operation, because later deaths may rely on them when it is annulled.
func (t *attempt) redate(list []population.LiveEntry) error {
	for _, l := range list {
		if err := t.amend(register.Backdating(l)); err != nil {
			return err
		}
	}
	return nil
}

// amend writes one of the registrar's own amendments. It runs no rules.
func (t *attempt) amend(a population.Amendment) error {
	kind, version, body, err := population.EncodeBody(t.tx.GenesisMint(), a)
	if err != nil {
		return fmt.Errorf("entry %d: %w", a.Target, err)
	}
	env := t.envelope(a, kind, version)
	env.Device, env.DeviceSeq, env.Op = 0, 0, 0
	_, err = t.tx.Add(journal.Draft{Envelope: env, Body: body})
	return err
}

// asStated returns l with the date that it had before any backdating.
func asStated(v *register.View, l population.LiveEntry) population.LiveEntry {
	if day := v.StatedDate(l.Seq); day != l.Entry.When() {
		l.Entry, _ = rules.WithDate(l.Entry, day)
	}
	return l
}
