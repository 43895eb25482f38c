package facts

import (
	"bytes"
	"cmp"
	"errors"
	"iter"
	"maps"
	"slices"
	"unsafe"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/communepart"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/reporting/coverage"
)

// A link says that a person's entries name a household or another person.
type link struct{ Person, Other uint32 }

// The kinds of links.
const (
	toHousehold = iota
	toRelative  // a mother or spouse
	toDuplicate
	linkKinds
)

// eachLink calls fn for the households, relatives and duplicates that the entries live name for the person id.
func eachLink(id population.ID, live []population.LiveEntry, fn func(kind int, other population.ID)) {
	add := func(kind int, ids ...population.ID) {
		for _, other := range ids {
			if other != 0 && other != id {
				fn(kind, other)
			}
		}
	}
	member := func(household population.ID, m *population.Member) {
		add(toHousehold, household)
		if m.ID == id {
			add(toRelative, m.Mother, m.Spouse)
		}
	}
	for _, l := range live {
		switch e := l.Entry.(type) {
		case population.HouseholdOpened:
			for i := range e.Members {
				if e.Members[i].ID == id {
					member(e.ID, &e.Members[i])
				}
			}
			continue
		case population.PersonRegistered:
			member(e.Household, &e.Member)
		case population.Birth:
			member(e.Household, &e.Child)
		case population.Arrival:
			member(e.Household, &e.Member)
		case population.ScopeCorrection:
			member(e.Household, &e.Member)
			add(toDuplicate, e.Canonical)
		case population.InformationChanged:
			add(toRelative, e.To.Mother, e.To.Spouse)
		case population.Marriage:
			add(toRelative, e.A, e.B)
		case population.Divorce:
			add(toRelative, e.A, e.B)
		case population.SamePerson:
			add(toDuplicate, e.Canonical, e.Other)
		}
		for _, ref := range l.Entry.Refs() {
			if ref.Type == population.TypeHousehold {
				add(toHousehold, ref.ID)
			}
		}
	}
}

func (d *deriver) addLinks(id population.ID, live []population.LiveEntry) {
	var first [linkKinds]int
	for kind, list := range d.rows.links {
		first[kind] = len(list)
	}
	eachLink(id, live, func(kind int, other population.ID) {
		table := &d.persons
		if kind == toHousehold {
			table = &d.households
		}
		if l := (link{d.persons.number(id), table.number(other)}); !slices.Contains(d.rows.links[kind][first[kind]:], l) {
			d.rows.links[kind] = append(d.rows.links[kind], l)
		}
	})
}

// touched holds the persons and households that some records refer to.
type touched struct {
	persons, households map[population.ID]bool
	checked             map[population.ID]bool // persons with a new yearly check, which tells nothing about their relatives
	places              bool                   // they also refer to areas, hamlets or collaborators
	everyone            bool                   // they change the commune's parts, an area's confirmation, or a month's closing, which limits the months of entries dated by year
}

func newTouched() touched {
	return touched{persons: make(map[population.ID]bool), households: make(map[population.ID]bool), checked: make(map[population.ID]bool)}
}

// touchedSince returns what the records of v after seq refer to.
func touchedSince(v *register.View, seq uint64) (touched, error) {
	t := newTouched()
	err := v.ChangesSince(seq, func(c register.Change) bool {
		if e, ok := c.Entry.(population.HealthChecked); ok && e.What >= CheckElderly && e.Person != 0 {
			t.checked[e.Person] = true
			return true
		}
		if k := c.Entry.Kind(); k == population.KindAnnulment || k == population.KindAmendment {
			t.everyone = t.everyone || slices.ContainsFunc(c.Affected, func(seq uint64) bool {
				_, closes := v.OriginalEntry(seq).(population.PeriodClosed)
				return closes
			})
		}
		t.everyone = t.everyone || communepart.IsSetting(c.Entry) || slices.ContainsFunc(c.Affected, func(seq uint64) bool {
			return isMethodsSetting(v.OriginalEntry(seq))
		})
		for _, r := range c.Refs {
			switch r.Type {
			case population.TypePerson, population.TypeHealth, population.TypeChildren:
				t.persons[r.ID] = true
			case population.TypeHousehold:
				t.households[r.ID] = true
			case population.TypeArea, population.TypeUser, population.TypeTerritory:
				t.places = true
			}
		}
		return true
	})
	return t, err
}

