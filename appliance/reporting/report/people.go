package report

import (
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// UnclassifiedPrefix precedes a row's code to ask People for its unclassified persons.
const UnclassifiedPrefix = "unclassified."

// People lists the persons behind one number of a report, by id: a row by its
// code ("1.4"), a line of the balance by its term ("balance.deaths"). A person
// counted twice (two marriages in the span) is listed twice. Of a couple it is
// the person by whom it is counted, of a household its head. Nobody stands behind what
// the office gave for a month. After UnclassifiedPrefix a row's code lists the persons
// whom the row could not classify.
func People(v *register.View, o Options, code string) ([]population.ID, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	layout, err := layoutFor(v, o.Layout, o.To)
	if err != nil {
		return nil, err
	}
	code, unclassified := strings.CutPrefix(code, UnclassifiedPrefix)
	want, ok := termOf(layout, code)
	if !ok {
		return nil, fmt.Errorf("%w: no number %q in %s", ErrOptions, code, layout.ID)
	}
	var ids []population.ID
	t := newTally(layout)
	t.formulas = slices.DeleteFunc(t.formulas, func(f formula) bool { return f.what != want })
	add := func(what term, id population.ID) {
		if what == want {
			ids = append(ids, id)
		}
	}
	if unclassified {
		t.unsurePersons = add
	} else {
		t.persons, t.doors = add, make(map[population.ID]population.ID)
	}
	if err := pass(v, o.Scope, newExtent(v, o.Scope, o.To), newSpan(o.From, o.To), t); err != nil {
		return nil, err
	}
	slices.Sort(ids)
	return ids, v.Err()
}

func termOf(l Layout, code string) (term, bool) {
	if name, ok := strings.CutPrefix(code, "balance."); ok {
		what, ok := termByName(name)
		return what, ok && what < balanceTerms
	}
	for i, r := range l.Rows {
		if r.Code == code {
			return l.termOf(i), !r.Heading
		}
	}
	return 0, false
}
