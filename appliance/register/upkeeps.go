package register

import "tramxa/appliance/population"

// UnitChanges returns the upkeep of each household that an entry assigns to an administrative unit.
func (v *View) UnitChanges() map[population.ID]population.Upkeep {
	changed := make(map[population.ID]population.Upkeep)
	for _, id := range v.entities(population.TypeUpkeep) {
		if u := v.Upkeep(id); len(u.Units) > 0 {
			changed[id] = u
		}
	}
	return changed
}
