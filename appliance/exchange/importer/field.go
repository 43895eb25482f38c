package importer

import (
	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
)

// A field is a person's field that a column of a list can hold.
type field struct {
	name   string // in the findings of the rules
	column columnmap.Column
	number population.Field
}

// fields lists every field but the relatives, the coded ones last.
var fields = func() []field {
	var plain, coded []field
	for _, f := range population.PersonFields() {
		if f.List() != "" {
			coded = append(coded, fieldOf(f))
		} else if !f.IsKin() {
			plain = append(plain, fieldOf(f))
		}
	}
	return append(plain, coded...)
}()

func fieldOf(f population.Field) field { return field{f.Key(), columnmap.ColumnOf(f), f} }

// text returns the field's value in m, or "" if there is none.
func (f field) text(m *population.Member) string { return codelist.FieldText(m, f.number, "vi") }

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
		m.Set(f.number, nil)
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
