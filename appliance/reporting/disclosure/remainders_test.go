package disclosure_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"tramxa/appliance/lib/testsize"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// A birth has all that the shares by birth order tell about one.
type birth struct {
	commune int
	month   population.Period
	order   int // 0 if unknown
	twin    bool
}

// birthSets describes the births that figures count, and those that a reader tries to count.
var birthSets = map[string]func(birth) bool{
	"births":                func(birth) bool { return true },
	"third_births":          func(b birth) bool { return b.order == 3 },
	"third_births.of":       func(b birth) bool { return b.order > 0 },
	"third_births.unknown":  func(b birth) bool { return b.order == 0 },
	"second_births":         func(b birth) bool { return b.order == 2 && !b.twin },
	"second_births.of":      func(b birth) bool { return b.order > 0 && !b.twin },
	"second_births.unknown": func(b birth) bool { return b.order == 0 && !b.twin },
	"twins":                 func(b birth) bool { return b.twin },
	"twins of known order":  func(b birth) bool { return b.twin && b.order > 0 },
	"first and second":      func(b birth) bool { return b.order == 1 || b.order == 2 },
	"first and third":       func(b birth) bool { return b.order%2 == 1 && !b.twin },
}

// withOrders gives the births of a region their orders, and returns the number of births of each kind.
func withOrders(r *rand.Rand, region *indicator.Region) map[birth]int {
	counts := make(map[birth]int)
	for c, p := range region.Parts {
		twins, unknown := r.IntN(3)*r.IntN(8), r.IntN(3)*r.IntN(8) // per cent
		for i := range p.Months {
			e := &p.Months[i].Events
			e[indicator.ThirdBirths] = 0
			for range e[indicator.Births] {
				b := birth{c, year.From + population.Period(i), 1 + r.IntN(3), r.IntN(100) < twins}
				if r.IntN(100) < unknown {
					b.order = 0
				}
				counts[b]++
				for event, set := range map[indicator.Event]string{indicator.ThirdBirths: "third_births", indicator.OrderUnknown: "third_births.unknown",
					indicator.Deliveries: "second_births.of", indicator.SecondDeliveries: "second_births", indicator.LaterTwins: "twins"} {
					if birthSets[set](b) {
						e[event]++
					}
				}
			}
		}
	}
	region.Place = indicator.Merge(region.Parts[:len(region.Parts)-1]...)
	return counts
}

// A reader who knows every zero combines the numerators, denominators and unknown cases of all places and periods.
func TestDenominatorsRevealNoSmallCount(t *testing.T) {
	var small, shares int
	for seed := range testsize.Pick[uint64](24, 200) {
		region := province(seed, 2+int(seed%3), []int{14, 40, 150}[seed/3%3])
		counts := withOrders(rand.New(rand.NewPCG(seed, 3)), region)
		var kinds []birth
		for c := range len(region.Parts) - 1 {
			for i := range 12 * 4 * 2 {
				if b := (birth{c, year.From + population.Period(i/8), i / 2 % 4, i%2 == 1}); counts[b] > 0 {
					kinds = append(kinds, b)
				}
			}
		}
		r := &reader{T: t, known: make(equations, len(kinds)), secrets: make(map[string][]float64)}
		f := provinceFilter(region)
		for c, p := range append([]indicator.Place{region.Place}, region.Parts[:len(region.Parts)-1]...) {
			for from := year.From; from <= year.To; from++ {
				for to := from; to <= year.To; to++ {
					m := report.Months{From: from, To: to}
					got := make(map[string]int)
					for _, code := range []string{"births", "second_births", "third_births"} {
						if figure := shown(f, code, p, m); !figure.Hidden {
							got[code], got[code+".of"], got[code+".unknown"] = figure.Count, int(figure.Of), figure.Unknown
						}
					}
					for name, includes := range birthSets {
						sum, want := make([]float64, len(kinds)), 0
						for i, b := range kinds {
							if (c == 0 || b.commune == c-1) && from <= b.month && b.month <= to && includes(b) {
								sum[i], want = 1, want+counts[b]
							}
						}
						if n, ok := got[name]; ok && n != want {
							t.Fatalf("seed %d, %s of %q in %s: got %d, want %d", seed, name, p.Code, m, n, want)
						} else if ok {
							r.learn(slices.Clone(sum))
							if name == "second_births" {
								shares++
							}
						}
						if disclosure.Small(want) && m.Form() != "" {
							r.secrets[fmt.Sprintf("%s of %q in %s", name, p.Code, m)] = sum
						}
					}
				}
			}
		}
		if got := r.revealed(); got != nil {
			t.Errorf("seed %d: got %q by subtraction, want none", seed, got)
		}
		small += len(r.secrets)
	}
	if small < 500 || shares < 500 {
		t.Errorf("got %d small counts and %d shown shares, want at least 500 of each", small, shares)
	}
}

