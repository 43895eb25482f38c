package stafflist

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/population/cellvalue"
	"tramxa/appliance/population/territory"
)

// Reason identifies why a row is not imported.
type Reason string

// Reasons for skipping a row.
const (
	NotData      Reason = "not_data"      // a title, a note or a repeated heading
	Hidden       Reason = "hidden"        // hidden or struck through
	NoName       Reason = "no_name"       // missing or unreadable
	NoPlace      Reason = "no_place"      // neither area nor hamlet
	UnknownPlace Reason = "unknown_place" // no such open area or hamlet
	OtherHamlet  Reason = "other_hamlet"  // the area is in another hamlet
	WhichArea    Reason = "which_area"    // several rows name a hamlet that has several areas
	AreaTaken    Reason = "area_taken"    // an earlier row assigns the area to another collaborator
	BadDate      Reason = "bad_date"      // unreadable, in the future, or the end before the start
	BadAnswer    Reason = "bad_answer"    // neither yes nor no
	WhichPerson  Reason = "which_person"  // the book has several collaborators of that name
	Unanswered   Reason = "unanswered"    // only the name says that she is Outcome.Namesake
)

// Options configures NewPlan.
type Options struct {
	Today population.Date
	From  population.Date // for rows without a date

	// Same has the user's answers by the index of the row: whether the row's person is its Outcome.Namesake.
	Same map[int]bool
}

// Outcome describes what the import will do with one row.
type Outcome struct {
	Row
	Name   string
	Areas  []population.ID
	From   population.Date
	Reason Reason // empty if the row is imported
	Detail string // the cell or line that Reason refers to

	New   bool // adds a collaborator
	Known bool // the register already has the row's data
	Past  bool // the area has another collaborator today

	Replaces []string  // the names of the other collaborators who have the areas today
	Namesake *Namesake // whom the row may mean; nil unless only the user can tell

	index          int // in Plan.Rows
	until, joined  population.Date
	health, family population.TriState
	who            *territory.Collaborator
}

// Plan holds the outcome of each row of a list and the entries that import it.
type Plan struct {
	Rows    []Outcome
	Entries []population.Entry
}

// NewPlan compares a list with the current areas and collaborators in m and returns the plan
// for importing it.
func NewPlan(l *List, m *territory.Map, o Options) *Plan {
	p := &Plan{Rows: make([]Outcome, len(l.Rows))}
	for i, row := range l.Rows {
		r := &p.Rows[i]
		*r = Outcome{Row: row, index: i, Name: strings.TrimSpace(row.Cells[colName] + " " + row.Cells[colGivenName]), Reason: row.Skip}
		if r.Reason == "" {
			r.Reason, r.Detail = r.parse(l, o)
		}
		if r.Reason == "" {
			r.Reason, r.Detail = r.locate(l, m)
		}
		if r.Reason == "" {
			r.Reason, r.Detail = p.conflict(i)
		}
	}

	p.identify(m, o)
	for i := range p.Rows {
		if r := &p.Rows[i]; r.Reason == "" || r.Reason == Unanswered {
			r.Replaces = r.otherHolders(m)
		}
	}

	p.write(m, o)
	return p
}

// parse reads the row's name, dates and answers. If one is invalid, it returns the reason and the cell's text.
func (r *Outcome) parse(l *List, o Options) (Reason, string) {
	name, _ := cellvalue.Name(r.Name)
	if name == "" {
		return NoName, ""
	}
	r.Name = name
	for i, d := range []*population.Date{&r.From, &r.until, &r.joined} {
		c := colFrom + column(i)
		var ok bool
		if *d, ok = r.date(c, l.Dates, o.Today); !ok {
			return BadDate, r.Cells[c]
		}
		if d != &r.until && !d.IsZero() && d.After(o.Today) == population.Yes { // only the end may be in the future
			return BadDate, r.Cells[c]
		}
	}
	if r.until.IsZero() || r.until.Last().Before(o.Today) != population.Yes {
		r.until = population.Date{} // she is still at work
	}
	if r.From.IsZero() {
		r.From = o.From
		if !r.joined.IsZero() && r.joined.After(o.From) == population.Yes {
			r.From = r.joined
		}
	}
	r.From = r.From.First()
	if !r.until.IsZero() && r.until.Before(r.From) == population.Yes {
		return BadDate, r.Cells[colUntil]
	}
	for i, t := range []*population.TriState{&r.health, &r.family} {
		c := colHealthWorker + column(i)
		var ok bool
		answered := slices.ContainsFunc(l.Rows, func(row Row) bool { return row.Cells[c] != "" })
		if *t, ok = parseAnswer(r.Cells[c], answered); !ok {
			return BadAnswer, r.Cells[c]
		}
	}
	return "", ""
}

// locate finds the areas of a row, by number or by hamlet.
func (r *Outcome) locate(l *List, m *territory.Map) (Reason, string) {
	numbers := parseNumbers(r.Cells[colArea])
	if numbers == nil {
		return r.locateHamlets(l, m)
	}
	areas, hamlet := m.Areas(territory.Now), findHamlet(m, r.Cells[colHamlet])
	for _, n := range numbers {
		i := slices.IndexFunc(areas, func(a territory.Area) bool { return a.Number == n && !a.Closed })
		if i < 0 {
			return UnknownPlace, strconv.Itoa(int(n))
		}
		r.Areas = append(r.Areas, areas[i].ID)
	}
	in := func(id population.ID) bool {
		return m.Area(id, territory.Now).Hamlet == hamlet || m.Area(id, r.From).Hamlet == hamlet
	}
	if hamlet != nil && !slices.ContainsFunc(r.Areas, in) {
		return OtherHamlet, m.Area(r.Areas[0], territory.Now).HamletName
	}
	return "", ""
}

