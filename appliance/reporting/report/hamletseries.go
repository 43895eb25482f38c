package report

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/indicator"
)

// HamletSeries is like [Series] but returns the whole register and each hamlet, with their own
// targets. Each month of an area counts in the hamlet that the area belonged to at the end of
// that month, so a merged hamlet keeps its history. The keys are those of territory.Map.HamletKey.
//
// The results are kept with the facts, and a save recounts only the persons whom it may have changed.
// The caller must not modify them.
func HamletSeries(v *register.View, last population.Period) (whole indicator.Series, hamlets map[string]indicator.Series, err error) {
	f, err := facts.Of(v)
	if err != nil {
		return whole, nil, err
	}
	months, places := seriesMonths(f, last), f.Places(v)
	var targets []population.GivenFigure
	for year := YearOf(months.From); year.From <= last; year = year.Step(1) {
		targets = append(targets, slices.DeleteFunc(FiguresOf(v, year.To).Given, func(g population.GivenFigure) bool { return !isCheckTarget(g) })...)
		targets = append(targets, population.GivenFigure{}) // ends the year
	}
	t, _ := f.Tally(hamletTallyKey{}).(*hamletTally)
	if t != nil && t.months == months && t.places == places && slices.Equal(t.targets, targets) {
		return t.whole, t.hamlets, v.Err()
	}
	land := v.Territory()
	if groups := groupAreas(land, months); t != nil && t.months == months && t.groups.equal(groups) {
		t = t.withoutTargets()
	} else {
		t = countHamlets(f, months, groups)
	}
	t.places, t.targets = places, targets
	addTargets(v, t.whole, nil)
	for _, h := range land.AllHamlets() {
		addTargets(v, t.hamlets[land.HamletKey(h)], h)
	}
	if v.Err() == nil {
		f.SetTally(hamletTallyKey{}, t)
	}
	return t.whole, t.hamlets, v.Err()
}

type hamletTallyKey struct{}

// A hamletTally holds the results of HamletSeries, and all that they depend on besides the facts.
type hamletTally struct {
	months  Months
	places  *facts.Places
	targets []population.GivenFigure
	groups  areaGroups

	rows    map[string]int // by group: the spells and events that were counted
	whole   indicator.Series
	hamlets map[string]indicator.Series
}

// areaGroups groups the areas that were in the same hamlet in every month, so that they are counted together.
// The group "" has the households without an area.
type areaGroups struct {
	ofArea  map[population.ID]string
	hamlets map[string][]string // by group and month: the key of the hamlet
}

// groupAreas groups the areas that belong to the same hamlet at the end of each month of m.
func groupAreas(land *territory.Map, m Months) areaGroups {
	g := areaGroups{make(map[population.ID]string), map[string][]string{"": make([]string, m.To-m.From+1)}}
	var days []population.Date
	for per := m.From; per <= m.To; per++ {
		days = append(days, per.Last())
	}
	var name []byte
	history := make([]*territory.Hamlet, len(days))
	for _, a := range land.Areas(territory.Now) {
		name = name[:0]
		for i, day := range days {
			history[i] = land.Area(a.ID, day).Hamlet
			name = binary.AppendUvarint(name, uint64(history[i].ID))
		}
		g.ofArea[a.ID] = string(name)
		if g.hamlets[string(name)] != nil {
			continue
		}
		keys := make([]string, len(days))
		for i, h := range history {
			keys[i] = land.HamletKey(h)
		}
		g.hamlets[string(name)] = keys
	}
	return g
}

func (g areaGroups) equal(o areaGroups) bool {
	return maps.Equal(g.ofArea, o.ofArea) && maps.EqualFunc(g.hamlets, o.hamlets, slices.Equal)
}

func countHamlets(f *facts.Facts, m Months, groups areaGroups) *hamletTally {
	t := &hamletTally{months: m, groups: groups, rows: make(map[string]int), hamlets: make(map[string]indicator.Series)}
	t.add(t.count(f, 1), 1, make(map[string]bool))
	return t
}

// add adds the series of some groups to t, or subtracts them if sign is -1. It empties parts. It first copies each
// hamlet that is not in own, and adds it there. t must own the series of the whole register.
func (t *hamletTally) add(parts map[string]indicator.Series, sign int32, own map[string]bool) {
	copyOf := func(s indicator.Series) indicator.Series {
		months := make([]indicator.Month, t.months.To-t.months.From+1)
		copy(months, s.Months)
		return indicator.Series{First: t.months.From, Months: months}
	}
	for group, part := range parts {
		delete(parts, group)
		if t.whole.Months == nil {
			t.whole = copyOf(t.whole)
		}
		for i, key := range t.groups.hamlets[group] {
			if !own[key] {
				t.hamlets[key], own[key] = copyOf(t.hamlets[key]), true
			}
			t.hamlets[key].Months[i].AddTimes(&part.Months[i], sign)
			t.whole.Months[i].AddTimes(&part.Months[i], sign)
		}
	}
}

