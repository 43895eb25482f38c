package borders

import (
	"cmp"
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
// replacement station. It matches their last numbers in the old register with their first numbers in the
// new one, so that renumbering them later changes nothing.
func (c *Change) translateList(v *fsm.View, book *register.View) error {
	if c.Station == book.Station() {
		return nil
	}
	old := v.Register(c.Station)
	byNumber := make(map[uint32]population.ID)
	firstSeq := make(map[uint32]uint64)
	for _, a := range book.Areas() {
		if defs, seq := definitions(book, a.ID); len(defs) > 0 && (byNumber[defs[0].Number] == 0 || seq < firstSeq[defs[0].Number]) {
			byNumber[defs[0].Number], firstSeq[defs[0].Number] = a.ID, seq
		}
	}
	same := make(map[population.ID]population.ID)
	for _, a := range old.Areas() {
		if old.AreaByNumber(a.Number) == a.ID { // a closed area's number may be reused
			same[a.ID] = byNumber[a.Number]
		}
	}
	var areas, homes []population.ID
	for _, id := range c.Areas {
		if same[id] != 0 {
			areas = append(areas, same[id])
		}
	}
	type sheet struct {
		area   population.ID
		number population.HouseholdNumber
	}
	listed := make(map[sheet]bool)
	for _, id := range c.Households {
		if h := old.Household(id); h != nil && !h.Closed {
			listed[sheet{same[h.Area], h.Number}] = true
		}
	}
	err := book.EntriesAfter(0, func(l population.LiveEntry) bool {
		if e, ok := l.Entry.(population.HouseholdOpened); ok && listed[sheet{e.Area, e.Number}] {
			delete(listed, sheet{e.Area, e.Number})
			homes = append(homes, e.ID)
		}
		return len(listed) > 0
	}, population.KindHouseholdOpened)
	slices.Sort(homes)
	c.Areas, c.Households, c.Seq = areas, homes, 0
	return cmp.Or(err, old.Err())
}
