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
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic/muddletest"
)

type hamletSeries struct {
	whole   indicator.Series
	hamlets map[string]indicator.Series
}

func hamletSeriesOf(v *register.View, last population.Period) hamletSeries {
	whole, hamlets, err := report.HamletSeries(v, last)
	return must(hamletSeries{whole, hamlets}, err)
}

// TestUpdatedHamletSeriesEqualRecounted compares after every save. The muddled entries include late events,
// corrections, undos and merges; the test adds twins, imports, targets, new areas, and hamlets that are renamed, split
// or merged.
func TestUpdatedHamletSeriesEqualRecounted(t *testing.T) {
	t.Parallel()
	seeds := testsize.Pick[uint64](1, 4)
	if os.Getenv("TRAMXA_LONG") == "1" {
		seeds = 40
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			b, cache, m, rnd := newBook(t, 7), new(facts.Cache), muddletest.New(seed, mint, 16), rand.New(rand.NewPCG(seed, 1))
			opening := m.Opening()
			b.write(opening...)
			var before, wantBefore hamletSeries
			var areas []population.ID
			for _, e := range opening[:3] {
				areas = append(areas, e.(population.AreaDefined).ID)
			}
			for i := range 80 {
				per := muddletest.Start + population.Period(i/6)
				hamlet := []string{"", "Thôn 1", "Thôn 2", "Thôn 3"}[rnd.IntN(4)]
				switch rnd.IntN(14) {
				case 0:
					b.write(m.Add(population.FiguresGiven{Period: report.YearOf(per).To, Hamlet: hamlet, Target: true,
						Figures: []population.Figure{{What: population.Code(108 + rnd.IntN(4)), Value: rnd.Uint64N(3)}}}))
				case 1:
					area := opening[rnd.IntN(3)].(population.AreaDefined)
					area.Hamlet, area.Date = hamlet, per.First()
					b.write(m.Add(area))
				case 2:
					b.write(m.Month(per, 25)...)
				case 3:
					home := opening[3+rnd.IntN(16)].(population.HouseholdOpened)
					for twin := range 2 {
						b.write(m.Add(population.Birth{Household: home.ID, Order: uint8(1 + twin), Period: per, Child: population.Member{ID: id(uint32(50000 + 2*i + twin)),
							Facts: population.Facts{Name: "Bé", Born: per.First(), Mother: home.Members[0].ID}}}))
					}
				case 4:
					first := rnd.IntN(len(areas))
					b.write(m.Add(population.HamletDefined{Name: fmt.Sprint("Thôn ", 1+rnd.IntN(4)), Areas: areas[first : first+1+rnd.IntN(len(areas)-first)], Date: per.First()}))
				case 5:
					n := uint32(60000 + 3*i)
					areas = append(areas, id(n))
					b.write(m.Add(population.AreaDefined{ID: id(n), Number: uint32(len(areas)), Hamlet: hamlet, Date: per.First()}),
						m.Add(population.HouseholdOpened{ID: id(n + 1), Area: id(n), Date: per.First(), Period: per,
							Members: []population.Member{member(n+2, population.RelHead, "An", population.Female, "1950-03-04")}}))
				default:
					b.write(m.Month(per, 1)...)
				}
				b.view(func(v *register.View) {
					last := muddletest.Start + population.Period(12+i/40)
					want := hamletSeriesOf(v, last)
					facts.Attach(v, cache)
					got := hamletSeriesOf(v, last)
					if !reflect.DeepEqual(got, want) {
						t.Fatalf("after save %d: got updated series that differ from a full count, want equal ones", i)
					}
					if !reflect.DeepEqual(before, wantBefore) {
						t.Fatalf("after save %d: got changes in the series of the view before, want none", i)
					}
					before, wantBefore = got, want
				})
			}
		})
	}
}

// TestSaveRecountsOnlyItsHamlet checks that the other hamlets keep their memory.
func TestSaveRecountsOnlyItsHamlet(t *testing.T) {
	t.Parallel()
	b, cache, per := newBook(t, 7), new(facts.Cache), month("2026-01")
	for n := range uint32(2) {
		b.write(population.AreaDefined{ID: id(1 + n), Number: 1 + n, Hamlet: fmt.Sprint("Thôn ", 1+n)},
			population.HouseholdOpened{ID: id(10 + n), Area: id(1 + n), Date: per.First(), Period: per,
				Members: []population.Member{{ID: id(20 + n), Relation: population.RelHead, Facts: population.Facts{Name: "An"}}}})
	}
	series := func() (s hamletSeries) {
		b.view(func(v *register.View) {
			facts.Attach(v, cache)
			s = hamletSeriesOf(v, per+1)
		})
		return s
	}
	before := series()
	b.write(population.Death{Person: id(20), Date: (per + 1).First(), Period: per + 1})
	after := series()
	if got := after.hamlets["Thôn 1"].At(per + 1).Events[indicator.Deaths]; got != 1 {
		t.Errorf("got %d deaths, want 1", got)
	}
	if after.hamlets["Thôn 2"].At(per) != before.hamlets["Thôn 2"].At(per) {
		t.Error("got a recount of the other hamlet, want its former series")
	}
}

// TestFirstHouseholdOfAHamletGetsItsTargets saves the targets while the hamlet, or the whole book, is still empty.
func TestFirstHouseholdOfAHamletGetsItsTargets(t *testing.T) {
	t.Parallel()
	b, cache, per := newBook(t, 7), new(facts.Cache), month("2026-01")
	for n, hamlet := range []string{"", "Thôn 1", "Thôn 2"} {
		b.write(population.AreaDefined{ID: id(uint32(1 + n)), Number: uint32(1 + n), Hamlet: hamlet},
			population.FiguresGiven{Period: report.YearOf(per).To, Hamlet: hamlet, Target: true, Figures: []population.Figure{{What: 108, Value: uint64(5 + n)}}})
	}
	series := func() (s hamletSeries) {
		b.view(func(v *register.View) {
			facts.Attach(v, cache)
			s = hamletSeriesOf(v, per)
		})
		return s
	}
	series()
	for n := uint32(1); n <= 2; n++ {
		b.write(population.HouseholdOpened{ID: id(10 + n), Area: id(1 + n), Date: per.First(), Period: per,
			Members: []population.Member{{ID: id(20 + n), Relation: population.RelHead, Facts: population.Facts{Name: "An"}}}})
		s, hamlet := series(), fmt.Sprint("Thôn ", n)
		if got, want := [2]int32{s.whole.At(per).Targets[0], s.hamlets[hamlet].At(per).Targets[0]}, [2]int32{5, 5 + int32(n)}; got != want {
			t.Errorf("commune and %s: got the targets %v, want %v", hamlet, got, want)
		}
	}
}
