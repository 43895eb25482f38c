package disclosure

import (
	"math"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// showsPersonYears reports whether the denominator of a rate is shown for a row and the months m. sex is AllSexes for
// a crude rate, and Female for fertility.
func (f *Filter) showsPersonYears(row, sex int, m report.Months) bool {
	for month := m.From; month <= m.To; month++ {
		if f.personYears(month).Hidden(Cell{row, sex}) {
			return false
		}
	}
	return true
}

// personYears returns a table by place and sex that hides the denominators of a month that depend on a hidden population.
func (f *Filter) personYears(month population.Period) *Table {
	return f.table(tableKey{measure: "person-years", months: single(month)}, func() *Table {
		t := NewTable(1+len(f.parts), sexes)
		for end := max(month-1, f.region.First); end <= month; end++ {
			stock := f.stock(end)
			for c := range stock.Cells() {
				if !stock.Hidden(c) || !inDenominator(c) {
					continue
				}
				if t.Hide(Cell{c[0], c[1]}); c[0] > 0 && hasOwnWeight(f.parts[c[0]-1], month) {
					t.Hide(Cell{0, c[1]})
				}
			}
		}
		return t
	})
}

// inDenominator reports whether a cell of a population enters the denominator of a rate. Fertility counts the women
// aged 15 to 49, and distributes those of unknown age over all females.
func inDenominator(c Cell) bool {
	if c[2] == 0 {
		return c[1] == AllSexes || c[1] == Female
	}
	first, _ := agesOf(c[2] - 1)
	return c[1] == Female && (15 <= first && first < 50 || first == indicator.UnknownAge)
}

// hasOwnWeight reports whether a book of p opens in a month or has not reported it. Its persons then have another weight
// in the region's person-years than in its population, and the two together would give their number.
func hasOwnWeight(p indicator.Place, month population.Period) bool {
	return p.First == month || slices.ContainsFunc(p.Books, func(b indicator.Book) bool {
		return (b.Span.First() == month || !b.Span.Contains(month)) && b.At(month-1).Total()+b.At(month).Total() > 0
	})
}

// crudeRates lists the indicators whose denominator is the person-years of everybody.
var crudeRates = map[string]bool{"birth_rate": true, "death_rate": true, "natural_increase": true, "net_migration": true, "marriage_rate": true}

// roundedRate returns the rounded value of a crude rate, or a hidden figure if its last digit would locate the
// denominator within MinCount person-years.
func roundedRate(i indicator.Indicator, f indicator.Figure) indicator.Figure {
	if !f.Known || f.Of/math.Pow10(i.Decimals) < MinCount*math.Abs(f.Value) {
		return indicator.Figure{Hidden: true}
	}
	return valueOnly(i, f)
}

// minFemales is the fewest females of a place that gets a rounded sex ratio. The last digit then spans 100 males,
// so that the ratios of several months do not locate the persons of unknown sex either.
const minFemales = 100_000

// roundedSexRatio returns the rounded value of a sex ratio whose males are hidden. It returns a hidden figure unless
// that value would be the same with any number of persons of unknown sex up to MinCount.
func roundedSexRatio(i indicator.Indicator, f indicator.Figure) indicator.Figure {
	with := func(unknown int) float64 { return round(i, 100*float64(f.Count+f.Unknown-unknown)/f.Of) }
	if f.Of < minFemales || with(0) != with(MinCount) {
		return indicator.Figure{Hidden: true}
	}
	return valueOnly(i, f)
}
