package report

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
)

// carried is for how many months a state is carried over.
const carried = 24

// office reads what the office gave for a place: the commune, or a hamlet.
type office struct {
	v      *register.View
	whole  bool
	hamlet *territory.Hamlet // nil if the book has none of that name
	on     population.Date   // the day as of which the hamlet is meant
	months map[population.Period]territory.Figures
}

func officeOf(v *register.View, sc Scope, end population.Period) *office {
	return &office{v, sc.Hamlet == "", sc.hamlet(v.Territory(), end.Last()), end.Last(), make(map[population.Period]territory.Figures)}
}

// FiguresOf returns the figures and targets that were typed for a month. A year's targets are December's.
func FiguresOf(v *register.View, p population.Period) territory.Figures {
	return territory.FoldFigures(p, v.Live(population.Ref{Type: population.TypeMonth, ID: population.ID(p)}))
}

// Target returns a year's target for a hamlet as it was on a day; for nil, the commune's.
func Target(v *register.View, year territory.Figures, what population.Code, h *territory.Hamlet, on population.Date) (n uint64, ok bool) {
	if h == nil {
		return year.Commune(what, true)
	}
	return v.Territory().Figure(year, what, true, h, on)
}

// given is the figure of a month. That of the commune is what was given for it, else the
// sum of its hamlets.
func (o *office) given(p population.Period, what population.Code) (n int, ok bool) {
	m, read := o.months[p]
	if !read {
		m = FiguresOf(o.v, p)
		o.months[p] = m
	}
	if !o.whole {
		sum, ok := o.v.Territory().Figure(m, what, false, o.hamlet, o.on)
		return int(sum), ok
	}
	sum, ok := m.Commune(what, false)
	if !ok {
		sum, ok = o.v.Territory().Total(m, what)
	}
	return int(sum), ok
}

// sum adds up the figures of the months from one to another; ok: there is one.
func (o *office) sum(from, to population.Period, what population.Code) (n int, ok bool) {
	for p := from; p <= to; p++ {
		one, given := o.given(p, what)
		n, ok = n+one, ok || given
	}
	return n, ok
}

// last is the state as it was given last, and for which month; 0: for none.
func (o *office) last(to population.Period, what population.Code) (n int, at population.Period) {
	for p := to; p > 0 && to-p < carried; p-- {
		if n, ok := o.given(p, what); ok {
			return n, p
		}
	}
	return 0, 0
}

// given says how much of a row's figures the office typed.
type given struct{ some, lacking bool }

// figures adds up what the office gave for the months of the span, for the commune or a
// hamlet; a state is the last one given. Other scopes have none. Pieces other than the main
// one only note what was given.
func (t *tally) figures(v *register.View, sc Scope, s span, main bool) {
	o := officeOf(v, sc, s.to)
	for _, f := range t.formulas {
		if f.source != ofFigures {
			continue
		}
		if t.given[f.what] == nil {
			t.given[f.what] = new(given)
		}
		n, all, some := o.assigned(s.from, s.to, f)
		switch {
		case !sc.Whole() && o.hamlet == nil:
			n, all, some = 0, false, false
		case some:
		case f.last:
			var at population.Period
			n, at = o.last(s.to, f.figure)
			some, all = at != 0, at != 0
		default:
			n, some = o.sum(s.from, s.to, f.figure)
			all = some && !o.lacksQuarter(s, f.figure)
		}
		g := t.given[f.what]
		g.some, g.lacking = g.some || some, g.lacking || !all
		if main {
			t.values[f.what] += n
		}
	}
}

// lacksQuarter reports whether a quarter of the span lacks a figure that the quarterly form has.
func (o *office) lacksQuarter(s span, what population.Code) bool {
	for q := QuarterOf(s.from); q.From <= s.to; q = q.Step(1) {
		if _, ok := o.sum(max(q.From, s.from), min(q.To, s.to), what); ok {
			continue
		}
		l, _ := layoutFor(o.v, Form02DSX, q.To) // without a form nothing is due
		due, _ := l.formulas()
		if slices.ContainsFunc(due, func(f formula) bool { return f.source == ofFigures && f.figure == what }) {
			return true
		}
	}
	return false
}

// CountsCommunes reports whether the figure says if the commune took part: 1 or 0.
func (w Wanted) CountsCommunes() bool { return Row{UnitVi: w.Line.UnitVi}.countsCommunes() }

// Wanted is a number that a form wants of the office, because no entry about households
// and persons tells it.
type Wanted struct {
	What  population.Code // of codelist.Figure
	State bool            // as it is at the end, carried over; else what happened in the months
	Line  LayoutRow       // of the form that has it
	Value int
	Given bool // for these months, or by the assignments; what is only carried over has a Value, and was not
	Known bool // it has a Value
	Rest  int  // what was given for the months before the last, where it is no State
}

// WantedOf lists what the form for some months wants of the office, in the order of its
// lines, with what was given for the commune. Without such a form the error wraps
// ErrLayout.
func WantedOf(v *register.View, m Months) ([]Wanted, error) {
	l, err := layoutFor(v, m.Form(), m.To)
	if err != nil {
		return nil, err
	}
	o := officeOf(v, Scope{}, m.To)
	var list []Wanted
	formulas, _ := l.formulas()
	for _, f := range formulas {
		if f.source != ofFigures {
			continue
		}
		line := l.Rows[f.what-termsDefined]
		if i := slices.IndexFunc(list, func(w Wanted) bool { return w.What == f.figure }); i >= 0 {
			list[i].Line = line // the first was a sum
			continue
		}
		w := Wanted{What: f.figure, State: f.last, Line: line}
		if n, complete, _ := o.assigned(m.From, m.To, f); complete {
			w.Value, w.Known, w.Given = n, true, true
		} else if w.State {
			n, at := o.last(m.To, f.figure)
			w.Value, w.Known, w.Given = n, at != 0, at >= m.From
		} else {
			w.Value, w.Given = o.sum(m.From, m.To, f.figure)
			w.Rest, _ = o.sum(m.From, m.To-1, f.figure)
			w.Known = w.Given
		}
		if w.CountsCommunes() {
			w.Value, w.Rest = min(w.Value, 1), min(w.Rest, 1)
		}
		list = append(list, w)
	}
	return list, nil
}
