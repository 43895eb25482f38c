package register

import (
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
)

// Territory returns the hamlets, areas and collaborators with their history. It is folded
// from the entries on first use and cached until one of them changes.
func (v *View) Territory() *territory.Map {
	if v.book.territory != nil {
		return v.book.territory
	}
	refs := []population.Ref{population.TerritoryRef, population.OriginsRef}
	for _, t := range []population.EntityType{population.TypeArea, population.TypeUser} {
		for _, id := range v.entities(t) {
			refs = append(refs, population.Ref{Type: t, ID: id})
		}
	}
	var entries []territory.Entry
	for _, ref := range refs {
		for _, l := range v.LiveEntries(ref) {
			e := territory.Entry{LiveEntry: l}
			if ref.Type == population.TypeUser {
				e.Recorded = population.DateOf(v.recordedAt(l.Seq))
			}
			entries = append(entries, e)
		}
	}
	v.book.territory = territory.Fold(entries)
	return v.book.territory
}

// recordedAt returns when a record was written. If a later record with a checked time is
// months earlier, the clock was ahead, and that record's time is returned. It samples the
// later records at doubling distances.
func (v *View) recordedAt(seq uint64) time.Time {
	m, _ := v.Meta(seq)
	at, head := clock.RecordTime(m.Envelope.At, m.Envelope.Offset), uint64(v.Applied())
	for step, next := uint64(1), seq; next < head; step *= 2 {
		next = min(seq+step, head)
		m, ok := v.Meta(next)
		t := clock.RecordTime(m.Envelope.At, m.Envelope.Offset)
		if ok && (m.Envelope.Trusted || m.Envelope.Offset != 0) && t.After(clock.Earliest) && at.Sub(t) > clock.MaxGap {
			return t
		}
	}
	return at
}

// completeArea sets a's current hamlet name and its origin from Territory, because an area's stored row
// reflects only AreaDefined entries. A Tx skips this unless an entry can have changed the hamlet. That
// saves folding the Territory for each command; the rules use neither the spelling nor the origin.
func (v *View) completeArea(a *population.Area) {
	if v.book.territory == nil && v.book.inForce != 0 {
		row, err := v.book.get(v.book.refs(population.TerritoryRef))
		if v.setErr(err); row == nil {
			return
		}
	}
	now := v.Territory().Area(a.ID, territory.Now)
	a.Hamlet, a.Former, a.PaperNumber = now.HamletName, now.Former, now.PaperNumber
}

// UnitChanges returns the visits and units of each household that was moved to another administrative unit.
func (v *View) UnitChanges() map[population.ID]population.HouseholdAdmin {
	changed := make(map[population.ID]population.HouseholdAdmin)
	for _, id := range v.entities(population.TypeUpkeep) {
		if u := v.HouseholdAdmin(id); len(u.Units) > 0 {
			changed[id] = u
		}
	}
	return changed
}
