package coverage

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// IsBacklog reports whether an event is dated before its household was observed: before the book
// opened, or before the household's first registration, as in a hamlet that was imported later.
// Such an event has no person-time, so no indicator counts it.
func IsBacklog(v *register.View, o register.Opening, household population.ID, date population.Date) bool {
	if o.IsAfter(date) {
		return true
	}
	h := v.Household(household)
	if h == nil || !h.Exists() || date.Year == 0 {
		return false
	}
	seq := h.Moves[0].FromSeq
	opened := v.StatedDate(seq)
	return opened.Year != 0 && date.Last().Days() < opened.First().Days() && v.OriginalEntry(seq).Kind() == population.KindHouseholdOpened
}
