package report_test

import (
	"fmt"
	"regexp"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// byFormula returns the totals in s, keyed by the formulas of the forms.
func byFormula(s *indicator.Sum) map[string]int {
	n := map[string]int{"end": s.End.Total(), "stock(women, age 15-49)": s.End.Of(population.Female, 15, 49), "stock(women, age 15-49, married, using_none)": int(s.End.Couples[0])}
	for method := 1; method < indicator.Methods; method++ {
		n[fmt.Sprintf("stock(women, age 15-49, married, using %d)", method)] = int(s.End.Couples[method])
	}
	for formula, e := range map[string]indicator.Event{
		"births": indicator.Births, "births_male": indicator.Boys, "births_female": indicator.Girls, "births_order_3": indicator.ThirdBirths,
		"births_mother_under_20": indicator.YoungMothers, "deaths": indicator.Deaths, "arrivals": indicator.Arrivals, "departures": indicator.Departures,
		"registered": indicator.Registered, "married": indicator.Married, "married_under_age": indicator.MarriedUnderAge, "divorced": indicator.Divorced,
		"persons(health_checked, what 1, tested 1-4, once)": indicator.PrenatalComplete, "persons(health_checked, what 2, tested 5-9)": indicator.NewbornComplete,
		"persons(health_checked, what 1, once)": indicator.PrenatalChecked, "persons(health_checked, what 2, once)": indicator.NewbornChecked,
	} {
		n[formula] = int(s.Events[e])
	}
	return n
}

var mayBeBacklog = regexp.MustCompile(`^(births|deaths|arrivals|departures|married|divorced)`)

// agrees compares a series with a form, and notes which numbers were above 0.
func agrees(t *testing.T, v *register.View, series indicator.Series, o report.Options, met map[string]bool) {
	t.Helper()
	sum, r := indicator.Place{Series: series, Today: day("2040-01-01")}.Sum(o.From, o.To), compute(t, v, o)
	got := byFormula(sum)
	backlog, missing := int(sum.Events[indicator.Backlog]), map[string]int{} // the forms count the backlog
	same := func(what string, want int) {
		if n, ok := got[what]; ok && n < want && want-n <= backlog && mayBeBacklog.MatchString(what) {
			missing[what] = want - n
		} else if ok && n != want {
			t.Errorf("%s..%s %+v, %s: the series has %d, the form %d", o.From, o.To, o.Scope, what, n, want)
		} else if n > 0 {
			met[what] = true
		}
	}
	for _, row := range r.Rows {
		same(row.Formula, row.Value)
	}
	for _, l := range r.Balance {
		same(l.Term, l.Total)
	}
	if n := missing["births"] + missing["deaths"] + missing["departures"] + missing["arrivals"] + missing["married"] + missing["divorced"]; n > backlog {
		t.Errorf("%s..%s: the series lacks %d events of the form, and has a backlog of %d", o.From, o.To, n, backlog)
	}
	for _, a := range r.Ages[:16] {
		if n := sum.End.Of(population.Male, a.From, a.To); n != a.End.Male {
			t.Errorf("%s, men of %s: the series has %d, the form %d", o.To, a.Label(), n, a.End.Male)
		}
	}
}

func TestSeriesAgreeForRandomEntries(t *testing.T) {
	for seed := range uint64(12) {
		b := newBook(t, 7)
		b.write(randomEntries(seed, 120)...)
		b.view(func(v *register.View) {
			parts, err := report.Series(v, month("2025-10"), report.Partition{})
			if err != nil {
				t.Fatal(err)
			}
			for per := parts[""].First; per <= month("2025-10"); per++ {
				agrees(t, v, parts[""], report.Options{From: per, To: per}, map[string]bool{})
			}
		})
	}
}
