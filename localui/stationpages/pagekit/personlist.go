package pagekit

import (
	"cmp"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// PersonList returns a sortable list of persons with the standard columns.
func (s *Station) PersonList(w localui.Localizer, book *register.View, ids []population.ID) *localui.List {
	today, person := s.Today(), func(i int) population.ID { return ids[i] }
	l := &localui.List{Count: len(ids), People: true, Columns: personColumns(), Row: func(i int) []localui.Cell {
		if p := book.Person(ids[i]); p != nil {
			return personCells(w, w.PersonLineWithHousehold(book, p, today))
		}
		return annulledCells(w, book, ids[i])
	}}
	sortBy := func(label, name string, by PersonKey) {
		for i := range l.Columns {
			if c := &l.Columns[i]; c.Label == label {
				c.Name = name
				c.Order = s.PersonOrder(book, by, len(ids), person)
				c.Ranks = s.PersonRanks(book, by, len(ids), person)
			}
		}
	}
	sortBy("f.name", "ten", ByName)
	sortBy("f.born", "sinh", ByBirth)
	sortBy("f.household_number", "ho", ByHousehold)
	book.CacheRows() // many rows share a household or an area
	return l
}

func personColumns() []localui.Column {
	return []localui.Column{{Label: "f.name", Class: "lead"}, {Label: "f.born", Class: "mono"}, {Label: "col.age", Class: "num"}, {Label: "f.sex"},
		{Label: "f.household_number", Class: "mono"}, {Label: "f.number", Class: "mono"}, {Label: "col.state"}}
}

func personCells(w localui.Localizer, p localui.PersonLine) []localui.Cell {
	state := localui.Cell{Text: p.State, Tag: true}
	if p.State == "" {
		state = localui.Cell{Text: w.Text("state.here")}
	}
	return []localui.Cell{{Text: p.Name, Href: p.Href}, {Text: p.Born}, {Text: p.Age, Suffix: " " + w.Text("age.suffix")}, {Text: p.Sex},
		{Text: cmp.Or(p.Home, "–"), Href: p.HomeHref}, {Text: cmp.Or(p.Number, "–")}, state}
}

// annulledCells returns the row of a person whose entry was annulled, which a report can still
// count as a correction. It returns nil if the book never had the person.
func annulledCells(w localui.Localizer, book *register.View, id population.ID) []localui.Cell {
	history, err := book.History(population.Ref{Type: population.TypePerson, ID: id})
	if err != nil {
		return nil
	}
	for _, past := range history {
		if name := NameIn(past.Entry, id); name != "" {
			cells := make([]localui.Cell, len(personColumns()))
			cells[0].Text = name
			cells[len(cells)-1] = localui.Cell{Text: w.Text("entry.annulled", "n", past.AnnulledBy), Tag: true}
			return cells
		}
	}
	return nil
}
