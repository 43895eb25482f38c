package eventlist

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"tramxa/appliance/exchange/rowmatch"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/rules"
)

// anyDistance is the limit for a row that must be about a recorded event whatever its date, such as the departure of
// a person who has not returned. The comparison then shows both dates.
const anyDistance = math.MaxInt

// sameMove is the limit, in days, beyond which a resident may have moved again.
var sameMove = timeline.Window(population.KindArrival)

// exit compares a death or a departure.
func (c *comparer) exit(it *Item, f found) {
	p := c.resolve(it, f.person)
	if p == nil {
		c.unknown(it, it.Person, f.person)
		if it.Group == Unclear {
			it.Household = c.householdOf(it, f)
		}
		return
	}
	e := nearest(c.events.of(it.Kind, p.ID), it.Date, f.reach(p.ID))
	if e != nil && it.Kind == Departure && e.Seq != 0 {
		longBefore := apart(e.Date, it.Date) > sameMove && e.Date.Before(it.Date) == population.Yes
		if longBefore && p.Stays[len(p.Stays)-1].ToSeq != e.Seq && isResident(p, it.Date) {
			e = nil // the person has returned since
		}
	}
	switch {
	case e != nil:
		c.link(it, e, p.ID, it.Person)
	case it.Kind == Departure && c.places.isWithin(it.Place, it.Date):
		it.Group, it.Reason, it.Who = Ignored, WithinCommune, p.ID
	default:
		c.propose(it, p, f.person, it.Person)
		c.once(it, p.ID)
	}
}

// isResident reports whether p may have lived in the commune on a day. A person of the first
// registration may have lived there for any time before it.
func isResident(p *population.Person, day population.Date) bool {
	return slices.ContainsFunc(p.Stays, func(s population.Stay) bool {
		came := s.In == population.CauseRegistered || s.In == population.CauseMissed || day.Before(s.From) != population.Yes
		return came && (s.Out == population.CauseNone || s.To.Before(day) != population.Yes)
	})
}

// couple compares a marriage or a divorce. Either spouse may live in another commune.
func (c *comparer) couple(it *Item, f found) {
	type side struct {
		Party
		match rowmatch.Result
		p     *population.Person
	}
	a := side{it.Person, f.person, c.resolve(it, f.person)}
	b := side{it.Spouse, f.spouse, c.resolve(it, f.spouse)}
	for _, s := range [][2]side{{a, b}, {b, a}} {
		e := c.coupleEvent(it, s[0].p, s[1].p, s[1].Name)
		if e == nil || f.doubts(s[0].p.ID) && c.hasOtherSpouse(e, s[0].p.ID, s[1].Name) {
			continue
		}
		c.link(it, e, s[0].p.ID, s[0].Party)
		return
	}
	// rank orders the spouses by the evidence that they are residents.
	const unmatched, notResident, outsider = 0, 1, 2
	rank := func(s side) int {
		if s.p == nil {
			return unmatched
		}
		if !s.p.Active() || !isResident(s.p, it.Date) {
			return notResident
		}
		if c.isOutsider(s.match, s.Party) {
			return outsider
		}
		return outsider + int(s.match.Verdict)
	}
	if rank(b) > rank(a) {
		a, b = b, a
		it.Person, it.Spouse = it.Spouse, it.Person
	}
	switch rank(a) {
	case unmatched:
		home := a.Party
		if b.Address != "" && c.places.isOwn(a.Address) == population.No {
			home = b.Party
		}
		c.unknown(it, home, a.match, b.match)
		it.Areas = c.places.areasOf(home)
		return
	case notResident:
		it.Group, it.Reason, it.Who = Ignored, NotResident, a.p.ID
		if last := a.p.Stays[len(a.p.Stays)-1]; isResident(a.p, it.Date) && last.Out != population.CauseOut {
			it.Group, it.Reason, it.happened = Missing, Confirm, true // has left since
		}
		return
	}
	c.propose(it, a.p, a.match, a.Party)

	// A groom from outside often has the name of a resident. The form then gets only the name, and asks who he is.
	mayBeResident := rank(b) > outsider
	if mayBeResident && (!f.doubts(b.p.ID) || b.p.Household() == a.p.Household()) {
		it.Partner = b.p.ID
	}

	status := map[Kind]population.Code{Marriage: population.Married, Divorce: population.Divorced}[it.Kind]
	before, _ := c.v.PersonAsOf(a.p.ID, it.Date.AddDays(-1), 0) // the view retains a read error
	switch {
	case it.Group != Missing:
	case c.v.Opening().IsAfter(it.Date) && a.p.Marital == status:
		it.Group, it.Reason, it.happened = Ignored, BeforeOpening, false
	case a.p.Marital == status && (before == nil || before.Marital == status):
		it.Group, it.Reason, it.happened = Unclear, SameStatus, false
	case it.Clear() && (b.match.Verdict == rowmatch.Ambiguous || mayBeResident && b.match.Verdict != rowmatch.Sure):
		it.Reason = OtherSpouse
	}
	c.once(it, it.Who, it.Partner)
}

