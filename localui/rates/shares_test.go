package rates

import (
	"testing"

	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/reports"
)

func TestSharesOfRows(t *testing.T) {
	const couples = "stock(women, age 15-49, married"
	full := paperRows(t, "A", "2026", map[string]report.Row{
		"end":                    {Value: 1010},
		"stock(women)":           {Value: 520, Unclassified: 22},
		"stock(age 60-)":         {Value: 150, Unclassified: 10},
		"births":                 {Value: 44},
		"births_male":            {Value: 22},
		"births_female":          {Value: 20},
		"births_order_3":         {Value: 10, Unclassified: 4},
		"births_mother_under_20": {Value: 3, Unclassified: 14},
		"married":                {Value: 26},
		"married_under_age":      {Value: 2, Unclassified: 1},
		"births_order_2":         {Value: 11, Unclassified: 4},
		"persons(health_checked, what 2, tested 5-9)": {Value: 33},
		couples + ")":            {Value: 200},
		couples + ", using 1-8)": {Value: 150},
		couples + ", using 8)":   {Value: 30},
	})
	onlyTotals := paper(t, "B", "2026", totals{"end": 900, "births": 9, "married": 8, couples + ")": 70})
	for code, want := range map[string]string{
		"sex_ratio_at_birth": "110,0", // 22 ÷ 20
		"sex_ratio":          "90,0",  // 468 ÷ 520
		"elderly_share":      "15,0",  // 150 ÷ 1,000
		"third_births":       "25,0",  // 10 ÷ 40
		"young_mothers":      "10,0",  // 3 ÷ 30
		"early_marriage":     "8,0",   // 2 ÷ 25
		"second_births":      "27,5",  // 11 ÷ 40
		"newborn_screening":  "75,0",  // 33 ÷ 44
		"any_method":         "75,0",  // 150 ÷ 200
		"modern_method":      "60,0",  // 120 ÷ 200
	} {
		got := territory(forms{"2026": {full, onlyTotals, {Code: "C"}}}, nil).Of(named(code), "", months("2026"))
		if reports.Decimal(got.Value) != want || got.Parts != 1 || got.Reporting != 2 || !got.Partial || got.Minor {
			t.Errorf("%s: got %+v, want a partial %s from one of two reports", code, got, want)
		}
	}
}

// The book has 40 births, 10 of them third children, and has never recorded a screening.
func TestSharesAddBooksAndPaper(t *testing.T) {
	const screened = "persons(health_checked, what 2, tested 5-9)"
	b := book(2400, func(m *indicator.Month, month int) {
		if month == 1 {
			m.Events[indicator.Births], m.Events[indicator.ThirdBirths] = 40, 10
		}
	})
	signed := func(third int) Part {
		return Part{Code: "A", Complete: true, Report: form(t, "2026", map[string]report.Row{
			"end": {Value: 2400}, "births": {Value: 40}, "births_order_3": {Value: third}, screened: {}})}
	}
	other := paper(t, "B", "2026", totals{"end": 4000, "births": 60, "births_order_3": 5, screened: 45})
	for _, c := range []struct {
		name, code string
		parts      []Part
		want       float64
	}{
		{"a book", "third_births", []Part{signed(10)}, 25},
		{"a book that was corrected after signing", "third_births", []Part{signed(8)}, 20},
		{"a book and paper", "third_births", []Part{signed(10), other}, 15},
		{"a book that records no screening", "newborn_screening", []Part{signed(10), other}, 75},
	} {
		got := territory(forms{"2026": c.parts}, map[string]indicator.Book{"A": b}).Of(named(c.code), "", months("2026"))
		if got.Value != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got.Value, c.want)
		}
	}
}

// A province's row has 6,000 users on paper, and the couples of a book that has never recorded a method.
func TestMethodsBesideASmallBook(t *testing.T) {
	const couples = "stock(women, age 15-49, married"
	for inBook, want := range map[int]float64{100: 75, 4000: 0} {
		province := paperRows(t, "A", "2026", map[string]report.Row{
			couples + ")":             {Value: 8000 + inBook},
			couples + ", using 1-8)":  {Value: 6000, Unclassified: inBook},
			couples + ", using_none)": {Value: 2000 + inBook, Unclassified: inBook, Lacks: "health"},
		})
		if got := territory(forms{"2026": {province}}, nil).Of(named("any_method"), "", months("2026")); got.Value != want {
			t.Errorf("%d couples in the book: got %v, want %v", inBook, got.Value, want)
		}
	}
}

// Paper has 24 births and 18 screenings. The book has 24 births from July on, and has never recorded a screening.
func TestScreeningLeavesOutABookWithoutAny(t *testing.T) {
	const screened = "persons(health_checked, what 2, tested 5-9)"
	books := map[string]indicator.Book{"A": book(2400, func(m *indicator.Month, month int) {
		if month == 7 {
			m.Events[indicator.Births] = 24
		}
	})}
	year := func(group bool) []Part {
		rows := map[string]report.Row{"births": {Value: 48, Paper: 24}, screened: {Value: 18, Paper: 18}}
		return []Part{{Code: "A", Report: form(t, "2026", rows), Complete: true, Paper: true, Group: group}}
	}
	for _, c := range []struct {
		name  string
		forms forms
		want  float64
	}{
		{"a province", forms{"2026": year(true)}, 75},
		{"a commune with a quarter on paper", forms{"2026": year(false), "2026-Q1": {paper(t, "A", "2026-Q1", totals{"births": 24, screened: 18})}}, 75},
		{"a commune whose yearly form has the screenings", forms{"2026": year(false)}, 37.5},
	} {
		if got := territory(c.forms, books).Of(named("newborn_screening"), "", months("2026")); got.Value != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got.Value, c.want)
		}
	}
}
