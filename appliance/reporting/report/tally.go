package report

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// The age groups are 0–4, 5–9 … 80 and over, followed by unknown ages.
const (
	ageGroups  = 18
	ageOpen    = 16 // 80 and over
	ageUnknown = 17
)

// ageGroup returns the age group on day of a person born on born. A partial date counts as its
// first day. It returns ageUnknown if the person was not yet born.
func ageGroup(born, day population.Date) uint8 {
	if born.Year == 0 {
		return ageUnknown
	}
	age, _ := born.First().AgeOn(day)
	switch {
	case age < 0:
		return ageUnknown
	case age >= 80:
		return ageOpen
	}
	return uint8(age / 5)
}

// cells holds counts by population.Sex and age group.
type cells [3][ageGroups]int

type tally struct {
	terms           []cells
	formulas        []formula
	values          map[term]int                    // values that are not counts of persons
	later           map[population.ID]bool          // persons with entries after the span; nil if not needed
	once            map[term]map[population.ID]bool // persons already counted in rows with the "once" condition
	signed          map[population.ID]personState   // states in the previous signed report that may differ now; see atStart
	legacy          bool                            // that report was signed before countingVersion 2
	unclassified    map[term]unclassifiedCount      // persons who could not be classified
	figureStatus    map[term]*figureStatus          // which manual figures were entered
	health          healthGaps
	timelines       *timeline.Reader
	ageing          cells // net change of each age group by aging
	homes           map[population.ID]bool
	families        int
	areas           map[population.ID]*areaCount
	onCounted       func(term, population.ID)       // called for each person counted; may be nil
	onUnclassified  func(term, population.ID)       // called for each unclassified person; may be nil
	representatives map[population.ID]population.ID // the person who represents each household, if onCounted is set
}

func newTally(l Layout) *tally {
	list, _ := l.formulas() // validated by ParseLayout
	list = append(list, formula{what: termDivorced, source: ofEntries, kind: population.KindDivorce})
	return &tally{
		terms: make([]cells, int(termsDefined)+len(l.Rows)), formulas: list,
		values: make(map[term]int), once: make(map[term]map[population.ID]bool),
		unclassified: make(map[term]unclassifiedCount), figureStatus: make(map[term]*figureStatus),
	}
}

func (t *tally) value(what term) int { return t.terms[what].sum().Total + t.values[what] }

// areaCount is the final population of one area.
type areaCount struct {
	sexes      [3]int
	households int
}

func (t *tally) count(what term, p *population.Person, group uint8) {
	t.terms[what][sexIndex(p.Sex)][group]++
	if t.onCounted != nil {
		t.onCounted(what, p.ID)
	}
}

// unclassifiedCount counts the persons who may or may not belong in a row.
type unclassifiedCount struct {
	persons int
	why     gap
}

// classify counts p in a row if yes is true, and as unclassified if why is not zero.
func (t *tally) classify(what term, p *population.Person, group uint8, yes bool, why gap) {
	if yes {
		t.count(what, p, group)
	}
	if why == 0 {
		return
	}
	t.unclassified[what] = unclassifiedCount{t.unclassified[what].persons + 1, t.unclassified[what].why | why}
	if t.onUnclassified != nil {
		t.onUnclassified(what, p.ID)
	}
}

func sexIndex(s population.Sex) int {
	if s > population.Female {
		return int(population.SexUnknown)
	}
	return int(s)
}

// span is the range of months of a report.
type span struct {
	from, to population.Period
	startDay population.Date // the day before the span
	endDay   population.Date // the last day of the span
}

func newSpan(from, to population.Period) span {
	return span{from, to, from.Prev().Last(), to.Last()}
}

func (s span) contains(p population.Period) bool { return s.from <= p && p <= s.to }

// scanRegister computes a report's counts in t. It visits every person once, then the entries of the months s.
func scanRegister(v *register.View, sc Scope, e areaFilter, s span, t *tally) error {
	homes, err := readHouseholds(v)
	if err == nil {
		err = t.findLater(v, s)
	}
	if err == nil && sc.Whole() && e.subset.Contains == nil {
		t.signed, t.legacy, err = signedBefore(v, s)
	}
	if err != nil {
		return err
	}
	e.subset.reassign(homes)
	histories, err := newHistoryReader(v, homes, s.from)
	if err != nil {
		return err
	}
	t.timelines = timeline.NewReader(v)
	t.homes = make(map[population.ID]bool)
	t.areas = make(map[population.ID]*areaCount)
	var history []transition
	var stop error
	err = v.PersonSummaries(func(p *population.Person) bool {
		if _, changed := t.signed[p.ID]; t.legacy && !changed {
			t.signed[p.ID] = stateAt(p, transitionsOf(history, p, nil), s.from.Prev())
		}
		history = histories.history(history, p)
		stop = t.person(v, e, s, p, history, homes)
		return stop == nil
	})
	if err == nil {
		err = stop
	}
	if err != nil {
		return err
	}
	for id := range t.signed { // persons no longer in the register
		t.atStart(id, personState{}, s)
	}
	t.values[termHouseholds], t.values[termFamilies] = len(t.homes), t.families
	for id, who := range t.representatives {
		t.onCounted(termHouseholds, who)
		if homes[id].family {
			t.onCounted(termFamilies, who)
		}
	}
	t.figures(v, sc, s, e.subset.Contains == nil || e.subset.Main)
	return t.countEntries(v, e, s, histories)
}

