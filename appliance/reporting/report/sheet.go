package report

import (
	_ "embed"
	"slices"
	"strconv"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/register/communepart"
	"tramxa/appliance/reporting/facts"
)

// sheetJSON is the layout of a Sheet. Carried totals are stored by formula, so it spells formulas as the forms do.
//
//go:embed sheet.json
var sheetJSON []byte

// A Sheet holds the counts of each hamlet for a month and for the year through that month. It counts today's
// register, with the hamlets as they were at the end of the month.
type Sheet struct {
	Month   population.Period
	layout  Layout
	hamlets []sheetPlace
	commune sheetPlace
	part    bool  // see Report.PartOfCommune
	signed  []Row // of the month's 01-DSX
	// The signed monthly reports less their recounts, by formula, for the month and for the year.
	excess [2]map[string]int
}

// A sheetPlace holds the counts of a hamlet or of the commune.
type sheetPlace struct {
	name    string
	formers []string   // of a hamlet: its sorted former communes; nil if that of an area is unknown
	reports [2]*Report // of the month and of the year; they have rows, but no balance
	targets []int      // by row; 0 if there is none
}

// ComputeSheet returns the sheet for a month. It has every row of that month's 01-DSX. An error may wrap
// ErrOptions or ErrLayout.
func ComputeSheet(v *register.View, month population.Period) (s *Sheet, err error) {
	if err := (&Options{From: month}).check(); err != nil {
		return nil, err
	}
	s = &Sheet{Month: month, excess: [2]map[string]int{nil, {}}, part: communepart.Read(v, 0).On(month.Last())}
	if s.layout, err = sheetLayout(v, month); err != nil {
		return nil, err
	}
	f, err := facts.Of(v)
	if err != nil {
		return nil, err
	}
	c := newSheetCounter(v, f, s)
	hamlets, parts := splitByHamlet(f, c.places.Territory, Months{YearOf(month).From, month})
	open, stock := c.places.Territory.Hamlets(month.Last()), newTally(s.layout)
	stock.addStock(c.countStock(parts[nil]))
	for _, h := range hamlets {
		own := c.countStock(parts[h])
		stock.addStock(own)
		line, err := c.count(parts[h], h, own)
		if err != nil {
			return nil, err
		}
		if slices.Contains(open, h) || slices.ContainsFunc(line.reports[1].Rows, func(r Row) bool { return r.Value != 0 }) {
			s.hamlets = append(s.hamlets, line)
		}
	}
	if s.commune, err = c.count(sheetPart{f, nil}, nil, stock); err != nil {
		return nil, err
	}
	if err := s.commune.reports[0].markUnreported(v); err != nil {
		return nil, err
	}
	for p := YearOf(month).From; p <= month; p++ {
		if s.signed, s.excess[0], err = signedExcess(v, Months{p, p}); err != nil {
			return nil, err
		}
		for formula, n := range s.excess[0] {
			s.excess[1][formula] += n
		}
	}
	return s, v.Err()
}

// A sheetPart holds the rows that the reports of a hamlet count.
type sheetPart struct {
	*facts.Facts
	in *byPlace[bool] // nil for the commune
}

// splitByHamlet returns the hamlets at the end of m, including those whose areas are all closed, and for each the
// rows of f that its reports within m count. The part nil has the rows outside all hamlets. It saves reading
// all rows once for each hamlet.
func splitByHamlet(f *facts.Facts, land *territory.Map, m Months) (hamlets []*territory.Hamlet, parts map[*territory.Hamlet]sheetPart) {
	index, ofArea := make(map[*territory.Hamlet]int), make(map[population.ID]int) // 1 + the index in hamlets
	for _, a := range land.Areas(m.To.Last()) {
		if a.HamletName != "" && index[a.Hamlet] == 0 {
			hamlets = append(hamlets, a.Hamlet)
			index[a.Hamlet] = len(hamlets)
		}
		ofArea[a.ID] = index[a.Hamlet]
	}
	byArea := make([]int, len(f.Areas))
	for i, id := range f.Areas {
		byArea[i] = ofArea[id]
	}
	n := 1 + len(hamlets)
	residents, visitors := splitSpells(f.Residents, m, byArea, n), splitSpells(f.Visitors, m, byArea, n)
	events := splitEvents(f.During(m.From, m.To), byArea, n)
	parts = make(map[*territory.Hamlet]sheetPart)
	for i, h := range append([]*territory.Hamlet{nil}, hamlets...) {
		part := *f
		part.Residents, part.Visitors, part.Events = residents[i], visitors[i], facts.EventsOf(events[i])
		parts[h] = sheetPart{&part, newByPlace(f, false, func(_, area population.ID) bool { return ofArea[area] == i })}
	}
	return hamlets, parts
}

// splitSpells divides the spells that reports within m count among n parts, by their areas.
func splitSpells(all facts.Spells, m Months, byArea []int, n int) []facts.Spells {
	sizes := make([]int, n)
	for run := range all.Overlapping(m.From-1, m.To) {
		for i := range run {
			sizes[byArea[run[i].Area]]++
		}
	}
	parts := emptyParts[facts.Spells](sizes)
	for run := range all.Overlapping(m.From-1, m.To) {
		for i := range run {
			part := &parts[byArea[run[i].Area]]
			*part = append(*part, run[i])
		}
	}
	return parts
}

