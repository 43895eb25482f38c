package importer

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
)

// NamedRelatives holds a row's data about relatives: the relation as written and the names of parents
// and spouse.
type NamedRelatives struct {
	Line     int
	Relation string         // as written
	Kin      *columnmap.Kin // nil if the row names no relative
}

// named returns a row's data about relatives and reports whether there is any.
func (a *assembly) named(x *columnmap.Person) (n NamedRelatives, ok bool) {
	n.Line = x.At
	if x.Member.Relation != population.RelHead && strings.Contains(x.Relation, " ") {
		n.Relation = a.texts.clone(x.Relation)
	}
	if x.Kin != (columnmap.Kin{}) {
		n.Kin = a.keepKin(x.Kin)
	}
	return n, n.Relation != "" || n.Kin != nil
}

func (a *assembly) keepKin(k columnmap.Kin) *columnmap.Kin {
	for _, r := range []*columnmap.Relative{&k.Mother, &k.Father, &k.Parent, &k.Spouse} {
		r.Name, r.Number = a.texts.clone(r.Name), a.texts.clone(r.Number)
	}
	return &k
}

func (n NamedRelatives) told() kin.StatedRelatives {
	t := kin.StatedRelatives{Relation: n.Relation}
	if k := n.Kin; k != nil {
		t.Mother, t.Father, t.Parent, t.Spouse = kin.Relative(k.Mother), kin.Relative(k.Father), kin.Relative(k.Parent), kin.Relative(k.Spouse)
	}
	return t
}

// stateKin sets the family links that the rows state between e's members, and returns the entries that
// must follow e.
func stateKin(e *population.HouseholdOpened, h *Household, unmarried bool) (stops []population.Entry) {
	if len(h.Named) == 0 {
		return nil
	}
	members, told := slices.Clone(e.Members), make([]kin.StatedRelatives, len(e.Members))
	for i := range members {
		members[i].ID = registrar.PlaceholderID(2 + i)
		told[i] = h.named(i).told()
		if unmarried {
			told[i].Spouse = kin.Relative{}
		}
	}
	for _, s := range kin.ApplyStated(members, told, e.Date) {
		stops = append(stops, s)
	}
	for i, m := range members {
		e.Members[i].Facts = m.Facts
	}
	return stops
}

// named returns what the row of member i says about relatives.
func (h *Household) named(i int) NamedRelatives {
	for _, n := range h.Named {
		if n.Line == h.Lines[i] {
			return n
		}
	}
	return NamedRelatives{}
}

// family returns the members of h with the given IDs, and with the mothers and spouses that their rows
// state. If infer is true, it adds those that follow from the relations to the head.
func (h *Household) family(ids []population.ID, infer bool) []population.Member {
	members, told := slices.Clone(h.Members), make([]kin.StatedRelatives, len(h.Members))
	for i := range members {
		members[i].ID, told[i] = ids[i], h.named(i).told()
	}
	if i := spouseOf(members); i > 0 && members[0].Relation == population.RelHead {
		members[0].Spouse, members[i].Spouse = ids[i], ids[0]
	}
	stops := kin.ApplyStated(members, told, population.Date{})
	if !infer {
		return members
	}
	for _, l := range kin.Infer(members) {
		if slices.ContainsFunc(stops, func(s population.InformationChanged) bool {
			return s.Person == l.Person && slices.Contains(s.Changed, l.Field)
		}) {
			continue
		}
		m := &members[slices.Index(ids, l.Person)]
		if l.Field == population.FieldMother {
			m.Mother = cmp.Or(m.Mother, l.Other)
		} else {
			m.Spouse = cmp.Or(m.Spouse, l.Other)
		}
	}
	return members
}

// A link holds the mother and the spouse whom a row names and whom the register does not link yet.
type link struct{ mother, spouse population.ID }

// namedSpouses holds the name that each person's row gives for her spouse.
type namedSpouses map[population.ID]string