// person adds one person to the starting and final population, the increases and decreases, and the age groups.
func (t *tally) person(v *register.View, e areaFilter, s span, p *population.Person, history []transition, homes map[population.ID]householdInfo) error {
	endGroup := ageGroup(p.Born, s.endDay)
	t.atStart(p.ID, personState{e.contains(locationAtEnd(history, s.from.Prev())), p.Sex, p.Born}, s)
	for _, st := range history {
		if !s.contains(st.per) {
			continue
		}
		in, out := e.contains(st.to), e.contains(st.from)
		switch {
		case in == out:
			continue
		case in:
			t.count(termIn(st.cause), p, endGroup)
			if st.cause == population.CauseBirth {
				if err := t.birth(v, p, st.seq, endGroup); err != nil {
					return err
				}
			}
		default:
			t.count(termOutOf(st.cause), p, endGroup)
		}
	}
	if at := locationAtEnd(history, s.to); e.contains(at) {
		t.count(termEnd, p, endGroup)
		t.stock(p, at, s, homes)
		t.stockRows(v, p, s, endGroup)
	} else if stayLengthUnknown(history, s.to) && e.contains(locationAtEnd(transitionsOf(nil, p, homes), s.to)) {
		t.classify(termEnd, p, endGroup, false, gapResidence)
	}
	return nil
}

// birth counts one birth in the rows by sex, birth order and mother's age.
func (t *tally) birth(v *register.View, child *population.Person, seq uint64, group uint8) error {
	switch child.Sex {
	case population.Male:
		t.count(termBirthsMale, child, group)
	case population.Female:
		t.count(termBirthsFemale, child, group)
	default:
		t.classify(termBirthsMale, child, group, false, gapSex)
		t.classify(termBirthsFemale, child, group, false, gapSex)
	}
	e, _ := v.Entry(seq)
	b, ok := e.(population.Birth)
	if !ok {
		return v.Err()
	}
	switch {
	case b.Order == 0:
		t.classify(termBirthsOrder2, child, group, false, gapOrder)
		t.classify(termBirthsOrder3, child, group, false, gapOrder)
	case b.Order == 2:
		t.count(termBirthsOrder2, child, group)
	case b.Order >= 3:
		t.count(termBirthsOrder3, child, group)
	}
	switch under(20, motherBorn(v, child.ID), child.Born) {
	case population.Yes:
		t.count(termBirthsMotherUnder20, child, group)
	case population.Maybe:
		t.classify(termBirthsMotherUnder20, child, group, false, gapMother)
	}
	return v.Err()
}

func motherBorn(v *register.View, id population.ID) population.Date {
	if child := v.Person(id); child != nil {
		if mother := v.Person(v.WithKin(child).Mother); mother != nil {
			return mother.Born
		}
	}
	return population.Date{}
}

// stock counts a person in the final population of an area and household.
func (t *tally) stock(p *population.Person, at location, s span, homes map[population.ID]householdInfo) {
	a := t.areas[at.area]
	if a == nil {
		a = &areaCount{}
		t.areas[at.area] = a
	}
	a.sexes[sexIndex(p.Sex)]++
	id := householdAt(p, s.to)
	if t.representatives != nil && id != 0 && (!t.homes[id] || homes[id].head == p.ID) {
		t.representatives[id] = p.ID
	}
	if id == 0 || t.homes[id] {
		return
	}
	t.homes[id] = true
	a.households++
	if homes[id].family {
		t.families++
	}
}

func householdAt(p *population.Person, per population.Period) population.ID {
	for i := len(p.Stays) - 1; i >= 0; i-- {
		if s := p.Stays[i]; s.FromPer <= per {
			if s.Out == population.CauseNone || s.ToPer > per {
				return s.Household
			}
			return 0
		}
	}
	return 0
}
