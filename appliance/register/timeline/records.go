package timeline

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
)

// Book is the part of a register, or of a phone's copy of it, that a timeline is derived from.
type Book interface {
	Person(id population.ID) *population.Person
	Members(household population.ID) []population.ID
	Children(mother population.ID) []population.ID
	Duplicates(id population.ID) []population.ID
	LiveEntries(ref population.Ref) []population.LiveEntry
}

// Always is the period that includes every entry.
const Always = ^population.Period(0)

// maxRecords limits how many merged duplicates of one person are followed, in case the merges form a cycle.
const maxRecords = 64

// CanonicalID returns the person into whom id was merged, or id itself if it is not a duplicate.
func CanonicalID(b Book, id population.ID) population.ID {
	if index, ok := b.(interface {
		MergedInto(population.ID) population.ID
	}); ok && index.MergedInto(id) == 0 {
		return id
	}
	if p := b.Person(id); p != nil {
		return canonical(b, p).ID
	}
	return id
}

func canonical(b Book, p *population.Person) *population.Person {
	for i := 0; p.Same != 0 && i < maxRecords; i++ {
		next := b.Person(p.Same)
		if next == nil {
			break
		}
		p = next
	}
	return p
}

// MergedIDs returns id followed by every duplicate that was merged into it, directly or not.
func MergedIDs(b Book, id population.ID) []population.ID { return recordsIn(b, id, Always) }

// recordsIn is like MergedIDs, but omits duplicates that were merged after period per.
func recordsIn(b Book, id population.ID, per population.Period) []population.ID {
	ids := []population.ID{id}
	for i := 0; i < len(ids) && len(ids) < maxRecords; i++ {
		for _, dup := range b.Duplicates(ids[i]) {
			if p := b.Person(dup); p != nil && p.Exists() && p.Stays[len(p.Stays)-1].ToPer <= per && !slices.Contains(ids, dup) {
				ids = append(ids, dup)
			}
		}
	}
	return ids
}

// LiveEntries returns the live entries of one entity type for a person and the person's duplicates, ordered by sequence.
func LiveEntries(b Book, t population.EntityType, id population.ID) []population.LiveEntry {
	return live(b, t, MergedIDs(b, id))
}

func live(b Book, t population.EntityType, records []population.ID) []population.LiveEntry {
	list := b.LiveEntries(population.Ref{Type: t, ID: records[0]})
	for _, id := range records[1:] {
		for _, l := range b.LiveEntries(population.Ref{Type: t, ID: id}) {
			if i, found := slices.BinarySearchFunc(list, l.Seq, func(l population.LiveEntry, seq uint64) int { return cmp.Compare(l.Seq, seq) }); !found {
				list = slices.Insert(list, i, l)
			}
		}
	}
	return list
}

// MarriageChanged reports whether a person married, divorced or was widowed after one date and by another.
func MarriageChanged(b Book, id population.ID, after, by population.Date) bool {
	return slices.ContainsFunc(LiveEntries(b, population.TypePerson, id), func(l population.LiveEntry) bool {
		when := l.Entry.When()
		return endsMarriage(l.Entry) && after.Before(when) == population.Yes && by.Before(when) != population.Yes
	})
}

// endsMarriage reports whether any marriage that a person had before e is over.
func endsMarriage(e population.Entry) bool {
	return e.Kind() == population.KindMarriage || maritalSetBy(e) > population.Married
}

func maritalSetBy(e population.Entry) population.Code {
	switch e := e.(type) {
	case population.Marriage:
		return population.Married
	case population.Divorce:
		return population.Divorced
	case population.InformationChanged:
		if slices.Contains(e.Changed, population.FieldMarital) {
			return e.To.Marital
		}
	}
	return 0
}

// FilterEntries returns a Book like b that omits the live entries for which skip returns true.
func FilterEntries(b Book, skip func(population.LiveEntry) bool) Book { return filtered{b, skip} }

type filtered struct {
	Book
	skip func(population.LiveEntry) bool
}

func (f filtered) LiveEntries(ref population.Ref) []population.LiveEntry {
	return slices.DeleteFunc(f.Book.LiveEntries(ref), f.skip)
}

// A child is one of a woman's children, together with any duplicates merged into it.
type child struct {
	*population.Person                 // the canonical record
	first              population.Stay // the earliest stay of any record
	birth              population.Stay // the stay that began with the birth; zero if the child was not born into this book
}

// childrenOf returns the children that list yields for any of a woman's ids, with duplicates merged.
func childrenOf(b Book, list func(population.ID) []population.ID, records []population.ID) (children []child) {
	for _, mother := range records {
		for _, id := range list(mother) {
			p := b.Person(id)
			if p == nil || !p.Exists() {
				continue
			}
			p = canonical(b, p)
			if slices.ContainsFunc(children, func(c child) bool { return c.ID == p.ID }) {
				continue
			}
			c := child{Person: p, first: p.Stays[0]}
			for _, record := range MergedIDs(b, p.ID) {
				s := p.Stays[0]
				if record != p.ID {
					s = b.Person(record).Stays[0]
				}
				if s.FromPer < c.first.FromPer {
					c.first = s
				}
				if s.In == population.CauseBirth && (c.birth.FromSeq == 0 || s.FromPer < c.birth.FromPer) {
					c.birth = s
				}
			}
			children = append(children, c)
		}
	}
	return children
}

// Children returns the living and dead children of a woman and of her duplicates, each once.
func Children(b Book, mother population.ID) (list []*population.Person) {
	for _, c := range childrenOf(b, b.Children, MergedIDs(b, mother)) {
		list = append(list, c.Person)
	}
	return list
}