// count returns the series of each group in f. It adds the number of f's rows to t.rows, or subtracts it if sign is -1.
func (t *hamletTally) count(f *facts.Facts, sign int) map[string]indicator.Series {
	c := newSeriesCounter(f, t.months)
	c.count(false, func(_, area population.ID) string { return t.groups.ofArea[area] })
	byArea := make([]int, len(f.Areas))
	for run := range f.Residents.Overlapping(t.months.From, t.months.To) {
		for i := range run {
			byArea[run[i].Area]++
		}
	}
	for e := range f.During(t.months.From, t.months.To).All() {
		byArea[e.Area]++
	}
	for area, n := range byArea {
		if n > 0 {
			t.rows[t.groups.ofArea[f.Areas[area]]] += n * sign
		}
	}
	return c.parts
}

// clone returns a copy of t that shares only the months of the hamlets.
func (t *hamletTally) clone() *hamletTally {
	next := *t
	next.rows, next.hamlets, next.whole.Months = maps.Clone(t.rows), maps.Clone(t.hamlets), slices.Clone(t.whole.Months)
	return &next
}

// Update implements facts.Tally.
func (t *hamletTally) Update(c facts.Change) facts.Tally {
	if seriesMonths(c.After, t.months.To) != t.months || !c.Before.HealthList().SameAreas(c.After.HealthList()) {
		return nil
	}
	next, own := t.clone(), make(map[string]bool)
	removed, added := withTwins(c)
	was, now := next.count(removed, -1), next.count(added, 1)
	for group, part := range now {
		if slices.Equal(part.Months, was[group].Months) { // as for relatives in other hamlets
			delete(was, group)
			delete(now, group)
		}
	}
	next.add(was, -1, own)
	next.add(now, 1, own)
	if len(next.hamlets) != len(t.hamlets) {
		next.places = nil // makes HamletSeries add the targets, which a new series lacks
	}
	for _, n := range next.rows {
		if n == 0 { // the group's hamlets may have to go
			return nil
		}
	}
	recountTargets(next.whole)
	for key := range own {
		recountTargets(next.hamlets[key])
	}
	return next
}

// withTwins returns the removed and added rows of c, each with the other births in the same households and
// months, because twins count as one delivery.
func withTwins(c facts.Change) (removed, added *facts.Facts) {
	homes := make(map[population.Period]map[population.ID]bool)
	for _, f := range []*facts.Facts{c.Removed, c.Added} {
		for e := range f.Events.All() {
			if e.Kind == facts.Birth {
				if homes[e.Period] == nil {
					homes[e.Period] = make(map[population.ID]bool)
				}
				homes[e.Period][f.Households[e.Household]] = true
			}
		}
	}
	extend := func(part facts.Facts, all *facts.Facts) *facts.Facts {
		// The births of part are among those that are added again.
		events := slices.DeleteFunc(slices.Concat(part.Events...), func(e facts.Event) bool { return e.Kind == facts.Birth })
		for per, set := range homes {
			for e := range all.During(per, per).All() {
				if e.Kind == facts.Birth && set[all.Households[e.Household]] {
					events = append(events, *e)
				}
			}
		}
		slices.SortStableFunc(events, func(a, b facts.Event) int { return cmp.Compare(a.Period, b.Period) })
		part.Events = facts.EventsOf(events)
		return &part
	}
	return extend(*c.Removed, c.Before), extend(*c.Added, c.After)
}

// withoutTargets returns a copy of t to which addTargets can add other targets.
func (t *hamletTally) withoutTargets() *hamletTally {
	next := t.clone()
	clearTargets(next.whole)
	for key, s := range next.hamlets {
		s.Months = slices.Clone(s.Months)
		next.hamlets[key] = s
		clearTargets(s)
	}
	return next
}

func clearTargets(s indicator.Series) {
	for i := range s.Months {
		clear(s.Months[i].Targets[:])
		clear(s.Months[i].WithTarget[:])
	}
}

// recountTargets updates the checks that count toward the targets in s.
func recountTargets(s indicator.Series) {
	for i := range s.Months {
		for check, event := range indicator.Checks {
			if m := &s.Months[i]; m.Targets[check] > 0 {
				m.WithTarget[check] = m.Events[event]
			}
		}
	}
}
