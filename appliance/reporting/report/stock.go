package report

import (
	"math/bits"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
)

// groupByMonths maps an age in months to its age group.
var groupByMonths = func() (groups [12 * 128]uint8) {
	for months := range groups {
		groups[months] = groupOf(months / 12)
	}
	return groups
}()

// groupsAt returns the age groups at the ends of two months, the earlier first.
func groupsAt(born population.Date, from, to population.Period) (start, end uint8) {
	month := uint(born.Year)*12 + uint(max(born.Month, 1)) - 1
	if early, late := uint(from)-month, uint(to)-month; early <= late && late < uint(len(groupByMonths)) && (born.Day != 29 || born.Month != 2) {
		return groupByMonths[early], groupByMonths[late]
	}
	return groupOf(facts.Age(born, from)), groupOf(facts.Age(born, to))
}

// addStart adds n persons with the given age groups at the start and the end to the starting population.
func (t *tally) addStart(sex population.Sex, start, end uint8, n int) {
	t.terms[termStart][sex][start] += n
	if start != end {
		t.ageing[sex][start] -= n
		t.ageing[sex][end] += n
	}
}

// countAges counts the starting and final population by sex and age, as the register has them today.
func (t *tally) countAges() {
	from, to := t.span.from-1, t.span.to
	final := &t.terms[termEnd]
	for run := range t.f.Residents.Overlapping(from, to) {
		for i := range run {
			r := &run[i]
			if !t.whole && !t.in.at(r.Household, r.Area) {
				continue
			}
			start, end := groupsAt(r.Born, from, to)
			if r.From <= from {
				t.addStart(r.Sex, start, end, 1)
			}
			if r.To > to {
				final[r.Sex][end]++
			}
		}
	}
}

// correctStarts adjusts the result of countAges for the persons whom the previous signed report may have counted
// differently. It also lists the starting population.
func (t *tally) correctStarts(v *register.View) (err error) {
	var signed map[population.ID]personState
	if t.whole && !t.afterReissue {
		if signed, err = signedBefore(v, t.f, t.span); err != nil {
			return err
		}
	}
	listed := t.times(termStart)
	if len(signed) == 0 && listed == nil {
		return nil
	}
	revised := make([]bool, len(t.f.Persons))
	for id := range signed {
		revised[t.f.PersonIndex(id)] = true
	}
	from := t.span.from - 1
	for run := range t.f.Residents.At(from) {
		for i := range run {
			switch r := &run[i]; {
			case revised[r.Person]:
				start, end := groupsAt(r.Born, from, t.span.to)
				t.addStart(r.Sex, start, end, -1)
				id := t.f.Persons[r.Person]
				t.correctStart(id, signed[id], personState{true, r.Sex, r.Born})
				delete(signed, id)
			case listed != nil && (t.whole || t.in.at(r.Household, r.Area)):
				listed[r.Person]++
			}
		}
	}
	for id, was := range signed {
		t.correctStart(id, was, personState{})
	}
	return nil
}

// countHouseholds counts the final households, and the final population of each area. It also lists that population.
func (t *tally) countHouseholds() {
	f := t.f
	areas := make([]areaCount, len(f.Areas))
	seen := t.shared.seen
	clear(seen)
	seen[0] = true
	families := 0
	for run := range f.Residents.At(t.span.to) {
		families += t.addToAreas(run, areas, seen)
	}
	t.values[termFamilies] += families
	for i, a := range areas {
		if a != (areaCount{}) {
			t.areas[f.Areas[i]] = &areas[i]
			t.values[termHouseholds] += a.households
		}
	}
}

// countVisitors counts the visitors who may belong to the final population.
func (t *tally) countVisitors() {
	for run := range t.f.Visitors.At(t.span.to) {
		for i := range run {
			if r := &run[i]; r.Residence == population.ResTemporary && t.in.at(r.Household, r.Area) {
				t.addUnclassified(termEnd, r.Person, gapResidence)
			}
		}
	}
}

