package slipentry

import (
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
)

// ColSpouse is a hidden column with the officer's choice for a spouse given by name: an ID, Outside,
// or the household and line of a person who arrives on the same slip.
const ColSpouse = "spouse"

// Outside is the value of ColSpouse for a spouse who is not in the register.
const Outside = "-"

// spouses returns the persons that raw may refer to: an ID, a personal number, or a household and line
// number (15/2, or 3-15/2 in area 3). It returns nothing for a name.
func (s *resolver) spouses(k slip.Key, raw string) (list []population.ID, sure bool) {
	home, line, both := strings.Cut(raw, "/")
	if !both {
		id := s.person(0, raw)
		if id == 0 {
			return nil, false
		}
		return []population.ID{id}, true
	}
	home = strings.TrimSpace(home)
	if area, _, ok := strings.Cut(home, "-"); ok {
		n, _ := strconv.ParseUint(area, 10, 32) // no area has the number 0
		k.Area, home = s.V.AreaByNumber(uint32(n)), strings.TrimLeft(home, "0")
	}
	homes, sure := s.homes(k, home)
	for _, h := range homes {
		if id := s.person(h, strings.TrimSpace(line)); id != 0 {
			list = append(list, id)
		}
	}
	sure = sure && len(list) == 1
	s.open = s.open || !sure
	return list, sure
}

// marry copies the spouse from a slip row to the marriage form.
func (r *row) marry(value string, sub *forms.Subject) {
	r.values.Set(forms.OutsideField, yes) // spouse asks about namesakes itself
	p := r.spouse(value, sub)
	if p == nil {
		r.values.Set("other_name", value)
		return
	}
	// Each spouse's collaborator may report the marriage. It counts once for each.
	if sub.MarriedByName(p) {
		r.values.Set("other_name", p.Name)
	} else {
		r.values.Set("b", p.ID.String())
	}
}

// spouse returns the registered person whom the row names as the spouse. It returns nil if the spouse
// is not registered, or if it adds a Fault because the value is invalid or ambiguous.
func (r *row) spouse(value string, sub *forms.Subject) *population.Person {
	answer := r.get(ColSpouse)
	if id, err := population.ParseID(answer); err == nil && r.V.Person(id) != nil {
		r.out.Spouse = r.V.Person(id)
		return r.out.Spouse
	}
	s := resolver{Book: r.Book, keyed: r.get(colKeyed) != ""}
	if strings.Contains(answer, "/") {
		s.keyed = true
		if ids, sure := s.spouses(r.key, answer); sure {
			r.out.Spouse = r.V.Person(ids[0])
			return r.out.Spouse
		}
	}
	ids, sure := s.spouses(r.key, value)
	_, notID := population.ParseID(value)
	switch {
	case sure:
		return r.V.Person(ids[0])
	case len(ids) > 0:
		r.ask(colValue, "p0.ask_spouse", ColSpouse, ids)
		return nil
	case s.stale:
		r.fail(colValue, "p0.no_line")
		return nil
	case s.open || notID == nil:
		r.fail(colValue, "p0.no_spouse")
		return nil
	case answer == Outside:
		return nil
	}
	on, err := population.ParseViDate(r.get("date"))
	if err != nil || on.IsZero() {
		return nil // the form refuses the date
	}
	if slices.ContainsFunc(r.refused, arrivalOf(value)) {
		r.waits(colValue, "p0.after_arrival") // or else the marriage would not count for the spouse
		return nil
	}
	list, sure := sub.SpouseCandidates(value, on)
	switch arrived := sub.ArrivedSpouses(value, on); {
	case sure && list[0].Household() == sub.Person.Household():
	case len(arrived) > 0:
		list, sure = arrived, len(arrived) == 1
	case slices.ContainsFunc(r.arrivals(r.get(ColHome)), arrivalOf(value)):
		return nil // not a namesake, but the person of table 4, who was not in the book on that day
	}
	if sure {
		r.out.Spouse = list[0]
		return list[0]
	}
	for _, p := range list {
		ids = append(ids, p.ID)
	}
	if len(ids) > 0 {
		r.ask(colValue, "p0.ask_spouse", ColSpouse, ids)
	}
	return nil
}

// arrivalOf returns a function that reports whether a row is the arrival of a person of that name.
func arrivalOf(name string) func(slip.Row) bool {
	return func(r slip.Row) bool { return kin.SimilarNames(cell(r, "member.name"), name) }
}

// SpouseAnswer returns the value of ColSpouse for a person who arrives on the slip. b.V has the
// person only during a preview, under an ID that approval will not keep.
func (b Book) SpouseAnswer(id population.ID) string {
	return b.Editable(slip.Row{Table: 6, Values: map[string][]string{colValue: {id.String()}}})[colValue]
}
