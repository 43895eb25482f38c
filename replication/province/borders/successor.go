package borders

import (
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/replication/fsm"
)

func (l unitHistory) withPredecessors(s journal.Station) []journal.Station {
	line := []journal.Station{s}
	for i := 0; i < len(line); i++ {
		for _, f := range l.follows {
			if f.New == line[i] && !slices.Contains(line, f.Old) {
				line = append(line, f.Old)
			}
		}
	}
	return line
}

// translateList converts the ids of the areas and households that c moves to those in the register of a
// replacement station, matching them by number.
func (c *Change) translateList(v *fsm.View, book *register.View) error {
	if c.Station == book.Station() {
		return nil
	}
	old := v.Register(c.Station)
	same := make(map[population.ID]population.ID)
	for _, a := range old.Areas() {
		same[a.ID] = book.AreaByNumber(a.Number)
	}
	var areas, homes []population.ID
	for _, id := range c.Areas {
		if same[id] != 0 {
			areas = append(areas, same[id])
		}
	}
	for _, id := range c.Households {
		if h := old.Household(id); h != nil && !h.Closed {
			homes = append(homes, book.HouseholdAt(same[h.Area], h.Number))
		}
	}
	slices.Sort(homes)
	c.Areas, c.Households = areas, homes
	return old.Err()
}
