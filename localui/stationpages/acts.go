package stationpages

import (
	"slices"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// An act is what one command wrote: a death with the new head and the widow. The
// pages show it once, under the entry it is about, with the others below it.

// actLine words an act under the entry lead; with are the others that are shown.
func actLine(w localui.Words, v *register.View, act []uint64, lead uint64, with []uint64, about population.ID) (entryLine, error) {
	p, err := v.Past(lead)
	if err != nil {
		return entryLine{}, err
	}
	l := pastLine(w, v, p, about)
	live, dead := 0, uint64(0) // what is left of it, and what took the rest
	for _, seq := range act {
		q, err := v.Past(seq)
		if err != nil {
			return entryLine{}, err
		}
		if q.Live() {
			live++
		} else {
			dead = max(dead, q.AnnulledBy)
		}
		private := population.ClassOf(q.Entry) > population.ClassOf(p.Entry) // two records joined: it stands in mục II
		if seq != lead && slices.Contains(with, seq) && !private {
			part := pastLine(w, v, q, about)
			part.Apart = q.Live() != p.Live()
			l.Parts = append(l.Parts, part)
		}
	}
	l.Half = live > 0 && dead != 0
	l.CanAnnul = live > 0 && annullable(p.Entry)
	if m, ok := v.Meta(dead); dead != 0 && ok && m.Envelope.Op == 0 { // what an import's undoing took comes back with all of it
		l.Restore = dead
	}
	return l, nil
}

// pastLine is entryLine with what became of the entry since.
func pastLine(w localui.Words, v *register.View, p register.Past, about population.ID) entryLine {
	l := lineOfEntry(w, v, p.Seq, p.Entry, about)
	l.Amended, l.Annulled = p.AmendedBy, p.AnnulledBy
	l.CanAmend = l.CanAmend && p.Live()
	return l
}

// wholeAct words all that was written with the entry seq.
func wholeAct(w localui.Words, v *register.View, seq uint64) (entryLine, error) {
	act := v.ActOf(seq)
	lead, e := v.LeadOf(act)
	if e == nil {
		return entryLine{}, localui.ErrNotFound
	}
	return actLine(w, v, act, lead, act, 0)
}

// annullable reports whether an entry is taken back by an annulment.
func annullable(e population.Entry) bool {
	switch e.(type) {
	case population.SamePerson, population.SamePersonUndone, population.FiguresGiven, population.HamletDefined, population.AreasAssigned:
		return true
	}
	return forms.Of(e) != nil && e.Kind() != population.KindAreaDefined
}

// acts words the acts that entries about one person or household belong to, in
// the order of the list. Of an act those entries are shown, and what only goes
// with them: a widow's page says who died, and a member's not who else arrived.
func acts(w localui.Words, v *register.View, past []register.Past, about population.ID) ([]entryLine, error) {
	own := make(map[uint64]bool, len(past))
	for _, p := range past {
		own[p.Seq] = true
	}
	shown := make(map[uint64]bool)
	var out []entryLine
	for _, p := range past {
		switch p.Entry.(type) {
		case population.Amendment, population.Annulment:
			continue
		}
		if shown[p.Seq] {
			continue
		}
		act := v.ActOf(p.Seq)
		var mine, with []uint64
		for _, seq := range act {
			shown[seq] = true
			e, _ := v.Entry(seq)
			if own[seq] {
				mine = append(mine, seq)
			}
			if own[seq] || e != nil && register.Follows(e) {
				with = append(with, seq)
			}
		}
		lead, e := v.LeadOf(mine)
		if e != nil && register.Follows(e) {
			lead, _ = v.LeadOf(act)
		}
		l, err := actLine(w, v, act, lead, with, about)
		if err != nil {
			return nil, err
		}
		if about != 0 && !own[lead] && len(l.People) > 0 { // it happened to somebody else
			l.Kind, l.Slug, l.People = l.Kind+": "+l.People[0].Label, "", l.People[1:]
		}
		out = append(out, l)
	}
	return out, nil
}
