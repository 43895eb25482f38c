package report_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/testsize"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/appliance/synthetic/muddletest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// everyCondition returns a layout such as a circular may have. It has more stock and entry formulas than
// fit into one sieve, and pairs every condition on a person with the others.
func everyCondition() report.Layout {
	person := []string{"women", "men", "age 0", "age 15-49", "age 30 60-", "married", "unmarried", "insured", "children 0", "children 1-2", "children 2-",
		"one_sex", "married_months 0-3", "married_months 6-", "using 2", "using 1 3-8", "using_none", "pregnant"}
	entries := []string{"household_opened", "person_registered, member.marital 2", "birth, place 1", "birth, child.relation 3", "death, place 2", "arrival, reason 1",
		"departure", "move_inside", "marriage, once", "divorce", "information_changed, to.marital 1-4", "head_changed", "same_person", "children_reported",
		"contraception_started, how 1 3", "contraception_stopped, reason 4-5", "pregnancy_noticed, once", "pregnancy_ended, outcome 1 4",
		"health_checked", "health_checked, what 1, tested 1-2", "health_checked, once, follow_up", "health_checked, what 4, tested 1", "health_checked, tested 250-"}
	var formulas []string
	for i, a := range person {
		formulas = append(formulas, "stock("+a+")")
		for j := i % 3; j < i; j += 2 {
			formulas = append(formulas, "stock("+a+", "+person[j]+")")
		}
	}
	for i, e := range entries {
		formulas = append(formulas, "persons("+e+")")
		for j := range 3 {
			formulas = append(formulas, "persons("+e+", "+person[(i+7*j)%len(person)]+")")
		}
	}
	formulas = append(formulas, "stock(women) + stock(married) + persons(divorce)", "households", "families", "couples_counselled", "married_kin", "end")
	var rows []string
	for i, f := range formulas {
		rows = append(rows, fmt.Sprintf(`{"code":"%d","formula":%q}`, i, f))
	}
	return must(report.ParseLayout(fmt.Appendf(nil, `{"form":"x","id":"x","from":"2020-01","level":5,"rows":[%s]}`, strings.Join(rows, ","))))
}

// sameAsWalk compares a report from the facts with the oracle's, field by field.
func sameAsWalk(t *testing.T, v *register.View, o report.Options, l report.Layout, p report.Subset) {
	t.Helper()
	got, want := must(report.ComputeSubset(v, o, l, p)), must(report.Walk(v, o, l, p))
	for i, row := range want.Rows {
		if g := got.Rows[i]; g != row {
			t.Errorf("%s %+v, %s: got %d and %d unclassified (%s), want %d and %d (%s)", l.ID, o, row.Formula,
				g.Value, g.Unclassified, g.Lacks, row.Value, row.Unclassified, row.Lacks)
		}
	}
	got.Rows = want.Rows
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s %+v:\n got %s %d %+v\nwant %s %d %+v", l.ID, o, summary(got), got.Households, got.Hamlets, summary(want), want.Households, want.Hamlets)
	}
}

// samePeopleAsWalk compares the persons behind every number of a form with the oracle's.
func samePeopleAsWalk(t *testing.T, v *register.View, o report.Options) {
	t.Helper()
	for code, want := range must(report.WalkPeople(v, o, must(report.LayoutInForce(must(report.Layouts()), o.Layout, o.To)))) {
		if got := must(report.People(v, o, code)); !slices.Equal(got, want) {
			t.Errorf("%+v, persons of %s: got %v, want %v", o, code, got, want)
		}
	}
}

// sameSeriesAsWalk compares the series and the monthly event counts with the oracle's.
func sameSeriesAsWalk(t *testing.T, v *register.View, last population.Period, d report.Partition) {
	t.Helper()
	got, want := must(report.Series(v, last, d)), must(report.WalkSeries(v, last, d))
	for _, part := range []string{"", "main", "other"} {
		for per := last - 40; per <= last; per++ {
			g, w := *got[part].At(per), *want[part].At(per)
			clear(g.Unlisted[:]) // see healthlist_test.go
			if g != w {
				t.Errorf("series %q, %s:\n got %v %v %v\nwant %v %v %v", part, per, g.Events, g.Couples, g.Examined, w.Events, w.Couples, w.Examined)
			}
		}
	}
	if got, want := must(report.MonthlyEventCounts(v)), must(report.WalkEventCounts(v)); !reflect.DeepEqual(got, want) {
		t.Errorf("monthly events: got %v, want %v", got, want)
	}
	if d.Household == nil {
		whole, hamlets, err := report.HamletSeries(v, last)
		var parts []indicator.Series
		for _, s := range hamlets {
			parts = append(parts, s)
		}
		if sum := indicator.SumSeries(parts...); err != nil || *whole.At(last) != *got[""].At(last) || sum.At(last).Persons != whole.At(last).Persons {
			t.Errorf("the hamlets' series differ from the commune's in %s: %v", last, err)
		}
	}
}

