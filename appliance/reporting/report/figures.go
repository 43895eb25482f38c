package report

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
)

// maxCarryMonths is how many months a manually entered standing value, such as a staff count, stays valid.
const maxCarryMonths = 24

// figureReader reads the figures that the office entered manually for the commune or a hamlet.
type figureReader struct {
	v      *register.View
	land   *territory.Map
	whole  bool
	hamlet *territory.Hamlet // nil if no hamlet has the name
	on     population.Date   // the day on which the hamlet is looked up
	months map[population.Period]territory.Figures
	due    map[population.Period][]formula // of the quarterly form, by the quarter's last month
}

func newFigureReader(v *register.View, m *territory.Map, sc Scope, end population.Period) *figureReader {
	return &figureReader{v, m, sc.Hamlet == "", sc.hamlet(m, end.Last()), end.Last(), make(map[population.Period]territory.Figures), make(map[population.Period][]formula)}
}

// FiguresOf returns the report values and targets entered manually for a month. Yearly targets are in December.
func FiguresOf(v *register.View, p population.Period) territory.Figures {
	return territory.FoldFigures(p, v.LiveEntries(population.Ref{Type: population.TypeMonth, ID: population.ID(p)}))
}

// Target returns a year's target for hamlet h as it was on a day, or the commune's target if h is nil.
func Target(v *register.View, year territory.Figures, what population.Code, h *territory.Hamlet, on population.Date) (n uint64, ok bool) {
	if h == nil {
		return year.CommuneValue(what, true)
	}
	return v.Territory().Figure(year, what, true, h, on)
}

// figure returns a month's manually entered value. If the commune has none, it returns the sum of its hamlets.
func (o *figureReader) figure(p population.Period, what population.Code) (n int, ok bool) {
	m, read := o.months[p]
	if !read {
		m = FiguresOf(o.v, p)
		o.months[p] = m
	}
	if !o.whole {
		sum, ok := o.land.Figure(m, what, false, o.hamlet, o.on)
		return int(sum), ok
	}
	sum, ok := m.CommuneValue(what, false)
	if !ok {
		sum, ok = o.land.FigureTotal(m, what)
	}
	return int(sum), ok
}

// sum adds up the manually entered values of the months in [from, to]. ok reports whether there are any.
func (o *figureReader) sum(from, to population.Period, what population.Code) (n int, ok bool) {
	for p := from; p <= to; p++ {
		one, given := o.figure(p, what)
		n, ok = n+one, ok || given
	}
	return n, ok
}

// last returns the latest manually entered value up to the month to, and its month, or 0 if there is none.
func (o *figureReader) last(to population.Period, what population.Code) (n int, at population.Period) {
	for p := to; p > 0 && to-p < maxCarryMonths; p-- {
		if n, ok := o.figure(p, what); ok {
			return n, p
		}
	}
	return 0, 0
}

// figureStatus records whether a report row has any manually entered values, and whether any are missing.
type figureStatus struct{ some, lacking bool }

// figures adds the manually entered values for the months s: their sum or, for a standing value, the
// latest. Only the commune and hamlets have such values. If main is false, it records only whether they
// were entered.
func (t *tally) figures(v *register.View, sc Scope, s span, main bool) {
	o := newFigureReader(v, t.places.Territory, sc, s.to)
	if t.shared != nil {
		o.months, o.due = t.shared.figures, t.shared.due
	}
	for _, f := range t.formulas {
		if f.source != ofFigures {
			continue
		}
		if t.figureStatus[f.what] == nil {
			t.figureStatus[f.what] = new(figureStatus)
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
		g := t.figureStatus[f.what]
		g.some, g.lacking = g.some || some, g.lacking || !all
		if main {
			t.values[f.what] += n
		}
	}
}

// lacksQuarter reports whether any quarter in s lacks a manual value that the quarterly form requires.
func (o *figureReader) lacksQuarter(s span, what population.Code) bool {
	for q := QuarterOf(s.from); q.From <= s.to; q = q.Step(1) {
		if _, ok := o.sum(max(q.From, s.from), min(q.To, s.to), what); ok {
			continue
		}
		if o.due[q.To] == nil {
			l, _ := layoutFor(o.v, Form02DSX, q.To) // without a layout, no figure is required
			o.due[q.To] = planOf(l).formulas
		}
		if slices.ContainsFunc(o.due[q.To], func(f formula) bool { return f.source == ofFigures && f.figure == what }) {
			return true
		}
	}
	return false
}

// CountsCommunes reports whether w counts participating communes, so that one commune's value is 1 or 0.
func (w ManualFigure) CountsCommunes() bool { return Row{UnitVi: w.Line.UnitVi}.countsCommunes() }

// ManualFigure is a number on a form that the office must enter, because it cannot be computed
// from the register.
type ManualFigure struct {
	What  population.Code // code in codelist.Figure
	State bool            // a state at the end of the months, which carries over; otherwise a count of events
	Line  LayoutRow       // the form's row
	Value int
	Given bool // entered for these months or computed from assignments, not just carried over
	Known bool // Value is set
	Rest  int  // sum of the months before the last, unless State is set
}

// ManualFigures returns the values that the officer must enter in the report for m, in row order, with
// those entered so far. If m has no form, the error wraps ErrLayout.
func ManualFigures(v *register.View, m Months) ([]ManualFigure, error) {
	l, err := layoutFor(v, m.Form(), m.To)
	if err != nil {
		return nil, err
	}
	o := newFigureReader(v, v.Territory(), Scope{}, m.To)
	var list []ManualFigure
	formulas, _ := l.formulas()
	for _, f := range formulas {
		if f.source != ofFigures {
			continue
		}
		line := l.Rows[f.what-termsDefined]
		if i := slices.IndexFunc(list, func(w ManualFigure) bool { return w.What == f.figure }); i >= 0 {
			list[i].Line = line // the earlier row was a sum
			continue
		}
		w := ManualFigure{What: f.figure, State: f.last, Line: line}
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
