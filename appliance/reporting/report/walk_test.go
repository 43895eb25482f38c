package report

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/reporting/facts"
)

// The files walk*_test.go count a report by walking the register, person by person and entry by entry.
// They are the oracle for the counts that come from the facts.

// Walk is like ComputeSubset.
func Walk(v *register.View, o Options, layout Layout, p Subset) (*Report, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	o.Scope = o.Scope.Resolve(v, o.To.Last())
	e := newWalkFilter(v, o.Scope, o.To)
	e.subset = p
	t := newWalker(layout)
	if err := scanRegister(v, o.Scope, e, newSpan(o.From, o.To), t); err != nil {
		return nil, err
	}
	t.f = &facts.Facts{Opening: v.Opening()}
	return t.report(v, o, layout, p), v.Err()
}

// WalkPeople returns what People returns for each row and balance term.
func WalkPeople(v *register.View, o Options, layout Layout) (map[string][]population.ID, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	counted, unclassified := make(map[term][]population.ID), make(map[term][]population.ID)
	t := newWalker(layout)
	t.onCounted = func(what term, id population.ID) { counted[what] = append(counted[what], id) }
	t.onUnclassified = func(what term, id population.ID) { unclassified[what] = append(unclassified[what], id) }
	t.representatives = make(map[population.ID]population.ID)
	err := scanRegister(v, o.Scope, newWalkFilter(v, o.Scope, o.To), newSpan(o.From, o.To), t)
	lists := make(map[string][]population.ID)
	for what := range balanceTerms {
		lists["balance."+what.info().name] = counted[what]
	}
	for i, r := range layout.Rows {
		if !r.Heading {
			lists[r.Code], lists[UnclassifiedPrefix+r.Code] = counted[layout.termOf(i)], unclassified[layout.termOf(i)]
		}
	}
	for _, ids := range lists {
		slices.Sort(ids)
	}
	return lists, err
}

type walker struct {
	*tally
	later           map[population.ID]bool          // persons with entries after the span; nil if not needed
	once            map[term]map[population.ID]bool // persons already counted in rows with the "once" condition
	signed          map[population.ID]personState   // states in the previous signed report that may differ now; see atStart
	legacy          bool                            // that report was signed before countingVersion 2
	health          walkGaps
	timelines       *timeline.Reader
	homes           map[population.ID]bool
	families        int
	onCounted       func(term, population.ID)       // called for each person counted; may be nil
	onUnclassified  func(term, population.ID)       // called for each unclassified person; may be nil
	representatives map[population.ID]population.ID // the person who represents each household, if onCounted is set
}

func newWalker(l Layout) *walker {
	return &walker{tally: newTally(l), once: make(map[term]map[population.ID]bool)}
}

func (t *walker) count(what term, p *population.Person, group uint8) {
	t.terms[what][sexIndex(p.Sex)][group]++
	if t.onCounted != nil {
		t.onCounted(what, p.ID)
	}
}

