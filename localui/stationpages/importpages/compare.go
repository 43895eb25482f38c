package importpages

import (
	"context"
	"slices"
	"sync"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/rowmatch"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// comparison is the result of comparing a list with the book. It is held only in memory.
type comparison struct {
	lines []listLine
	only  []bookOnly
	met   map[population.ID]bool // persons matched by a line
	from  population.Date        // range of the list's birth dates
	to    population.Date

	at      journal.Seq // the book's last record when the list was compared
	options rowmatch.Options

	mu    sync.Mutex
	later *laterMatches // see matchesIn
}

// laterMatches holds what the book says, as of one sequence number, about the lines that matched nobody at first.
type laterMatches struct {
	at      journal.Seq
	added   map[*listLine]bool          // the person has been added since
	parents map[*listLine]population.ID // the mother, or else the father
}

type listLine struct {
	columnmap.Person
	who     population.ID      // the matching person, or 0
	gone    bool               // the person has left the book
	unsure  bool               // the line may describe a namesake of the person
	differs []population.Field // fields that differ from the book or that the book lacks
}

// bookOnly is a person who is in the book but not in the uploaded list.
type bookOnly struct {
	id   population.ID
	born population.Date
}

// compare matches each line of an uploaded list with a current resident, or else with a former one.
func (s *Pages) compare(ctx context.Context, v intakeView, progress localui.Progress) (any, error) {
	c := &comparison{met: make(map[population.ID]bool)}
	for p := range v.Plan.People() {
		l := listLine{Person: *p}
		l.Lost = nil
		c.lines = append(c.lines, l)
	}
	progress(i18n.Text{Vi: "Đang so với sổ", En: "comparing with the book"}, 0, 0)
	err := s.View(ctx, func(book *register.View) error {
		c.at = book.Applied()
		c.options = rowmatch.Options{Scope: rowmatch.MostlyResidents, Commune: rowmatch.CommuneOf(book, s.Actions(&localui.Visit{}))}
		found, err := rowmatch.Match(ctx, book, len(c.lines), func(i int) rowmatch.Row { return c.lines[i].row() }, c.options)
		if err != nil {
			return err
		}
		for i, m := range found {
			if p := book.Person(m.Person); p != nil && m.Verdict >= rowmatch.Likely {
				l := &c.lines[i]
				l.differs = l.differences(p)
				l.who, l.gone = p.ID, !p.Active()
				c.met[p.ID] = true
				l.unsure = m.Doubt != 0
			}
		}
		c.later = &laterMatches{at: book.Applied()}
		if err := c.findParents(ctx, book, c.later); err != nil {
			return err
		}
		return book.Persons(func(p *population.Person) bool {
			if p.Active() && !c.met[p.ID] {
				c.only = append(c.only, bookOnly{p.ID, p.Born})
			}
			return true
		})
	})
	if err != nil {
		return nil, err
	}
	c.span()
	return c, ctx.Err()
}

func (l *listLine) row() rowmatch.Row {
	m := l.Member
	return rowmatch.Row{Name: m.Name, Sex: m.Sex, Born: m.Born, Number: m.Number, Insurance: m.Insurance,
		Mother: l.Kin.Mother.Name, Father: l.Kin.Father.Name, Spouse: l.Kin.Spouse.Name, Head: l.Head, Address: l.Address, Hamlet: l.Hamlet, Area: l.Area, House: l.Number}
}

// comparedFields identify a person. Other offices' values for the remaining fields are not compared.
var comparedFields = []population.Field{population.FieldName, population.FieldSex, population.FieldBorn, population.FieldNumber, population.FieldInsurance}

// differences returns the fields in which the line adds to p or conflicts with p.
func (l *listLine) differences(p *population.Person) (fields []population.Field) {
	for _, d := range rowmatch.Compare(p.Facts, l.Member.Facts) {
		if slices.Contains(comparedFields, d.Field) {
			fields = append(fields, d.Field)
		}
	}
	return fields
}

// span sets the range of the list's birth dates, ignoring the outer 0.5% at each end as possible typos.
func (c *comparison) span() {
	var days []population.Date
	for _, l := range c.lines {
		if !l.Member.Born.IsZero() {
			days = append(days, l.Member.Born)
		}
	}
	if len(days) == 0 {
		return
	}
	smallsort.Func(days, func(a, b population.Date) int { return a.Days() - b.Days() })
	off := len(days) / 200
	c.from, c.to = days[off].First(), days[len(days)-1-off].Last()
}

// within returns the persons in the book who are not in the uploaded list and were born in the given range.
func (c *comparison) within(from, to population.Date) []population.ID {
	var out []population.ID
	for _, o := range c.only {
		if !o.born.IsZero() && o.born.Before(from) != population.Yes && o.born.After(to) != population.Yes {
			out = append(out, o.id)
		}
	}
	return out
}

// lineState classifies a line of an uploaded list by how it differs from the book.
type lineState uint8

const (
	lineSame lineState = iota
	lineMissing
	lineDiffers
	lineGone
	lineDone // resolved since the comparison, or dismissed
)

// state compares a line of the uploaded list with the current book, and returns its state and the
// fields that still differ. Entries recorded since the upload may have resolved the difference.
func (c *comparison) state(book *register.View, l *listLine) (lineState, []population.Field) {
	switch {
	case l.who == 0 && c.matchesIn(book).added[l]:
		return lineDone, nil
	case l.who == 0:
		return lineMissing, nil
	}
	p := book.Person(l.who)
	if p == nil {
		return lineMissing, nil
	}
	if l.gone {
		if p.Active() {
			return lineDone, nil
		}
		return lineGone, nil
	}
	left := l.differences(p)
	maybeNamesake := l.unsure && len(l.differs) == 0
	markedGone := l.Mark == columnmap.MarkedGone
	open := len(left) > 0 || maybeNamesake || markedGone
	switch {
	case open && p.Active():
		return lineDiffers, left
	case len(l.differs) > 0 || markedGone:
		return lineDone, nil
	}
	return lineSame, nil
}

// matchesIn matches the unmatched lines again if the book has changed.
func (c *comparison) matchesIn(book *register.View) *laterMatches {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.later.at == book.Applied() {
		return c.later
	}
	ctx, open := context.Background(), c.unmatched()
	later := &laterMatches{at: book.Applied(), added: make(map[*listLine]bool)}
	found, err := rowmatch.Match(ctx, book, len(open), func(i int) rowmatch.Row { return open[i].row() }, c.options)
	for i, m := range found {
		if p := book.Person(m.Person); p != nil && p.Exists() && !c.met[p.ID] {
			// A person who was entered from the line has no more details than the line, and may come from another commune.
			entered := p.Stays[0].FromSeq > uint64(c.at)
			later.added[open[i]] = m.Doubt == 0 || entered && m.Doubt != rowmatch.OtherNumber
		}
	}
	if err == nil && c.findParents(ctx, book, later) == nil { // otherwise the view has the error
		c.later = later
	}
	return later
}

func (c *comparison) unmatched() (lines []*listLine) {
	for i := range c.lines {
		if c.lines[i].who == 0 {
			lines = append(lines, &c.lines[i])
		}
	}
	return lines
}

// findParents sets later.parents.
func (c *comparison) findParents(ctx context.Context, book *register.View, later *laterMatches) error {
	var children []*listLine
	var rows []rowmatch.Row
	for _, l := range c.unmatched() {
		fits := func(_ population.Sex, born population.Date) bool {
			least, most := born.AgeOn(l.Member.Born)
			return most >= 12 && least <= 70
		}
		for _, p := range []columnmap.Relative{l.Kin.Father, l.Kin.Mother} { // the mother overrides the father
			if p.Name != "" {
				children = append(children, l)
				rows = append(rows, rowmatch.Row{Name: p.Name, Born: p.Born, Number: p.Number,
					Address: l.Address, Hamlet: l.Hamlet, Area: l.Area, House: l.Number, WeakHamlet: p.Born.IsZero(), Fits: fits})
			}
		}
	}
	if len(rows) == 0 {
		return nil
	}
	o := c.options
	o.Repeats = true
	found, err := rowmatch.Match(ctx, book, len(rows), func(i int) rowmatch.Row { return rows[i] }, o)
	later.parents = make(map[*listLine]population.ID)
	for i, m := range found {
		if p := book.Person(m.Person); p != nil && p.Active() && m.Doubt == 0 {
			later.parents[children[i]] = p.ID
		}
	}
	return err
}

// home finds the household of a listed person by the mother, the father or the household number. It
// returns 0 if the household is uncertain. parent is the parent who identified it, if any.
func (c *comparison) home(book *register.View, l *listLine) (home population.ID, parent *population.Person) {
	if p := book.Person(c.matchesIn(book).parents[l]); p != nil {
		return p.Household(), p
	}
	if l.Area != 0 && l.Number.Number != 0 {
		home = book.ListedHousehold(l.Area, l.Number)
	}
	return home, nil
}
