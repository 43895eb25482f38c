package eventlist

import (
	"cmp"
	"slices"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

// Content says what a file lists.
type Content uint8

// The values of Content, from the least to the most certain list of events.
const (
	Persons   Content = iota // no events
	Undecided                // perhaps events of one kind; the user must say which
	Events                   // events, and perhaps other tables
)

// sampleRows is the number of rows of a sheet that Recognize reads.
const sampleRows = 500

// Recognize reports what a file lists, judging by its titles, its headings and its first rows. A
// register of households is no list of events, even if it has a column for dates of death or
// arrival. Neither is a list of contraceptive users, pregnancies or screenings.
func Recognize(t *tablereader.Table, today population.Date) Content {
	var events, undecided bool
	for _, g := range columnmap.Grids(t, sampleRows) {
		if l := layoutOf(g); !g.Hidden && len(g.Rows) > 0 {
			events, undecided = events || l.rowKinds(today) != nil, undecided || l.mayListEvents()
		}
	}
	switch {
	case events:
		return Events
	case undecided:
		return Undecided
	}
	return Persons
}

// Tables locates the tables of t that an import must not read as residents, for columnmap.Options.Events:
// those that list events and, if there are any, those that may.
func Tables(t *tablereader.Table, today population.Date) (tables []columnmap.Extent) {
	var doubtful []columnmap.Extent
	for _, g := range columnmap.Grids(t, sampleRows) {
		switch l := layoutOf(g); {
		case len(g.Rows) == 0:
		case l.rowKinds(today) != nil:
			tables = append(tables, g.Extent)
		case l.mayListEvents():
			doubtful = append(doubtful, g.Extent)
		}
	}
	if tables == nil {
		return nil
	}
	return append(tables, doubtful...)
}

func (l *layout) title() columnmap.Words { return columnmap.WordsOf(strings.Join(l.Titles, " ")) }

// titleKind returns the kind that the nearest title or the sheet's name states, or "".
func (l *layout) titleKind() Kind {
	for _, title := range slices.Backward(l.Titles) {
		if k := kindNamed(title); k != "" {
			return k
		}
	}
	return kindNamed(l.Sheet)
}

// isHealthList reports whether the grid is about family planning or health checks.
func (l *layout) isHealthList() bool {
	about := l.title() + " " + columnmap.WordsOf(l.Sheet)
	return about.Has("sang loc", "tam soat", "kham", "tranh thai", "bptt", "khhgd", "mang thai", "thai san", "truoc ket hon", "truoc khi ket hon") && !about.Has("ds khhgd", "dan so khhgd") ||
		l.health && l.titleKind() == ""
}

// isRegister reports whether the grid has the columns of a register of households.
func (l *layout) isRegister() bool {
	return l.has(subject, columnmap.ColRelation) || l.has(subject, columnmap.ColNumber)
}

// mayListEvents reports whether a grid of no known kind has a date or a couple in most rows.
func (l *layout) mayListEvents() bool {
	dated := l.most(func(r columnmap.GridRow) bool { return l.cell(r, l.date) != "" || l.cell(r, l.recorded) != "" })
	couples := l.has(wife, columnmap.ColName) && l.has(husband, columnmap.ColName) && !l.has(subject, columnmap.ColName)
	return !l.isHealthList() && !l.isRegister() && (dated || couples)
}

// most reports whether f is true for three of four rows.
func (l *layout) most(f func(columnmap.GridRow) bool) bool {
	n := 0
	for _, r := range l.Rows {
		if f(r) {
			n++
		}
	}
	return 4*n >= 3*len(l.Rows)
}

// statedKind returns the kind that a row states by a word, its subheading or its only date, or "".
func (l *layout) statedKind(r columnmap.GridRow) (found Kind) {
	if k := cmp.Or(kindNamed(l.cell(r, l.kind)), kindNamed(r.Section)); k != "" {
		return k
	}
	for _, k := range []Kind{Death, Divorce, Departure, Marriage, Arrival} { // the later event first
		if i, ok := l.dates[k]; ok && l.Text(r, i) != "" {
			return k
		}
	}
	return ""
}

// rowKinds returns the kind of each row, or nil if the grid is no list of events. The kind of a row
// that does not say it may be "".
func (l *layout) rowKinds(today population.Date) []Kind {
	if l.isHealthList() {
		return nil
	}
	all := l.titleKind()
	stated := l.most(func(r columnmap.GridRow) bool { return l.statedKind(r) != "" })
	dated := l.most(func(r columnmap.GridRow) bool { d, _ := l.dateOf(r, all, today); return !d.IsZero() })
	switch {
	case all == Birth && l.isRegister() && !l.areInfants(today, 6*366):
		return nil
	case all != "" && all != Birth && l.isRegister() && !dated && !stated:
		return nil
	case all != "":
	case stated && l.kind < 0 && l.isHistory(today):
		return nil
	case stated && len(l.dates) == 1 && l.kind < 0:
		for k := range l.dates {
			all = k
		}
	case stated:
	case l.has(mother, columnmap.ColName) && (l.newborn && l.areInfants(today, 3*366) || !l.isRegister() && l.areInfants(today, 400)):
		all = Birth
	default:
		return nil
	}
	list := make([]Kind, len(l.Rows))
	for i, r := range l.Rows {
		list[i] = cmp.Or(kindNamed(l.cell(r, l.kind)), kindNamed(r.Section), all, l.statedKind(r))
	}
	return list
}

// isHistory reports whether the dates of an untitled grid say when each resident arrived or married,
// as those of a register do.
func (l *layout) isHistory(today population.Date) bool {
	living := l.most(func(r columnmap.GridRow) bool { k := l.statedKind(r); return k == Arrival || k == Marriage })
	recent := l.most(func(r columnmap.GridRow) bool {
		d, _ := l.dateOf(r, l.statedKind(r), today)
		return today.Days()-d.Days() < 2*366
	})
	couples := l.has(wife, columnmap.ColName) || l.has(husband, columnmap.ColName) || l.has(spouse, columnmap.ColName)
	return living && l.isRegister() && !(recent && (l.from >= 0 || couples && !l.has(subject, columnmap.ColRelation)))
}

// areInfants reports whether nine of ten persons were born in the given number of days before today.
func (l *layout) areInfants(today population.Date, days int) bool {
	n := 0
	for _, p := range l.Persons(l.persons[subject], today) {
		if born := p.Member.Born; !born.IsZero() && today.Days()-born.Last().Days() <= days {
			n++
		}
	}
	return 10*n >= 9*len(l.Rows)
}
