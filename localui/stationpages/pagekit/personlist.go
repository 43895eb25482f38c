package pagekit

import (
	"cmp"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// PersonList returns a sortable list of persons with the standard columns.
func (s *Station) PersonList(w localui.Localizer, book *register.View, ids []population.ID) *List {
	today, person := s.Today(), func(i int) population.ID { return ids[i] }
	l := &List{Count: len(ids), People: true, Columns: personColumns(), Row: func(i int) []Cell {
		if p := book.Person(ids[i]); p != nil {
			return personCells(w, w.PersonLineWithHousehold(book, p, today))
		}
		return annulledCells(w, book, ids[i])
	}}
	l.sortBy("f.name", "ten", s.PersonOrder(book, ByName, len(ids), person))
	l.sortBy("f.born", "sinh", s.PersonOrder(book, ByBirth, len(ids), person))
	l.sortBy("f.household_number", "ho", s.PersonOrder(book, ByHousehold, len(ids), person))
	return l
}

func (l *List) sortBy(label, name string, order func(i int) string) {
	for i := range l.Columns {
		if c := &l.Columns[i]; c.Label == label {
			c.Name, c.Order = name, order
		}
	}
}

func personColumns() []Column {
	return []Column{{Label: "f.name", Class: "lead"}, {Label: "f.born", Class: "mono"}, {Label: "col.age", Class: "num"}, {Label: "f.sex"},
		{Label: "f.household_number", Class: "mono"}, {Label: "f.number", Class: "mono"}, {Label: "col.state"}}
}

func personCells(w localui.Localizer, p localui.PersonLine) []Cell {
	state := Cell{Text: p.State, Tag: true}
	if p.State == "" {
		state = Cell{Text: w.Text("state.here")}
	}
	return []Cell{{Text: p.Name, Href: p.Href}, {Text: p.Born}, {Text: p.Age, Suffix: " " + w.Text("age.suffix")}, {Text: p.Sex},
		{Text: cmp.Or(p.Home, "–"), Href: p.HomeHref}, {Text: cmp.Or(p.Number, "–")}, state}
}

// annulledCells returns the row of a person whose entry was annulled, which a report can still
// count as a correction. It returns nil if the book never had the person.
func annulledCells(w localui.Localizer, book *register.View, id population.ID) []Cell {
	history, err := book.History(population.Ref{Type: population.TypePerson, ID: id})
	if err != nil {
		return nil
	}
	for _, past := range history {
		if name := NameIn(past.Entry, id); name != "" {
			cells := make([]Cell, len(personColumns()))
			cells[0].Text = name
			cells[len(cells)-1] = Cell{Text: w.Text("entry.annulled", "n", past.AnnulledBy), Tag: true}
			return cells
		}
	}
	return nil
}
