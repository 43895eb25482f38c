package formpages

import (
	"cmp"
	"fmt"
	"strconv"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// fillArea fills the area form with an existing area's values, or proposes the next number for
// a new area.
func fillArea(sub *forms.Subject, m *territory.Map, id, unit string, set func(string, string)) {
	a := sub.Area
	if id == "" || a == nil {
		n := uint32(1)
		for _, other := range sub.V.Areas() {
			n = max(n, other.Number+1)
		}
		set("number", strconv.FormatUint(uint64(n), 10))
		set("unit", unit)
		set("date", sub.Today.Vi())
		return
	}
	set("id", id)
	set("number", strconv.FormatUint(uint64(a.Number), 10))
	set("unit", fmt.Sprintf("%05d", a.Unit))
	set("hamlet", a.Hamlet)
	set("date", sub.Today.Vi())
	if c := m.Area(a.ID, territory.Now).Collaborator; c.Number != 0 {
		set("collaborator", collaboratorValue(c))
	}
	if a.Closed {
		set("closed", "1")
	}
}

// collaboratorValue returns a collaborator's value in the area form: the user number if there
// is one, or else the collaborator number.
func collaboratorValue(c territory.Collaborator) string {
	return strconv.FormatUint(uint64(cmp.Or(c.User, c.Number)), 10)
}

// collaboratorOptions returns the collaborators that the area form offers.
func collaboratorOptions(w localui.Localizer, v forms.Book, chosen string) (out []localui.OptionView) {
	book, ok := v.(*register.View)
	if !ok {
		return nil
	}

	m := book.Territory()
	all := m.Collaborators()
	named := make(map[string]int)
	for _, c := range all {
		named[population.PlainNameKey(c.Name)]++
	}

	for _, c := range all {
		label := c.Name
		if named[population.PlainNameKey(c.Name)] > 1 {
			label = pagekit.CollaboratorLabel(w, m, c)
		}
		if value := collaboratorValue(c); value == chosen || !c.Left {
			out = append(out, localui.OptionView{Value: value, Label: label, On: value == chosen})
		}
	}
	return out
}

// areaEntries returns the entries for a submitted area form. An AreaDefined entry can assign only a
// collaborator who has a login and differs from the area's previous one; AreasAssigned covers the other
// cases.
func (s *Pages) areaEntries(m *territory.Map, e population.AreaDefined) []population.Entry {
	chosen := m.Collaborator(e.Collaborator, territory.Now)
	if chosen.Number == 0 && e.Collaborator != 0 {
		return []population.Entry{e} // the rules reject it
	}
	e.Collaborator = chosen.User
	assign := population.AreasAssigned{Collaborator: chosen.Number, Areas: []population.ID{cmp.Or(e.ID, registrar.PlaceholderID(1))}, Date: cmp.Or(e.Date, s.Today())}
	before := m.Area(e.ID, territory.Now).Collaborator
	switch after := m.WithEntries(s.Today(), e).Area(e.ID, territory.Now).Collaborator; {
	case after.Number == chosen.Number:
		return []population.Entry{e}
	case s.CanRecord(population.KindAreasAssigned):
		return []population.Entry{e, assign}
	}
	previous := e
	previous.Collaborator = before.User
	return []population.Entry{previous, e}
}

// inheritedOrigin returns the entry that gives a new area the former commune of its hamlet, if all the
// hamlet's areas have the same one.
func inheritedOrigin(m *territory.Map, e population.AreaDefined) []population.Entry {
	names := m.FormerCommunesOf(m.FindHamlet(e.Hamlet, territory.Now))
	if e.ID != 0 || len(names) != 1 || names[0] == "" {
		return nil
	}
	return []population.Entry{population.AreaOriginSet{Area: registrar.PlaceholderID(1), Former: names[0]}}
}
