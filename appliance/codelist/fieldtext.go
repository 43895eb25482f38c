package codelist

import "tramxa/appliance/population"

// FieldText returns field f of m as a spreadsheet shows it, with numbers unmasked. It returns "" for
// an unknown value and for a relative, whose name only the register has.
func FieldText(m *population.Member, f population.Field, lang string) string {
	switch value := m.Get(f).(type) {
	case string:
		return value
	case population.Date:
		return value.Vi()
	case population.Code:
		return Label(f.List(), value, lang)
	case population.Sex:
		if lang == "en" {
			return map[population.Sex]string{population.Male: "male", population.Female: "female"}[value]
		}
		return map[population.Sex]string{population.Male: "Nam", population.Female: "Nữ"}[value]
	}
	return ""
}
