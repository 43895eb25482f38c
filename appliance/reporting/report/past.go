package report

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// A signed report never changes, so later corrections to its months would make its final
// population differ from the start of the next report. The next report therefore starts from
// the signed population and shows the difference in separate correction lines.

// personState holds the facts by which a person is counted at the end of a month.
type counted struct {
	present bool
	sex     population.Sex
	born    population.Date
}

// SignedReport returns the latest signed issue of a form for m, or nil if there is none.
func SignedReport(v *register.View, form string, m Months) *population.KeptReport {
	var last *population.KeptReport
	for _, k := range v.Month(m.To).Reports {
		if k.Form == form && k.From == m.From {
			last = &k
		}
	}
	return last
}

// signedBefore returns the persons changed since the previous report was signed, each with the
// state that the report counted. If that report is legacy, unchanged persons may differ too.
func signedBefore(v *register.View, s span) (was map[population.ID]counted, legacy bool, err error) {
	m := Months{s.from, s.to}.Step(-1)
	k := SignedReport(v, m.Form(), m)
	if k == nil {
		return nil, false, v.Err()
	}
	was = make(map[population.ID]counted)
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
			was[r.ID] = countedAt(p, lifeAsSigned(v, k, p), m.To)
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
func lifeAsSigned(v *register.View, k *population.KeptReport, p *population.Person) []step {
	switch {
	case p == nil:
		return nil
	case isLegacy(k):
		return steps(nil, p, nil)
	}
	return (&lifeReader{v: v, known: k.AsOf}).life(nil, p)
}

// stateAt returns a person's state at the end of a month. p may be nil.
func countedAt(p *population.Person, life []step, per population.Period) counted {
	if p == nil {
		return counted{}
	}
	return counted{endOf(life, per).present, p.Sex, p.Born}
}

// atStart counts a person in the starting population as it was signed. Any difference from now
// is counted as a correction.
func (t *tally) atStart(id population.ID, now counted, s span) {
	was, changed := t.signed[id]
	delete(t.signed, id)
	if !changed || sameStart(was, now, s) {
		was = now
	}
	p := population.Person{ID: id}
	group := func(c counted) uint8 {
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
func sameStart(a, b counted, s span) bool {
	return a.present == b.present && (!a.present || sexIndex(a.sex) == sexIndex(b.sex) && ageGroup(a.born, s.startDay) == ageGroup(b.born, s.startDay))
}
