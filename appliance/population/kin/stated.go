package kin

import (
	"cmp"
	"slices"
	"strings"

	"tramxa/appliance/population"
)

// A Relative is a person as identified by the columns of an imported list.
type Relative struct {
	Name   string
	Born   population.Date
	Number string
}

// StatedRelatives holds the relatives that a row of an imported list gives for a person.
type StatedRelatives struct {
	Mother, Father, Spouse Relative
	Parent                 Relative // from a column for either parent
	Relation               string   // to the head, as written
}

// ApplyStated sets the mother, father and spouse of the members of one household from their
// rows; stated[i] belongs to members[i]. Every member must have an id.
//
// It returns entries that disable any inference that a row contradicts, for example for a child
// whose named mother lives elsewhere. They must follow the household's entry.
func ApplyStated(members []population.Member, stated []StatedRelatives, day population.Date) (stops []population.InformationChanged) {
	type slot struct {
		person population.ID
		field  population.Field
	}
	elsewhere := make(map[slot]bool)
	for i := range members {
		m, t := &members[i], stated[i]
		find := func(r Relative, field population.Field) population.ID {
			return findMember(members, r, func(o population.Member) bool { return mayBe(field, *m, o) })
		}
		mother, father := find(t.Mother, population.FieldMother), find(t.Father, population.FieldFather)
		if mother == 0 && t.Mother == (Relative{}) {
			mother = find(t.Parent, population.FieldMother)
		}
		if father == 0 && t.Father == (Relative{}) {
			father = find(t.Parent, population.FieldFather)
		}
		switch sex := SoleParent(t.Relation); {
		case sex == population.Female && t.Mother == (Relative{}):
			mother = cmp.Or(mother, parentInCouple(members, *m, sex, population.FieldMother))
		case sex == population.Male && t.Father == (Relative{}):
			father = cmp.Or(father, parentInCouple(members, *m, sex, population.FieldFather))
		}
		m.Mother, m.Father = mother, father
		if mother == 0 && (t.Mother.Name != "" || notBornHere(t.Relation)) {
			elsewhere[slot{m.ID, population.FieldMother}] = true
		}

		spouse := find(t.Spouse, population.FieldSpouse)
		if j := indexOf(members, spouse); j >= 0 && m.Spouse == 0 && members[j].Spouse == 0 {
			m.Spouse, members[j].Spouse = spouse, m.ID
		}
		if spouse == 0 && t.Spouse.Name != "" {
			elsewhere[slot{m.ID, population.FieldSpouse}] = true
		}
	}
	for i := range members {
		stateParentInLaw(members, i, stated[i].Relation)
	}
	if len(elsewhere) == 0 {
		return nil
	}
	for _, l := range Infer(members) {
		if elsewhere[slot{l.Person, l.Field}] {
			stops = append(stops, population.InformationChanged{Person: l.Person, Changed: []population.Field{l.Field}, Date: day})
		}
	}
	return stops
}

// notBornHere reports whether a relation describes an adopted child or a child of the husband only.
func notBornHere(relation string) bool {
	words := strings.Fields(population.PlainNameKey(relation))
	return slices.Contains(words, "nuoi") || SoleParent(relation) == population.Male
}

// SoleParent returns the sex of the parent if a relation, such as "Con riêng của vợ", describes a child of
// only one of the head and the head's spouse. Otherwise it returns SexUnknown.
func SoleParent(relation string) population.Sex {
	// A regular expression would add 50 kB to the phones' rules.
	rest, ok := strings.CutPrefix(population.PlainNameKey(relation), "con ")
	for _, word := range []string{"trai ", "gai ", "rieng ", "cua ", "nguoi "} {
		rest = strings.TrimPrefix(rest, word)
	}
	switch rest = strings.TrimSuffix(rest, " chu ho"); {
	case ok && rest == "vo":
		return population.Female
	case ok && rest == "chong":
		return population.Male
	}
	return population.SexUnknown
}

// parentInCouple returns the one of the head and the head's spouse who has the given sex, or 0 if there
// are several or that person cannot be the child's parent.
func parentInCouple(members []population.Member, child population.Member, sex population.Sex, field population.Field) (id population.ID) {
	for _, m := range members {
		if (m.Relation == population.RelHead || m.Relation == population.RelSpouse) && m.Sex == sex && mayBe(field, child, m) {
			if id != 0 {
				return 0
			}
			id = m.ID
		}
	}
	return id
}

// stateParentInLaw makes a member listed as "mẹ vợ" or "mẹ chồng" the mother of that wife
// or husband.
func stateParentInLaw(members []population.Member, i int, relation string) {
	sex := map[string]population.Sex{"me vo": population.Female, "me chong": population.Male}[population.PlainNameKey(relation)]
	for j, m := range members {
		inCouple := m.Relation == population.RelHead || m.Relation == population.RelSpouse
		isNamed := sex != 0 && inCouple && m.Sex == sex
		if isNamed && m.Mother == 0 && mayBe(population.FieldMother, m, members[i]) {
			members[j].Mother = members[i].ID
		}
	}
}

// mayBe reports whether other can be the mother, father or spouse of m.
func mayBe(field population.Field, m, other population.Member) bool {
	gap, known := yearsOlder(other, m)
	switch {
	case m.ID == other.ID:
		return false
	case field == population.FieldMother:
		return other.Sex != population.Male && fertility(gap, known) > 0
	case field == population.FieldFather:
		return other.Sex == population.Male && (!known || gap >= 13)
	}
	return (m.Sex == 0 || m.Sex != other.Sex) && mayBeMarried(m.Marital) && mayBeMarried(other.Marital)
}