// compareWithWalk compares everything that is counted from the facts with the oracle. It uses the facts that
// cache has followed, after checking that they equal those derived from scratch and those read from a file.
func compareWithWalk(t *testing.T, v *register.View, cache *facts.Cache, months []report.Months) {
	t.Helper()
	facts.Attach(v, cache)
	followed := must(facts.Of(v))
	var file bytes.Buffer
	must(0, facts.Write(&file, followed, journal.Hash{}))
	read, _, err := facts.Read(&file, followed.Size())
	if err != nil || !read.Equal(followed) || !must(facts.Derive(v)).Equal(followed) {
		t.Fatalf("the followed facts differ from the derived or stored ones: %v", err)
	}
	// Households that were never opened have no area, and belong to the main part.
	other := func(household, area population.ID) bool { return area != 0 && (household+area)%3 == 0 }
	layouts, scopes, every := must(report.Layouts()), scopes(v), everyCondition()
	for i, m := range months {
		o := report.Options{From: m.From, To: m.To, Layout: m.Form()}
		l := must(report.LayoutInForce(layouts, o.Layout, o.To))
		sameAsWalk(t, v, o, l, report.Subset{})
		sameAsWalk(t, v, o, every, report.Subset{})
		sameAsWalk(t, v, o, l, report.Subset{Main: i%2 == 0, Contains: func(h, a population.ID) bool { return other(h, a) != (i%2 == 0) }})
		if i%4 == 0 {
			samePeopleAsWalk(t, v, o)
		}
		o.Scope = scopes[i%len(scopes)]
		sameAsWalk(t, v, o, layouts[i%len(layouts)], report.Subset{})
	}
	last := months[len(months)-1].To
	sameSeriesAsWalk(t, v, last, report.Partition{})
	sameSeriesAsWalk(t, v, last, report.Partition{Main: "main", Household: func(h, a population.ID) string {
		if other(h, a) {
			return "other"
		}
		return "main"
	}})
}

// follow writes entries in groups and updates cache after each.
func (b *book) follow(cache *facts.Cache, entries []population.Entry, group int) {
	for some := range slices.Chunk(entries, group) {
		b.write(some...)
		b.view(func(v *register.View) { must(cache.Facts(v)) })
	}
}

func TestFactsMatchWalkInSyntheticCommunes(t *testing.T) {
	t.Parallel()
	for seed := range testsize.Pick(1, 3) {
		o := synthetic.Options{Seed: int64(seed + 1), Persons: 500, Flavour: synthetic.Region(seed % 3), Errors: synthetic.TypicalErrorRates(), Mint: mint, Start: day("2025-12-01")}
		entries, _ := countedByHand(synthetic.New(o))
		b, cache := newBook(t, 7), new(facts.Cache)
		b.follow(cache, entries, 40)
		b.sign(report.Options{From: month("2026-04")}, 1)
		b.correct(rand.New(rand.NewPCG(uint64(seed), 1)))
		b.view(func(v *register.View) {
			may := month("2026-05")
			compareWithWalk(t, v, cache, []report.Months{{From: may, To: may}, report.QuarterOf(may), report.YearOf(may)})
		})
	}
}

// TestFactsMatchWalkInMuddledRegisters signs reports along the way, some as an earlier release did.
func TestFactsMatchWalkInMuddledRegisters(t *testing.T) {
	t.Parallel()
	seeds := testsize.Pick[uint64](2, 10)
	if os.Getenv("TRAMXA_LONG") == "1" {
		seeds = 150
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			b, cache, m := newBook(t, 7), new(facts.Cache), muddletest.New(seed, mint, 12)
			b.follow(cache, m.Opening(), 100)
			var months []report.Months
			for per := muddletest.Start; per < muddletest.Start+12; per++ {
				b.follow(cache, m.Month(per, 20), 7)
				if per%3 == 1 {
					b.view(func(v *register.View) {
						e := report.Sign(must(report.Compute(v, report.Options{From: per})))
						e.Issue, e.Date = 1, per.Last()
						if per%2 == 0 {
							e.Rows = e.Rows[:len(e.Rows)-1]
						}
						b.write(m.Add(e))
					})
					months = append(months, report.Months{From: per + 1, To: per + 1})
				}
			}
			b.view(func(v *register.View) {
				compareWithWalk(t, v, cache, append(months, report.QuarterOf(muddletest.Start), report.YearOf(muddletest.Start), report.QuarterOf(muddletest.Start+12)))
			})
		})
	}
}
