package forms

import (
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/register/entail"
	"tramxa/appliance/register/timeline"
)

// OutsideField names the marriage form's checkbox that confirms that the spouse is not in the register,
// although a registered person has the same name.
const OutsideField = "outside"

const (
	maxSimilarNames = 200 // limits the search for names that resemble the spouse's
	fewCandidates   = 8   // similar names are offered only up to this many candidates
)

// SpouseCandidates returns the registered persons whom name may mean and who could marry s.Person on the given day.
// It begins with all who bear exactly that name, and with those for whom [Subject.IsKnownSpouse] holds.
func (s *Subject) SpouseCandidates(name string, on population.Date) []*population.Person {
	var likely, similar []*population.Person
	for _, p := range s.similarlyNamed(name) {
		switch {
		case !s.mayMarry(p, on):
		case bearsName(p, name) || s.IsKnownSpouse(p, name, on):
			likely = append(likely, p)
		default:
			similar = append(similar, p)
		}
	}

	room := max(0, fewCandidates-len(likely))
	return append(likely, similar[:min(len(similar), room)]...)
}

// similarlyNamed returns the persons whose names equal or resemble name, the household's members first.
func (s *Subject) similarlyNamed(name string) (list []*population.Person) {
	words := strings.Fields(population.PlainNameKey(name))
	if len(words) == 0 {
		return nil
	}
	add := func(p *population.Person) {
		if p == nil || slices.ContainsFunc(list, func(o *population.Person) bool { return o.ID == p.ID }) {
			return
		}
		if population.SamePlainName(p.Name, name) || kin.SimilarNames(p.Name, name) {
			list = append(list, p)
		}
	}

	for _, p := range s.Members {
		add(p)
	}
	for _, id := range population.PersonsNamed(s.V, name) {
		add(s.V.Person(id))
	}
	familyAndGivenName := words[0] + " " + words[len(words)-1]
	found, _ := s.V.FindPersons(familyAndGivenName, true, maxSimilarNames) // the view retains the error
	for _, p := range found {
		add(p)
	}
	return list
}

// IsKnownSpouse reports whether more than the name says that the candidate p is the spouse of s.Person: p's record
// names s.Person, or p lives in the same household. Being the only Đỗ Văn Khoa in the register says nothing, because
// the groom may be a Đỗ Văn Khoa of another commune.
func (s *Subject) IsKnownSpouse(p *population.Person, name string, on population.Date) bool {
	if p.Spouse == s.Person.ID || s.ArrivedToMarry(p, on) {
		return true
	}
	if !bearsName(p, name) {
		return false
	}
	return s.MarriedByName(p, on) || s.livesWith(p) && !nearKin(s.Person, p)
}

// ArrivedToMarry reports whether p came from another commune into s.Person's household on the day of the wedding, or
// earlier in its month. The relation does not matter, because a daughter-in-law is often written as a child.
func (s *Subject) ArrivedToMarry(p *population.Person, wedding population.Date) bool {
	return s.livesWith(p) && arrivedFor(p, wedding)
}

// livesWith reports whether p is in the household for which the form is filled in, or in the one where s.Person lives.
func (s *Subject) livesWith(p *population.Person) bool {
	if s.Household != nil && p.Household() == s.Household.ID {
		return true
	}
	return s.Person != nil && p.Active() && p.Household() == s.Person.Household()
}

// bearsName reports whether typed is p's whole name, with all of its diacritics or with none.
func bearsName(p *population.Person, typed string) bool {
	clean, _ := population.CleanName(typed) // the form reports a bad name
	return strings.EqualFold(p.Name, clean) || strings.EqualFold(population.PlainNameKey(p.Name), typed)
}

// mayMarry reports whether p can be the spouse of s.Person in a marriage on that day.
func (s *Subject) mayMarry(p *population.Person, on population.Date) bool {
	self := s.Person
	sameSex := p.Sex != 0 && p.Sex == self.Sex
	if !p.Active() || p.ID == self.ID || sameSex {
		return false
	}
	if _, most := p.Born.AgeOn(on); most < entail.MinSpouseAge {
		return false
	}
	if first := p.Stays[0]; first.In == population.CauseArrival && on.Before(first.From) == population.Yes {
		return false // married while living in another commune, and counts there
	}
	if p.Marital != population.Married {
		return true
	}
	if m, wed := entail.LastMarriage(s.V, p.ID); arrivedFor(p, on) && p.Spouse == 0 && (!wed || m.Date.Before(lastArrival(p)) == population.Yes) {
		return true // written as married because of this wedding, so an inferred spouse is wrong
	}
	partner := kin.CurrentSpouse(s.V, p.ID)
	return partner == nil || partner.ID == self.ID
}

// lastArrival returns the date on which p last arrived from another commune, or zero.
func lastArrival(p *population.Person) (day population.Date) {
	for _, stay := range p.Stays {
		if stay.In == population.CauseArrival {
			day = stay.From
		}
	}
	return day
}

// arrivedFor reports whether p arrived on the day of a wedding, or earlier in its month.
func arrivedFor(p *population.Person, wedding population.Date) bool {
	day := lastArrival(p)
	return !day.IsZero() && population.PeriodOf(day) == population.PeriodOf(wedding) && wedding.Before(day) != population.Yes
}

// MarriedByName reports whether the wedding on the given day is already recorded for p alone, with s.Person only as
// a name. That happens when the collaborator of p's hamlet reports it first.
func (s *Subject) MarriedByName(p *population.Person, on population.Date) bool {
	m, ok := entail.LastMarriage(s.V, p.ID)
	if !ok || m.B != 0 || p.Marital != population.Married {
		return false
	}
	return timeline.Near(population.KindMarriage, m.Date, on) && kin.SimilarNames(m.OtherName, s.Person.Name)
}

// Namesakes returns the registered persons who may be the spouse named in a marriage form.
func (s *Subject) Namesakes(name, date string) []*population.Person {
	on, err := ParseDate(date, "date", 0, s.Today)
	if err != nil || on.IsZero() {
		on = s.Today
	}
	return slices.DeleteFunc(s.SpouseCandidates(name, on), func(p *population.Person) bool { return s.MarriedByName(p, on) })
}

// marriage makes the marriage form ask for confirmation if the typed spouse may be a registered person.
func marriage(rd *Parser) {
	if rd.target != 0 || rd.sub.Person == nil || rd.tree["b"] != nil || rd.get(OutsideField) != "" {
		return
	}
	if len(rd.sub.Namesakes(rd.get("other_name"), rd.get("date"))) > 0 {
		rd.fail("b", "fault.spouse")
	}
}
