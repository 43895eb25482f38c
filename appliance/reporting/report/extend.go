package report

import "slices"

// ExtendTo extends r to the months m, so that it can be summed with others when one register replaced
// another during m. A register that starts late gains its starting population in the "registered"
// balance line, and one that ends early loses its final population there. In the sum, that line holds
// the difference between the registers. l must be the layout of r.
func (r *Report) ExtendTo(l Layout, m Months) {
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
	formulas, _ := l.formulas() // validated by ParseLayout
	for i := range r.Rows {
		what := l.termOf(i)
		state := what == termHouseholds || what == termFamilies ||
			slices.ContainsFunc(formulas, func(f formula) bool { return f.what == what && (f.source == ofStock || f.last) })
		if what < balanceTerms {
			r.Rows[i].Value = r.Line(what.info().name).Total
			if what != termStart && what != termEnd {
				r.Rows[i].Value += r.Rows[i].Carried
			}
		} else if state && r.To < m.To && l.Rows[i].uncountedKind() == 0 {
			r.Rows[i].setValues(nil)
		}
	}
	r.From, r.To, r.Hamlets = m.From, m.To, nil
}
