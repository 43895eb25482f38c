package register

import (
	"hash/maphash"
	"slices"

	"tramxa/appliance/population"
)

// A mark stands for one lookup, such as "the person 12-7" or "the persons born on 3 May 2026". It is a short
// hash, because a cache holds many. If two lookups share one, the cache only computes a result needlessly.
type mark uint32

// The lookups in indexes. Any other lookup is a population.Ref: that of an entity's state or entries.
type (
	membersOf    population.ID
	childrenOf   population.ID
	duplicatesOf population.ID
	named        string
	numbered     string
	bornOn       population.Date
)

var markSeed = maphash.MakeSeed()

func markOf[Lookup comparable](l Lookup) mark { return mark(maphash.Comparable(markSeed, l)) }

func personMark(id population.ID) mark {
	return markOf(population.Ref{Type: population.TypePerson, ID: id})
}

// A Footprint lists the lookups from which a result was computed. The result stays valid until a [ChangeSet]
// touches it. A Footprint means nothing to another process.
type Footprint struct{ marks []mark }

// A Tracer reads the whole book of a view, and notes each lookup. Its methods answer like those of [View].
type Tracer struct {
	v     *View
	marks []mark
}

// Trace returns a Tracer that has read nothing.
func (v *View) Trace() *Tracer { return &Tracer{v: v.Whole()} }

// Footprint returns the lookups that t has made.
func (t *Tracer) Footprint() Footprint {
	slices.Sort(t.marks)
	t.marks = slices.Compact(t.marks)
	return Footprint{slices.Clone(t.marks)} // without spare capacity
}

// found notes a lookup in an index, and returns its result. The index's own mark tells when a person joins the
// result. The persons' marks tell when one leaves it.
func (t *Tracer) found(index mark, ids []population.ID) []population.ID {
	t.marks = append(t.marks, index)
	for _, id := range ids {
		t.marks = append(t.marks, personMark(id))
	}
	return ids
}

// Person is like [View.Person].
func (t *Tracer) Person(id population.ID) *population.Person {
	t.marks = append(t.marks, personMark(id))
	return t.v.Person(id)
}

// MergedInto is like [View.MergedInto].
func (t *Tracer) MergedInto(id population.ID) population.ID {
	t.marks = append(t.marks, personMark(id))
	return t.v.MergedInto(id)
}

// LiveEntries is like [View.LiveEntries].
func (t *Tracer) LiveEntries(ref population.Ref) []population.LiveEntry {
	t.marks = append(t.marks, markOf(ref))
	return t.v.LiveEntries(ref)
}

// Members is like [View.Members].
func (t *Tracer) Members(household population.ID) []population.ID {
	return t.found(markOf(membersOf(household)), t.v.Members(household))
}

// Children is like [View.Children].
func (t *Tracer) Children(mother population.ID) []population.ID {
	stated := t.found(markOf(childrenOf(mother)), t.v.StatedChildren(mother))
	return withInferredChildren(t, t.Person(mother), stated)
}

// Duplicates is like [View.Duplicates].
func (t *Tracer) Duplicates(id population.ID) []population.ID {
	return t.found(markOf(duplicatesOf(id)), t.v.Duplicates(id))
}

// PersonsByName is like [View.PersonsByName].
func (t *Tracer) PersonsByName(key string) []population.ID {
	return t.found(markOf(named(key)), t.v.PersonsByName(key))
}

// ByPersonalNumber is like [View.ByPersonalNumber].
func (t *Tracer) ByPersonalNumber(norm string) []population.ID {
	return t.found(markOf(numbered(norm)), t.v.ByPersonalNumber(norm))
}

// PersonsByBirthDate is like [View.PersonsByBirthDate].
func (t *Tracer) PersonsByBirthDate(day population.Date) []population.ID {
	return t.found(markOf(bornOn(day)), t.v.PersonsByBirthDate(day))
}

// A ChangeSet holds what some records have changed.
type ChangeSet struct {
	Entries map[uint64]bool         // the entries that they add, amend, annul or restore
	Refs    map[population.Ref]bool // the entities that any version of those entries refers to

	marks map[mark]bool // the lookups that may answer differently
}

// ChangeSetSince returns what the records after seq have changed in v's whole book.
func (v *View) ChangeSetSince(seq uint64) (ChangeSet, error) {
	v = v.Whole()
	set := ChangeSet{Entries: make(map[uint64]bool), Refs: make(map[population.Ref]bool), marks: make(map[mark]bool)}
	err := v.ChangesSince(seq, func(c Change) bool {
		for _, entry := range c.Affected {
			set.Entries[entry] = true
		}
		for _, ref := range c.Refs {
			set.Refs[ref] = true
		}
		return true
	})
	if err != nil {
		return ChangeSet{}, err
	}

	for ref := range set.Refs {
		set.marks[markOf(ref)] = true
		if ref.Type == population.TypePerson {
			set.markIndexes(v.Person(ref.ID))
		}
	}
	return set, v.Err()
}

// markIndexes marks the lookups that find p, who may be nil. For example, a baby's corrected date of birth concerns
// a result that has looked for the persons born on the new date, although it has never read the baby.
func (c ChangeSet) markIndexes(p *population.Person) {
	if p == nil {
		return
	}

	terms := searchTermsOf(p)
	c.marks[markOf(named(terms.name))] = true
	c.marks[markOf(numbered(terms.number))] = true
	c.marks[markOf(bornOn(terms.born))] = true

	links := familyLinksOf(p)
	c.marks[markOf(membersOf(links.household))] = true
	c.marks[markOf(childrenOf(links.mother))] = true
	c.marks[markOf(duplicatesOf(p.Same))] = true
}

// Touches reports whether any lookup of f may answer differently after the changes.
func (c ChangeSet) Touches(f Footprint) bool {
	return slices.ContainsFunc(f.marks, func(m mark) bool { return c.marks[m] })
}
