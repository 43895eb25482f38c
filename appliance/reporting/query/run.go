package query

import (
	"cmp"
	"context"
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
)

// Run answers a question.
func Run(ctx context.Context, src Source, q Question) (*Table, error) {
	p, err := newPlan(ctx, src, q, false)
	if err != nil {
		return nil, err
	}
	s := &scanner{plan: p}
	if err := s.run(ctx); err != nil {
		return nil, err
	}
	return s.table()
}

// Describe returns the Sentence that the table for q would have, without counting. Like [Run], it fails if
// src lacks a place that q names.
func Describe(ctx context.Context, src Source, q Question) (i18n.Text, error) {
	p, err := newPlan(ctx, src, q, false)
	if err != nil {
		return i18n.Text{}, err
	}
	return p.q.sentence(p.today, p.placeNames), nil
}

// Places returns the values of the fields of kind Place at the time of q. It ignores q's filters.
func Places(ctx context.Context, src Source, q Question) (map[string][]Value, error) {
	p, err := load(ctx, src, q, true)
	if err != nil {
		return nil, err
	}
	places := make(map[string][]Value)
	for _, f := range Fields(Persons) {
		if f.Kind != Place {
			continue
		}
		a, _ := p.placeAxis(f)
		for i, v := range a.values {
			if a.listed[i] {
				places[f.Code] = append(places[f.Code], v)
			}
		}
	}
	return places, nil
}

// An Item is one person, household or event that a Table counts.
type Item struct {
	Person    population.ID // the head of a household; 0 if no usual resident is its head
	Household population.ID
	Date      population.Date // of an event
	Seq       uint64          // of an event's entry
	Values    []Value         // of the fields passed to List; numbers are exact
}

// List returns the items behind a cell of the table for q, each with its values of the given
// fields. Events are ordered by month, and other items by household. List is meant for a
// station's Source: ids are unique only within one register.
func List(ctx context.Context, src Source, q Question, cell Cell, fields ...string) ([]Item, error) {
	p, err := newPlan(ctx, src, q, true)
	if err != nil {
		return nil, err
	}
	wanted, err := p.findCell(cell)
	if err != nil {
		return nil, err
	}
	s := &scanner{plan: p}
	var columns []func(*facts.Traits, *slot) Value
	for _, name := range fields {
		f, err := findColumn(p.q.Subject, name)
		if err != nil {
			return nil, err
		}
		p.reads, columns = append(p.reads, f), append(columns, s.valueReader(f))
	}
	var items []Item
	s.visit = func(t *facts.Traits, at *slot, offset int, undecided bool) {
		if undecided != cell.Undecided {
			return
		}
		for a, i := range wanted {
			if a.indexAt(offset) != i {
				return
			}
		}
		item := Item{Person: s.facts.Persons[s.person], Household: s.facts.Households[s.household]}
		if s.event != nil {
			item.Date, item.Seq = s.event.Date, uint64(s.event.Seq)
		}
		for _, column := range columns {
			item.Values = append(item.Values, column(t, at))
		}
		items = append(items, item)
	}
	if err := s.run(ctx); err != nil {
		return nil, err
	}
	if p.q.Subject != Events {
		smallsort.Func(items, func(a, b Item) int {
			return cmp.Or(cmp.Compare(a.Household, b.Household), cmp.Compare(a.Person, b.Person))
		})
	}
	return items, nil
}

// findCell returns the index that a cell selects on each of its axes.
func (p *plan) findCell(c Cell) (map[*axis]int, error) {
	if len(c.Row) > len(p.q.Rows) || c.Column != "" && p.q.Column == "" || c.Undecided && (len(c.Row) > 0 || c.Column != "") {
		return nil, i18n.NewError("Bảng không có ô này. Hãy mở lại bảng.", "the table has no such cell")
	}
	keys := make(map[*axis]string)
	for i, key := range c.Row {
		keys[p.axes[i]] = key
	}
	if c.Column != "" {
		keys[p.axes[len(p.axes)-1]] = c.Column
	}
	wanted := make(map[*axis]int)
	for a, key := range keys {
		if wanted[a] = slices.IndexFunc(a.values, func(v Value) bool { return v.Key == key }); wanted[a] < 0 {
			return nil, i18n.Errorf("Bảng không có hàng hay cột “%s”. Hãy mở lại bảng.", "the table has no row or column %q", key)
		}
	}
	return wanted, nil
}

// valueReader returns a function that returns the current row's value of f.
func (s *scanner) valueReader(f *Field) func(*facts.Traits, *slot) Value {
	if f.Kind == Place {
		return func(_ *facts.Traits, at *slot) Value {
			v, _ := s.placeOf(at, f)
			return v
		}
	}
	read := readerOf(s.q.Subject, f)
	if f.Kind == Number {
		values := map[int]Value{rawUnknown: unknownValue, rawNotApplicable: notApplicableValue}
		if f.bounded {
			values[between(0, many)] = unknownValue
		}
		return func(t *facts.Traits, _ *slot) Value {
			raw := read(s, t)
			if _, ok := values[raw]; !ok {
				least, most := f.bounds(raw)
				if most > f.max {
					most = unbounded
				}
				values[raw] = numberRange{least, most}.value()
			}
			return values[raw]
		}
	}
	var a *axis
	if f.Kind == Time {
		a = timeAxis(f, s.from, s.to)
	} else {
		a = choiceAxis(f, nil)
	}
	return func(t *facts.Traits, at *slot) Value {
		if f.isPlace() {
			return a.values[a.index[rawCode(urbanCodes[at.commune.Kind])]]
		}
		return a.values[a.index[read(s, t)]]
	}
}
