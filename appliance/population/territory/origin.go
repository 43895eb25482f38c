package territory

import (
	"slices"

	"tramxa/appliance/population"
)

// foldOrigins applies the AreaOriginSet entries. All areas of a former commune get the spelling of its
// name that was recorded last.
func (m *Map) foldOrigins() {
	spelling := make(map[string]string) // by population.StrictNameKey
	for _, l := range m.entries {
		if e, ok := l.Entry.(population.AreaOriginSet); ok && m.areas[e.Area] != nil {
			key := population.StrictNameKey(e.Former)
			spelling[key] = e.Former
			m.areas[e.Area].former, m.areas[e.Area].paper = key, e.PaperNumber
		}
	}
	for _, a := range m.order {
		if a.former != "" {
			a.former = spelling[a.former]
		}
	}
}

// FormerCommunes lists the names of the areas' former communes, in the order of the areas.
func (m *Map) FormerCommunes() []string {
	var names []string
	for _, a := range m.order {
		if a.former != "" && !slices.Contains(names, a.former) {
			names = append(names, a.former)
		}
	}
	return names
}

// FormerCommunesOf lists the former communes of a hamlet's open areas. It includes "" if an area has none.
func (m *Map) FormerCommunesOf(h *Hamlet) []string {
	var names []string
	for _, id := range m.AreasIn(h, Now) {
		if name := m.areas[id].former; !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
