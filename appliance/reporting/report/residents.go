package report

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// historyReader reads each person's arrivals, moves and departures as reports count them: only for
// usual residents, and with no event before its date. The result is exact from the start of the month
// r.since.
type historyReader struct {
	v       *register.View
	homes   map[population.ID]householdInfo
	since   population.Period
	changed map[population.ID]bool // persons whose residence changed in or after since; nil reads every person's entries
	known   uint64                 // the newest record to read; 0: all
}

func newHistoryReader(v *register.View, homes map[population.ID]householdInfo, since population.Period) (*historyReader, error) {
	r := &historyReader{v: v, homes: homes, since: since, changed: make(map[population.ID]bool)}
	return r, v.EntriesAfter(max(since, 1)-1, func(l population.LiveEntry) bool {
		if e, ok := l.Entry.(population.InformationChanged); ok && slices.Contains(e.Changed, population.FieldResidence) {
			r.changed[e.Person] = true
		}
		return true
	}, population.KindInformationChanged)
}

// history returns p's entries into, moves within and exits from the population, reusing buf if
// possible. It modifies the periods and causes of p.Stays.
func (r *historyReader) history(buf []transition, p *population.Person) []transition {
	clampPeriods(p)
	r.dropRepeats(p)
	buf = transitionsOf(buf, p, r.homes)
	returned := len(p.Stays) > 1 && slices.ContainsFunc(p.Stays[1:], func(s population.Stay) bool { return s.In != population.CauseMoved })
	switch {
	case r.changed == nil || r.changed[p.ID] || returned:
		return withoutVisits(buf, residences(p.ID, r.v.LiveAsOf(population.Ref{Type: population.TypePerson, ID: p.ID}, r.known)))
	case p.IsVisitor():
		return withoutVisits(buf, []residence{{visitor: p.Residence}})
	}
	return buf
}

// dropRepeats prevents double counting of a birth, arrival, death or departure that was also recorded
// for a duplicate of p. It changes the event's cause to a registration or to the removal of a
// duplicate.
func (r *historyReader) dropRepeats(p *population.Person) {
	if r.v.MergedInto(p.ID) == 0 && len(r.v.Duplicates(p.ID)) == 0 {
		return
	}
	merged := func(id population.ID) bool {
		then, _ := r.v.PersonAsOf(id, population.Date{}, r.known)
		return then != nil && then.Same != 0
	}
	if !merged(p.ID) && !slices.ContainsFunc(r.v.Duplicates(p.ID), merged) {
		return
	}
	repeats := func(seq uint64) bool {
		e, _ := r.v.Entry(seq)
		return e != nil && timeline.IsRepeatedEvent(r.v, population.LiveEntry{Seq: seq, Entry: e}, p.ID)
	}
	for i := range p.Stays {
		s := &p.Stays[i]
		if (s.In == population.CauseBirth || s.In == population.CauseArrival) && repeats(s.FromSeq) {
			s.In = population.CauseRegistered
		}
		if (s.Out == population.CauseDeath || s.Out == population.CauseDeparture) && repeats(s.ToSeq) {
			s.Out = population.CauseDuplicate
		}
	}
}

// clampPeriods delays the periods of p.Stays so that none precedes its own date or the person's birth.
func clampPeriods(p *population.Person) {
	var least population.Period
	for i := range p.Stays {
		s := &p.Stays[i]
		if s.In == population.CauseBirth || s.In == population.CauseRegistered {
			least = max(least, population.PeriodOf(p.Born))
		}
		s.FromPer = max(s.FromPer, least, population.PeriodOf(s.From))
		if least = s.FromPer; s.Out != population.CauseNone {
			s.ToPer = max(s.ToPer, least, population.PeriodOf(s.To))
			least = s.ToPer
		}
	}
}

// residence is a change of a person's residence code.
type residence struct {
	at      position
	visitor population.Code // the code if it is a visitor's, else 0
}

// residences returns the changes of residence in a person's live entries. A change from
// ResTemporary to ResLongTerm or ResVisitor only clarifies the length of the stay, so it
// applies from the start of the stay.
func residences(id population.ID, live []population.LiveEntry) []residence {
	var list []residence
	var code population.Code
	var per population.Period
	live = population.InFoldOrder(live)
	for i, l := range live {
		p := population.FoldPerson(id, live[:i+1])
		if p.Residence == code {
			continue
		}
		var visitor population.Code
		if p.IsVisitor() {
			visitor = p.Residence
		}
		clarifies := code == population.ResTemporary && l.Entry.Kind() == population.KindInformationChanged &&
			(p.Residence == population.ResLongTerm || p.Residence == population.ResVisitor)
		if code = p.Residence; clarifies {
			list[len(list)-1].visitor = visitor
			continue
		}
		per = max(per, population.EffectivePeriod(l.Entry))
		list = append(list, residence{position{per, l.Seq}, visitor})
	}
	return list
}

// withoutVisits returns history without the time in which the person was a visitor. A visitor who
// becomes a usual resident counts as a "missed" correction, and the reverse change as an "out of scope"
// correction.
func withoutVisits(history []transition, changes []residence) []transition {
	out := make([]transition, 0, len(history)+len(changes))
	var at location // location in the register, even for a visitor
	var visitor population.Code
	counted := func() location {
		if visitor != 0 {
			return location{}
		}
		return at
	}
	change := func() {
		c, from := changes[0], counted()
		changes, visitor = changes[1:], c.visitor
		if !at.present {
			return
		}
		s := transition{per: max(c.at.per, out[len(out)-1].per), seq: c.at.seq, cause: population.CauseMissed, from: from, to: counted(), visitor: visitor, inBook: true}
		if visitor != 0 {
			s.cause = population.CauseOut
		}
		out = append(out, s)
	}
	for _, s := range history {
		for len(changes) > 0 && !(position{s.per, s.seq}).before(changes[0].at) {
			change()
		}
		s.from, at = counted(), s.to
		s.to, s.visitor, s.inBook = counted(), visitor, at.present
		out = append(out, s)
	}
	for len(changes) > 0 {
		change()
	}
	return out
}

// stayLengthUnknown reports whether, at the end of a period, the person is a temporary resident
// whose length of stay is unknown.
func stayLengthUnknown(history []transition, per population.Period) bool {
	for _, s := range slices.Backward(history) {
		if s.per <= per {
			return s.inBook && s.visitor == population.ResTemporary
		}
	}
	return false
}