// countVisitorsBirths counts the births that may belong to the span. The baby of a mother whose residence is only "tạm trú"
// has that residence too, and his birth counts once the officer says that he stays for six months or more.
func (t *tally) countVisitorsBirths() {
	if t.version <= markedVersion {
		return
	}

	for run := range t.f.Visitors.Overlapping(t.span.from, t.span.to) {
		for i := range run {
			r := &run[i]
			bornInSpan := r.Newborn && r.From >= t.span.from
			if bornInSpan && r.Residence == population.ResTemporary && t.in.at(r.Household, r.Area) {
				t.addUnclassified(termBirths, r.Person, gapResidence)
			}
		}
	}
}

// addToAreas adds persons to their areas, with the households that are not yet seen. It returns how many of
// those are families.
func (t *tally) addToAreas(run []facts.Spell, areas []areaCount, seen []bool) (families int) {
	listed := t.times(termEnd)
	for i := range run {
		r := &run[i]
		if !t.whole && !t.in.at(r.Household, r.Area) {
			continue
		}
		areas[r.Area].sexes[r.Sex]++
		if !seen[r.Household] {
			seen[r.Household] = true
			areas[r.Area].households++
			if r.Flags.Has(facts.Family) {
				families++
			}
		}
		if listed != nil {
			listed[r.Person]++
		}
	}
	return families
}

// listHouseholds lists one member of each final household or family: the head if a resident, or else the first.
func (t *tally) listHouseholds() {
	households, families := t.times(termHouseholds), t.times(termFamilies)
	if households == nil && families == nil {
		return
	}
	members := make([]*facts.Spell, len(t.f.Households))
	for run := range t.f.Residents.At(t.span.to) {
		for i := range run {
			if r := &run[i]; t.in.at(r.Household, r.Area) && representsBetter(r, members[r.Household]) {
				members[r.Household] = r
			}
		}
	}
	for _, r := range members[1:] {
		switch {
		case r == nil:
		case households != nil:
			households[r.Person]++
		case r.Flags.Has(facts.Family):
			families[r.Person]++
		}
	}
}

// representsBetter reports whether r rather than old, which may be nil, stands for their household in a list.
func representsBetter(r, old *facts.Spell) bool {
	if old == nil || r.Flags.Has(facts.Head) {
		return true
	}
	return r.Person < old.Person && !old.Flags.Has(facts.Head)
}

// countStock counts the final population in the formulas of s.
func (t *tally) countStock(s *sieve) {
	to, health := t.span.to, t.f.HealthList()
	var counted, unsure [sieveSize]int
	var gaps gapMasks
	for run := range t.f.Residents.At(to) {
		for i := range run {
			r := &run[i]
			age := ageIndex(r.Born, to)
			open := s.all &^ (s.sex[r.Sex].no | s.age[age].no)
			if open == 0 || !t.whole && !t.in.at(r.Household, r.Area) {
				continue
			}
			sex := r.Sex
			if t.version == statedVersion { // the row also needs what the register stated then
				sex, age = r.StatedSex, ageIndex(r.StatedBorn, to)
			}
			traits := r.With(r.Reported)
			unrecorded := s.unrecorded(health.Unknown(r.Person, &traits, to, to))
			yes, maybe := s.test(open, &traits, sex, age, to, unrecorded, &gaps)
			for m := yes; m != 0; m &= m - 1 {
				counted[bits.TrailingZeros64(m)%sieveSize]++
			}
			for m := maybe; m != 0; m &= m - 1 {
				unsure[bits.TrailingZeros64(m)%sieveSize]++
			}
			if l := t.listed; l != nil { // s has only the formulas that the listed row adds up
				if l.unclassified {
					yes = maybe
				}
				l.times[r.Person] += int32(bits.OnesCount64(yes))
			}
		}
	}
	for n, x := range s.formulas {
		t.values[x.what] += counted[n]
		t.unclassified[x.what].persons += unsure[n]
		t.unclassified[x.what].why |= gaps.of(n)
	}
}