// coupleEvent returns the marriage or divorce of p that a row means, or nil. The other spouse is
// given by name, and is nil if not found.
func (c *comparer) coupleEvent(it *Item, p, other *population.Person, name string) *Event {
	if p == nil {
		return nil
	}
	var listed population.Entry = population.Marriage{A: p.ID, OtherName: name, Date: it.Date}
	switch {
	case it.Kind == Divorce && other != nil:
		listed = population.Divorce{A: p.ID, B: other.ID, Date: it.Date}
	case it.Kind == Divorce:
		listed = population.Divorce{A: p.ID, Date: it.Date}
	case other != nil: // by name, because the match may be a namesake
		listed = population.Marriage{A: p.ID, OtherName: other.Name, Date: it.Date}
	}
	recorded := timeline.Recorded(c.v, listed, 0)
	return nearest(slices.DeleteFunc(slices.Clone(c.events.of(it.Kind, p.ID)), func(e *Event) bool {
		if e.Seq == 0 || it.Date.IsZero() {
			return !timeline.Near(listed.Kind(), e.Date, it.Date)
		}
		if e.Date != it.Date && rules.MissesOtherOn(c.v, e.Seq, it.Date) {
			return true
		}
		return !slices.ContainsFunc(recorded, func(l population.LiveEntry) bool { return l.Seq == e.Seq })
	}), it.Date, anyDistance)
}

// areVariants reports whether two names may be spellings of one.
func areVariants(a, b string) bool { return population.VariantKey(a) == population.VariantKey(b) }

// birth compares a birth. It looks for the child in the register and then on the slips, and otherwise
// proposes the birth for the mother.
func (c *comparer) birth(it *Item, f found) {
	mother, child := c.v.Person(f.mother.Person), c.resolve(it, f.person)
	onlyMotherSure := f.person.Verdict != rowmatch.Sure && f.mother.Verdict == rowmatch.Sure
	if child != nil && onlyMotherSure && child.Mother != 0 && timeline.CanonicalID(c.v, child.Mother) != mother.ID {
		child = nil // a namesake with another mother
	}
	if child == nil && it.Mother.Name == "" {
		child = c.unnamedChild(it)
	}
	siblings := c.siblings(mother, it.Date)
	if child == nil || c.isTaken(child) {
		child = cmp.Or(c.childAmong(it, siblings), child)
	}
	listedAsOther := child != nil && c.isTaken(child) && !timeline.MayBeOne(c.events.of(Birth, child.ID)[0].row.Person.Facts, it.Person.Facts)
	if listedAsOther || child != nil && rules.MissesTwin(c.v, child, it.Person.Name) {
		if mother == nil {
			it.Group, it.Reason, it.Candidates = Unclear, Twin, []population.ID{child.ID}
			return
		}
		siblings = append(siblings, child)
		child = nil
	}
	switch e, resident := c.onSlip(it, proven(f.mother)), c.motherOfArrived(it, mother, child); {
	case resident != nil:
		it.Group, it.Reason, it.happened = Missing, AsArrival, true
		it.Who, it.Household, it.Partner = resident.ID, resident.Household(), f.father.Person
	case child != nil:
		c.knownChild(it, child)
	case e != nil:
		c.link(it, e, 0, it.Person)
	case mother == nil:
		c.unknown(it, it.Mother, f.mother, f.person)
		if it.Group == Unclear {
			it.Household, it.Partner = c.householdOf(it, f), proven(f.father)
			c.onceByName(it)
		}
	default:
		c.propose(it, mother, f.mother, it.Mother)
		it.Household, it.Partner = mother.Household(), f.father.Person
		if it.Group == Missing {
			c.oncePerChild(it, siblings, f)
		}
	}
}

