package importer

import (
	"slices"

	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
)

type field struct {
	name   string // in the findings of the rules
	column columnmap.Column
	number population.Field
	text   func(m *population.Member) string // "" when nothing is written
	copy   func(to, from *population.Member)
}

func coded(name string, c columnmap.Column, f population.Field, list codelist.List, at func(m *population.Member) *population.Code) field {
	return field{name, c, f,
		func(m *population.Member) string { return codelist.Label(list, *at(m), "vi") },
		func(to, from *population.Member) { *at(to) = *at(from) }}
}

var fields = []field{
	{"name", columnmap.ColName, population.FieldName,
		func(m *population.Member) string { return m.Name },
		func(to, from *population.Member) { to.Name = from.Name }},
	{"sex", columnmap.ColSex, population.FieldSex,
		func(m *population.Member) string {
			return map[population.Sex]string{population.Male: "Nam", population.Female: "Nữ"}[m.Sex]
		},
		func(to, from *population.Member) { to.Sex = from.Sex }},
	{"born", columnmap.ColBorn, population.FieldBorn,
		func(m *population.Member) string { return m.Born.Vi() },
		func(to, from *population.Member) { to.Born = from.Born }},
	{"number", columnmap.ColID, population.FieldNumber,
		func(m *population.Member) string { return m.Number },
		func(to, from *population.Member) { to.Number = from.Number }},
	{"insurance", columnmap.ColInsurance, population.FieldInsurance,
		func(m *population.Member) string { return m.Insurance },
		func(to, from *population.Member) { to.Insurance = from.Insurance }},
	coded("ethnicity", columnmap.ColEthnicity, population.FieldEthnicity, codelist.Ethnicity, func(m *population.Member) *population.Code { return &m.Ethnicity }),
	coded("education", columnmap.ColEducation, population.FieldEducation, codelist.Education, func(m *population.Member) *population.Code { return &m.Education }),
	coded("marital", columnmap.ColMarital, population.FieldMarital, codelist.Marital, func(m *population.Member) *population.Code { return &m.Marital }),
	coded("residence", columnmap.ColResidence, population.FieldResidence, codelist.Residence, func(m *population.Member) *population.Code { return &m.Residence }),
	coded("relation", columnmap.ColRelation, population.FieldRelation, codelist.Relation, func(m *population.Member) *population.Code { return &m.Relation }),
}

func fieldOf(number population.Field) field {
	return fields[slices.IndexFunc(fields, func(f field) bool { return f.number == number })]
}

// without clears the field that a finding names and returns its old value. ok is false if the
// field is required or already empty. A relation is mandatory, so it is replaced by “Khác”
// (other).
func without(m *population.Member, name string) (c columnmap.Column, written string, ok bool) {
	for _, f := range fields {
		if f.name != name {
			continue
		}
		written = f.text(m)
		if f.number == population.FieldRelation {
			if m.Relation == population.RelHead || m.Relation == population.RelOther {
				return f.column, "", false
			}
			m.Relation = population.RelOther
			return f.column, written, true
		}
		if written == "" || f.number == population.FieldName {
			return f.column, "", false
		}
		f.copy(m, &population.Member{})
		return f.column, written, true
	}
	return "", "", false
}

func lacks(m *population.Member, c columnmap.Column) bool {
	for _, f := range fields {
		if f.column == c {
			return f.text(m) == "" || f.number == population.FieldRelation && m.Relation == population.RelOther
		}
	}
	return false
}
