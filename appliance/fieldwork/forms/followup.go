package forms

import (
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/register/entail"
)

// reasonMarriage is the code for marriage in the list of reasons for moving.
const reasonMarriage = "2"

// fillDeath proposes the spouse as the successor of a deceased head of household.
func fillDeath(sub *Subject, set func(string, string)) {
	if sub.Person == nil || sub.Household == nil || sub.Household.Head != sub.Person.ID {
		return
	}
	if id := sub.successor(sub.Person.ID); id != 0 {
		set("hc.head", id.String())
	}
}

// fillMove prefills the form for a move within the commune with the person and, after a marriage, the
// spouse's household.
func fillMove(sub *Subject, set func(string, string)) {
	fillLeaving(sub, set)
	if sub.Person == nil || sub.Person.Spouse == 0 {
		return
	}
	spouse := sub.V.Person(sub.Person.Spouse)
	m, ok := entail.LastMarriage(sub.V, sub.Person.ID)
	if !ok || spouse == nil || !spouse.Active() || spouse.Household() == sub.Person.Household() {
		return
	}
	set("into", spouse.Household().String())
	set("date", FormatDate(m.Date, "date"))
	set("persons.rel."+sub.Person.ID.String(), FormatCode(marriedTo(spouse)))
}

// fillArrival proposes defaults from the household. If the form was opened for a member who
// married a person outside the register, it also fills in that spouse.
func fillArrival(sub *Subject, set func(string, string)) {
	fillMember("member.")(sub, set)
	one := sub.Person
	if one == nil || !one.Active() || one.Spouse != 0 {
		return
	}
	m, ok := entail.LastMarriage(sub.V, one.ID)
	if !ok || m.OtherName == "" {
		return
	}
	set("date", FormatDate(m.Date, "date"))
	set("reason", reasonMarriage)
	set("member.name", m.OtherName)
	set("member.sex", map[population.Sex]string{population.Male: "female", population.Female: "male"}[one.Sex])
	set("member.relation", FormatCode(marriedTo(one)))
	set("member.marital", FormatCode(population.Married))
	set("member.spouse", one.ID.String())
}

// marriedTo returns the relation of p's spouse to the head of household.
func marriedTo(p *population.Person) population.Code {
	if p.Relation == population.RelSpouse || kin.SpouseRelation(p.Relation) == 0 {
		return population.RelOther
	}
	return kin.SpouseRelation(p.Relation)
}