// motherOfArrived returns the mother of a row's child if the birth should, or perhaps should, replace an arrival. Otherwise it
// returns nil. mother and child are those that were found, and may be nil.
func (c *comparer) motherOfArrived(it *Item, mother, child *population.Person) *population.Person {
	if child != nil && child.Stays[0].In != population.CauseArrival || c.v.Opening().IsAfter(it.Date) {
		return nil
	}
	if child != nil && it.Mother.Name == "" {
		mother = cmp.Or(mother, c.v.Person(c.v.WithKin(child).Mother))
	}
	if mother == nil {
		return nil
	}
	birth := population.Birth{Household: mother.Household(), Child: population.Member{Facts: it.Person.Facts}}
	birth.Child.Mother, birth.Child.Born = mother.ID, it.Date
	if r := c.otherEntrance(birth); r == nil || !r.Replaces {
		return nil
	}
	return mother
}

// otherEntrance returns the sure or unsure result of rules.FindOtherEntrance for e.
func (c *comparer) otherEntrance(e population.Entry) *rules.Repeat {
	es := []population.Entry{e}
	return cmp.Or(rules.FindOtherEntrance(c.v, es, population.Yes), rules.FindOtherEntrance(c.v, es, population.Maybe))
}

// unnamedChild returns the only child of a row's sex and birthday who has no name yet and whose household
// has the row's surname, or nil.
func (c *comparer) unnamedChild(it *Item) (found *population.Person) {
	surname, _, _ := strings.Cut(population.PlainNameKey(it.Person.Name), " ")
	related := func(id population.ID) bool {
		p := c.v.Person(id)
		return p != nil && strings.HasPrefix(population.PlainNameKey(p.Name), surname+" ")
	}
	for _, e := range c.events.all {
		if e.Kind != Birth || e.Date != it.Date || e.row != nil || c.places.isOwn(it.Person.Address) == population.No {
			continue
		}
		p := c.v.Person(e.Person)
		if p == nil || !timeline.IsProvisional(p.Name) || p.Sex != it.Person.Sex {
			continue
		}
		if slices.ContainsFunc(c.v.Members(p.Household()), related) {
			if found != nil {
				return nil
			}
			found = p
		}
	}
	return found
}

// isTaken reports whether an earlier row lists a child's birth.
func (c *comparer) isTaken(child *population.Person) bool {
	births := c.events.of(Birth, child.ID)
	return len(births) > 0 && births[0].row != nil
}

// siblings returns the children born within one pregnancy of day who are or may be the mother's.
func (c *comparer) siblings(mother *population.Person, day population.Date) []*population.Person {
	if mother == nil {
		return nil
	}
	return timeline.Delivery(c.v, mother.ID, mother.Household(), day)
}

// childAmong returns the sibling whom a row means, such as one still registered as "Trai", or nil.
func (c *comparer) childAmong(it *Item, siblings []*population.Person) *population.Person {
	for _, p := range siblings {
		if !c.isTaken(p) && timeline.MayBeOne(p.Facts, it.Person.Facts) {
			return p
		}
	}
	return nil
}

// knownChild compares the birth of a child who is in the register.
func (c *comparer) knownChild(it *Item, child *population.Person) {
	it.Who = child.ID
	switch births := c.events.of(Birth, child.ID); {
	case len(births) > 0:
		c.link(it, births[0], child.ID, it.Person)
	case c.v.Opening().IsAfter(child.Born):
		it.Group, it.Reason = Ignored, BeforeOpening
	case child.Stays[0].In == population.CauseArrival:
		it.Group, it.Reason = Ignored, NotResident
	case c.listed[personEvent{Birth, child.ID}] != nil:
		it.Group, it.Reason = Ignored, Repeated
	default: // a first registration, or a person who was missed
		it.Group, it.Reason, it.happened, it.notAsEvent = Differs, NotAsEvent, true, true
		c.listed[personEvent{Birth, child.ID}] = []*Item{it}
	}
}