// classify counts p in a row if yes is true, and as unclassified if why is not zero.
func (t *walker) classify(what term, p *population.Person, group uint8, yes bool, why gap) {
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

// headIn returns the head of a household at the end of a period.
func headIn(v *register.View, id population.ID, per population.Period) population.ID {
	live := v.LiveEntries(population.Ref{Type: population.TypeHousehold, ID: id})
	return population.FoldHousehold(id, slices.DeleteFunc(live, func(l population.LiveEntry) bool { return population.EffectivePeriod(l.Entry) > per })).Head
}

func (s span) contains(p population.Period) bool { return s.from <= p && p <= s.to }

// scanRegister computes a report's counts in t. It visits every person once, then the entries of the months s.
func scanRegister(v *register.View, sc Scope, e walkFilter, s span, t *walker) error {
	t.places = &facts.Places{Territory: v.Territory(), Areas: v.Areas()}
	homes, err := readHouseholds(v)
	if err == nil {
		err = t.findLater(v, s)
	}
	if err == nil && sc.Whole() && e.subset.Contains == nil {
		t.signed, t.legacy, err = walkSignedBefore(v, s)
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
func (t *walker) person(v *register.View, e walkFilter, s span, p *population.Person, history []transition, homes map[population.ID]householdInfo) error {
	endGroup := ageGroup(p.Born, s.endDay)
	t.atStart(p.ID, personState{e.contains(locationAtEnd(history, s.from.Prev())), p.Sex, p.Born}, s)
	for _, st := range history {
		if !s.contains(st.per) {
			continue
		}
		visitorsBirth := st.cause == population.CauseBirth && st.visitor != 0 && t.version > markedVersion
		if visitorsBirth && stayLengthUnknown(history, st.per) && e.contains(locationAtEnd(transitionsOf(nil, p, homes), st.per)) {
			t.classify(termBirths, p, endGroup, false, gapResidence)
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
		t.stock(v, p, at, s, homes)
		t.stockRows(v, p, s, endGroup)
	} else if stayLengthUnknown(history, s.to) && e.contains(locationAtEnd(transitionsOf(nil, p, homes), s.to)) {
		t.classify(termEnd, p, endGroup, false, gapResidence)
	}
	return nil
}

// birth counts one birth in the rows by sex, birth order and mother's age.
func (t *walker) birth(v *register.View, child *population.Person, seq uint64, group uint8) error {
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
func (t *walker) stock(v *register.View, p *population.Person, at location, s span, homes map[population.ID]householdInfo) {
	a := t.areas[at.area]
	if a == nil {
		a = &areaCount{}
		t.areas[at.area] = a
	}
	a.sexes[sexIndex(p.Sex)]++
	id := householdAt(p, s.to)
	if t.representatives != nil && id != 0 && (!t.homes[id] || headIn(v, id, s.to) == p.ID) {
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

// walkFilter is a Scope or Subset resolved to a set of areas.
type walkFilter struct {
	whole  bool
	subset Subset
	areas  map[population.ID]bool
}

func (e walkFilter) contains(w location) bool {
	if e.subset.Contains != nil {
		return w.present && (w.area == splitArea) != e.subset.Main
	}
	return w.present && (e.whole || e.areas[w.area])
}

// splitArea is a pseudo-area for the households that lie outside the register's main commune.
const splitArea = ^population.ID(0)

// reassign moves the households outside the register's main commune to the pseudo-area splitArea.
func (p Subset) reassign(homes map[population.ID]householdInfo) {
	if p.Contains == nil {
		return
	}
	for id, h := range homes {
		homes[id] = h.mapAreas(func(area population.ID) population.ID {
			if p.Contains(id, area) != p.Main {
				return splitArea
			}
			return area
		})
	}
}

// mapAreas returns h with f applied to each area that the household has been in.
func (h householdInfo) mapAreas(f func(population.ID) population.ID) householdInfo {
	h.area, h.moves = f(h.area), slices.Clone(h.moves)
	for i := range h.moves {
		h.moves[i].Area = f(h.moves[i].Area)
	}
	return h
}

func newWalkFilter(v *register.View, s Scope, end population.Period) walkFilter {
	e := walkFilter{whole: s.Whole(), areas: make(map[population.ID]bool)}
	for _, a := range s.Areas(v, end.Last()) {
		e.areas[a.ID] = true
	}
	return e
}

func readHouseholds(v *register.View) (map[population.ID]householdInfo, error) {
	homes := make(map[population.ID]householdInfo)
	err := v.Households(func(h *population.Household) bool {
		homes[h.ID] = newHouseholdInfo(h)
		return true
	})
	return homes, err
}

// walkSignedBefore returns the persons changed since the previous report was signed, each as that report
// counted them. legacy reports whether it used the old counting rules, under which unchanged persons
// may differ too.
func walkSignedBefore(v *register.View, s span) (was map[population.ID]personState, legacy bool, err error) {
	m := Months{s.from, s.to}.Step(-1)
	k := SignedReport(v, m.Form(), m)
	if k == nil {
		return nil, false, v.Err()
	}
	was = make(map[population.ID]personState)
	var stop error
	err = v.ChangesSince(k.AsOf, func(c register.Change) bool {
		for _, r := range c.Refs {
			if _, seen := was[r.ID]; r.Type != population.TypePerson || seen {
				continue
			}
			var p *population.Person
			if p, stop = v.PersonAsOf(r.ID, population.Date{}, k.AsOf); stop != nil {
				return false
			}
			was[r.ID] = stateAt(p, walkAsSigned(v, k, p), m.To)
		}
		return true
	})
	if err == nil {
		err = stop
	}
	return was, isLegacy(k), err
}

// walkAsSigned returns a person's history as the signed report k counted it. p is the
// person's state at signing, or nil.
func walkAsSigned(v *register.View, k *population.StoredReport, p *population.Person) []transition {
	switch {
	case p == nil:
		return nil
	case isLegacy(k):
		return transitionsOf(nil, p, nil)
	}
	return (&historyReader{v: v, known: k.AsOf}).history(nil, p)
}

// stateAt returns a person's state at the end of a month. p may be nil.
func stateAt(p *population.Person, history []transition, per population.Period) personState {
	if p == nil {
		return personState{}
	}
	return personState{locationAtEnd(history, per).present, p.Sex, p.Born}
}

// atStart counts a person in the starting population as the previous signed report did. Any difference
// from the current register is counted as a correction.
func (t *walker) atStart(id population.ID, now personState, s span) {
	was, changed := t.signed[id]
	delete(t.signed, id)
	if !changed || sameStart(was, now, s) {
		was = now
	}
	p := population.Person{ID: id}
	group := func(c personState) uint8 {
		p.Sex, p.Born = c.sex, c.born
		return ageGroup(c.born, s.endDay)
	}
	if was.present {
		end, start := group(was), ageGroup(was.born, s.startDay)
		t.count(termStart, &p, start)
		t.ageing[sexIndex(p.Sex)][start]--
		t.ageing[sexIndex(p.Sex)][end]++
	}
	if was == now {
		return
	}
	if was.present {
		t.count(termCorrectedOut, &p, group(was))
	}
	if now.present {
		t.count(termCorrectedIn, &p, group(now))
	}
}

// termIn returns the line of the population balance that counts an increase with cause c. Entering from
// another area of the commune is always a move.
func termIn(c population.StayCause) term {
	switch c {
	case population.CauseBirth:
		return termBirths
	case population.CauseArrival:
		return termArrivals
	case population.CauseMissed:
		return termMissed
	case population.CauseMoved:
		return termMovedIn
	}
	return termRegistered
}

// termOutOf returns the line of the population balance that counts a decrease with cause c. Merging two
// persons counts as removing a duplicate.
func termOutOf(c population.StayCause) term {
	switch c {
	case population.CauseDeath:
		return termDeaths
	case population.CauseDeparture:
		return termDepartures
	case population.CauseDuplicate, population.CauseSame:
		return termDuplicate
	case population.CauseMoved:
		return termMovedOut
	}
	return termOut
}
