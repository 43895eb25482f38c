package disclosure_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
)

// An indicator is hidden if it reveals a small count other than its own.
func TestIndicatorsRevealNoOtherSmallCount(t *testing.T) {
	for _, c := range []struct {
		code                string
		girlsBefore, second int32 // of 60 births a year, 10 of them third
		hidden              bool
	}{
		{"sex_ratio_at_birth_fall", 30, 20, false},
		{"sex_ratio_at_birth_fall", 2, 20, true},
		{"second_births", 30, 20, false},
		{"second_births", 30, 48, true}, // two first births
	} {
		s := indicator.Series{First: year.From - 12, Months: make([]indicator.Month, 24)}
		for i := range s.Months {
			s.Months[i].Persons[population.Male][30], s.Months[i].Persons[population.Female][30] = 500, 500
		}
		for month, girls := range map[int]int32{5: c.girlsBefore, 17: 30} {
			e := &s.Months[month].Events
			e[indicator.Births], e[indicator.Boys], e[indicator.Girls] = 60, 60-girls, girls
			e[indicator.Deliveries], e[indicator.SecondDeliveries], e[indicator.ThirdBirths] = 60, c.second, 10
		}
		commune := indicator.Place{Code: "1", Today: (year.To + 2).First(), Series: s}
		region := &indicator.Region{Place: indicator.Merge(commune), Parts: []indicator.Place{commune}}
		if got := shown(disclosure.NewFilter(region, nil), c.code, commune, year); got.Hidden != c.hidden || got.Known == c.hidden {
			t.Errorf("%+v: got %+v, want hidden: %v", c, got, c.hidden)
		}
	}
}
