package agencylist

import (
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// List is what one office asks for.
type List struct {
	Name    string // of the verb, the page and the access log
	Vi, En  string // what it is called
	Form    string // the form its columns follow
	who     []condition
	columns []column
}

// column is a column of a form. Where the book has nothing for it, cell is nil: the
// office that gets the list fills it in.
type column struct {
	head   string
	cell   func(*row) string
	remark bool // what the row lacks
	ethnic bool // it tells the ethnic group, which the law counts as sensitive
}

// Named returns the list with that name.
func Named(name string) (List, bool) {
	all := Lists()
	i := slices.IndexFunc(all, func(l List) bool { return l.Name == name })
	if i < 0 {
		return List{}, false
	}
	return all[i], true
}

// Heads returns the heads of the columns, in order.
func (l List) Heads() []string {
	var heads []string
	for _, c := range l.columns {
		heads = append(heads, c.head)
	}
	return heads
}

// Blank returns the heads of the columns that stay empty on every row.
func (l List) Blank() []string {
	var heads []string
	for _, c := range l.columns {
		if c.cell == nil && !c.remark {
			heads = append(heads, c.head)
		}
	}
	return heads
}

// WithoutEthnicity returns the list with those columns blank that tell the ethnic group.
func (l List) WithoutEthnicity() List {
	l.columns = slices.Clone(l.columns)
	for i, c := range l.columns {
		if c.ethnic {
			l.columns[i].cell = nil
		}
	}
	return l
}

// Row returns the cells of somebody whom Find found, at place n of the list, from 1.
func (l List) Row(v *register.View, day population.Date, id population.ID, n int) ([]string, error) {
	r := row{asker: asker{v, day}, n: n - 1}
	cells := r.of(id, l.columns)
	return cells, v.Err()
}

// Found is who is on a list, in the order of the book.
type Found struct {
	Persons []population.ID
	Unsure  []Unsure
}

// Unsure is somebody who may belong on a list; he is not on it.
type Unsure struct {
	Person  population.ID
	Missing i18n.Text // what the book would have to know
}

// Find looks through the book once for who is on each of the lists on a day, which is
// an exact one. The answers are in the order of the lists.
func Find(v *register.View, day population.Date, lists ...List) ([]Found, error) {
	found := make([]Found, len(lists))
	at := asker{v, day}
	for _, a := range v.Areas() {
		for _, h := range v.HouseholdsOf(a.ID) {
			for _, id := range v.Members(h.ID) {
				p := v.Person(id)
				if err := v.Err(); err != nil {
					return nil, err
				}
				for i, l := range lists {
					found[i].take(l, at, p)
				}
			}
		}
	}
	return found, v.Err()
}

func (f *Found) take(l List, at asker, p *population.Person) {
	switch belongs, missing := l.asks(at, p); belongs {
	case population.Yes:
		f.Persons = append(f.Persons, p.ID)
	case population.Maybe:
		f.Unsure = append(f.Unsure, Unsure{p.ID, missing})
	}
}

// asks puts the conditions to a person, and returns the first that the book cannot
// answer when none is failed.
func (l List) asks(at asker, p *population.Person) (belongs population.Tri, missing i18n.Text) {
	belongs = population.Yes
	for _, c := range append(slices.Clip(l.who), usualResident) {
		switch c.holds(at, p) {
		case population.No:
			return population.No, i18n.Text{}
		case population.Maybe:
			if belongs == population.Yes {
				belongs, missing = population.Maybe, c.needs
			}
		}
	}
	return belongs, missing
}

// Table takes the rows of a list, the heads first. A sheet.Writer is one.
type Table interface {
	Row(cells ...string) error
}

// Write writes the list of a day: the heads, and a row for everybody on it. It
// returns whom Find finds.
func (l List) Write(v *register.View, day population.Date, out Table) (Found, error) {
	found, err := Find(v, day, l)
	if err == nil {
		err = out.Row(l.Heads()...)
	}
	if err != nil {
		return Found{}, err
	}
	r := row{asker: asker{v, day}}
	for _, id := range found[0].Persons {
		cells := r.of(id, l.columns)
		if err := v.Err(); err != nil {
			return Found{}, err
		}
		if err := out.Row(cells...); err != nil {
			return Found{}, err
		}
	}
	return found[0], nil
}
