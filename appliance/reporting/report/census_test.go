package report_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"testing"

	"tramxa/appliance/lib/testsize"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic/muddletest"
)

// TestUpdatedReportsEqualRecounted compares after every save, and in the view before it. The muddled entries include
// late events, corrections, undos and merges; the test adds imports, their undos and signed reports, and months pass.
func TestUpdatedReportsEqualRecounted(t *testing.T) {
	t.Parallel()
	seeds := testsize.Pick[uint64](1, 6)
	if os.Getenv("TRAMXA_LONG") == "1" {
		seeds = 100
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			b, cache, m, rnd := newBook(t, 7), new(facts.Cache), muddletest.New(seed, mint, 16), rand.New(rand.NewPCG(seed, 2))
			b.write(m.Opening()...)
			check := func(v *register.View, per population.Period) {
				t.Helper()
				first, year := muddletest.Start+1, report.YearOf(per)
				var got, want []*report.Report
				asked := []report.Options{{From: per}, {From: first}, {From: first, Layout: report.Overview}, {From: year.From, To: year.To, Layout: report.Form03DSX}}
				facts.Attach(v, new(facts.Cache))
				for _, o := range asked {
					want = append(want, must(report.Compute(v, o)))
				}
				facts.Attach(v, cache)
				for _, o := range asked {
					got = append(got, must(report.Compute(v, o)))
				}
				for i, o := range asked {
					if !reflect.DeepEqual(got[i], want[i]) {
						t.Fatalf("%+v after record %d: got %+v, want %+v", o, v.NewestSeq(), got[i], want[i])
					}
				}
			}
			for i := range 90 {
				per := muddletest.Start + population.Period(i/6)
				b.view(func(old *register.View) {
					switch last := old.NewestSeq(); rnd.IntN(15) {
					case 0:
						b.write(m.Month(per, 25)...)
					case 1:
						b.write(m.Add(population.Annulment{First: last - rnd.Uint64N(10), Last: last}))
					case 2:
						e := report.Sign(must(report.Compute(old, report.Options{From: max(per-1, muddletest.Start)})))
						e.Issue, e.Date = 1, per.Last()
						b.write(m.Add(e))
					default:
						b.write(m.Month(per, 1)...)
					}
					b.view(func(v *register.View) { check(v, per) })
					if i%10 == 9 {
						check(old, per)
					}
				})
			}
		})
	}
}
