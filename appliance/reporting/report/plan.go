package report

import (
	"sync"

	"tramxa/appliance/population"
)

// A plan holds what counting needs of a layout. It is immutable.
type plan struct {
	formulas       []formula // those of the rows, and that of termDivorced
	stock, entries []*sieve
	rowIDs         []string
	measures       []Measure
	uncounted      []bool // by row; see LayoutRow.uncountedKind
}

// maxPlans bounds the cache of plans.
const maxPlans = 64

// plans caches plans by the formulas of their rows, because a roll-up counts one layout in many registers.
var plans struct {
	sync.Mutex
	byFormulas map[string]*plan
}

// planOf returns the plan of a layout that ParseLayout has validated.
func planOf(l Layout) *plan {
	key := make([]byte, 0, 4096)
	for _, r := range l.Rows {
		if !r.Heading {
			key = append(key, r.Formula...)
		}
		key = append(key, 0)
	}
	plans.Lock()
	defer plans.Unlock()
	if p := plans.byFormulas[string(key)]; p != nil {
		return p
	}
	list, _ := l.formulas()
	p := newPlan(append(list, formula{what: termDivorced, source: ofEntries, kind: population.KindDivorce}))
	for i, r := range l.Rows {
		p.rowIDs, p.measures = append(p.rowIDs, rowID(l, i, list)), append(p.measures, r.Measure())
		p.uncounted = append(p.uncounted, r.uncountedKind() != 0)
	}
	if plans.byFormulas == nil || len(plans.byFormulas) == maxPlans {
		plans.byFormulas = make(map[string]*plan)
	}
	plans.byFormulas[string(key)] = p
	return p
}

func newPlan(formulas []formula) *plan {
	return &plan{formulas: formulas, stock: newSieves(formulas, ofStock), entries: newSieves(formulas, ofEntries)}
}
