package report

import "slices"

// Widen makes a report of some months a part of the sum over more, where one book took the
// place of another. A book that ends early hands its stock over, and one that begins late
// takes its stock in, both in the line of those registered. In their sum that line has the
// difference between the books. r was counted by l.
func (r *Report) Widen(l Layout, m Months) {
	registered := &r.Balance[termRegistered].Count
	if r.From > m.From {
		start := &r.Balance[termStart].Count
		*registered, *start = registered.plus(*start, 1), Count{}
		for i, a := range r.Ages {
			r.Ages[i].In, r.Ages[i].Start = a.In.plus(a.Start, 1), Count{}
		}
	}
	if r.To < m.To {
		end := &r.Balance[len(r.Balance)-1].Count
		*registered, *end = registered.plus(*end, -1), Count{}
		for i, a := range r.Ages {
			r.Ages[i].In, r.Ages[i].End = a.In.plus(a.End, -1), Count{}
		}
		r.Households, r.Families = 0, 0
	}
	formulas, _ := l.formulas() // ParseLayout knows them
	for i := range r.Rows {
		what := l.termOf(i)
		state := what == termHouseholds || what == termFamilies ||
			slices.ContainsFunc(formulas, func(f formula) bool { return f.what == what && (f.source == ofStock || f.last) })
		if what < balanceTerms {
			r.Rows[i].Value = r.Line(what.about().name).Total
			if what != termStart && what != termEnd {
				r.Rows[i].Value += r.Rows[i].Carried
			}
		} else if state && r.To < m.To {
			r.Rows[i].setValues(nil)
		}
	}
	r.From, r.To, r.Hamlets = m.From, m.To, nil
}