func isMethodsSetting(e population.Entry) bool {
	setting, _ := e.(population.SettingChanged)
	_, ok := coverage.MethodsSettingArea(setting.Name)
	return ok
}

// errTooManyChanges means that the facts must be derived from scratch.
var errTooManyChanges = errors.New("too many persons have changed")

// follow returns the facts of v, given the facts was of an earlier or later record of the same journal,
// and everything that the records between the two refer to.
//
// A person's rows depend on the entries of persons at most two steps away, where a step leads to a
// relative or to someone who ever shared a household, and includes their duplicates: a woman's children
// are inferred from her households and from those of her possible children. A man's method reaches one
// step further, because a vasectomy may be recorded for a former wife, who is matched with him by her
// households.
func follow(v *register.View, was *Facts, t touched, stop interrupt) (*Facts, error) {
	if v.Opening() != was.Opening || t.everyone {
		return nil, errTooManyChanges
	}
	if len(t.persons)+len(t.households)+len(t.checked) == 0 {
		f := *was
		f.Seq, f.Level = v.NewestSeq(), v.Level()
		if t.places {
			f.places = new(placesCache)
		}
		return &f, v.Err()
	}
	if err := stop(); err != nil {
		return nil, err
	}
	defer v.EndBulk()
	if err := v.BeginBulk(false); err != nil {
		return nil, err
	}
	g, start, homes := newGraph(v, was, t)
	men := make([]bool, len(start))
	for _, r := range was.recorded {
		men[r.Person] = r.Has(recordedManMethod)
	}
	for id := range t.persons {
		i := g.persons.index(id)
		men[i] = men[i] || timeline.HasManMethod(v, id)
	}
	near := g.step(start, homes)
	stale := g.step(near, nil)
	if len(t.checked) > 0 {
		checked := g.persons.set(t.checked)
		g.addDuplicates(checked)
		addAll(stale, checked)
		addAll(near, g.step(checked, nil)) // a man's check may date his method
	}
	for i := range members(near) {
		near[i] = men[i]
	}
	if slices.Contains(near, true) {
		addAll(stale, g.step(g.step(near, nil), nil))
	}
	ids := g.persons.ids(stale)
	if len(ids) > 5000+len(was.Persons)/16 { // a merge holds their rows four times
		return nil, errTooManyChanges
	}
	if slices.Contains(men, true) {
		within := g.step(g.step(stale, nil), nil)
		for i := range members(men) {
			men[i] = within[i]
		}
	}
	// Looking up the rows of one person costs about as much as loading ten persons or records.
	if len(ids) > 100+max(len(was.Persons), int(was.Seq))/10 {
		if err := v.BeginBulk(true); err != nil {
			return nil, err
		}
	}
	f, err := derive(v, was, ids, slices.DeleteFunc(g.persons.ids(men), func(id population.ID) bool { return !timeline.HasManMethod(v, id) }), stop)
	if err == nil && !t.places {
		f.places = was.places
	}
	return f, err
}

// A graph holds the links before and after some records. Sets of persons and households are slices of flags, by index.
type graph struct {
	persons, households numbering
	links               [2][linkKinds][]link // sorted by person
}

// A numbering extends a sorted table with new ids.
type numbering struct {
	old   []population.ID
	added map[population.ID]uint32
}

func (n numbering) len() int { return len(n.old) + len(n.added) }

