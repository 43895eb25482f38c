package localui

import (
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// TellApart returns what tells p from a namesake: the age, the hamlet and the head of household, as in
// "28 tuổi (22/02/1999), Thôn Đoài, hộ 2-1, chủ hộ Đỗ Văn Hải".
func (w Localizer) TellApart(v rules.View, p *population.Person, today population.Date) string {
	var parts []string
	if age := w.age(p, today); age != "" {
		parts = append(parts, w.Text("namesake.age", "n", age, "born", w.Date(p.Born)))
	}

	h := v.Household(p.Household())
	if h == nil || !p.Active() {
		return strings.Join(append(parts, w.state(p)), ", ")
	}
	if a := v.Area(h.Area); a != nil && a.Hamlet != "" {
		parts = append(parts, a.Hamlet)
	}
	parts = append(parts, w.Text("namesake.household", "n", HouseholdLabel(v, h)))

	switch head := v.Person(h.Head); {
	case h.Head == p.ID:
		parts = append(parts, w.Text("namesake.is_head"))
	case head != nil:
		parts = append(parts, w.Text("namesake.head", "name", head.Name))
	}
	return strings.Join(parts, ", ")
}
