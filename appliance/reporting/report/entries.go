package report

import (
	"cmp"
	"errors"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// The minimum ages for marriage (Luật Hôn nhân và Gia đình 2014, Điều 8).
const (
	marriageAgeMale   = 20
	marriageAgeFemale = 18
)

// forEachEvent calls fn for each entry of the given kinds that counts in m. An entry counts no
// earlier than its date. Entries dated before the register opened are skipped, because they
// only describe the opening state.
func forEachEvent(v *register.View, m Months, fn func(population.LiveEntry) bool, kinds ...population.Kind) error {
	o := v.Opening()
	for per := m.From; per <= m.To; per++ {
		visit := func(early bool) func(population.LiveEntry) bool {
			return func(l population.LiveEntry) bool {
				if l.Entry.Counted() < per != early || population.EffectivePeriod(l.Entry) != per || o.IsAfter(l.Entry.When()) {
					return true
				}
				return fn(l) && v.Err() == nil
			}
		}
		if err := errors.Join(v.EntriesOfPeriod(per, visit(false), kinds...), v.EntriesOfMonth(per, visit(true), kinds...)); err != nil {
			return err
		}
	}
	return v.Err()
}

// countEntries fills the report rows that count entries, such as marriages, in the months s. Each
// person counts in his or her own area, and a couple in that of its first counted partner.
func (t *tally) countEntries(v *register.View, e areaFilter, s span, histories *historyReader) error {
	kinds := []population.Kind{population.KindMarriage}
	for _, f := range t.formulas {
		if f.source == ofEntries {
			kinds = append(kinds, f.kind)
		}
	}
	count := func(l population.LiveEntry) bool {
		codes, first := population.CodeFields(l.Entry), true
		for _, id := range population.Subjects(l.Entry) {
			p, at := histories.subjectOf(l, id)
			if !at.present {
				continue
			}
			if repeated(v, l, id) {
				first = false
				continue
			}
			if m, ok := l.Entry.(population.Marriage); ok {
				if e.contains(at) {
					t.marriage(m, s, p, first)
				}
				first = false
			}
			for _, f := range t.formulas {
				if e.contains(at) && f.source == ofEntries && f.kind == l.Entry.Kind() && matchesCodes(codes, f.conds) {
					yes, why := t.meets(v, f, l, p)
					t.classify(f.what, p, ageGroup(p.Born, s.endDay), yes, why)
				}
			}
		}
		return true
	}
	if slices.ContainsFunc(kinds, isDerived) {
		if err := t.timelines.EachEvent(s.from, s.to, count); err != nil {
			return err
		}
	}
	return cmp.Or(forEachEvent(v, Months{s.from, s.to}, count, slices.DeleteFunc(kinds, isDerived)...), t.timelines.Err())
}

// isDerived reports whether events of kind k come from package timeline instead of directly
// from entries.
func isDerived(k population.Kind) bool {
	return k == population.KindContraceptionStarted || k == population.KindContraceptionStopped || k == population.KindPregnancyNoticed
}

// repeated reports whether an event was already counted for a merged duplicate of the person. It
// ignores health checks, which completesScreening handles.
func repeated(v *register.View, l population.LiveEntry, id population.ID) bool {
	k := l.Entry.Kind()
	return !isDerived(k) && k != population.KindHealthChecked && timeline.IsRepeatedEvent(v, l, id)
}

// subjectOf returns person id, or the person it was merged into, and the area in which entry l counts.
func (r *historyReader) subjectOf(l population.LiveEntry, id population.ID) (*population.Person, location) {
	p := r.v.Person(id)
	if p == nil {
		return nil, location{}
	}
	at := locate(r.history(nil, p), position{population.EffectivePeriod(l.Entry), l.Seq})
	if p.Same != 0 {
		p = cmp.Or(r.v.Person(timeline.CanonicalID(r.v, id)), p)
	}
	return p, at
}

// marriage counts one partner of a marriage. The couple is counted with the first partner.
func (t *tally) marriage(m population.Marriage, s span, p *population.Person, first bool) {
	group := ageGroup(p.Born, s.endDay)
	t.count(termMarried, p, group)
	yes, why := underMarriageAge(p, m.Date)
	t.classify(termMarriedUnderAge, p, group, yes, why)
	if m.Kin {
		t.count(termMarriedKin, p, group)
	}
	if m.Counselled && first {
		t.count(termCouplesCounselled, p, group)
	}
}

func underMarriageAge(p *population.Person, day population.Date) (bool, gap) {
	male, female := under(marriageAgeMale, p.Born, day), under(marriageAgeFemale, p.Born, day)
	answer := female
	switch {
	case p.Sex == population.Male:
		answer = male
	case p.Sex != population.Female && male != female:
		return false, gapSex
	}
	if answer == population.Maybe {
		return false, gapBorn
	}
	return answer == population.Yes, 0
}

// under reports whether a person born on born is younger than age on day.
func under(age int, born, day population.Date) population.TriState {
	switch least, most := born.AgeOn(day); {
	case born.IsZero() || day.IsZero():
		return population.Maybe
	case most < age:
		return population.Yes
	case least >= age:
		return population.No
	}
	return population.Maybe
}
