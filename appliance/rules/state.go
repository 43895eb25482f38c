package rules

import (
	"slices"

	"tramxa/appliance/population"
)

func (x *Validation) violations() []violation {
	x.family = decodedMembers{}
	var out []violation
	for _, id := range x.persons {
		out = append(out, x.personViolations(id)...)
	}
	for _, id := range x.houses {
		out = append(out, x.householdViolations(id)...)
	}
	for _, id := range x.areas {
		out = append(out, x.areaViolations(id)...)
	}
	return out
}

type decodedMembers struct {
	household population.ID
	members   []*population.Person
}

// residents returns the current members of a household. It caches the last household.
func (x *Validation) residents(household population.ID) []*population.Person {
	if x.family.household != household {
		x.family = decodedMembers{household, x.states(x.v.Members(household))}
	}
	return x.family.members
}

// states returns the persons with the given ids, omitting missing ones.
func (x *Validation) states(ids []population.ID) []*population.Person {
	list := make([]*population.Person, 0, len(ids))
	for _, id := range ids {
		if p := x.v.Person(id); p != nil {
			list = append(list, p)
		}
	}
	return list
}

func (x *Validation) personViolations(id population.ID) []violation {
	if slices.Contains(x.missing, id) {
		return nil // already reported as G02
	}
	p := x.v.Person(id)
	if p == nil && !x.past && !x.after {
		return nil // the examined entry creates the person
	}
	live := x.v.LiveEntries(population.Ref{Type: population.TypePerson, ID: id})
	out := historyViolations(id, live)
	if p != nil {
		out = append(out, bornBefore(p, live)...)
		out = append(out, x.healthAfter(p)...)
	}
	if p == nil || len(p.Stays) == 0 {
		return append(out, x.removedPersonViolations(id)...)
	}
	if p.Same != 0 {
		return append(out, x.linkCycle(p)...)
	}
	if !p.Active() {
		return out
	}
	for _, r := range personRules {
		out = append(out, r(x, p)...)
	}
	for _, r := range indexRules {
		if x.mayChange(r.fields) {
			out = append(out, r.rule(x, p)...)
		}
	}
	return out
}

// mayChange reports whether the entry can affect a rule that reads only the given fields, and who lives where.
func (x *Validation) mayChange(fields []population.Field) bool {
	e, ok := x.given.(population.InformationChanged)
	return !ok || slices.ContainsFunc(e.Changed, func(f population.Field) bool { return slices.Contains(fields, f) })
}

// A personRule checks the state of an active person.
type personRule func(x *Validation, p *population.Person) []violation

var personRules = []personRule{
	ruleAge, ruleSexGiven, ruleNameOfSex, ruleSchooling, ruleEverMarriedUnderAge, ruleNumberAgrees,
}

// indexRules compare an active person with the whole register. Their lookups miss the cache in a large
// register, so they run only if the entry can change their result.
var indexRules = []struct {
	rule   personRule
	fields []population.Field
}{
	{ruleNumberUnique, []population.Field{population.FieldNumber}},
	{ruleInsuranceUnique, []population.Field{population.FieldInsurance}},
	{ruleDuplicates, []population.Field{population.FieldName, population.FieldSex, population.FieldBorn, population.FieldMother, population.FieldRelation}},
}

type householdRule func(x *Validation, h *population.Household, members []*population.Person) []violation

var householdRules = []householdRule{
	ruleOneHead, ruleHeadAge, ruleSpouseAge, ruleSpouseSex, ruleSpouseOne, ruleSpouseGap, ruleSpouseMarried,
	ruleChildYounger, ruleParentOlder,
}

