//go:build e2e

package report_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
)

func TestSeriesAgreeWithTheForms(t *testing.T) {
	c, b, rnd := synthetic.New(synthetic.Options{Seed: 3, Persons: 1500, Start: day("2026-01-01")}), newBook(t, 7), rand.New(rand.NewPCG(1, 2))
	entries, first := entriesOf(c, 0)
	for per := first; per < first+20; per++ {
		for _, e := range c.GenerateMonth(per) {
			// A series has a couple from the month of a late wedding, and a form does not. sameSeriesAsWalk covers that.
			entries = append(entries, population.WithCommonAndPeriod(e.Entry, e.Entry.CommonFields(), max(timeline.StateMonth(e.Entry), first)))
		}
		entries = append(entries, healthOf(rnd, c, per)...)
	}
	b.write(entries...)
	b.view(func(v *register.View) {
		last, hamlet, met := first+17, c.Areas[0].Hamlet, make(map[string]bool)
		whole, hamlets, err := report.HamletSeries(v, last)
		if err != nil {
			t.Fatal(err)
		}
		for _, to := range []population.Period{first, first + 5, first + 11, first + 13, last} {
			for _, form := range append(report.Forms(), report.Targets) {
				o := report.Options{From: report.YearOf(to).From, To: to, Layout: form}
				agrees(t, v, whole, o, met)
				o.Scope.Hamlet = hamlet
				agrees(t, v, hamlets[hamlet], o, met)
			}
		}
		if len(met) < 22 {
			t.Errorf("only these were compared above 0: %v", met)
		}
		halves, err := report.Series(v, last, report.Partition{Main: "0", Household: func(id, _ population.ID) string { return fmt.Sprint(uint64(id) % 2) }})
		if err != nil || len(halves) != 2 || !reflect.DeepEqual(indicator.SumSeries(halves["0"], halves["1"]), whole) {
			t.Errorf("%d parts do not add up to the book: %v", len(halves), err)
		}
	})
}