func (n numbering) index(id population.ID) uint32 {
	if i, ok := slices.BinarySearch(n.old, id); ok {
		return uint32(i)
	}
	if _, ok := n.added[id]; !ok {
		n.added[id] = uint32(n.len())
	}
	return n.added[id]
}

// ids returns the sorted ids in a set.
func (n numbering) ids(set []bool) (ids []population.ID) {
	for i := range members(set[:len(n.old)]) {
		ids = append(ids, n.old[i])
	}
	for id, i := range n.added {
		if set[i] {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// set returns the set of the given ids, all of which must have an index.
func (n numbering) set(ids map[population.ID]bool) []bool {
	set := make([]bool, n.len())
	for id := range ids {
		set[n.index(id)] = true
	}
	return set
}

// newGraph returns the links of was and those that the touched persons have in v, and t as sets.
func newGraph(v *register.View, was *Facts, t touched) (g *graph, persons, households []bool) {
	g = &graph{persons: numbering{was.Persons, make(map[population.ID]uint32)}, households: numbering{was.Households, make(map[population.ID]uint32)}}
	g.links[0] = was.links
	for _, id := range slices.Sorted(maps.Keys(t.persons)) {
		i := g.persons.index(id)
		eachLink(id, v.LiveEntries(population.Ref{Type: population.TypePerson, ID: id}), func(kind int, other population.ID) {
			table := g.persons
			if kind == toHousehold {
				table = g.households
			}
			g.links[1][kind] = append(g.links[1][kind], link{i, table.index(other)})
		})
	}
	for _, links := range g.links[1] {
		slices.SortFunc(links, func(a, b link) int { return cmp.Compare(a.Person, b.Person) })
	}
	for id := range t.checked {
		g.persons.index(id)
	}
	for id := range t.households {
		g.households.index(id)
	}
	persons = g.persons.set(t.persons)
	g.addDuplicates(persons)
	return g, persons, g.households.set(t.households)
}

// step returns the persons at most one step away from a set, and the members of the households in homes,
// which may be nil. It modifies homes.
func (g *graph) step(from, homes []bool) []bool {
	to := slices.Clone(from)
	if homes == nil {
		homes = make([]bool, g.households.len())
	}
	for _, links := range g.links {
		addOthers := func(kind int, set []bool) {
			for person := range members(from) {
				first, _ := slices.BinarySearchFunc(links[kind], person, func(l link, p uint32) int { return cmp.Compare(l.Person, p) })
				for i := first; i < len(links[kind]) && links[kind][i].Person == person; i++ {
					set[links[kind][i].Other] = true
				}
			}
		}
		addOthers(toHousehold, homes)
		addOthers(toRelative, to)
	}
	for _, links := range g.links {
		addLinked(to, links[toHousehold], homes)
		addLinked(to, links[toRelative], from)
	}
	g.addDuplicates(to)
	return to
}

// addLinked adds to a set the persons who have a link to one of the others.
//
//go:noinline
func addLinked(set []bool, links []link, others []bool) {
	for _, l := range links {
		if others[l.Other] {
			set[l.Person] = true
		}
	}
}

func addAll(set, others []bool) {
	for i := range members(others) {
		set[i] = true
	}
}

// members yields the indexes in a set. It is fast if they are few.
func members(set []bool) iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		flags := unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(set))), len(set))
		for i := 0; ; i++ {
			n := bytes.IndexByte(flags[i:], 1)
			if i += n; n < 0 || !yield(uint32(i)) {
				return
			}
		}
	}
}

// addDuplicates adds to a set all records of the persons in it.
func (g *graph) addDuplicates(set []bool) {
	for grown := true; grown; {
		grown = false
		for _, links := range g.links {
			for _, l := range links[toDuplicate] {
				if set[l.Person] != set[l.Other] {
					set[l.Person], set[l.Other], grown = true, true, true
				}
			}
		}
	}
}
