package register

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
)

// SheetLines returns the persons on a household's A0 sheet. Line n is at index n-1, and a line
// whose entry was annulled holds 0. The printed sheet, the pages, the slip and the phone
// all take their numbers from here.
//
// Persons are numbered in the order in which they were first written into the household.
// A number never changes and is never given to another person: it survives death,
// departure, return, amendment and annulment. An annulled line is reused only when the
// same name is written again, as happens when a slip is undone and approved again.
func (v *View) SheetLines(household population.ID) []population.ID {
	added, err := v.entrants(household)
	if v.setErr(err); err != nil {
		return nil
	}
	var lines []population.ID
	var void []entrant // lines without a person
	seen := make(map[population.ID]bool)
	for _, e := range added {
		if seen[e.id] {
			continue
		}
		seen[e.id] = true
		i := slices.IndexFunc(void, func(o entrant) bool {
			return o.annulled != 0 && o.annulled < e.seq && e.name != "" && population.PlainNameKey(o.name) == population.PlainNameKey(e.name)
		})
		if i >= 0 {
			e.line = void[i].line
			void = slices.Delete(void, i, i+1)
		} else {
			e.line, lines = len(lines), append(lines, 0)
		}
		if p := v.Whole().Person(e.id); p != nil && slices.ContainsFunc(p.Stays, func(s population.Stay) bool { return s.Household == household }) {
			lines[e.line] = e.id
		} else {
			void = append(void, e)
		}
	}
	return lines
}

// An entrant is a person whom an entry or its amendment puts into a household.
type entrant struct {
	id       population.ID
	name     string // empty for a move inside the commune
	seq      uint64 // of the entry or the amendment
	annulled uint64 // the annulment of the entry, or 0
	line     int    // index into the lines
}

// entrants returns everyone ever written into a household, in journal order.
func (v *View) entrants(household population.ID) ([]entrant, error) {
	history, err := v.History(population.Ref{Type: population.TypeHousehold, ID: household})
	if err != nil {
		return nil, err
	}
	var list []entrant
	for _, p := range history {
		add := func(seq uint64, e population.Entry) {
			for _, m := range putInto(household, e) {
				list = append(list, entrant{id: m.ID, name: m.Name, seq: seq, annulled: p.AnnulledBy})
			}
		}
		add(p.Seq, p.First)
		links, err := v.book.links(p.Seq)
		if err != nil {
			return nil, err
		}
		for _, seq := range links.amends {
			if a, ok := v.OriginalEntry(seq).(population.Amendment); ok {
				add(seq, a.By)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b entrant) int { return cmp.Compare(a.seq, b.seq) })
	return list, nil
}

// putInto returns the persons whom e puts into a household.
func putInto(household population.ID, e population.Entry) (members []population.Member) {
	var into population.ID
	var moved []population.MemberRelation
	switch e := e.(type) {
	case population.HouseholdOpened:
		into, members = e.ID, e.Members
	case population.PersonRegistered:
		into, members = e.Household, []population.Member{e.Member}
	case population.Birth:
		into, members = e.Household, []population.Member{e.Child}
	case population.Arrival:
		into, members = e.Household, []population.Member{e.Member}
	case population.ScopeCorrection:
		if e.Scope == population.ScopeMissed {
			into, members = e.Household, []population.Member{e.Member}
		}
	case population.MoveInside:
		into, moved = e.Into, e.Persons
	case population.HouseholdSplit:
		into, moved = e.New, e.Persons
	case population.HouseholdJoined:
		into, moved = e.Into, e.Persons
	}
	if into != household {
		return nil
	}
	for _, p := range moved {
		members = append(members, population.Member{ID: p.Person})
	}
	return members
}
