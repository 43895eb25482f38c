package pagekit

import (
	"strconv"
	"strings"

	"tramxa/appliance/codelist"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// AreaOf returns the area of the household that p lives in, or lived in last.
func AreaOf(book *register.View, p *population.Person) population.ID {
	if len(p.Stays) == 0 {
		return 0
	}
	if h := book.Household(p.Stays[len(p.Stays)-1].Household); h != nil {
		return h.Area
	}
	return 0
}

// HouseholdName returns the label of p's household, such as "3-12", or "" if p is no longer in the book.
func HouseholdName(book *register.View, p *population.Person) string {
	if h := book.Household(p.Household()); h != nil && p.Active() {
		return localui.HouseholdLabel(book, h)
	}
	return ""
}

// AreaName returns the name of the area that p lives in, or lived in last.
func AreaName(book *register.View, w localui.Localizer, p *population.Person) string {
	if a := book.Area(AreaOf(book, p)); a != nil {
		return w.AreaName(a)
	}
	return ""
}

// AreaNameOn returns an area's name, with the number and hamlet that it had on a day.
func AreaNameOn(w localui.Localizer, book *register.View, area population.ID, on population.Date) string {
	a := book.Territory().Area(area, on)
	return w.AreaName(&population.Area{Number: a.Number, Hamlet: a.HamletName, PaperNumber: a.PaperNumber})
}

// CollaboratorName returns the name of an area's collaborator on a day, or "".
func CollaboratorName(book *register.View, area population.ID, on population.Date) string {
	return book.Territory().Area(area, on).Collaborator.Name
}

// CodeOptions returns the items of a code list as options of a select.
func CodeOptions(w localui.Localizer, list codelist.List) (out []localui.OptionView) {
	for _, it := range codelist.Items(list, population.Date{}) {
		out = append(out, localui.OptionView{Value: strconv.Itoa(int(it.Code)), Label: w.Code(string(list), it.Code)})
	}
	return out
}

// LabeledValue is a labeled value.
type LabeledValue struct{ Label, Value string }

// CountTab is a tab that shows how many rows it has.
type CountTab struct {
	Label, Href string
	N           int
	On          bool
}

// CollaboratorLabel returns a collaborator's name with her areas, which tell her from a namesake.
func CollaboratorLabel(w localui.Localizer, m *territory.Map, c territory.Collaborator) string {
	var areas []string
	for _, id := range m.AreasOf(c.Number) {
		areas = append(areas, w.Text("area.name", "n", m.Area(id, territory.Now).Number))
	}
	if len(areas) == 0 {
		return w.Text("collaborators.without_area", "name", c.Name)
	}
	return c.Name + " (" + strings.Join(areas, ", ") + ")"
}
