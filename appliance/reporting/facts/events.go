package facts

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/register/entail"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/screening"
)

// events appends the events of r. Transitions belong to the record itself, and entries to the record that
// remains after all merges.
func (d *deriver) events(r *record) {
	// Transitions come first. A birth is both a transition and an entry, and entry must find it to count it once.
	first := len(d.newEvents)
	for _, t := range r.history {
		d.transition(r, t)
	}
	transitions := len(d.newEvents)

	// Add the entries of r and of the duplicates that were merged into it.
	for _, id := range timeline.MergedIDs(d.v, r.ID) {
		if timeline.CanonicalID(d.v, id) != r.ID {
			continue
		}
		of := r
		if id != r.ID {
			of = d.record(id)
		}
		for _, l := range of.live {
			d.entry(r, of, l, d.newEvents[first:transitions])
		}
		for _, t := range []population.EntityType{population.TypeHealth, population.TypeChildren} {
			for _, l := range d.v.LiveEntries(population.Ref{Type: t, ID: id}) {
				if !timeline.Derives(l.Entry.Kind()) {
					d.entry(r, of, l, nil)
				}
			}
		}
	}

	// The kinds that were skipped above come from the timeline, which derives them from all of the person's entries.
	if timeline.CanonicalID(d.v, r.ID) == r.ID {
		for _, l := range d.timelines.Events(r.ID) {
			d.entry(r, r, l, nil)
		}
	}
}

// event returns an event of r without its kind and details.
func (d *deriver) event(r *record, per population.Period, seq uint64, at Location) Event {
	e := Event{
		Person: d.persons.number(r.ID), Household: d.households.number(at.Household), Area: uint16(d.areas.number(at.Area)),
		Seq: uint32(seq), Period: per, Traits: d.traitsIn(per),
	}
	e.Flags |= d.home(at.Household).flagsOf(r.ID, per)
	return e
}

// transition appends the event of r for t, if t has a kind.
func (d *deriver) transition(r *record, t Transition) {
	kind := t.Kind()
	if kind == 0 {
		return
	}
	e := d.event(r, t.Period, t.Seq, cmp.Or(t.To, t.From))
	e.Kind = kind
	e.Marks = when(!t.From.Present, Enters) | when(!t.To.Present, Leaves)
	if e.Marks == 0 { // present before and after
		e.FromHousehold, e.FromArea = d.households.number(t.From.Household), uint16(d.areas.number(t.From.Area))
	}
	var detail Detail
	if entry, _ := d.v.Entry(t.Seq); entry != nil {
		e.Date = entry.When()
		detail = d.detailOf(entry)
	}
	if kind == Birth || kind == Arrival || kind == Death || kind == Departure {
		e.Marks |= when(coverage.IsBacklog(d.v, d.rows.Opening, cmp.Or(t.To, t.From).Household, e.Date), Backlog)
	}
	if kind == Birth {
		e.Date = r.Born
		detail.Newborn = screening.Newborn(d.timelines, timeline.CanonicalID(d.v, r.ID))
	}
	if e.Marks.Has(Enters) {
		d.addMother(r, &e, &detail)
	}
	e.Detail = d.details.number(detail)
	d.newEvents = append(d.newEvents, e)
}

// addMother adds what is known of the mother to an event by which child enters the population.
func (d *deriver) addMother(child *record, e *Event, detail *Detail) {
	id := cmp.Or(child.Mother, kin.Mother(d.v, child.Person).Other)
	if id == 0 {
		return
	}
	mother := d.v.Person(id)
	if mother == nil {
		return
	}
	e.Mother, e.MotherBorn = d.persons.number(timeline.CanonicalID(d.v, id)), mother.Born
	if e.Kind == Birth {
		then := cmp.Or(d.v.PersonInPeriod(id, e.Period), mother)
		detail.MotherEthnicity, detail.MotherEducation = then.Ethnicity, then.Education
		detail.Prenatal = screening.Prenatal(d.timelines, timeline.CanonicalID(d.v, id), child.Born)
	}
}

// entry appends the event of r for an entry about subject, which is r or a duplicate of r. If one of
// the transitions is that event already, it marks the transition instead.
func (d *deriver) entry(r, subject *record, l population.LiveEntry, transitions []Event) {
	per := population.EffectivePeriod(l.Entry)
	at := subject.history.Locate(l)
	if per == 0 || !at.Present {
		return
	}
	// An entry dated before the opening only describes the opening state.
	if d.rows.Opening.IsAfter(l.Entry.When()) && d.rows.Opening.IsAfter(d.v.StatedDate(l.Seq)) {
		return
	}
	if e, ok := l.Entry.(population.HeadChanged); ok && e.Head != subject.ID {
		return // the event is the new head's
	}
	if timeline.CountedBeforeArrival(d.v, l.Entry, subject.ID) {
		return
	}
	e := d.event(r, per, l.Seq, at)
	detail := d.detailOf(l.Entry)
	e.Kind = cmp.Or(eventKinds[l.Entry.Kind()], Other)
	e.Marks = OfEntry
	e.Date = l.Entry.When()
	// A repeated check remains an event, because it may add results to its screening.
	if e.Kind != Check && timeline.IsRepeatedEvent(d.v, l, subject.ID) {
		return
	}
	switch entry := l.Entry.(type) {
	case population.Marriage:
		first, _ := d.v.OriginalEntry(l.Seq).(population.Marriage) // a correction may have replaced the note
		secondHalf := entry.B == 0 && entry.A == first.A && entail.IsSecondHalf(first)
		e.Marks |= d.marriageMark(subject, l)
		if !secondHalf && !d.completesWedding(subject, entry) {
			e.Marks |= d.partnerMark(l, entry.A, subject.ID)
		}
		detail.Premarital = screening.Premarital(d.timelines, r.ID, entry.Date)
		detail.BothExamined = d.bothExamined(subject, l)
	case population.Divorce:
		e.Marks |= d.partnerMark(l, entry.A, subject.ID)
	case population.HealthChecked:
		d.screen(&detail, l.Seq, entry)
		if detail.Repeated {
			e.Kind = Other
		}
	}
	if e.Kind == Marriage || e.Kind == Divorce {
		e.Marks |= when(coverage.IsBacklog(d.v, d.rows.Opening, r.Stays[0].Household, e.Date), Backlog)
	}
	for i := range transitions {
		t := &transitions[i]
		samePlace := t.Household == e.Household && t.Area == e.Area
		if t.Seq == e.Seq && t.Period == per && samePlace && !t.Marks.Has(OfEntry) {
			t.Marks |= OfEntry
			return
		}
	}
	e.Detail = d.details.number(detail)
	d.newEvents = append(d.newEvents, e)
}

