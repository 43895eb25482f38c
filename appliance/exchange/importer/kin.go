package importer

import (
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
		a.book.named = append(a.book.named, n)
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

// maxStops limits the entries about family links that follow HouseholdOpened in the same command.
const maxStops = 12

// stateKin sets the family links that the rows state between e's members, and returns the entries that
// must follow e. first is the household's position among the command's new IDs.
func stateKin(e *population.HouseholdOpened, h Household, first int) (stops []population.Entry) {
	if len(h.Named) == 0 || h.unlinked {
		return nil
	}
	members, told := slices.Clone(e.Members), make([]kin.StatedRelatives, len(e.Members))
	for i := range members {
		members[i].ID = registrar.PlaceholderID(first + 1 + i)
		if j := slices.IndexFunc(h.Named, func(n NamedRelatives) bool { return n.Line == h.Lines[i] }); j >= 0 {
			told[i] = h.Named[j].told()
		}
		if h.unmarried {
			told[i].Spouse = kin.Relative{}
		}
	}
	for _, s := range kin.ApplyStated(members, told, e.Date) {
		stops = append(stops, s)
	}
	for i, m := range members {
		e.Members[i].Facts = m.Facts
	}
	return stops[:min(len(stops), maxStops)]
}

// link records the mothers and spouses that rows name but that are not linked yet, because they live in
// another household or the file is being imported again.
func (r *run) link(ctx context.Context) error {
	type change struct {
		line    int
		key     uint64
		entries []population.Entry
	}
	var changes []change
	err := r.o.Store.View(ctx, func(v *register.View) error {
		set := func(p population.ID, f population.Field, to population.Facts) population.Entry {
			return population.InformationChanged{Person: p, Changed: []population.Field{f}, To: to, Date: r.book.options.Date}
		}
		married := make(map[population.ID]bool)
		for _, n := range r.book.named {
			p := v.Person(r.ids[n.Line])
			if p == nil || !p.Active() {
				continue
			}
			key := firstLink + 2*uint64(n.Line)
			if p.Mother == 0 && n.Kin.Mother != (columnmap.Relative{}) && !setByHand(v, p.ID, population.FieldMother) {
				if id := kin.FindMother(v, p, n.told()); id != 0 {
					changes = append(changes, change{n.Line, key, []population.Entry{set(p.ID, population.FieldMother, population.Facts{Mother: id})}})
				}
			}
			if p.Spouse == 0 && n.Kin.Spouse != (columnmap.Relative{}) && !married[p.ID] && !setByHand(v, p.ID, population.FieldSpouse) {
				if id := kin.FindSpouse(v, p, n.told()); id != 0 && !married[id] && v.Person(id).Active() {
					married[p.ID], married[id] = true, true
					changes = append(changes, change{n.Line, key + 1, []population.Entry{
						set(p.ID, population.FieldSpouse, population.Facts{Spouse: id}), set(id, population.FieldSpouse, population.Facts{Spouse: p.ID})}})
				}
			}
		}
		return v.Err()
	})
	if err != nil {
		return err
	}
	return inParallel(ctx, slices.Values(changes), func(ctx context.Context, c change) error {
		ans, err := r.submit(ctx, c.key, c.entries...)
		if err == nil && !rules.AnyHard(ans.Findings) {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.markChanged(c.line)
		}
		return err
	})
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