// splitEvents is like splitSpells. A move between two parts is in both.
func splitEvents(all facts.Events, byArea []int, n int) [][]facts.Event {
	sizes := make([]int, n)
	each := func(fn func(part int, e *facts.Event)) {
		for e := range all.All() {
			to, from := byArea[e.Area], byArea[e.FromArea]
			fn(to, e)
			if from != to && from != 0 {
				fn(from, e)
			}
		}
	}
	each(func(part int, _ *facts.Event) { sizes[part]++ })
	parts := emptyParts[[]facts.Event](sizes)
	each(func(part int, e *facts.Event) { parts[part] = append(parts[part], *e) })
	return parts
}

// emptyParts returns empty slices with the given capacities.
func emptyParts[S ~[]T, T any](sizes []int) []S {
	parts := make([]S, len(sizes))
	for i, size := range sizes {
		parts[i] = make(S, 0, size)
	}
	return parts
}

// sheetLayout returns the built-in layout, followed by the rows of the month's 01-DSX that it lacks.
func sheetLayout(v *register.View, month population.Period) (Layout, error) {
	form, err := layoutFor(v, Form01DSX, month)
	if err != nil {
		return Layout{}, err
	}
	l, err := ParseLayout(sheetJSON)
	heading := []LayoutRow{{Heading: true, Vi: "Dòng khác của 01-DSX", En: "Other rows of 01-DSX"}}
	for _, row := range form.Rows {
		if !row.Heading && !slices.ContainsFunc(l.Rows, func(r LayoutRow) bool { return r.Formula == row.Formula }) {
			row.Code = Form01DSX + " " + row.Code // not the code of a target
			l.Rows, heading = append(append(l.Rows, heading...), row), nil
		}
	}
	return l, err
}

// A sheetCounter counts the lines of a Sheet.
type sheetCounter struct {
	*Sheet
	v      *register.View
	places *facts.Places
	shared *workspace
	given  territory.Figures // holds the year's targets
	starts bool              // a row needs the starting population, which differs between the month and the year

	stock, flows *tally // reused for each part
}

func newSheetCounter(v *register.View, f *facts.Facts, s *Sheet) *sheetCounter {
	c := &sheetCounter{Sheet: s, v: v, places: f.Places(v), shared: newWorkspace(f), given: FiguresOf(v, YearOf(s.Month).To),
		stock: newTally(s.layout), flows: newTally(s.layout)}
	for i := range s.layout.Rows {
		what := s.layout.termOf(i)
		c.starts = c.starts || what == termStart || what == termCorrectedIn || what == termCorrectedOut
	}
	return c
}

// begin makes t an empty tally of a part, for the months from the given one through that of the sheet.
func (c *sheetCounter) begin(t *tally, part sheetPart, from population.Period) *tally {
	t.reset()
	t.f, t.places, t.shared, t.span, t.in = part.Facts, c.places, c.shared, newSpan(from, c.Month), part.in
	if t.whole = part.in == nil; t.whole {
		t.in = newFilter(c.places.Territory, t.f, Scope{}, Subset{}, c.Month)
	}
	return t
}

// countStock returns the counts of a part at the end of the month, which are the same for the year. The result
// is valid until the next call.
func (c *sheetCounter) countStock(part sheetPart) *tally {
	t := c.begin(c.stock, sheetPart{Facts: part.Facts}, c.Month) // the part has only its own spells
	t.countStocks()
	if !c.starts {
		t.countAges()
		t.countHouseholds()
		t.countVisitors()
	}
	return t
}

// count returns the line of hamlet h, or of the commune if h is nil.
func (c *sheetCounter) count(part sheetPart, h *territory.Hamlet, stock *tally) (line sheetPlace, err error) {
	day := c.Month.Last()
	var scope Scope
	if h != nil {
		line.name, line.formers = h.Name(day), formerCommunes(c.places.Territory, h, day)
		scope = Scope{Hamlet: line.name, HamletID: h.ID}
	}
	for i, from := range []population.Period{c.Month, YearOf(c.Month).From} {
		t := c.begin(c.flows, part, from)
		t.addStock(stock)
		if c.starts {
			t.countAges()
			t.countHouseholds()
			t.countVisitors()
			if err := t.correctStarts(c.v); err != nil {
				return line, err
			}
		}
		t.countFlows()
		t.figures(c.v, scope, t.span, true)
		line.reports[i] = &Report{From: from, To: c.Month, Scope: scope, Rows: rows(c.layout, t)}
		line.reports[i].finishRows(c.v, t.f.Opening, c.layout, Subset{})
	}
	line.targets = make([]int, len(c.layout.Rows))
	for i, row := range c.layout.Rows {
		if code, err := strconv.ParseUint(row.Code, 10, 8); err == nil {
			n, _ := c.given.CommuneValue(population.Code(code), true)
			if h != nil { // h belongs to the territory of the facts, not that of v
				n, _ = c.places.Territory.Figure(c.given, population.Code(code), true, h, day)
			}
			line.targets[i] = int(n)
		}
	}
	return line, nil
}

// Title returns the title of the sheet.
func (s *Sheet) Title() i18n.Text {
	return i18n.Sprintf("Tổng hợp theo thôn tháng %s", "Summary by hamlet, %[2]s", s.Month.Vi(), s.Month)
}
