package report

import (
	"maps"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
)

// A signed report never changes, so later corrections to its months would make its final
// population differ from the start of the next report. The next report therefore starts from
// the signed population and shows the difference in separate correction lines.

// personState holds the facts by which a person is counted at the end of a month.
type personState struct {
	present bool
	sex     population.Sex
	born    population.Date
}

// SignedReport returns the latest signed version of a form for the months m, or nil if there is none.
func SignedReport(v *register.View, form string, m Months) *population.StoredReport {
	return SignedEdition(v, form, m, 0)
}

// SignedEdition is like SignedReport, but returns the edition with the number issue unless that is 0.
func SignedEdition(v *register.View, form string, m Months, issue int) *population.StoredReport {
	var last *population.StoredReport
	for _, k := range v.Month(m.To).Reports {
		if k.Form == form && k.From == m.From && (issue == 0 || issue == int(k.Issue)) {
			last = &k
		}
	}
	return last
}

// signedBefore returns the persons whom the previous signed report may have counted differently, each as
// that report did. If it used the old counting rules, they include persons who have not changed since.
func signedBefore(v *register.View, f *facts.Facts, s span) (map[population.ID]personState, error) {
	m := Months{s.from, s.to}.Step(-1)
	k := SignedReport(v, m.Form(), m)
	if k == nil {
		return nil, v.Err()
	}
	was, legacy := make(map[population.ID]personState), isLegacy(k)
	for _, id := range f.Revised(k.AsOf, m.To, legacy) {
		switch p, err := v.PersonAsOf(id, population.Date{}, k.AsOf); {
		case err != nil:
			return nil, err
		case p == nil:
			was[id] = personState{}
		case legacy:
			was[id] = personState{facts.StatedHistory(p).At(m.To).Present, p.Sex, p.Born}
		default:
			was[id] = personState{facts.IsResident(v, p, k.AsOf, m.To), p.Sex, p.Born}
		}
	}
	pairReentered(v, was, k)
	return was, v.Err()
}

// pairReentered gives the signed state of an annulled person to a new one of the same name, sex and birth date. An entry
// that is annulled and entered again gives its person a new id, which is no correction of the population.
func pairReentered(v *register.View, was map[population.ID]personState, k *population.StoredReport) {
	type identity struct {
		personState
		name string
	}
	ids := slices.Sorted(maps.Keys(was))
	annulled := make(map[identity][]population.ID)
	for _, id := range ids {
		if !was[id].present || v.Person(id) != nil {
			continue
		}
		if p, _ := v.PersonAsOf(id, population.Date{}, k.AsOf); p != nil { // the caller has read the same
			then := identity{was[id], population.PlainNameKey(p.Name)}
			annulled[then] = append(annulled[then], id)
		}
	}
	for _, id := range ids {
		if len(annulled) == 0 || was[id] != (personState{}) {
			continue
		}
		if p := v.Person(id); p != nil {
			now := identity{personState{facts.IsResident(v, p, v.NewestSeq(), k.To), p.Sex, p.Born}, population.PlainNameKey(p.Name)}
			if old := annulled[now]; len(old) > 0 {
				was[id], was[old[0]], annulled[now] = now.personState, personState{}, old[1:]
			}
		}
	}
}

// correctStart counts a person in the starting population as the previous signed report did. Any difference
// from the current register is counted as a correction.
func (t *tally) correctStart(id population.ID, was, now personState) {
	if sameStart(was, now, t.span) {
		was = now
	}
	if was.present {
		t.addStart(population.Sex(sexIndex(was.sex)), ageGroup(was.born, t.span.startDay), ageGroup(was.born, t.span.endDay), 1)
		t.list(termStart, false, id)
	}
	correct := func(what term, p personState) {
		if p.present && was != now {
			t.terms[what][sexIndex(p.sex)][ageGroup(p.born, t.span.endDay)]++
			t.list(what, false, id)
		}
	}
	correct(termCorrectedOut, was)
	correct(termCorrectedIn, now)
}

// sameStart reports whether a and b contribute equally to the starting population.
func sameStart(a, b personState, s span) bool {
	return a.present == b.present && (!a.present || sexIndex(a.sex) == sexIndex(b.sex) && ageGroup(a.born, s.startDay) == ageGroup(b.born, s.startDay))
}
