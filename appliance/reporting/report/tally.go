package report

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
)

// cells holds counts by population.Sex and age group.
type cells [3][ageGroups]int

// A tally accumulates the counts of one report.
type tally struct {
	*plan
	terms        []cells
	values       []int                  // by term; counts that are not kept by sex and age
	unclassified []unclassifiedCount    // by term
	figureStatus map[term]*figureStatus // which manual figures were entered
	ageing       cells                  // net change of each age group by aging
	areas        map[population.ID]*areaCount

	f      *facts.Facts
	places *facts.Places
	in     *byPlace[bool]
	whole  bool // in is true everywhere
	subset bool // in selects a Subset
	span   span
	listed *listing // nil unless People counts
	shared *workspace

	afterReissue bool // the previous report is about to be reissued, so its signed population does not apply
	version      int  // of the counting rules
	keepsCensus  bool // the report is likely to be asked for again; see census
}

// A workspace holds what the tallies of one view can share, if they count one after the other.
type workspace struct {
	details map[*sieve][]detailMask                 // see matcher
	seen    []bool                                  // by household
	figures map[population.Period]territory.Figures // see figureReader
	due     map[population.Period][]formula
}

func newWorkspace(f *facts.Facts) *workspace {
	return &workspace{
		details: make(map[*sieve][]detailMask), seen: make([]bool, len(f.Households)),
		figures: make(map[population.Period]territory.Figures), due: make(map[population.Period][]formula),
	}
}

// A listing collects the persons of one number.
type listing struct {
	what         term
	unclassified bool
	ids          []population.ID
	times        []int32 // by index: how often a person is listed besides; a whole population is too slow to sort
}

// persons returns the listed persons, sorted by id.
func (l *listing) persons(f *facts.Facts) []population.ID {
	n := len(l.ids)
	for _, times := range l.times {
		n += int(times)
	}
	slices.Sort(l.ids)
	all, rest := slices.Grow([]population.ID(nil), n), l.ids
	for i, times := range l.times {
		for ; len(rest) > 0 && rest[0] < f.Persons[i]; rest = rest[1:] {
			all = append(all, rest[0])
		}
		for range times {
			all = append(all, f.Persons[i])
		}
	}
	return append(all, rest...)
}

func newTally(l Layout) *tally { return newTallyOf(planOf(l)) }

func newTallyOf(p *plan) *tally {
	n := int(termsDefined) + len(p.rowIDs)
	return &tally{
		plan: p, version: countingVersion, terms: make([]cells, n), values: make([]int, n), unclassified: make([]unclassifiedCount, n),
		figureStatus: make(map[term]*figureStatus), areas: make(map[population.ID]*areaCount),
	}
}

func (t *tally) value(what term) int { return t.terms[what].sum().Total + t.values[what] }

// areaCount is the final population of one area.
type areaCount struct {
	sexes      [3]int
	households int
}

// unclassifiedCount counts the persons who may or may not belong in a row.
type unclassifiedCount struct {
	persons int
	why     gap
}

// list adds a person to the listing, if there is one and it is of that number.
func (t *tally) list(what term, unclassified bool, id population.ID) {
	if l := t.listed; l != nil && l.what == what && l.unclassified == unclassified {
		l.ids = append(l.ids, id)
	}
}

// times returns listing.times if the persons of what are listed, or else nil.
func (t *tally) times(what term) []int32 {
	if l := t.listed; l != nil && l.what == what && !l.unclassified {
		return l.times
	}
	return nil
}

// addUnclassified counts a person who may or may not belong in a row.
func (t *tally) addUnclassified(what term, person uint32, why gap) {
	t.unclassified[what].persons++
	t.unclassified[what].why |= why
	t.list(what, true, t.f.Persons[person])
}

func sexIndex(s population.Sex) int {
	if s > population.Female {
		return int(population.SexUnknown)
	}
	return int(s)
}

// span is the range of months of a report.
type span struct {
	from, to population.Period
	startDay population.Date // the day before the span
	endDay   population.Date // the last day of the span
}

func newSpan(from, to population.Period) span {
	return span{from, to, from.Prev().Last(), to.Last()}
}

// countAll computes the counts of a report from the facts of v. It resolves o.Scope.
func (t *tally) countAll(v *register.View, o *Options, p Subset) (err error) {
	if t.f, err = facts.Of(v); err != nil {
		return err
	}
	t.places, t.shared = t.f.Places(v), newWorkspace(t.f)
	o.Scope = o.Scope.resolve(t.places.Territory, o.To.Last())
	t.span, t.in = newSpan(o.From, o.To), newFilter(t.places.Territory, t.f, o.Scope, p, o.To)
	t.whole, t.subset = o.Scope.Whole() && p.Contains == nil, p.Contains != nil
	switch {
	case t.listed != nil:
		t.listed.times = make([]int32, len(t.f.Persons))
		t.listHouseholds()
		if t.times(termEnd) != nil {
			t.countHouseholds()
		}
		t.countVisitors()
		t.countStocks()
		t.countFlows()
	case t.whole && t.keepsCensus:
		t.addCensus()
	default:
		t.countPersons()
		t.countHouseholds()
	}
	if err := t.correctStarts(v); err != nil {
		return err
	}
	t.figures(v, o.Scope, t.span, p.Contains == nil || p.Main)
	return v.Err()
}

// countPersons counts all that is a sum over persons, each of whom counts by her own rows alone.
func (t *tally) countPersons() {
	t.countAges()
	t.countVisitors()
	t.countStocks()
	t.countFlows()
}

func (t *tally) countStocks() {
	for _, s := range t.stock {
		t.countStock(s)
	}
}

// countFlows counts the events.
func (t *tally) countFlows() {
	t.countEvents()
	t.countVisitorsBirths()
	for _, s := range t.entries {
		t.countEntries(s)
	}
}

// reset clears the counts.
func (t *tally) reset() {
	clear(t.terms)
	clear(t.values)
	clear(t.unclassified)
	clear(t.figureStatus)
	clear(t.areas)
	t.ageing = cells{}
}

// addStock adds the counts at the end of the span of o, a tally of the same layout that has no flows.
func (t *tally) addStock(o *tally) {
	for sex, groups := range &o.terms[termEnd] {
		for g, n := range groups {
			t.terms[termEnd][sex][g] += n
		}
	}
	for what, n := range o.values {
		t.values[what] += n
		t.unclassified[what].persons += o.unclassified[what].persons
		t.unclassified[what].why |= o.unclassified[what].why
	}
}
