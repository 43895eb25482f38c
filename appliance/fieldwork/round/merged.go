package round

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// The journal merges only persons. A household is a duplicate if it is closed, and one of its last members was also
// registered in another household. Two families that move in together remain two subjects.

// maxMerges bounds a chain of merges, which a contradictory journal can make circular.
const maxMerges = 64

// canonical returns the person or household into which id was merged, or id.
func canonical(v *register.View, id population.ID) population.ID {
	kept := id
	for range maxMerges {
		next := cmp.Or(v.MergedInto(kept), keptHousehold(v.Whole(), kept))
		if next == 0 {
			return kept
		}
		kept = next
	}
	return id
}

// records returns a subject's id, followed by those of the duplicates that were merged into it.
func (r *Round) records(v *register.View, id population.ID) []population.ID {
	if r.Households || r.Form == nil && v.Household(id) != nil { // without its definition, a round does not know its kind of subject
		return householdRecords(v.Whole(), id)
	}
	return timeline.MergedIDs(v, id)
}

func householdRecords(v *register.View, id population.ID) []population.ID {
	ids := []population.ID{id}
	for i := 0; i < len(ids); i++ {
		for _, member := range namedPersons(v, ids[i]) {
			for _, other := range otherRecords(v, member) {
				for _, stay := range other.Stays {
					if !slices.Contains(ids, stay.Household) && keptHousehold(v, stay.Household) == ids[i] {
						ids = append(ids, stay.Household)
					}
				}
			}
		}
	}
	return ids
}

// keptHousehold returns the household of which id is a duplicate, or 0.
func keptHousehold(v *register.View, id population.ID) population.ID {
	if h := v.Household(id); h == nil || !h.Closed {
		return 0
	}
	members, left := lastMembers(v, id)
	for _, p := range members {
		joined := householdAt(p, left) // id, unless p moved
		for _, other := range otherRecords(v, p.ID) {
			home := householdAt(other, left-1)
			if home != id && (home == joined || joined == id && other.ID == p.Same) {
				return home
			}
		}
	}
	return 0
}

// lastMembers returns the persons who left a household last, and the sequence number of that entry.
func lastMembers(v *register.View, household population.ID) (members []*population.Person, left uint64) {
	for _, id := range namedPersons(v, household) {
		p := cmp.Or(v.Person(id), new(population.Person))
		for _, stay := range p.Stays {
			if stay.Household != household || stay.ToSeq < left {
				continue
			}
			if stay.ToSeq > left {
				members, left = nil, stay.ToSeq
			}
			members = append(members, p)
		}
	}
	return members, left
}

// namedPersons returns the persons in a household's entries, who include all its past members.
func namedPersons(v *register.View, household population.ID) (ids []population.ID) {
	for _, l := range v.LiveEntries(population.Ref{Type: population.TypeHousehold, ID: household}) {
		for _, ref := range l.Entry.Refs() {
			if ref.Type == population.TypePerson {
				ids = append(ids, ref.ID)
			}
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// otherRecords returns the records that a person's record was merged with, in either direction.
func otherRecords(v *register.View, person population.ID) (list []*population.Person) {
	if v.MergedInto(person) == 0 && len(v.Duplicates(person)) == 0 {
		return nil
	}
	for _, id := range timeline.MergedIDs(v, timeline.CanonicalID(v, person)) {
		if p := v.Person(id); p != nil && id != person {
			list = append(list, p)
		}
	}
	return list
}

// householdAt returns the last household that p had entered by the entry seq, or else p's first.
func householdAt(p *population.Person, seq uint64) (id population.ID) {
	for _, stay := range p.Stays {
		if id == 0 || stay.FromSeq <= seq {
			id = stay.Household
		}
	}
	return id
}

// mayMergeHouseholds reports whether a change may make a household a duplicate, or undo that.
func mayMergeHouseholds(v *register.View, ch register.Change) bool {
	for _, seq := range append([]uint64{ch.Seq}, ch.Affected...) {
		switch e := v.OriginalEntry(seq).(type) {
		case population.SamePerson, population.SamePersonUndone, population.ScopeCorrection, population.HouseholdJoined:
			return true
		case population.HouseholdChanged:
			if e.Closed {
				return true
			}
		}
	}
	return slices.ContainsFunc(ch.Refs, func(ref population.Ref) bool {
		if ref.Type == population.TypeHousehold {
			return slices.ContainsFunc(namedPersons(v, ref.ID), func(id population.ID) bool { return otherRecords(v, id) != nil })
		}
		return ref.Type == population.TypePerson && otherRecords(v, ref.ID) != nil
	})
}

// markLinkedHouseholds adds to changed the households that ch may have merged: those in which any record of its persons has stayed.
func markLinkedHouseholds(v *register.View, ch register.Change, changed map[population.ID]bool) {
	var persons []population.ID
	for _, ref := range ch.Refs {
		switch ref.Type {
		case population.TypePerson:
			persons = append(persons, ref.ID)
		case population.TypeHousehold:
			persons = append(persons, namedPersons(v, ref.ID)...)
		}
	}
	for _, id := range persons {
		for _, p := range append(otherRecords(v, id), cmp.Or(v.Person(id), new(population.Person))) {
			for _, stay := range p.Stays {
				changed[stay.Household], changed[canonical(v, stay.Household)] = true, true
			}
		}
	}
}

// noteMerged adds households to r.merged.
func (r *Roll) noteMerged(ids []population.ID) {
	for _, id := range ids {
		if i, found := slices.BinarySearch(r.merged, id); !found {
			r.merged = slices.Insert(r.merged, i, id)
		}
	}
}