func TestUnknownCasesAreNotRevealed(t *testing.T) {
	type want int
	const (
		exact want = iota
		noUnknown
		noCounts
		hidden
	)
	for _, c := range []struct {
		code             string
		events, unknown  int32
		under15, ageless int32 // mothers; women in the population
		want             want
	}{
		{"young_mothers", 300, 0, 0, 0, exact},
		{"young_mothers", 300, 2, 0, 0, hidden},
		{"young_mothers", 300, 9, 0, 0, exact},
		{"young_mothers", 9000, 2, 0, 0, noCounts},
		{"early_marriage", 300, 2, 0, 0, hidden},
		{"early_marriage", 300, 9, 0, 0, exact},
		{"fertility", 300, 9, 0, 0, exact},
		{"fertility", 300, 9, 1, 0, noUnknown},
		{"fertility", 300, 9, 0, 2, noCounts},
	} {
		s := indicator.Series{First: year.From, Months: make([]indicator.Month, 12)}
		for i := range s.Months {
			s.Months[i].Persons[population.Male][30], s.Months[i].Persons[population.Female][30] = 5000, 5003
		}
		m := &s.Months[5]
		m.Persons[population.Female][indicator.UnknownAge] = c.ageless
		m.Mothers[2], m.Mothers[6] = c.under15, c.events-c.unknown-c.under15
		for event, n := range map[indicator.Event]int32{indicator.Births: c.events, indicator.Boys: c.events / 2, indicator.Girls: c.events / 2,
			indicator.YoungMothers: 20, indicator.MotherAgeUnknown: c.unknown,
			indicator.Married: c.events, indicator.MarriedUnderAge: 20, indicator.MarriageAgeUnknown: c.unknown} {
			m.Events[event] = n
		}
		commune := indicator.Place{Code: "1", Today: (year.To + 2).First(), Series: s}
		f := disclosure.NewFilter(&indicator.Region{Place: indicator.Merge(commune), Parts: []indicator.Place{commune}}, nil)
		got := shown(f, c.code, commune, year)
		if c.code == "fertility" && got.Value != 0.3 {
			t.Errorf("%+v: got %v, want the rounded value 0.3", c, got.Value)
		}
		if ok := map[want]bool{
			exact:     !got.Hidden && got.Unknown == int(c.unknown),
			noUnknown: !got.Hidden && got.Unknown == 0,
			noCounts:  got.Hidden && got.Known && got.Count == 0 && got.Of == 0 && got.Unknown == 0 && got.High == 0,
			hidden:    got == indicator.Figure{Hidden: true},
		}; !ok[c.want] {
			t.Errorf("%+v: got %+v, want the case's kind of figure", c, got)
		}
	}
}

func TestShareOfNoBirthsIsHiddenWithThem(t *testing.T) {
	zeros := 0
	for _, yearBefore := range []bool{false, true} {
		region := province(2, 4, 2)
		for i := 0; yearBefore && i < 4; i++ {
			p := &region.Parts[i]
			p.First, p.Months = year.From-12, slices.Repeat(p.Months, 2)
		}
		region.Place = indicator.Merge(region.Parts[:4]...)
		f := provinceFilter(region)
		for _, p := range region.Parts[:4] {
			for month := year.From; month <= year.To; month++ {
				m := report.Months{From: month, To: month}
				if p.At(month).Events[indicator.Births] > 0 || !shown(f, "births", p, m).Hidden {
					continue
				}
				zeros++
				for code, hidden := range map[string]bool{"third_births": true, "sex_ratio_at_birth": true, "sex_ratio_at_birth_fall": yearBefore} {
					if got, want := shown(f, code, p, m), (indicator.Figure{Hidden: hidden}); got != want {
						t.Errorf("%s of commune %s in %s: got %+v, want %+v", code, p.Code, m, got, want)
					}
				}
			}
		}
	}
	if zeros == 0 {
		t.Error("got no hidden zero, want some")
	}
}

// A commune with 3 cases hides behind one with 40. A total over only the books of one kind must not part them.
func TestTotalOfSomeBooksRevealsNoSmallCount(t *testing.T) {
	regionOf := func(parts ...indicator.Place) *indicator.Region {
		return &indicator.Region{Place: indicator.Merge(parts...), Parts: parts}
	}
	commune := func(code string, n int32, records bool) indicator.Place {
		s := indicator.Series{First: year.From, Months: make([]indicator.Month, 12)}
		for i := range s.Months {
			m := &s.Months[i]
			m.Persons[population.Male][30], m.Persons[population.Female][30] = 5000, 5000
			m.Couples[0], m.Couples[1], m.Couples[8] = n, 500, 100
		}
		if s.Months[0].Events[indicator.Married] = n; records {
			s.Months[0].Events[indicator.PremaritalScreened], s.Months[0].Events[indicator.PremaritalChecked] = n*2/3, n*2/3
		}
		today := (year.To + 2).First()
		span := coverage.Span{Opened: year.From.First(), Last: year.To, Closed: year.To, Today: today}
		return indicator.Place{Code: code, Today: today, Series: s, Books: []indicator.Book{{Series: s, Span: span, MethodsAtOpening: !records}}}
	}
	for _, alike := range []bool{true, false} {
		region := regionOf(commune("1", 3, true), commune("2", 40, alike), commune("3", 300, true), commune("4", 320, false))
		first, second := region.Place, commune("p2", 600, true)
		first.Code = "p1"
		nation := regionOf(first, second)
		national := disclosure.NewFilter(nation, nil)
		national.SetInner(func(y int) (map[string][]disclosure.Totals, error) {
			return map[string][]disclosure.Totals{"p1": {provinceFilter(region).HiddenTotals(y)}}, nil
		})
		for name, figureOf := range map[string]func(code string) indicator.Figure{
			"the province":               func(code string) indicator.Figure { return shown(provinceFilter(region), code, region.Place, year) },
			"the province at the nation": func(code string) indicator.Figure { return shown(national, code, first, year) },
			"the nation":                 func(code string) indicator.Figure { return shown(national, code, nation.Place, year) },
		} {
			if married, couples := figureOf("premarital_check").Of, figureOf("any_method").Unknown; (married > 0) != alike || (couples > 0) != alike {
				t.Errorf("%s: got %v married and %d unknown couples, want them shown: %t", name, married, couples, alike)
			}
		}
	}
}