// findMember returns the only member who matches r, trying ever looser name comparisons, or 0.
func findMember(members []population.Member, r Relative, fits func(population.Member) bool) population.ID {
	if r == (Relative{}) {
		return 0
	}
	key := population.LooseNameKey(r.Name)
	for _, same := range []func(population.Member) bool{
		func(m population.Member) bool { return r.Number != "" && m.Number == r.Number },
		func(m population.Member) bool {
			return population.SpellingKey(m.Name) == population.SpellingKey(r.Name)
		},
		func(m population.Member) bool { return population.VariantKey(m.Name) == population.VariantKey(r.Name) },
		func(m population.Member) bool { return abbreviates(key, population.LooseNameKey(m.Name)) },
	} {
		var found []population.ID
		for _, m := range members {
			otherNumber := len(r.Number) == len(m.Number) && r.Number != m.Number // an old card's number is shorter
			if same(m) && fits(m) && !otherNumber && (r.Born.Year == 0 || m.Born.Year == 0 || max(r.Born.Year, m.Born.Year)-min(r.Born.Year, m.Born.Year) <= 1) {
				found = append(found, m.ID)
			}
		}
		if len(found) == 1 {
			return found[0]
		} else if len(found) > 1 {
			return 0
		}
	}
	return 0
}

// abbreviates reports whether one normalized name is the other with words before the given name omitted
// or cut to their initial.
func abbreviates(a, b string) bool {
	short, long := strings.Fields(a), strings.Fields(b)
	if len(short) > len(long) || len(short) == len(long) && len(a) > len(b) {
		short, long = long, short
	}
	if len(short) == 0 || short[len(short)-1] != long[len(long)-1] {
		return false
	}
	for _, word := range short {
		i := slices.IndexFunc(long, func(w string) bool { return w == word || len(word) <= 2 && strings.HasPrefix(w, word) })
		if i < 0 {
			return false
		}
		long = long[i+1:]
	}
	return true
}

// Directory is a Book that can also look up households and search for persons.
type Directory interface {
	Book
	Household(population.ID) *population.Household
	ByPersonalNumber(string) []population.ID
	PersonsByName(key2 string) []population.ID
}

// FindMother searches the whole register for the mother named in an imported row, and returns 0 unless
// the match is certain. Besides the evidence that isCertainRelative accepts, it suffices that her husband
// has the name of the row's father.
func FindMother(d Directory, child *population.Person, t StatedRelatives) population.ID {
	return find(d, child, population.FieldMother, t.Mother, func(mother *population.Person) bool {
		husband := mother.Spouse
		if husband == 0 {
			husband = Spouse(d, mother).Other
		}
		h := d.Person(husband)
		return h != nil && t.Father.Name != "" && population.VariantKey(h.Name) == population.VariantKey(t.Father.Name)
	})
}

// FindSpouse is like [FindMother] for the husband or wife named in an imported row. namesBack reports whether
// a candidate's own row names p as her spouse, which suffices.
func FindSpouse(d Directory, p *population.Person, t StatedRelatives, namesBack func(*population.Person) bool) population.ID {
	id := find(d, p, population.FieldSpouse, t.Spouse, namesBack)
	if other := d.Person(id); other == nil || other.Spouse != 0 && other.Spouse != p.ID {
		return 0
	} else if inferred := Spouse(d, other).Other; inferred != 0 && inferred != p.ID {
		return 0
	}
	return id
}

// find returns the person of the register who is p's relative r, or 0. A name alone is not enough:
// isCertainRelative or confirms must return true.
func find(d Directory, p *population.Person, field population.Field, r Relative, confirms func(*population.Person) bool) population.ID {
	var ids []population.ID
	if r.Number != "" {
		ids = d.ByPersonalNumber(r.Number)
	}
	if len(ids) == 0 && r.Name != "" {
		ids = population.PersonsNamed(d, r.Name)
	}
	var candidates []population.Member
	for _, id := range ids {
		o := d.Person(id)
		if o == nil || o.Same != 0 {
			continue
		}
		if field == population.FieldMother && o.Marital == population.NeverMarried && r.Number == "" {
			continue
		}
		if isCertainRelative(d, p, r, o) || confirms(o) {
			candidates = append(candidates, population.Member{ID: id, Facts: o.Facts})
		}
	}
	m := population.Member{ID: p.ID, Facts: p.Facts}
	return findMember(candidates, r, func(o population.Member) bool { return mayBe(field, m, o) })
}

// isCertainRelative reports whether more than the name shows that o is the relative r of p. A commune may have six
// women called Nguyễn Thị Lan, and the one whom a row means may live elsewhere, so neither a shared area nor
// a shared year of birth is enough by itself.
func isCertainRelative(d Directory, p *population.Person, r Relative, o *population.Person) bool {
	if r.Number != "" && o.Number == r.Number {
		return true
	}

	isNewYear := r.Born.Month == 1 && r.Born.Day == 1 // lists write it for an unknown day
	if r.Born.Exact() && !isNewYear && o.Born == r.Born {
		return true
	}

	for _, stay := range p.Stays {
		if slices.ContainsFunc(o.Stays, func(s population.Stay) bool { return s.Household == stay.Household }) {
			return true
		}
	}

	home, other := d.Household(p.Household()), d.Household(o.Household())
	sameArea := home != nil && other != nil && home.Area == other.Area
	return sameArea && r.Born.Year != 0 && o.Born.Year == r.Born.Year
}