func (x *Validation) householdViolations(id population.ID) []violation {
	h := x.v.Household(id)
	if h == nil && !x.past && !x.after {
		return nil
	}
	ids := x.v.Members(id)
	if h == nil || h.Area == 0 {
		if len(ids) > 0 {
			return []violation{{violationKey: violationKey{rule: "A04", id: id}}}
		}
		return nil
	}
	if len(ids) == 0 {
		return nil
	}
	if h.Closed {
		return []violation{{violationKey: violationKey{rule: "H06", id: id}, about: []population.ID{id}}}
	}
	members := x.residents(id)
	var out []violation
	for _, r := range householdRules {
		out = append(out, r(x, h, members)...)
	}
	return out
}

// removedPersonViolations (A04) checks that a person whom no live entry registers is not
// referenced as a mother.
func (x *Validation) removedPersonViolations(id population.ID) []violation {
	if len(x.v.Children(id)) == 0 {
		return nil
	}
	return []violation{{violationKey: violationKey{rule: "A04", id: id}, about: []population.ID{id}}}
}

// bornBefore (D02) returns a violation for each entry dated before the person's birth.
func bornBefore(p *population.Person, live []population.LiveEntry) []violation {
	var out []violation
	for _, l := range live {
		if c, ok := l.Entry.(population.HeadChanged); ok && c.Head != p.ID {
			continue // the head may have died before a child of the same list was born
		}
		w := l.Entry.When()
		if surelyBefore(w, p.Born) {
			out = append(out, violation{
				violationKey: violationKey{rule: "D02", id: p.ID, seq: l.Seq},
				field:        "date", args: args("date", w.String(), "born", p.Born.String()),
			})
		}
	}
	return out
}

// report turns a new violation into a finding on the field that caused it. A violation that
// occurs at another entry is reported as a conflict with that entry (L05), whatever its rule.
func (x *Validation) report(t violation) {
	if t.seq != 0 && (t.seq != x.seq || x.isAnnulment()) {
		x.contradiction(t)
		return
	}
	field := x.fieldOf(t.id, t.field)
	about := t.about
	if field == "" && t.id != 0 {
		about = appendNew(append([]population.ID(nil), about...), t.id)
	}
	n := len(x.out)
	x.add(t.rule, field, t.args, about...)
	if len(x.out) > n {
		x.out[n].Who, x.out[n].Entries = x.who(t.id), x.laterEntries(t.id)
	}
}

// who returns the value for Finding.Who: id, or 0 for a household or a person that the entry
// itself adds.
func (x *Validation) who(id population.ID) population.ID {
	for _, m := range x.members() {
		if m.ID == id {
			return 0
		}
	}
	if x.v.Person(id) == nil {
		return 0
	}
	return id
}

const maxConflicts = 8

// laterEntries returns the entries about a person or household that were written after those
// being annulled and may depend on them, newest first.
func (x *Validation) laterEntries(id population.ID) []uint64 {
	a, ok := x.given.(population.Annulment)
	if !ok {
		return nil
	}
	var out []uint64
	about := func(t population.EntityType, id population.ID) {
		for _, l := range x.v.LiveEntries(population.Ref{Type: t, ID: id}) {
			if l.Seq > a.Last {
				out = append(out, l.Seq)
			}
		}
	}
	about(population.TypePerson, id)
	about(population.TypeHousehold, id)
	for _, child := range x.v.Children(id) {
		about(population.TypePerson, child)
	}
	out = union(out, nil)
	return out[:min(len(out), maxConflicts)]
}

func (x *Validation) isAnnulment() bool {
	_, ok := x.given.(population.Annulment)
	return ok
}

func (x *Validation) contradiction(t violation) {
	a := args("seq", utoa(t.seq), "kind", "", "date", "")
	if e, _ := x.v.Entry(t.seq); e != nil {
		a["kind"], a["date"] = e.Kind().String(), e.When().String()
	}
	n := len(x.out)
	x.add("L05", x.fieldOf(t.id, ""), a, t.id)
	if len(x.out) > n {
		x.out[n].Who, x.out[n].Entries = x.who(t.id), []uint64{t.seq}
	}
}
