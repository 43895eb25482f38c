package worklist

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/register"
)

// A tracer is a timeline.Book that records which persons and households it is asked about. It does not embed
// the view, so that no read can go unrecorded.
type tracer struct {
	v       *register.View
	read    []population.ID
	persons map[population.ID]*population.Person
	links   map[population.ID][]kin.DatedLink
}

func newTracer(v *register.View) *tracer {
	return &tracer{v: v, persons: make(map[population.ID]*population.Person), links: make(map[population.ID][]kin.DatedLink)}
}

func (t *tracer) note(id population.ID) population.ID {
	t.read = append(t.read, id)
	return id
}

// ids returns the recorded ids, sorted.
func (t *tracer) ids() []population.ID {
	slices.Sort(t.read)
	return slices.Compact(t.read)
}

func (t *tracer) Person(id population.ID) *population.Person {
	p, ok := t.persons[id]
	if !ok {
		p = t.v.Person(t.note(id))
		t.persons[id] = p
	}
	return p
}

func (t *tracer) LiveEntries(ref population.Ref) []population.LiveEntry {
	t.note(ref.ID)
	return t.v.LiveEntries(ref)
}

// index records the key and the persons of an index row.
func (t *tracer) index(key population.ID, ids []population.ID) []population.ID {
	t.read = append(append(t.read, key), ids...)
	return ids
}

func (t *tracer) Members(id population.ID) []population.ID    { return t.index(id, t.v.Members(id)) }
func (t *tracer) Duplicates(id population.ID) []population.ID { return t.index(id, t.v.Duplicates(id)) }

// Children is like View.Children.
func (t *tracer) Children(mother population.ID) []population.ID {
	ids := t.index(mother, t.v.StatedChildren(mother))
	if p := t.Person(mother); p != nil && p.Sex != population.Male {
		inferred, _ := kin.Children(t, p)
		ids = append(ids, inferred...)
		slices.Sort(ids)
	}
	return ids
}

// CachedLinks implements kin.LinkCache.
func (t *tracer) CachedLinks(household population.ID, infer func() []kin.DatedLink) []kin.DatedLink {
	links, ok := t.links[household]
	if !ok {
		links = infer()
		t.links[household] = links
	}
	return links
}
