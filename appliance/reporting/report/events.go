package report

import (
	"math"
	"math/bits"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
)

// addEvent counts the person of an event in a row.
func (t *tally) addEvent(what term, e *facts.Event) {
	t.terms[what][e.Sex][groupOf(facts.Age(e.Born, t.span.to))]++
	if t.listed != nil {
		t.list(what, false, t.f.Persons[e.Person])
	}
}

// classifyEvent counts the person of an event in a row if yes is true, and as unclassified if why is not zero.
func (t *tally) classifyEvent(what term, e *facts.Event, yes bool, why gap) {
	if yes {
		t.addEvent(what, e)
	}
	if why != 0 {
		t.addUnclassified(what, e.Person, why)
	}
}

// countEvents counts the increases and decreases of the population, and the built-in terms for births and marriages.
func (t *tally) countEvents() {
	events := t.f.During(t.span.from, t.span.to)
	for e := range events.All() {
		if e.Kind > facts.Marriage {
			continue
		}
		in := t.in.at(e.Household, e.Area)
		switch {
		case e.Kind == facts.Moved && !e.Marks.Has(facts.Enters|facts.Leaves):
			// A move within the register counts only if it crosses the border of the report's territory.
			if in != t.in.at(e.FromHousehold, e.FromArea) {
				t.addEvent(balanceTerm(e.Kind, in), e)
			}
		case !in:
		case e.Kind == facts.Marriage:
			t.countMarriage(e)
		default:
			t.addEvent(balanceTerm(e.Kind, e.Marks.Has(facts.Enters)), e)
			if e.Kind == facts.Birth {
				t.countBirth(e)
			}
		}
	}
}

// countBirth counts one birth in the rows by sex, birth order and mother's age.
func (t *tally) countBirth(e *facts.Event) {
	noSex := gapIf(e.Sex == population.SexUnknown, gapSex)
	t.classifyEvent(termBirthsMale, e, e.Sex == population.Male, noSex)
	t.classifyEvent(termBirthsFemale, e, e.Sex == population.Female, noSex)
	order := t.f.Details[e.Detail].Order
	t.classifyEvent(termBirthsOrder2, e, order == 2, gapIf(order == 0, gapOrder))
	t.classifyEvent(termBirthsOrder3, e, order >= 3, gapIf(order == 0, gapOrder))
	young := under(20, e.MotherBorn, e.Born)
	t.classifyEvent(termBirthsMotherUnder20, e, young == population.Yes, gapIf(young == population.Maybe, gapMother))
}

// countMarriage counts one partner of a marriage. The couple is counted with the first partner.
func (t *tally) countMarriage(e *facts.Event) {
	d := &t.f.Details[e.Detail]
	t.addEvent(termMarried, e)
	yes, why := underMarriageAge(e.Sex, e.Born, e.Date)
	t.classifyEvent(termMarriedUnderAge, e, yes, why)
	t.classifyEvent(termMarriedKin, e, d.Kin, 0)

	examined := d.CoupleExamined()
	if t.version <= markedVersion {
		examined = d.Counselled
	}
	t.classifyEvent(termCouplesCounselled, e, examined && e.Marks.Has(facts.FirstPartner), 0)
}

// countEntries counts the events of the months in the formulas of s.
func (t *tally) countEntries(s *sieve) {
	m, events := newMatcher(s, t.f, t.shared.details[s]), t.f.During(t.span.from, t.span.to)
	t.shared.details[s] = m.details
	for e := range events.All() {
		open := m.candidates(e)
		if open == 0 {
			continue
		}
		var gaps gapMasks
		if !t.in.at(e.Household, e.Area) {
			if t.subset && open&m.once != 0 { // only the subset of a person's first event counts her, so that subsets add up
				m.match(e, open&m.once, &gaps)
			}
			continue
		}
		yes, maybe := m.match(e, open, &gaps)
		for rest := yes | maybe; rest != 0; rest &= rest - 1 {
			n := bits.TrailingZeros64(rest)
			t.classifyEvent(s.formulas[n].what, e, yes&(1<<n) != 0, gaps.of(n))
		}
	}
}

// A matcher finds the formulas of a sieve that count an event. It must get the events in order.
type matcher struct {
	*sieve
	f       *facts.Facts
	details []detailMask      // by index
	counted map[uint32]uint64 // by person: the formulas with the condition "once" that have counted the person
}

// A detailMask holds the formulas whose conditions on the entry a facts.Detail meets.
type detailMask struct {
	known    bool
	formulas uint64
}

// newMatcher returns a matcher for s. details, if not nil, are those of an earlier one for the same tables.
func newMatcher(s *sieve, f *facts.Facts, details []detailMask) *matcher {
	if details == nil {
		details = make([]detailMask, len(f.Details))
	}
	return &matcher{s, f, details, make(map[uint32]uint64)}
}

// candidates returns the formulas whose conditions on the entry e meets.
func (m *matcher) candidates(e *facts.Event) uint64 {
	if !e.Marks.Has(facts.OfEntry) {
		return 0
	}
	c := &m.details[e.Detail]
	if !c.known {
		c.known = true
		for n := range m.formulas {
			if m.formulas[n].countsEntry(&m.f.Details[e.Detail]) {
				c.formulas |= 1 << n
			}
		}
	}
	return c.formulas
}

// match returns which of the formulas in open count the person of e, and which may.
func (m *matcher) match(e *facts.Event, open uint64, gaps *gapMasks) (yes, maybe uint64) {
	// A check for the elderly counts from the year of the 60th birthday. Adding the age to the rows'
	// formulas would orphan the CarriedTotals, which are keyed by formula.
	if m.f.Details[e.Detail].What == facts.CheckElderly && e.Born.Year != 0 && e.Date.Year != 0 && int(e.Date.Year)-int(e.Born.Year) < elderlyAge {
		return 0, 0
	}
	yes, maybe = m.test(open, &e.Traits, e.Sex, ageIndex(e.Born, e.Period), e.Period, unrecorded{}, gaps)
	if yes&m.once != 0 {
		before := m.counted[e.Person]
		m.counted[e.Person] = before | yes&m.once
		yes &^= before
	}
	return yes, maybe
}

// countsEntry reports whether an entry meets the conditions of f that are not about the person. Of the
// steps of a screening, only the first at which the screening meets them counts, so months add up to the year.
func (f *formula) countsEntry(d *facts.Detail) bool {
	if f.kind != d.Entry {
		return false
	}
	screening, before, after := false, d.Continued, true
	for _, c := range f.conds {
		if c.ofScreening {
			screening, before, after = true, before && c.metBy(&d.Before), after && c.metBy(&d.After)
		} else if !c.ofPerson && !c.contains(int(d.Code(c.word))) {
			return false
		}
	}
	if screening && d.What != facts.CheckElderly {
		return after && !before
	}
	return after && !d.Repeated
}

// metBy reports whether a screening meets c, which is one of the entryConditions.
func (c cond) metBy(s *facts.Screening) bool {
	for _, r := range c.numbers {
		for n := r.from; n <= min(r.to, math.MaxUint8); n++ {
			if !s.Tested(population.Code(n)) {
				return false
			}
		}
	}
	return c.word != "follow_up" || s.FollowUp
}
