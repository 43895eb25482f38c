package report

import (
	"maps"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
)

// A census holds the results of countPersons and countHouseholds for a whole register, so that a save recounts only
// the persons whom it may have changed. A census is immutable.
type census struct {
	plan *plan
	span span

	balance      [balanceTerms]cells
	ageing       cells
	values       []int // of the other terms, which no report shows by sex and age
	unclassified []unclassifiedCount
	homes        *homeCount // nil if it must be counted again
}

// censuses holds those of the latest reports, the newest first.
type censuses []*census

type censusesKey struct{}

// maxCensuses suffices for a month's page and a yearbook, each with the year before. One takes about 10 KB,
// and 50 bytes for each area.
const maxCensuses = 4

// addCensus is like countPersons and countHouseholds for an empty tally of the whole register.
func (t *tally) addCensus() {
	kept, _ := t.f.Tally(censusesKey{}).(censuses)
	same := func(c *census) bool { return c.plan == t.plan && c.span == t.span }
	var c census
	if i := slices.IndexFunc(kept, same); i >= 0 {
		c = *kept[i]
	} else {
		c = *takeCensus(t.f, t.plan, t.span)
	}
	if c.homes == nil {
		c.homes = countHomes(t.f, t.plan, t.span)
	}
	kept = slices.DeleteFunc(slices.Clone(kept), same)
	t.f.SetTally(censusesKey{}, slices.Concat(censuses{&c}, kept[:min(len(kept), maxCensuses-1)]))

	copy(t.terms, c.balance[:])
	t.ageing = c.ageing
	copy(t.values, c.values)
	copy(t.unclassified, c.unclassified)
	t.values[termHouseholds], t.values[termFamilies] = c.homes.households, c.homes.families
	for id, n := range c.homes.areas {
		t.areas[id] = &n
	}
}

// wholeTally returns an empty tally of all rows of f.
func wholeTally(f *facts.Facts, p *plan, s span) *tally {
	t := newTallyOf(p)
	t.f, t.span, t.whole = f, s, true
	t.in, t.shared = newFilter(nil, f, Scope{}, Subset{}, s.to), newWorkspace(f)
	return t
}

// takeCensus returns a census without its homes.
func takeCensus(f *facts.Facts, p *plan, s span) *census {
	t := wholeTally(f, p, s)
	t.countPersons()
	c := &census{plan: p, span: s, balance: [balanceTerms]cells(t.terms), ageing: t.ageing, values: t.values, unclassified: t.unclassified}
	for what := balanceTerms; int(what) < len(t.terms); what++ {
		c.values[what] = t.value(what)
	}
	return c
}

// Update implements facts.Tally.
func (kept censuses) Update(change facts.Change) facts.Tally {
	if !change.Before.HealthList().SameAreas(change.After.HealthList()) { // that changes how other persons count too
		return nil
	}
	var next censuses
	for _, old := range kept {
		if c := old.replace(takeCensus(change.Removed, old.plan, old.span), takeCensus(change.Added, old.plan, old.span)); c != nil {
			c.homes = old.homes.update(change, c.span.to)
			next = append(next, c)
		}
	}
	return next
}

// replace returns c without the persons of removed and with those of added, or nil if it must be taken again.
func (c *census) replace(removed, added *census) *census {
	next := *c
	next.values, next.unclassified = slices.Clone(c.values), slices.Clone(c.unclassified)
	for what := range next.values {
		was, now := removed.unclassified[what], added.unclassified[what]
		if was.why&^now.why != 0 { // only a recount tells whether somebody else lacks the same fact
			return nil
		}
		next.values[what] += added.values[what] - removed.values[what]
		next.unclassified[what].persons += now.persons - was.persons
		next.unclassified[what].why |= now.why
	}
	for what := range next.balance {
		next.balance[what].replace(&removed.balance[what], &added.balance[what])
	}
	next.ageing.replace(&removed.ageing, &added.ageing)
	return &next
}

func (c *cells) replace(removed, added *cells) {
	for sex := range c {
		for g := range ageGroups {
			c[sex][g] += added[sex][g] - removed[sex][g]
		}
	}
}

// A homeCount holds the result of countHouseholds. It is immutable.
type homeCount struct {
	households, families int
	areas                map[population.ID]areaCount
}

func countHomes(f *facts.Facts, p *plan, s span) *homeCount {
	t := wholeTally(f, p, s)
	t.countHouseholds()
	h := &homeCount{t.values[termHouseholds], t.values[termFamilies], make(map[population.ID]areaCount, len(t.areas))}
	for id, n := range t.areas {
		h.areas[id] = *n
	}
	return h
}

// update returns the count at the end of a month after a change. It returns nil if h is nil, or if the changed persons
// are not in the same households as before, because their rows do not tell whether a household has other members.
func (h *homeCount) update(change facts.Change, per population.Period) *homeCount {
	if h == nil {
		return nil
	}
	type home struct {
		id, area population.ID
		family   bool
	}
	next := *h
	next.areas = maps.Clone(h.areas)
	add := func(f *facts.Facts, sign int) map[home]bool {
		homes := make(map[home]bool)
		for run := range f.Residents.At(per) {
			for _, r := range run {
				area := f.Areas[r.Area]
				homes[home{f.Households[r.Household], area, r.Flags.Has(facts.Family)}] = true
				n := next.areas[area]
				n.sexes[r.Sex] += sign
				next.areas[area] = n
			}
		}
		return homes
	}
	if !maps.Equal(add(change.Removed, -1), add(change.Added, 1)) {
		return nil
	}
	return &next
}