func (s namedSpouses) add(person population.ID, n NamedRelatives) {
	if n.Kin != nil && n.Kin.Spouse.Name != "" {
		s[person] = n.Kin.Spouse.Name
	}
}

// findLink searches the register for the relatives that n names for p. wed holds the persons who
// already got a spouse.
func findLink(v *register.View, p *population.Person, n NamedRelatives, spouses namedSpouses, wed map[population.ID]bool) (l link) {
	if p.Mother == 0 && n.Kin.Mother != (columnmap.Relative{}) && !setByHand(v, p.ID, population.FieldMother) {
		l.mother = kin.FindMother(v, p, n.told())
	}
	if p.Spouse == 0 && n.Kin.Spouse != (columnmap.Relative{}) && !wed[p.ID] && !setByHand(v, p.ID, population.FieldSpouse) {
		namesBack := func(o *population.Person) bool { return sameName(spouses[o.ID], p.Name) }
		if id := kin.FindSpouse(v, p, n.told(), namesBack); id != 0 && !wed[id] && v.Person(id).Active() {
			l.spouse, wed[p.ID], wed[id] = id, true, true
		}
	}
	return l
}

// steps returns the steps that record l for a person. done is called for each link that is recorded.
func (l link) steps(line int, person population.ID, date population.Date, done func(columnmap.Column, population.ID)) (steps []*step) {
	set := func(p population.ID, f population.Field, to population.Facts) population.Entry {
		return population.InformationChanged{Person: p, Changed: []population.Field{f}, To: to, Date: date}
	}
	add := func(key uint64, c columnmap.Column, other population.ID, entries ...population.Entry) {
		if other != 0 {
			steps = append(steps, &step{phase: phaseEvents, key: firstLink + 2*uint64(line) + key, build: fixed(entries...), done: func([]rules.Finding) { done(c, other) }})
		}
	}
	add(0, columnmap.ColMother, l.mother, set(person, population.FieldMother, population.Facts{Mother: l.mother}))
	add(1, columnmap.ColSpouse, l.spouse, set(person, population.FieldSpouse, population.Facts{Spouse: l.spouse}), set(l.spouse, population.FieldSpouse, population.Facts{Spouse: person}))
	return steps
}

// An addedRow is a row that names a relative or is answered with NewRow, and whose person the import has added.
type addedRow struct {
	NamedRelatives
	person population.ID
}

// linkAdded links the added persons to the mothers and spouses that their rows name in other households.
func (r *run) linkAdded(ctx context.Context) error {
	slices.SortFunc(r.added, func(a, b addedRow) int { return a.Line - b.Line })
	spouses := make(namedSpouses)
	for _, n := range r.added {
		spouses.add(n.person, n.NamedRelatives)
	}

	var steps []*step
	err := r.o.Store.View(ctx, func(v *register.View) error {
		wed := make(map[population.ID]bool)
		for _, n := range r.added {
			if p := v.Person(n.person); p != nil && p.Active() && n.Kin != nil {
				date := later(r.book.options.Date, p.Stays[len(p.Stays)-1].From)
				steps = append(steps, findLink(v, p, n.NamedRelatives, spouses, wed).steps(n.Line, p.ID, date, func(columnmap.Column, population.ID) {})...)
			}
		}
		return v.Err()
	})
	if err != nil {
		return err
	}
	return inParallel(ctx, slices.Values(steps), func(ctx context.Context, s *step) error { return r.newUnit().write(ctx, []*step{s}) })
}

// setByHand reports whether a user has changed the person's field outside an import.
func setByHand(v *register.View, id population.ID, f population.Field) bool {
	return slices.ContainsFunc(v.LiveEntries(population.Ref{Type: population.TypePerson, ID: id}), func(l population.LiveEntry) bool {
		e, ok := l.Entry.(population.InformationChanged)
		if !ok || !slices.Contains(e.Changed, f) {
			return false
		}
		meta, _ := v.Meta(l.Seq)
		return meta.Envelope.Op == 0
	})
}
