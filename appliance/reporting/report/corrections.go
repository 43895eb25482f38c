package report

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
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
	var last *population.StoredReport
	for _, k := range v.Month(m.To).Reports {
		if k.Form == form && k.From == m.From {
			last = &k
		}
	}
	return last
}

// signedBefore returns the persons changed since the previous report was signed, each as that report
// counted them. legacy reports whether it used the old counting rules, under which unchanged persons
// may differ too.
func signedBefore(v *register.View, s span) (was map[population.ID]personState, legacy bool, err error) {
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
			was[r.ID] = stateAt(p, historyAsSigned(v, k, p), m.To)
		}
		return true
	})
	if err == nil {
		err = stop
	}
	return was, isLegacy(k), err
}

// historyAsSigned returns a person's history as the signed report k counted it. p is the
// person's state at signing, or nil.
func historyAsSigned(v *register.View, k *population.StoredReport, p *population.Person) []transition {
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
func (t *tally) atStart(id population.ID, now personState, s span) {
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

// sameStart reports whether a and b contribute equally to the starting population.
func sameStart(a, b personState, s span) bool {
	return a.present == b.present && (!a.present || sexIndex(a.sex) == sexIndex(b.sex) && ageGroup(a.born, s.startDay) == ageGroup(b.born, s.startDay))
}
