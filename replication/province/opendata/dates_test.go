package opendata

import (
	"bytes"
	"fmt"
	"iter"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/lib/testsize"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// A fact is a count of a history. Its fields are positions in sexes, ages and flows; flow 0 is the population.
type fact struct {
	unit, sex, age, flow int
	month                population.Period
}

// A history holds the counts, without totals, of some communes in twoYears.
type history struct {
	communes int
	counts   map[fact]int
	opened   population.Period // the first month of the first commune's book
}

var (
	twoYears = report.Months{From: Year(2025).From, To: Year(2026).To}
	usedAges = []int{1, 5, 7, ageGroups}
	growth   = []int{0, 1, -1, 1, -1} // by flow
)

// randomHistory returns communes whose populations change only by their events. In some, persons of unknown sex
// come and go. If sparse is set, the first commune starts with very few persons, and may start late.
func randomHistory(seed uint64, communes int, sparse bool) history {
	r, h := rand.New(rand.NewPCG(seed, 4)), history{communes, make(map[fact]int), twoYears.From}
	if sparse && r.IntN(2) == 0 {
		h.opened += population.Period(1 + seed%20)
	}
	for unit := 1; unit <= communes; unit++ {
		for sex := disclosure.Male; sex <= disclosure.UnknownSex; sex++ {
			persons, quiet := make(map[int]int), twoYears.From // by age
			size := func() int { return 5 + r.IntN(6) }
			switch {
			case sex == disclosure.UnknownSex:
				sizes := append(make([]int, 12), [][]int{nil, {1, 2, 5, 7}, {5, 7}}[r.IntN(3)]...)
				size = func() int { return sizes[r.IntN(len(sizes))] }
				persons[usedAges[r.IntN(4)]], quiet = []int{0, 0, 0, 1, 3, 7, 9}[r.IntN(7)], twoYears.From+population.Period(11*r.IntN(3))
			case sparse && unit == 1:
				persons[1], persons[5], quiet = r.IntN(4), r.IntN(4), twoYears.From+population.Period(1+seed%20)
			default:
				persons[1], persons[5], persons[7] = 400+r.IntN(20), 400+r.IntN(20), 400+r.IntN(20)
			}
			for month := h.first(unit); month <= twoYears.To; month++ {
				for flow := 1; flow < len(flows) && month > max(quiet, h.first(unit)); flow++ {
					n, age := size(), 1
					if flow > 1 {
						age = usedAges[r.IntN(3)]
					}
					if growth[flow] < 0 {
						age = slices.MaxFunc(usedAges, func(a, b int) int { return persons[a] - persons[b] })
						n = min(n, persons[age])
					}
					h.counts[fact{unit, sex, 0, flow, month}], persons[age] = n, persons[age]+growth[flow]*n
				}
				for _, age := range usedAges {
					h.counts[fact{unit, sex, age, 0, month}] = persons[age]
				}
			}
		}
	}
	return h
}

// first returns the first month of a commune's book, which has no events.
func (h history) first(unit int) population.Period {
	if unit == 1 {
		return h.opened
	}
	return twoYears.From
}

// codeOf returns the code of a unit, which is empty for the province.
func codeOf(unit int) string { return strings.TrimPrefix(fmt.Sprint(unit), "0") }

// region returns h as a hub totals it.
func (h history) region() *indicator.Region {
	r := new(indicator.Region)
	for unit := 1; unit <= h.communes; unit++ {
		s := indicator.Series{First: h.first(unit), Months: make([]indicator.Month, twoYears.To+1-h.first(unit))}
		r.Parts = append(r.Parts, indicator.Place{Code: codeOf(unit), Today: (twoYears.To + 1).First(), Series: s})
	}
	for f, n := range h.counts {
		m, n := &r.Parts[f.unit-1].Months[f.month-h.first(f.unit)], int32(n)
		sex := []population.Sex{1: population.Male, 2: population.Female, 3: population.SexUnknown}[f.sex]
		switch m.Events[indicator.Married] = 10; {
		case f.age == ageGroups:
			m.Persons[sex][indicator.UnknownAge] = n
		case f.flow == 0:
			m.Persons[sex][5*(f.age-1)] = n
		case f.flow > 1:
			m.AgeUnknown[f.flow-2][sex] = n
			m.Events[indicator.Deaths+indicator.Event(f.flow-2)] += n
		case f.sex != disclosure.UnknownSex:
			m.Events[indicator.Births+indicator.Event(f.sex)] = n
			fallthrough
		default:
			m.Events[indicator.Births] += n
		}
	}
	r.Place = indicator.Merge(r.Parts...)
	return r
}

// publish returns the counts that the file of a year hides.
func (h history) publish(t *testing.T, r *indicator.Region, m report.Months) map[disclosure.Key]bool {
	y := provinceYear{months: m, editions: disclosure.Editions(nil).Decide(r.Place, m.To)}
	y.hideLikeAPI(r)
	for i, p := range r.Parts {
		c := commune{unit: unit{code: p.Code}}
		for f := range h.parts(fact{unit: 1 + i}) {
			f.month = m.To
			c.stock[f.age-1][f.sex-1] = h.counts[f]
		}
		c.setEvents(p.Sum(m.From, m.To))
		y.communes = append(y.communes, c)
	}
	f, err := write(unit{code: "0"}, y)
	if err != nil {
		t.Fatal(err)
	}
	keys, err := readHiddenKeys(bytes.NewReader(f.csv))
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

// A combination is a sum of multiples of facts.
type combination map[fact]float64

// sum returns the facts that total includes in the months m. A unit, sex or age of 0 includes all.
func (h history) sum(total fact, m report.Months) (c combination, n int) {
	c = make(combination)
	for f := range h.parts(total) {
		for f.month = m.From; f.month <= m.To; f.month++ {
			c[f], n = 1, n+h.counts[f]
		}
	}
	return c, n
}

// parts returns the facts that total includes, without their month.
func (h history) parts(total fact) iter.Seq[fact] {
	ages := usedAges
	if total.flow > 0 {
		ages = []int{0}
	}
	return func(yield func(fact) bool) {
		in := func(total, part int) bool { return total == 0 || total == part }
		for i := range 3 * h.communes {
			for _, age := range ages {
				f := fact{1 + i/3, 1 + i%3, age, total.flow, 0}
				if in(total.unit, f.unit) && in(total.sex, f.sex) && in(total.age, age) && !yield(f) {
					return
				}
			}
		}
	}
}

// knowledge holds the combinations whose values a reader has, by their first fact.
type knowledge map[fact]combination

// reduce subtracts what is known from c, and returns the first fact that remains.
func (k knowledge) reduce(c combination) (first fact, ok bool) {
	for len(c) > 0 {
		first = slices.MinFunc(slices.Collect(maps.Keys(c)), func(a, b fact) int {
			return slices.Compare([]int{int(a.month), a.flow, a.unit, a.sex, a.age}, []int{int(b.month), b.flow, b.unit, b.sex, b.age})
		})
		if k[first] == nil {
			return first, true
		}
		factor := c[first] / k[first][first]
		for f, n := range k[first] {
			if c[f] -= factor * n; math.Abs(c[f]) < 1e-9 {
				delete(c, f)
			}
		}
	}
	return first, false
}

func (k knowledge) learn(c combination) {
	if first, ok := k.reduce(c); ok {
		k[first] = c
	}
}

// A reader has the yearly files and every count of the API, and knows that populations change only by events.
func TestDatesTogetherRevealNoSmallCount(t *testing.T) {
	marriageRate, _ := indicator.ByCode("marriage_rate")
	tried := 0
	for seed := range testsize.Pick[uint64](36, 150) {
		h := randomHistory(seed, 2+int(seed%3), seed%4 == 3)
		r := h.region()
		files := map[int]map[disclosure.Key]bool{2025: h.publish(t, r, Year(2025)), 2026: h.publish(t, r, Year(2026))}
		if seed%2 == 0 { // the API also answers for a year that has no file yet
			delete(files, 2026)
		}
		api := filterOf(r, files)

		known, secrets := make(knowledge), make(map[string]combination)
		read := func(f fact, m report.Months, shown bool) {
			c, n := h.sum(f, m)
			if disclosure.Small(n) {
				secrets[fmt.Sprintf("%d for %+v in %s", n, f, m)] = maps.Clone(c)
			}
			if shown {
				known.learn(c)
			}
		}
		for month := twoYears.From; month <= twoYears.To; month++ {
			one, file := report.Months{From: month, To: month}, files[month.Year()]
			editions := disclosure.Editions(nil).Decide(r.Place, month)
			for i := (1+h.communes)*len(sexes) - 1; i >= 0; i-- {
				unit, sex := i/len(sexes), i%len(sexes)
				for _, age := range append(slices.Clone(usedAges), 0) {
					read(fact{unit: unit, sex: sex, age: age}, one, i+age == 0 || !api.HidesAgeGroup(month, sex, age-1, codeOf(unit)) ||
						month.Month() == 12 && file != nil && !file[disclosure.Key{Place: codeOf(unit), Measure: "population", Sex: sex, Age: age}])
				}
				for flow := 1; flow < len(flows); flow++ {
					for _, m := range []report.Months{one, report.QuarterOf(month), report.YearOf(month)} {
						if m.To == month {
							read(fact{unit: unit, sex: sex, flow: flow}, m, !api.HidesEvents(flows[flow], sex, m, codeOf(unit)) ||
								i == 0 && flow <= 2 && editions[m.String()] ||
								m == report.YearOf(month) && file != nil && !file[disclosure.Key{Place: codeOf(unit), Measure: flows[flow], Sex: sex}])
						}
					}
				}
				if unit == 0 {
					continue
				}
				if month <= h.first(unit) {
					for flow := 1; flow < len(flows); flow++ {
						read(fact{unit: unit, sex: sex, flow: flow}, one, true)
					}
					continue
				}
				if p := r.Parts[unit-1]; sex == 0 && api.Figure(marriageRate, marriageRate.Of(p.Sum(month, month)), one, p.Code).Of > 0 {
					read(fact{unit: unit}, report.Months{From: month - 1, To: month}, true)
				}
				balance, _ := h.sum(fact{unit: unit, sex: sex}, report.Months{From: month - 1, To: month})
				for f := range balance {
					if f.month == month {
						balance[f] = -1
					}
				}
				for flow := 1; flow < len(flows); flow++ {
					for f := range h.parts(fact{unit: unit, sex: sex, flow: flow}) {
						f.month = month
						balance[f] = float64(growth[flow])
					}
				}
				known.learn(balance)
			}
		}
		tried += len(secrets)
		for _, name := range slices.Sorted(maps.Keys(secrets)) {
			if _, unknown := known.reduce(secrets[name]); !unknown {
				t.Errorf("seed %d: got %s by subtraction, want it hidden", seed, name)
				break
			}
		}
	}
	if t.Logf("tried %d small counts", tried); tried < 1000 {
		t.Errorf("got %d small counts, want at least 1000", tried)
	}
}

// Last year's zero, plus seven arrivals and less five departures, would give this year's two persons.
func TestFileHidesLargeEventsOfUnknownSex(t *testing.T) {
	list := syntheticCommunes(1, 3, 1500)
	list[0].stock[6][2], list[0].flows[2][2], list[0].flows[3][2] = 2, 7, 5
	f, err := write(unit{code: "0"}, provinceYear{months: Year(2026), communes: list})
	if err != nil {
		t.Fatal(err)
	}
	hidden := hiddenIn(t, f, truth(list))
	for u := range 2 {
		for _, flow := range []string{"arrivals", "departures"} {
			for _, sex := range []string{"male", "unknown"} {
				if !slices.Contains(hidden, cell{u, flow, sex, "all"}) {
					t.Errorf("unit %d, %s, %s: got a count, want it hidden", u, flow, sex)
				}
			}
		}
	}
}
