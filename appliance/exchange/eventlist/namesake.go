package eventlist

import (
	"slices"

	"tramxa/appliance/exchange/rowmatch"
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
)

// proven returns the person of a match, or 0 if the row may be about her namesake.
func proven(m rowmatch.Result) population.ID {
	if m.Doubt != 0 {
		return 0
	}
	return m.Person
}

// doubts reports whether a person of the register was found for the row without evidence, so that the row may be
// about her namesake.
func (f found) doubts(id population.ID) bool {
	for _, m := range []rowmatch.Result{f.person, f.spouse, f.mother} {
		if m.Person == id && m.Doubt != 0 {
			return true
		}
	}
	return false
}

// reach returns how many days a person's recorded event may be from the row's date, and still be the row's event.
// If Nguyễn Thị Lan arrived in March, a row that has only her name and a day in September is about another woman.
func (f found) reach(id population.ID) int {
	if f.doubts(id) {
		return sameMove
	}
	return anyDistance
}

// questionNamesake keeps a classified row from being settled by what the register says about a namesake. For
// example, a death is not set aside because a man of that name has left, and its form does not open for him.
// A missing event keeps its person, as a proposal that is not clear.
func (c *comparer) questionNamesake(it *Item, f found) {
	if it.Event != nil || !f.doubts(it.Who) {
		return
	}

	if it.Group == Ignored && c.needsItsPerson(it) {
		it.Group, it.Reason = Unclear, Unsure
	}

	switch it.Group {
	case Missing:
		it.Namesake = true
	case Unclear:
		it.Candidates = []population.ID{it.Who}
		it.Who, it.Partner, it.Household = 0, 0, 0
	}
}

// needsItsPerson reports whether an ignored row would count if it were about somebody else than it.Who.
func (c *comparer) needsItsPerson(it *Item) bool {
	if it.Reason != NotResident && it.Reason != BeforeOpening {
		return false
	}

	elsewhere := c.places.isOwn(it.subject().Address) == population.No
	return !elsewhere && !c.v.Opening().IsAfter(it.Date)
}

// hasOtherSpouse reports whether a person's marriage or divorce e names a spouse, and the row names a different one.
func (c *comparer) hasOtherSpouse(e *Event, person population.ID, listed string) bool {
	spouse := e.Other
	if spouse == person {
		spouse = e.Person
	}

	recorded := e.Name
	if p := c.v.Person(spouse); p != nil {
		recorded = p.Name
	}
	return recorded != "" && listed != "" && !kin.SimilarNames(recorded, listed)
}

// isNamesakeOnSlip reports whether a new person on a slip, who has the name of a row's person, is somebody else:
// the child of another mother, or a newcomer of another age. mother is the row's, and may be 0.
func isNamesakeOnSlip(e *Event, it *Item, mother population.ID) bool {
	const year = 366 // days; two offices may be one year apart
	otherMother := mother != 0 && e.Other != 0 && e.Other != mother
	return otherMother || apart(e.Born, it.Person.Born) > year
}

// headsAmongArrivals returns the population.VariantKey of each newcomer who heads her household, or may do so.
func headsAmongArrivals(rows []Row) map[string]bool {
	heads := make(map[string]bool)
	for _, r := range rows {
		ownHead := r.Head == "" || areVariants(r.Head, r.Person.Name)
		if r.Kind == Arrival && (r.Relation == population.RelHead || r.Relation == 0 && ownHead) {
			heads[population.VariantKey(r.Person.Name)] = true
		}
	}
	return heads
}

// headOfNewcomer returns the match of the head whom an arrival names, after checking it against the list and the register.
// A name and a hamlet identify a household only if that person is its head. They do not if the list says that
// the head arrives too: a family that moves in under Nguyễn Văn Hùng does not join the hamlet's other Nguyễn Văn Hùng.
func (c *comparer) headOfNewcomer(it *Item, head rowmatch.Result) rowmatch.Result {
	if head.Verdict == rowmatch.Sure && !head.Alone { // the household's number agrees
		return head
	}
	if c.arrivingHeads[population.VariantKey(it.Head)] {
		return c.arrivedHead(it)
	}

	if p := c.v.Person(head.Person); p != nil && p.Relation != population.RelHead {
		head.Verdict = rowmatch.Likely
	}
	return head
}

// arrivedHead returns the only head who has the name of a row's head and arrived at about the row's date.
// It returns no person until that arrival is recorded.
func (c *comparer) arrivedHead(it *Item) rowmatch.Result {
	var arrived []population.ID
	for _, e := range c.events.all {
		if e.Kind != Arrival || apart(e.Date, it.Date) > sameMove {
			continue
		}
		if p := c.v.Person(e.Person); p != nil && p.Relation == population.RelHead && areVariants(p.Name, it.Head) && c.livesIn(p, it.Areas) {
			arrived = append(arrived, p.ID)
		}
	}

	if len(arrived) != 1 {
		return rowmatch.Result{}
	}
	return rowmatch.Result{Person: arrived[0], Verdict: rowmatch.Sure}
}

// livesIn reports whether p lives in one of a hamlet's areas. It is true if the hamlet is unknown, and areas is empty.
func (c *comparer) livesIn(p *population.Person, areas []population.ID) bool {
	h := c.v.Household(p.Household())
	return h != nil && (len(areas) == 0 || slices.Contains(areas, h.Area))
}
