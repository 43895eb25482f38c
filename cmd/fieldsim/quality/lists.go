package quality

import (
	"context"
	"slices"

	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// listed is an external list of persons, with the index of the true person for each row.
type listed struct {
	people []match.Person
	souls  []int
}

// list builds another agency's list of persons, with typos, from those for whom fit returns true.
func (w *scenario) list(complete float64, fit func(s *truePerson) bool, as func(s *truePerson) match.Person) listed {
	var l listed
	for i := range w.persons {
		if s := &w.persons[i]; fit(s) && w.chance(complete) {
			p := as(s)
			if w.chance(0.3) {
				p.Name = toneMoved(p.Name)
			}
			if w.chance(0.02) {
				p.Name = w.tone(p.Name)
			}
			l.people, l.souls = append(l.people, p), append(l.souls, i)
		}
	}
	return l
}

// compare matches an external list against the book.
func (m *measure) compare(ctx context.Context, l listed) (ids []population.ID, lines []match.RowMatch, err error) {
	var people []match.Person
	err = m.b.View(ctx, func(v *register.View) (err error) {
		people, err = match.ReadPersons(v, false)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	for _, p := range people {
		ids = append(ids, population.ID(p.Ref))
	}
	return ids, match.NewIndex(people).MatchRows(l.people), nil
}

// missing counts the rows of a list that match no person in the book.
func (m *measure) missing(kind Fault, by string, l listed, lines []match.RowMatch, of func(s *truePerson) bool) Result {
	r := Result{Kind: kind, By: by}
	for _, i := range m.w.missed {
		if of(&m.w.persons[i]) {
			r.Planted++
		}
	}
	for i, line := range lines {
		switch {
		case line.Person >= 0 || !of(&m.w.persons[l.souls[i]]):
		case slices.Contains(m.w.missed, l.souls[i]):
			r.Found++
		case m.records[l.souls[i]] > 0: // otherwise the import rejected the row
			r.FalseAlarms++
		}
	}
	return r
}

func child(s *truePerson) bool { return s.age < 6 }
func grown(s *truePerson) bool { return s.age >= 6 }

// births compares with the births that the justice officer registered in the
// last six years.
func (m *measure) births(ctx context.Context) error {
	l := m.w.list(0.98, func(s *truePerson) bool { return s.here && child(s) }, func(s *truePerson) match.Person {
		return match.Person{Name: s.Name, Sex: s.Sex, Born: s.Born, Mother: match.Kin{Name: s.mother}, Father: match.Kin{Name: s.father}}
	})
	_, lines, err := m.compare(ctx, l)
	m.out = append(m.out, m.missing(MissedChild, "list of births", l, lines, child))
	return err
}

// insured compares the book with the health insurance list.
func (m *measure) insured(ctx context.Context) error {
	const by = "list of insured"
	l := m.w.list(0.93, func(s *truePerson) bool { return s.here }, func(s *truePerson) match.Person {
		return match.Person{Name: s.Name, Sex: s.Sex, Born: s.Born, Number: s.Number, Insurance: s.Insurance}
	})
	ids, lines, err := m.compare(ctx, l)
	if err != nil {
		return err
	}
	m.out = append(m.out, m.missing(Missed, by, l, lines, grown))
	out := Result{Kind: OutOfScope, By: by}
	seen := make(map[population.ID]match.RowMatch)
	for _, line := range lines {
		if line.Person >= 0 {
			seen[ids[line.Person]] = line
		}
	}
	for _, id := range ids {
		_, in := seen[id]
		switch l := m.line(m.who[id]); {
		case l.faults[OutOfScope]:
			out.count(!in)
		case !in && !l.again:
			out.FalseAlarms++
		}
	}
	m.out = append(m.out, out)
	for _, f := range []struct {
		kind  Fault
		said  func(l match.RowMatch) []population.Field
		field population.Field
		also  []Fault // other errors with the same symptom
	}{
		{YearOnly, lacks, population.FieldBorn, nil},
		{Transposed, differs, population.FieldBorn, []Fault{SpouseSwapped}},
		{SpouseSwapped, differs, population.FieldBorn, []Fault{Transposed}},
		{ToneVariant, differs, population.FieldName, []Fault{OldFont}},
		{NoNumber, lacks, population.FieldNumber, nil},
		{Unnamed, lacks, population.FieldName, nil},
	} {
		r := Result{Kind: f.kind, By: by}
		for id, s := range m.who {
			line, in := seen[id]
			told := in && slices.Contains(f.said(line), f.field)
			l := m.line(s)
			other := l.again || slices.ContainsFunc(f.also, func(o Fault) bool { return l.faults[o] })
			switch {
			case l.faults[f.kind]:
				r.count(told)
			case told && !other:
				r.FalseAlarms++
			}
		}
		m.out = append(m.out, r)
	}
	m.out = append(m.out, m.toneStyle(seen, by))
	return nil
}

func lacks(l match.RowMatch) []population.Field   { return l.Missing }
func differs(l match.RowMatch) []population.Field { return l.Differs }

// toneStyle checks that the old placement of a tone mark is not reported as a difference.
func (m *measure) toneStyle(seen map[population.ID]match.RowMatch, by string) Result {
	r := Result{Kind: ToneStyle, By: by}
	for id, s := range m.who {
		l := m.line(s)
		if line, in := seen[id]; in && l.faults[ToneStyle] && !l.faults[ToneVariant] && !l.again {
			told := slices.Contains(line.Differs, population.FieldName)
			r.count(!told)
		}
	}
	return r
}
