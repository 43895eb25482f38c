package registrar

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/entail"
	"tramxa/appliance/rules"
)

// entailed returns the entries that follow from the given ones, except those that the caller may have provided for.
func entailed(v *register.View, given []population.Entry) (list []population.Entry) {
	settled := func(next population.Entry) bool {
		return slices.ContainsFunc(given, func(e population.Entry) bool {
			return e.Kind() != population.KindHeadChanged && slices.Contains(population.Subjects(e), population.Subjects(next)[0])
		})
	}
	for _, e := range given {
		switch {
		case e.Kind() == population.KindDeath:
			list = append(list, slices.DeleteFunc(entail.After(v, e), settled)...)
		case len(given) == 1: // entail.After takes a newcomer for the command's first new entity
			list = entail.After(v, e)
		}
	}
	if len(given)+len(list) > MaxEntries {
		return nil
	}
	return list
}

// OmittedRule is the rule of the findings that Command.ReportOmitted asks for.
const OmittedRule = "V12"

// omissions returns a finding for each entailed entry, because the reports count wives wrongly without it.
func omissions(v *register.View, given []population.Entry) (list []rules.Finding) {
	for _, e := range entailed(v, given) {
		f := rules.Finding{Rule: OmittedRule}
		if change, ok := e.(population.InformationChanged); ok {
			f.Who = change.Person
		}
		list = append(list, f)
	}
	return list
}

// areEntailed reports whether entailed may have returned rest. The register has changed since, so it cannot run again.
func areEntailed(given, rest []population.Entry) bool {
	if m, ok := rest[0].(population.Marriage); ok {
		return given[0].Kind() == population.KindArrival && entail.IsSecondHalf(m)
	}
	death := slices.ContainsFunc(given, func(e population.Entry) bool { return e.Kind() == population.KindDeath })
	return death && !slices.ContainsFunc(rest, func(e population.Entry) bool {
		change, ok := e.(population.InformationChanged)
		return !ok || change.To.Marital != population.Widowed
	})
}

// entailedLike fills in e with the values that entail.Birth may have given to was, a recorded entry of the same kind.
func entailedLike(e, was population.Entry) population.Entry {
	birth, ok := e.(population.Birth)
	if !ok {
		return e
	}
	recorded := was.(population.Birth)
	birth.Order = cmp.Or(birth.Order, recorded.Order)
	birth.Child.Father = cmp.Or(birth.Child.Father, recorded.Child.Father)
	birth.Child.Relation = cmp.Or(birth.Child.Relation, recorded.Child.Relation)
	birth.Child.Residence = cmp.Or(birth.Child.Residence, recorded.Child.Residence)
	return birth
}
