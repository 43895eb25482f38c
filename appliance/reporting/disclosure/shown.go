package disclosure

import (
	"slices"

	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// openMeasures lists the measures of a year's open data.
var openMeasures = append([]string{"population", "households", "married", "divorced"}, balanceTerms[1:]...)

// Couples is the measure of a Key for the married women aged 15 to 49.
const Couples = "couples"

// Shows reports whether f or the open data show a count for m, which is a month, quarter or year. The
// population, households and couples are those at the end of m.
func (f *Filter) Shows(k Key, m report.Months) bool {
	row, ok := f.rows[k.Place]
	if !ok || k.Sex != AllSexes && k.Measure != "population" && !slices.Contains(balanceTerms, k.Measure) {
		return false
	}
	var shown bool
	year := report.YearOf(m.From)
	yearly := m == year
	switch k.Measure {
	case Couples:
		shown = !f.couples(m.To).Hidden(Cell{row})
	case "population":
		shown, yearly = !f.stock(m.To).Hidden(Cell{row, k.Sex, k.Age}), m.To == year.To
	case "households": // only in the open data
		yearly = m.To == year.To
		f.stock(m.To)
	default:
		edition := row == 0 && k.Sex == AllSexes && (k.Measure == "births" || k.Measure == "deaths")
		shown = f.showsEvents(need{measure: k.Measure, sex: k.Sex}, row, m) || edition && f.editionsOf(m.From)[m.String()]
		if i, _ := indicator.ByCode(k.Measure); needs[k.Measure] != nil {
			shown = f.shows(i, row, m) && f.showsRemainders(i, row, m)
		}
	}
	// The table has read the keys that the open data hide. There are none if the year cannot be published.
	hidden := f.hidden[m.To.Year()]
	return shown || yearly && len(hidden) > 0 && !hidden[k] && slices.Contains(openMeasures, k.Measure)
}