// locateHamlets gives the row all areas of the hamlets that it names. It fails if a hamlet is unknown, or
// has several areas and another row names it from the same date.
func (r *Outcome) locateHamlets(l *List, m *territory.Map) (Reason, string) {
	place := func(row Row) string { return cmp.Or(row.Cells[colArea], row.Cells[colHamlet]) } // "địa bàn" often holds a hamlet
	text := place(r.Row)
	if text == "" {
		return NoPlace, ""
	}
	names := []string{text}
	if findHamlet(m, text) == nil {
		names = strings.FieldsFunc(text, func(c rune) bool { return c == ',' || c == ';' || c == '+' })
	}
	for _, name := range names {
		ids := m.AreasIn(findHamlet(m, strings.TrimSpace(name)), territory.Now)
		if len(ids) == 0 {
			return UnknownPlace, strings.TrimSpace(name)
		}
		rival := func(row Row) bool {
			return row != r.Row && row.Skip == "" && words(place(row)) == words(text) && row.Cells[colFrom] == r.Cells[colFrom]
		}
		if len(ids) > 1 && slices.ContainsFunc(l.Rows, rival) {
			return WhichArea, strings.TrimSpace(name)
		}
		r.Areas = append(r.Areas, ids...)
	}
	if len(r.Areas) == 0 {
		return NoPlace, ""
	}
	return "", ""
}

// conflict returns AreaTaken if an earlier row assigns one of row i's areas from the same day.
func (p *Plan) conflict(i int) (Reason, string) {
	r := &p.Rows[i]
	for _, other := range p.Rows[:i] {
		if other.Reason == "" && other.From == r.From && slices.ContainsFunc(other.Areas, r.has) {
			return AreaTaken, strconv.Itoa(other.Line)
		}
	}
	return "", ""
}

func (r *Outcome) has(id population.ID) bool { return slices.Contains(r.Areas, id) }

// write fills p.Entries: first the collaborators, then their area assignments in date order.
func (p *Plan) write(m *territory.Map, o Options) {
	var taken []*Outcome
	for i := range p.Rows {
		if r := &p.Rows[i]; r.Reason == "" {
			taken = append(taken, r)
		}
	}
	smallsort.StableFunc(taken, func(a, b *Outcome) int { return a.From.Days() - b.From.Days() })
	var people []*territory.Collaborator
	for _, r := range taken {
		c := r.who
		c.Joined = cmp.Or(r.joined, c.Joined)
		if c.Joined.IsZero() && r.Cells[colFrom] != "" && m.Collaborator(c.Number, territory.Now).Number == 0 {
			c.Joined = r.From
		}
		c.HealthWorker, c.FamilyWorker = cmp.Or(r.health, c.HealthWorker), cmp.Or(r.family, c.FamilyWorker)
		if !slices.Contains(people, c) {
			people = append(people, c)
		}
	}
	for _, c := range people {
		if *c != m.Collaborator(c.Number, territory.Now) {
			p.Entries = append(p.Entries, c.Entry(o.Today))
		}
	}
	for _, r := range taken {
		n := len(p.Entries)
		p.assign(m, r.who.Number, r.Areas, r.From)
		if !r.until.IsZero() {
			end := r.until.Last().AddDays(1)
			vacant := slices.DeleteFunc(slices.Clone(r.Areas), func(id population.ID) bool {
				return slices.ContainsFunc(taken, func(next *Outcome) bool {
					return next.has(id) && next.From.Days() > r.From.Days() && next.From.Days() <= end.Days()
				})
			})
			p.assign(m, 0, vacant, end)
		}
		r.Known = len(p.Entries) == n && *r.who == m.Collaborator(r.who.Number, territory.Now)
	}
	after := m.WithEntries(o.Today, p.Entries...)
	for _, r := range taken {
		held := after.AreasOf(r.who.Number)
		r.Past = slices.ContainsFunc(r.Areas, func(id population.ID) bool { return !slices.Contains(held, id) })
	}
}

// otherHolders returns the names of those who have the row's areas today, except the row's collaborator.
func (r *Outcome) otherHolders(m *territory.Map) (names []string) {
	for _, id := range r.Areas {
		c := m.Area(id, territory.Now).Collaborator
		isHers := r.who != nil && c.Number == r.who.Number
		if c.Name != "" && !isHers && !slices.Contains(names, c.Name) {
			names = append(names, c.Name)
		}
	}
	return names
}

// assign adds an entry for the areas that are not already assigned to collaborator who on day from.
func (p *Plan) assign(m *territory.Map, who uint32, areas []population.ID, from population.Date) {
	areas = slices.DeleteFunc(slices.Clone(areas), func(id population.ID) bool {
		history := m.Assignments(id)
		replaced := slices.ContainsFunc(p.Entries, func(e population.Entry) bool {
			a, ok := e.(population.AreasAssigned)
			return ok && slices.Contains(a.Areas, id)
		})
		return !replaced && len(history) > 0 && history[0].From.After(from) != population.Yes && m.Area(id, from).Collaborator.Number == who
	})
	if len(areas) > 0 {
		p.Entries = append(p.Entries, population.AreasAssigned{Collaborator: who, Areas: areas, Date: from})
	}
}