// oncePerChild checks a missing birth against the mother's other children in the register and the list.
func (c *comparer) oncePerChild(it *Item, siblings []*population.Person, f found) {
	k := personEvent{Birth, it.Who}
	for _, earlier := range c.listed[k] {
		if !timeline.Near(population.KindBirth, earlier.Date, it.Date) {
			continue
		}
		if timeline.MayBeOne(earlier.Person.Facts, it.Person.Facts) && !population.IsUnnamed(it.Person.Name) {
			repeats(it, earlier)
			return
		}
		it.Reason = Twin
	}
	c.listed[k] = append(c.listed[k], it)
	onSlip := slices.ContainsFunc(c.events.of(Birth, 0), func(e *Event) bool { return e.Other == it.Who })
	switch {
	case onSlip || slices.ContainsFunc(siblings, func(p *population.Person) bool { return !c.isListedTwin(p, it) }):
		it.Group, it.Reason, it.happened = Unclear, Twin, false
	case len(siblings) > 0:
		it.Reason = Twin
	case f.person.Verdict == rowmatch.Ambiguous && it.Clear():
		it.Reason = Unsure
	}
}

// isListedTwin reports whether the list has a row for child p, and it is about another child: one of
// the other sex, or whose given name is no mere extension of p's.
func (c *comparer) isListedTwin(p *population.Person, it *Item) bool {
	if !c.isTaken(p) {
		return false
	}
	first := c.events.of(Birth, p.ID)[0].row.Person
	a := population.GivenName(population.SpellingKey(first.Name))
	b := population.GivenName(population.SpellingKey(it.Person.Name))
	otherSex := first.Sex != 0 && it.Person.Sex != 0 && first.Sex != it.Person.Sex
	otherName := !strings.HasPrefix(a, b) && !strings.HasPrefix(b, a)
	return otherSex || otherName
}

// onSlip returns the birth or arrival on a slip that a row means, or nil. mother may be 0.
func (c *comparer) onSlip(it *Item, mother population.ID) (found *Event) {
	for _, e := range c.events.of(it.Kind, 0) {
		byName := !population.IsUnnamed(e.Name) && areVariants(e.Name, it.Person.Name) &&
			(apart(e.Born, it.Person.Born) == 0 || apart(e.Date, it.Date) <= sameMove) && !isNamesakeOnSlip(e, it, mother)
		byMother := mother != 0 && e.Other == mother && timeline.Near(population.KindBirth, e.Date, it.Date) &&
			timeline.MayBeOne(population.Facts{Name: e.Name}, it.Person.Facts)
		if (byName || byMother) && (found == nil || found.row != nil) { // prefer an event that no row has taken
			found = e
		}
	}
	return found
}

// onceByName marks a row about a new person as repeated if an earlier row has the same person.
func (c *comparer) onceByName(it *Item) {
	key := string(it.Kind) + population.VariantKey(it.Person.Name)
	for _, earlier := range c.named[key] {
		if population.IsUnnamed(it.Person.Name) || apart(earlier.Person.Born, it.Person.Born) > 0 {
			continue
		}
		if timeline.MayBeOne(earlier.Person.Facts, it.Person.Facts) {
			repeats(it, earlier)
			return
		}
	}
	c.named[key] = append(c.named[key], it)
}

// householdOf returns the open household that a row gives by its number, its head or the father, or 0.
func (c *comparer) householdOf(it *Item, f found) population.ID {
	switch {
	case it.House.IsZero() || it.Head != "":
	case it.Area != 0:
		return c.v.ListedHousehold(it.Area, it.House)
	case len(it.Areas) == 1 && len(c.v.HouseholdsNamedIn(it.Areas[0], it.House)) <= 1:
		return c.v.HouseholdAt(it.Areas[0], it.House)
	}
	if it.Kind == Arrival && it.hasOnlyHouseNumber() {
		if id := c.houses()[it.House]; id != 0 && len(c.v.HouseholdsNamedIn(c.v.Household(id).Area, it.House)) == 1 {
			return id
		}
	}

	// A newcomer's row names nobody else, so a head who may be a namesake is worth proposing; see arrival.
	member := cmp.Or(proven(f.head), proven(f.father))
	if it.Kind == Arrival {
		member = f.head.Person
	}
	if p := c.v.Person(member); p != nil {
		return p.Household()
	}
	return 0
}

// housesByNumber returns the open households, or nil if the commune uses a number in more than one area.
func housesByNumber(v *register.View) map[population.HouseholdNumber]population.ID {
	houses := make(map[population.HouseholdNumber]population.ID)
	for _, a := range v.Areas() {
		for _, h := range v.HouseholdsOf(a.ID) {
			if houses[h.Number] != 0 {
				return nil
			}
			houses[h.Number] = h.ID
		}
	}
	return houses
}

