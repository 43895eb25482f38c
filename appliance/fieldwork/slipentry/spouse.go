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

// colSpouseElsewhere is a hidden column in which a phone says that the spouse is from another commune.
// Unlike Outside, it allows for the spouse's having arrived since.
const colSpouseElsewhere = "spouse_elsewhere"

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
	r.values.Set(forms.OutsideField, yes)          // spouse asks about namesakes itself
	on, _ := population.ParseViDate(r.get("date")) // the form refuses a bad date

	switch p := r.spouse(value, on, sub); {
	case p == nil:
		r.values.Set("other_name", value)
	case sub.MarriedByName(p, on): // the wedding has counted for p already
		r.values.Set("other_name", p.Name)
	default:
		r.values.Set("b", p.ID.String())
	}
}

// spouse returns the registered person whom the row names as the spouse. It returns nil if the spouse
// is not registered, or if it adds a Fault because the value is invalid or ambiguous.
func (r *row) spouse(value string, on population.Date, sub *forms.Subject) *population.Person {
	if p := r.chosenSpouse(); p != nil {
		r.out.Spouse = p
		return p
	}

	s := resolver{Book: r.Book, keyed: r.get(colKeyed) != ""}
	ids, sure := s.spouses(r.key, value)
	_, notID := population.ParseID(value)
	switch {
	case sure:
		return r.V.Person(ids[0])
	case len(ids) > 0:
		r.ask(colValue, "p0.ask_spouse", ColSpouse, ids)
	case s.stale:
		r.fail(colValue, "p0.no_line")
	case s.open || notID == nil:
		r.fail(colValue, "p0.no_spouse")
	case r.get(ColSpouse) != Outside && !on.IsZero():
		r.out.Spouse = r.spouseNamed(value, on, sub)
	}
	return r.out.Spouse
}

// chosenSpouse returns the person whom the officer has chosen for the spouse's name, or nil.
func (r *row) chosenSpouse() *population.Person {
	answer := r.get(ColSpouse)
	if id, err := population.ParseID(answer); err == nil {
		return r.V.Person(id)
	}
	if !strings.Contains(answer, "/") {
		return nil
	}

	s := resolver{Book: r.Book, keyed: true}
	if ids, sure := s.spouses(r.key, answer); sure {
		return r.V.Person(ids[0])
	}
	return nil
}

// spouseNamed returns the only person for whom there is evidence besides the name, or nil. It asks the officer
// if the name may mean a resident, but nothing says so.
func (r *row) spouseNamed(name string, on population.Date, sub *forms.Subject) *population.Person {
	if slices.ContainsFunc(r.refused, arrivalOf(name)) {
		r.waits(colValue, "p0.after_arrival") // or else the marriage would not count for the spouse
		return nil
	}

	candidates := sub.SpouseCandidates(name, on)
	known := slices.DeleteFunc(slices.Clone(candidates), func(p *population.Person) bool { return !sub.IsKnownSpouse(p, name, on) })
	fromElsewhere := IsSpouseFromElsewhere(r.out.resolved)
	onSlip := slices.ContainsFunc(r.arrivals(r.get(ColHome)), arrivalOf(name))
	switch {
	case len(known) == 1 && (!fromElsewhere || sub.ArrivedToMarry(known[0], on)):
		return known[0]
	case len(known) == 0 && (fromElsewhere || onSlip): // a spouse in table 4 who is no candidate came after the wedding
		return nil
	case len(candidates) == 0:
		return nil
	}

	var ids []population.ID
	for _, p := range candidates {
		ids = append(ids, p.ID)
	}
	r.ask(colValue, "p0.ask_spouse", ColSpouse, ids)
	return nil
}

// arrivalOf returns a function that reports whether a row is the arrival of a person of that name.
func arrivalOf(name string) func(slip.Row) bool {
	return func(r slip.Row) bool { return kin.SimilarNames(cell(r, "member.name"), name) }
}

// IsSpouseFromElsewhere reports whether the collaborator has said that the spouse in r is from another commune.
func IsSpouseFromElsewhere(r slip.Row) bool { return cell(r, colSpouseElsewhere) != "" }

// SpouseAnswer returns the value of ColSpouse for a person who arrives on the slip. b.V has the
// person only during a preview, under an ID that approval will not keep.
func (b Book) SpouseAnswer(id population.ID) string {
	return b.Editable(slip.Row{Table: 6, Values: map[string][]string{colValue: {id.String()}}})[colValue]
}
