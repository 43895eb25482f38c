package report

import (
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// UnclassifiedPrefix is put before a row code to make People return the row's unclassified persons.
const UnclassifiedPrefix = "unclassified."

// People returns the persons counted in one number of a report, sorted by id. code is a row
// code ("1.4"), a balance term ("balance.deaths"), or UnclassifiedPrefix and a row code for the
// persons that the row could not classify.
//
// A person counted twice, such as for two marriages, is listed twice. A couple is represented
// by the counted partner and a household by its head. Manual figures have no persons.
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
		return nil, fmt.Errorf("%w: no row or balance term %q in %s", ErrOptions, code, layout.ID)
	}
	t := newTally(layout)
	t.plan = newPlan(slices.DeleteFunc(slices.Clone(t.formulas), func(f formula) bool { return f.what != want }))
	t.listed = &listing{what: want, unclassified: unclassified}
	if err := t.countAll(v, &o, Subset{}); err != nil {
		return nil, err
	}
	return t.listed.persons(t.f), nil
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