// partnerMark returns FirstPartner if id is the first counted partner in the marriage or divorce l. The entry names a first.
func (d *deriver) partnerMark(l population.LiveEntry, a, id population.ID) Marks {
	if a == id {
		return FirstPartner
	}
	other := d.record(a)
	return when(other == nil || !other.history.Locate(l).Present || timeline.CountedBeforeArrival(d.v, l.Entry, a), FirstPartner)
}

// completesWedding reports whether r's wedding e is dated on her arrival, and another entry records it for a spouse who
// lived there before. The two entries are one couple's. If only e has the counseling, it counts, or that would be lost.
func (d *deriver) completesWedding(r *record, e population.Marriage) bool {
	arrives := func(s population.Stay) bool { return s.In == population.CauseArrival && s.From == e.Date }
	i := slices.IndexFunc(r.Stays, arrives)
	if e.B != 0 || i < 0 {
		return false
	}
	home := r.Stays[i].Household
	spouse, spouseWedding := timeline.WeddingByName(d.v, home, r.Name, e.Date)
	if spouse == nil || e.Counselled && !spouseWedding.Counselled {
		return false
	}
	atHome := func(s population.Stay) bool { return s.Household == home }
	return !slices.ContainsFunc(spouse.Stays, arrives) && slices.ContainsFunc(spouse.Stays, atHome)
}

// marriageMark returns FirstMarriage or Remarriage for the marriage l of r, or 0 if the register does not tell.
func (d *deriver) marriageMark(r *record, l population.LiveEntry) Marks {
	entries := population.InFoldOrder(r.live)
	entries = entries[:slices.IndexFunc(entries, func(o population.LiveEntry) bool { return o.Seq == l.Seq })]
	before := population.FoldPerson(r.ID, entries)
	if !before.Exists() {
		return 0
	}
	const adult = 18 // imported lists leave the marital status of children blank
	switch status := d.v.MaritalStatusIn(&before, population.EffectivePeriod(l.Entry)); {
	case status > population.Married || slices.ContainsFunc(entries, func(o population.LiveEntry) bool { return o.Entry.Kind() == population.KindMarriage }):
		return Remarriage
	case status == 0:
		_, age := r.Born.AgeOn(before.Stays[0].From)
		return when(age < adult, FirstMarriage)
	default:
		return when(status == population.NeverMarried, FirstMarriage)
	}
}

// eventKinds gives the kind of the event for an entry that is not a transition. Those that it omits are Other.
var eventKinds = map[population.Kind]Kind{
	population.KindMarriage:             Marriage,
	population.KindDivorce:              Divorce,
	population.KindContraceptionStarted: MethodStarted,
	population.KindContraceptionStopped: MethodStopped,
	population.KindPregnancyNoticed:     Pregnancy,
	population.KindPregnancyEnded:       PregnancyEnded,
	population.KindHealthChecked:        Check,
}

// detailOf returns the codes of an entry as formulas see them.
func (d *deriver) detailOf(entry population.Entry) Detail {
	if d.part.Within(entry) {
		return Detail{Entry: population.KindMoveInside}
	}
	return codesOf(entry)
}

// codesOf returns the codes of an entry.
func codesOf(entry population.Entry) Detail {
	d := Detail{Entry: entry.Kind()}
	member := func(relation population.Code, f population.Facts) {
		d.Member = [...]population.Code{relation, f.Ethnicity, f.Education, f.Marital, f.Residence}
	}
	// The group Book is left to the cases below: visiting a whole household for each of its members is slow.
	if g := population.GroupOf(entry); g == population.Event || g == population.Health {
		for _, c := range population.CodeFields(entry) {
			if field := d.code(c.Path); field != nil {
				*field = c.Code
			}
		}
	}
	switch e := entry.(type) {
	case population.PersonRegistered:
		member(e.Member.Relation, e.Member.Facts)
	case population.InformationChanged:
		member(e.Relation, e.To)
	case population.ScopeCorrection:
		member(e.Member.Relation, e.Member.Facts)
	case population.Birth:
		d.Order, d.Weight = e.Order, [2]uint8{uint8(e.Weight >> 8), uint8(e.Weight)}
	case population.Marriage:
		d.Kin, d.Counselled = e.Kin, e.Counselled
	case population.PregnancyNoticed:
		d.Order = e.Order
	case population.PregnancyEnded:
		d.Order = e.Order
	}
	return d
}
