package forms

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
)

// A PersonPicker finds the candidates for a form field that refers to a person, such as a mother or spouse.
type PersonPicker struct {
	Sub    *Subject
	Form   *Form
	Field  string
	Values url.Values
}

// Find returns the candidates, most likely first. It searches the household if text is empty
// and the whole register otherwise. A wedding whose spouse is typed as a name offers that name's bearers instead.
func (c PersonPicker) Find(text string) ([]*population.Person, error) {
	if text == "" && c.Field == "b" && c.Form.Kind == population.KindMarriage && c.Sub.Person != nil {
		if namesakes := c.Sub.Namesakes(c.Values.Get("other_name"), c.Values.Get("date")); len(namesakes) > 0 {
			return namesakes, nil
		}
	}

	pool := c.Sub.Members
	if text == "" && c.column() == "canonical" && c.Sub.Person != nil {
		pool = nil
		for _, id := range population.PersonsNamed(c.Sub.V, c.Sub.Person.Name) {
			if p := c.Sub.V.Person(id); p != nil {
				pool = append(pool, p)
			}
		}
	}
	if text != "" {
		var err error
		if pool, err = c.Sub.V.FindPersons(text, c.column() != "canonical" && !c.picksSubject(), 60); err != nil {
			return nil, err
		}
	}
	type ranked struct {
		p    *population.Person
		rank int
	}
	var list []*ranked // all sorts of pointers share their code, which keeps the phones' rules small
	for _, p := range pool {
		if rank, ok := c.fits(p); ok && (text != "" || rank < unlikely) {
			list = append(list, &ranked{p, rank})
		}
	}
	slices.SortStableFunc(list, func(a, b *ranked) int { return cmp.Compare(a.rank, b.rank) })
	out := make([]*population.Person, len(list))
	for i, l := range list {
		out[i] = l.p
	}
	return out, nil
}

// NameSuffices reports whether a typed name may be taken for p if it fits nobody else. A mother, father or spouse may
// live in another commune, so the only Nguyễn Thị Lan in the register is the mother only if she is in the household.
// The other fields, such as the right person of a correction, always mean somebody in the register.
func (c PersonPicker) NameSuffices(p *population.Person) bool {
	switch c.column() {
	case "mother", "father":
		return c.Sub.livesWith(p)
	case "spouse", "b":
		return c.Sub.livesWith(p) || p.Spouse != 0 && p.Spouse == c.one().ID
	}
	return true
}

// picksSubject reports whether the field names the right person of a correction, who may have left since.
func (c PersonPicker) picksSubject() bool { return c.Field == subjectFields[AboutPerson].Path }

// column returns the last element of the field's path: mother, father, spouse, b or canonical.
func (c PersonPicker) column() string {
	return c.Field[strings.LastIndexByte(c.Field, '.')+1:]
}

// Weights for ranking candidates; a lower rank is more likely. step exceeds any age difference in years.
const (
	step     = 100
	unlikely = 4 * step // offered only in a search by name
)

// fits ranks p as a candidate for the form field. ok is false if p cannot be chosen.
func (c PersonPicker) fits(p *population.Person) (rank int, ok bool) {
	self := c.Sub.Person
	isSubject := c.Form.About == AboutPerson && self != nil && p.ID == self.ID
	if isSubject && !c.picksSubject() || p.Same != 0 {
		return 0, false
	}
	if c.Sub.Household == nil || p.Household() != c.Sub.Household.ID {
		rank = step
	}
	switch c.column() {
	case "mother":
		return c.parent(p, population.Female, rank, 15, 49)
	case "father":
		return c.parent(p, population.Male, rank, 16, 70)
	case "spouse", "b":
		return c.partner(p, rank)
	}
	return rank, true
}

// parent ranks a mother or father by age at the child's birth.
func (c PersonPicker) parent(p *population.Person, sex population.Sex, rank, from, to int) (int, bool) {
	if p.Sex != 0 && p.Sex != sex {
		return 0, false
	}
	path := strings.TrimSuffix(c.Field, c.column()) + "born"
	born, err := ParseDate(c.Values.Get(path), path, 0, c.Sub.Today)
	if err != nil || born.IsZero() {
		born = c.Sub.Today
	}
	if p.Born.IsZero() {
		return rank + step, true
	}
	least, most := p.Born.AgeOn(born)
	switch {
	case most < 12:
		return 0, false
	case most < from || least > to:
		return unlikely, true
	case p.Marital == population.NeverMarried:
		return rank + step, true
	}
	return rank, true
}

// partner ranks a spouse, who must be of the other sex, old enough and not a close relative.
// Persons who are already married to another rank last.
func (c PersonPicker) partner(p *population.Person, rank int) (int, bool) {
	one := c.one()
	if one.Sex != 0 && p.Sex == one.Sex || nearKin(one, p) {
		return 0, false
	}
	if !p.Born.IsZero() {
		if _, most := p.Born.AgeOn(c.Sub.Today); most < 13 {
			return 0, false
		} else if most < 18 {
			rank += step
		}
		if one.Born.Year != 0 {
			rank += min(max(int(one.Born.Year)-int(p.Born.Year), int(p.Born.Year)-int(one.Born.Year)), step-1)
		}
	}
	here := c.Sub.Household != nil && p.Household() == c.Sub.Household.ID
	switch want := kin.SpouseRelation(one.Relation); {
	case one.ID != 0 && p.Spouse == one.ID:
		return 0, true
	case here && want != 0 && p.Relation != want, c.Sub.partner(p.ID) != nil, p.Marital == population.Married && (p.Spouse != 0 || c.column() == "b"):
		return unlikely, true
	}
	return rank, true
}

// one returns the person whose spouse is sought, from the register or from the form's input.
func (c PersonPicker) one() *population.Person {
	if c.Form.About == AboutPerson && c.Sub.Person != nil {
		return c.Sub.Person
	}
	p := new(population.Person)
	prefix := strings.TrimSuffix(c.Field, c.column())
	switch c.Values.Get(prefix + "sex") {
	case "male":
		p.Sex = population.Male
	case "female":
		p.Sex = population.Female
	}
	p.Born, _ = population.ParseViDateNear(c.Values.Get(prefix+"born"), c.Sub.Today) // zero if invalid
	if n, err := strconv.ParseUint(c.Values.Get(prefix+"relation"), 10, 8); err == nil {
		p.Relation = population.Code(n)
	}
	return p
}

// nearKin reports whether a and b are parent and child or siblings, judging by their recorded
// parents or their relations to the same head.
func nearKin(a, b *population.Person) bool {
	switch {
	case a.ID == 0:
		return false
	case a.Mother == b.ID, a.Father == b.ID, b.Mother == a.ID, b.Father == a.ID:
		return true
	case a.Mother != 0 && a.Mother == b.Mother, a.Father != 0 && a.Father == b.Father:
		return true
	case a.Household() == 0 || a.Household() != b.Household():
		return false
	}
	blood := func(c population.Code) bool {
		switch c {
		case population.RelHead, population.RelChild, population.RelParent, population.RelSibling, population.RelGrandchild:
			return true
		}
		return false
	}
	// The head's spouse is assumed to be a parent of the head's children.
	wife := func(c, d population.Code) bool {
		return c == population.RelSpouse && (d == population.RelChild || d == population.RelGrandchild)
	}
	return blood(a.Relation) && blood(b.Relation) || wife(a.Relation, b.Relation) || wife(b.Relation, a.Relation)
}