// arrival compares an arrival with those in the register and on the slips.
func (c *comparer) arrival(it *Item, f found) {
	f.head = c.headOfNewcomer(it, f.head)
	p := c.resolve(it, f.person)

	var e *Event
	if p != nil {
		events := c.events.of(Arrival, p.ID)
		if e = nearest(events, it.Date, sameMove); e == nil && (p.Active() || isResident(p, it.Date)) {
			e = nearest(events, it.Date, f.reach(p.ID))
		}
		it.Who = p.ID
	}
	if e == nil && (p == nil || !p.Active()) {
		e = c.onSlip(it, 0)
	}
	listed := population.Arrival{Household: c.householdOf(it, f), Member: population.Member{Facts: it.Person.Facts}, Date: it.Date}
	switch {
	case e != nil:
		c.link(it, e, it.Who, it.Person)
	case c.places.isOwn(it.Person.Address) == population.No && it.Place != "":
		it.Group, it.Reason = Ignored, Elsewhere
	case c.places.isWithin(it.Place, it.Date):
		it.Group, it.Reason = Ignored, WithinCommune
	case p != nil && f.person.Verdict == rowmatch.Sure && c.addedWithoutArrival(p, it.Date):
		it.Group, it.Reason = Unclear, NotAsArrival
	case p != nil && (p.Active() || isResident(p, it.Date)) && f.person.Verdict == rowmatch.Sure:
		it.Group, it.Reason = Ignored, Resident
	case (p == nil || p.Active()) && c.otherEntrance(listed) != nil:
		it.Group, it.Reason, it.Who, it.Household = Missing, BornHere, 0, listed.Household
	case p != nil && f.doubts(p.ID): // the form is for a new person, and not for the return of her namesake
		it.Group, it.Reason, it.Household = Unclear, Unsure, listed.Household
		it.Who, it.Candidates = 0, []population.ID{p.ID}
	case p != nil && (p.Active() || p.Dead):
		it.Group, it.Reason = Unclear, Unsure
	case f.person.Verdict == rowmatch.Ambiguous:
		it.Group, it.Reason, it.Candidates = Unclear, SeveralFit, f.person.Candidates
	case p == nil && c.resemblesArrival(it):
		it.Group, it.Reason = Unclear, SeveralFit
	default:
		it.Group, it.Household, it.happened = Missing, listed.Household, true
		switch {
		case c.places.isOwn(it.Person.Address) == population.No:
			it.Group, it.Reason, it.happened = Unclear, Elsewhere, false
		case it.Household == 0 && p == nil:
			it.Reason = NoHousehold
		case it.Household == 0, p != nil && f.person.Verdict != rowmatch.Sure, it.Head != "" && f.head.Verdict != rowmatch.Sure:
			it.Reason = Unsure
		case c.v.Opening().IsAfter(it.Date):
			it.Reason = BeforeOpening
		}
		c.onceByName(it)
	}
}

// addedWithoutArrival reports whether p, who is said to have arrived on day, was not in the opening book and was
// added without an event, as by a later household list. The police may register a move some weeks after that.
func (c *comparer) addedWithoutArrival(p *population.Person, day population.Date) bool {
	const delay = 45 // days
	first, opening := p.Stays[0], c.v.Opening()
	if first.In != population.CauseRegistered && first.In != population.CauseMissed || opening.IsAfter(day) {
		return false
	}
	if first.From.IsZero() {
		return first.FromPer > opening.Period && day.Days() <= first.FromPer.Last().Days()+delay
	}
	return opening.Date.Before(first.From) == population.Yes && day.Days() <= first.From.Last().Days()+delay
}

// resemblesArrival reports whether a person of the row's sex and birth date arrived at about the row's date
// under another name, and adds such persons to its candidates. The list may have misspelled the name.
func (c *comparer) resemblesArrival(it *Item) bool {
	listed := it.Person.Facts
	for _, e := range c.events.all {
		if e.Kind != Arrival || apart(e.Date, it.Date) > sameMove {
			continue
		}
		p := c.v.Person(e.Person)
		if p == nil || listed.Born.IsZero() || p.Born.IsZero() {
			continue
		}
		if listed.Sex != 0 && p.Sex != listed.Sex {
			continue
		}
		sameBirthday := listed.Born.Exact() && listed.Born == p.Born
		if sameBirthday || apart(listed.Born, p.Born) <= 1 && apart(e.Date, it.Date) <= 1 {
			it.Candidates = append(it.Candidates, p.ID)
		}
	}
	return len(it.Candidates) > 0
}
