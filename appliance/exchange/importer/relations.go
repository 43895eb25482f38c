package importer

import (
	"slices"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
)

// deriveRelations gives the members whose rows state no relation the one that follows from the parents and
// spouses whom the rows name. head is an index in h.Members.
func (h *Household) deriveRelations(head int) {
	const most = 50 // a larger household is an institution, where equal names prove nothing
	if len(h.Named) == 0 || len(h.Members) > most || !slices.ContainsFunc(h.Members, func(m population.Member) bool { return m.Relation == 0 }) {
		return
	}
	t := newTree(h)
	for i := range h.Members {
		missing := slices.IndexFunc(h.Lost, func(l DroppedValue) bool { return l.Line == h.Lines[i] && l.Reason == columnmap.NoRelation })
		if missing < 0 {
			continue
		}
		if h.Members[i].Relation = t.relation(i, head); h.Members[i].Relation != 0 {
			h.Lost = slices.Delete(h.Lost, missing, missing+1)
		}
	}
}

// findHeadsOwnChildren gives the relation of a child to a member who is listed as the child of one spouse, if that
// spouse is the head: "Con riêng của vợ" where the wife is the head. head is an index in h.Members.
func (h *Household) findHeadsOwnChildren(head int) {
	for _, n := range h.Named {
		parent := kin.SoleParent(n.Relation)
		if parent == population.SexUnknown || parent != h.Members[head].Sex {
			continue
		}
		if m := &h.Members[slices.Index(h.Lines, n.Line)]; m.Relation == population.RelOther {
			m.Relation = population.RelChild
		}
	}
}

// A tree holds the links between the members of a household, by index.
type tree []node

type node struct {
	columnmap.Kin
	parents, partners []int
}

// newTree links the members of h to the parents and spouses that their rows name.
func newTree(h *Household) tree {
	const generation = 13 // years
	t := make(tree, len(h.Members))
	// find returns the only member besides i who fits r and is not of the excluded sex, or nothing.
	find := func(i int, r columnmap.Relative, excluded population.Sex, parent bool) (found []int) {
		born := h.Members[i].Born
		for k, m := range h.Members {
			yearFits := r.Born.IsZero() || m.Born.IsZero() || r.Born.Year == m.Born.Year
			same := r.Name != "" && population.SpellingKey(r.Name) == population.SpellingKey(m.Name) && yearFits
			if r.Number != "" && m.Number != "" {
				same = r.Number == m.Number
			}
			sexFits := m.Sex != excluded || excluded == population.SexUnknown
			oldEnough := !parent || born.IsZero() || m.Born.Year+generation <= born.Year
			if same && k != i && sexFits && oldEnough {
				found = append(found, k)
			}
		}
		if len(found) > 1 {
			return nil
		}
		return found
	}
	join := func(a, b []int) {
		unmarried := func(i int) bool { return !married(h.Members[i]) && h.Members[i].Marital != population.Separated }
		if a != nil && b != nil && !unmarried(a[0]) && !unmarried(b[0]) && !slices.Contains(t[a[0]].partners, b[0]) {
			t[a[0]].partners, t[b[0]].partners = append(t[a[0]].partners, b[0]), append(t[b[0]].partners, a[0])
		}
	}
	for i := range t {
		k := h.named(i).Kin
		if k == nil {
			continue
		}
		father := find(i, k.Father, population.Female, true)
		mother := find(i, k.Mother, population.Male, true)
		t[i].Kin = *k
		t[i].parents = slices.Concat(father, mother, find(i, k.Parent, population.SexUnknown, true))
		join(father, mother)
		join([]int{i}, find(i, k.Spouse, h.Members[i].Sex, false))
	}
	return t
}

// relation returns the relation of member i to the head, or 0 if the links do not show it.
func (t tree) relation(i, head int) population.Code {
	isChild := func(k int) bool { return slices.Contains(t[k].parents, head) }
	isHerChild := func(k int) bool { return slices.Contains(t[k].parents, i) }
	same := func(a, b columnmap.Relative) bool { return a.Name != "" && population.SamePlainName(a.Name, b.Name) }
	switch me, h := t[i], t[head]; {
	case isChild(i):
		return population.RelChild
	case isHerChild(head), slices.ContainsFunc(h.partners, isHerChild):
		return population.RelParent
	case slices.Equal(h.partners, []int{i}):
		return population.RelSpouse
	case slices.ContainsFunc(me.parents, isChild):
		return population.RelGrandchild
	case slices.ContainsFunc(me.partners, isChild):
		return population.RelInLaw
	case same(me.Father, h.Father) && same(me.Mother, h.Mother), slices.ContainsFunc(me.parents, func(k int) bool { return slices.Contains(h.parents, k) }):
		return population.RelSibling
	}
	return 0
}
