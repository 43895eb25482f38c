package disclosure_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"tramxa/appliance/lib/testsize"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

var year = report.YearOf(population.MonthPeriod(2025, 1))

// province returns a year of random communes with fewer than most events of a kind in a month.
func province(seed uint64, communes, most int) *indicator.Region {
	r, today := rand.New(rand.NewPCG(seed, 2)), (year.To + 2).First()
	region := new(indicator.Region)
	for c := range communes {
		s := indicator.Series{First: year.From, Months: make([]indicator.Month, 12)}
		for i := range s.Months {
			m := &s.Months[i]
			for _, sex := range []population.Sex{population.Male, population.Female} {
				for age := range indicator.OldestAge {
					m.Persons[sex][age] = r.Int32N(int32(1 + 10*most*(100-age)/100))
				}
				m.Died[sex][15], m.Came[sex][5], m.Left[sex][4] = r.Int32N(int32(most)), r.Int32N(int32(most)), r.Int32N(int32(most))
				m.Events[indicator.Deaths] += m.Died[sex][15]
				m.Events[indicator.Arrivals] += m.Came[sex][5]
				m.Events[indicator.Departures] += m.Left[sex][4]
			}
			boys, girls := r.Int32N(int32(most)), r.Int32N(int32(most))
			m.Events[indicator.Boys], m.Events[indicator.Girls], m.Events[indicator.Births] = boys, girls, boys+girls
			m.Events[indicator.ThirdBirths], m.Events[indicator.Divorced] = r.Int32N(1+(boys+girls)/2), r.Int32N(int32(1+most/2))
		}
		region.Parts = append(region.Parts, indicator.Place{Code: fmt.Sprint(c + 1), Today: today, Series: s})
	}
	region.Place = indicator.Merge(region.Parts...)
	region.Parts = append(region.Parts, indicator.Place{Code: "not joined", Today: today})
	return region
}

func shown(f *disclosure.Filter, code string, p indicator.Place, m report.Months) indicator.Figure {
	i, _ := indicator.ByCode(code)
	return f.Figure(i, i.Of(p.Sum(m.From, m.To)), m, p.Code)
}

// equations holds the sums that a reader has learned, in row echelon form.
type equations [][]float64

// reduce subtracts what is known from the sum v, and returns the index of a term that remains, or -1.
func (e equations) reduce(v []float64) int {
	for i := range v {
		if v[i] > -1e-9 && v[i] < 1e-9 {
			continue
		}
		if e[i] == nil {
			return i
		}
		factor := v[i] / e[i][i]
		for k := range v {
			v[k] -= factor * e[i][k]
		}
	}
	return -1
}

// A reader collects the counts of one indicator as sums over the months of all communes.
type reader struct {
	*testing.T
	code    string
	known   equations
	secrets map[string][]float64
	exact   int
}

func newReader(t *testing.T, code string, communes int) *reader {
	return &reader{T: t, code: code, known: make(equations, 12*communes), secrets: make(map[string][]float64)}
}

// sum returns the sum of the communes [first, end) in the months m.
func (r *reader) sum(first, end int, m report.Months) []float64 {
	sum := make([]float64, len(r.known))
	for k := 12 * first; k < 12*end; k++ {
		if month := year.From + population.Period(k%12); m.From <= month && month <= m.To {
			sum[k] = 1
		}
	}
	return sum
}

func (r *reader) learn(sum []float64) {
	if i := r.known.reduce(sum); i >= 0 {
		r.known[i] = sum
	}
}

// ask requests every run of months of the place p, which consists of the communes [first, end).
func (r *reader) ask(f *disclosure.Filter, p indicator.Place, first, end int) {
	i, _ := indicator.ByCode(r.code)
	for from := year.From; from <= year.To; from++ {
		for to := from; to <= year.To; to++ {
			m := report.Months{From: from, To: to}
			truth, got := i.Of(p.Sum(from, to)), shown(f, r.code, p, m)
			switch {
			case !got.Hidden && (got != truth || disclosure.Small(got.Count)):
				r.Fatalf("%s of %q in %s: got %+v, want %+v or a hidden figure", r.code, p.Code, m, got, truth)
			case got.Hidden && got != indicator.Figure{Hidden: true}:
				r.Fatalf("got the hidden figure %+v, want no values in it", got)
			case got.Known:
				r.exact++
				r.learn(r.sum(first, end, m))
			case disclosure.Small(truth.Count) && m.Form() != "":
				r.secrets[fmt.Sprintf("%s of communes [%d, %d) in %s", r.code, first, end, m)] = r.sum(first, end, m)
			}
		}
	}
}

// askProvince requests a province and its communes, which start at first. If editions is set, it also reads
// the province's files of all months and quarters.
func (r *reader) askProvince(f *disclosure.Filter, region *indicator.Region, first int, editions bool) {
	end := first + len(region.Parts) - 1
	r.ask(f, region.Place, first, end)
	for c := first; c < end; c++ {
		r.ask(f, region.Parts[c-first], c, c+1)
	}
	for period, shown := range disclosure.Editions(nil).Decide(region.Place, year.To) {
		if m, _ := report.ParseMonths(period); editions && shown && (r.code == "births" || r.code == "deaths") {
			r.learn(r.sum(first, end, m))
		}
	}
}

// revealed returns the small counts that follow from the shown ones.
func (r *reader) revealed() (names []string) {
	for name, sum := range r.secrets {
		if r.known.reduce(sum) < 0 {
			names = append(names, name)
		}
	}
	return names
}

var eventCodes = []string{"births", "deaths", "divorced", "third_births"}

func provinceFilter(region *indicator.Region) *disclosure.Filter {
	f := disclosure.NewFilter(region, nil)
	f.SetEditions(func(int) (disclosure.Editions, error) { return nil, nil })
	return f
}

// A reader asks for every place and every run of months, and solves the equations.
func TestOverlappingRequestsRevealNoSmallCount(t *testing.T) {
	var small, exact int
	for seed := range testsize.Pick[uint64](18, 48) {
		communes, editions := 1+int(seed%4), seed >= 12
		region := province(seed, communes, []int{2, 5, 14}[seed%3])
		f := disclosure.NewFilter(region, nil)
		if editions {
			f = provinceFilter(region)
		}
		for _, code := range eventCodes {
			r := newReader(t, code, communes)
			r.askProvince(f, region, 0, editions)
			if got := r.revealed(); got != nil {
				t.Errorf("seed %d: got %q by subtraction, want none", seed, got)
			}
			small, exact = small+len(r.secrets), exact+r.exact
		}
	}
	if t.Logf("%d small counts stayed hidden among %d shown", small, exact); small < 500 || exact < 1000 {
		t.Error("the provinces are too easy")
	}
}

// A reader combines the nation's figures with those that each province publishes itself.
func TestNationRevealsNothingThatProvincesHide(t *testing.T) {
	const provinces, communes = 3, 3
	var small, naive int
	for seed := range testsize.Pick[uint64](2, 6) {
		nation, inner := new(indicator.Region), make(map[string][]disclosure.Totals)
		var regions []*indicator.Region
		for i := range uint64(provinces) {
			region := province(100+10*seed+i, communes, []int{2, 4, 14}[(seed+i*i)%3])
			part := region.Place
			part.Code = fmt.Sprint("p", i)
			regions, nation.Parts = append(regions, region), append(nation.Parts, part)
			inner[part.Code] = []disclosure.Totals{provinceFilter(region).HiddenTotals(year.From.Year())}
		}
		nation.Place = indicator.Merge(nation.Parts...)
		read := func(f *disclosure.Filter, code string) *reader {
			r := newReader(t, code, provinces*communes)
			r.ask(f, nation.Place, 0, provinces*communes)
			for i, region := range regions {
				r.ask(f, nation.Parts[i], i*communes, (i+1)*communes)
				r.askProvince(provinceFilter(region), region, i*communes, true)
			}
			return r
		}
		f := disclosure.NewFilter(nation, nil)
		f.SetInner(func(int) (map[string][]disclosure.Totals, error) { return inner, nil })
		for _, code := range eventCodes {
			r := read(f, code)
			if got := r.revealed(); got != nil {
				t.Errorf("seed %d: got %q by subtraction, want none", seed, got)
			}
			small, naive = small+len(r.secrets), naive+len(read(disclosure.NewFilter(nation, nil), code).revealed())
		}
	}
	if t.Logf("%d small counts stayed hidden; a nation that ignores its provinces reveals %d", small, naive); naive == 0 {
		t.Error("the provinces are too easy")
	}
}

// The nation's forecast of first graders is close to these counts.
func TestNationHidesTheChildrenThatProvincesHide(t *testing.T) {
	nation, inner := new(indicator.Region), make(map[string][]disclosure.Totals)
	var hubs []*disclosure.Filter
	for i := range uint64(6) {
		region := province(200+i, 3, 2+int(i))
		part := region.Place
		part.Code = fmt.Sprint("p", i)
		hubs, nation.Parts = append(hubs, provinceFilter(region)), append(nation.Parts, part)
		inner[part.Code] = []disclosure.Totals{provinceFilter(region).HiddenTotals(year.From.Year())}
	}
	nation.Place = indicator.Merge(nation.Parts...)
	f, large := disclosure.NewFilter(nation, nil), 0
	f.SetInner(func(int) (map[string][]disclosure.Totals, error) { return inner, nil })
	for i, p := range nation.Parts {
		for month := year.From; month <= year.To; month++ {
			for age := range 6 {
				if !hubs[i].HidesAge(month, population.Male, age, "") {
					continue
				}
				if n := p.At(month).Persons[population.Male][age]; !f.HidesAge(month, population.Male, age, p.Code) {
					t.Errorf("province %s, %s: got %d boys of %d, want a hidden count", p.Code, month, n, age)
				} else if n >= 5 {
					large++
				}
			}
		}
	}
	if large == 0 {
		t.Error("got no hidden count of 5 or more, want some")
	}
}

func TestSingleAgesDoNotRevealHiddenGroups(t *testing.T) {
	region := province(1, 5, 3)
	f, hidden := disclosure.NewFilter(region, nil), 0
	for _, p := range region.Parts {
		for group := range 16 {
			small, others := 0, 0
			for age := 5 * group; age < 5*group+5; age++ {
				n, hides := int(p.At(year.To).Persons[population.Male][age]), f.HidesAge(year.To, population.Male, age, p.Code)
				switch {
				case disclosure.Small(n) && hides:
					small++
				case hides:
					others++
				case disclosure.Small(n) || f.HidesAgeGroup(year.To, disclosure.Male, group, p.Code):
					t.Errorf("commune %s: %d men of %d are shown", p.Code, n, age)
				}
			}
			if hidden += small; small == 1 && others == 0 {
				t.Errorf("commune %s: one subtraction reveals an age of group %d", p.Code, group)
			}
		}
	}
	if hidden == 0 {
		t.Error("no age is small")
	}
}

func TestFilterHidesWhatOpenDataHide(t *testing.T) {
	region := province(3, 4, 60)
	plain := disclosure.NewFilter(region, nil)
	f := disclosure.NewFilter(region, func(y int) (map[disclosure.Key]bool, error) {
		return map[disclosure.Key]bool{{Place: "2", Measure: "births"}: true, {Place: "3", Measure: "births"}: true}, nil
	})
	quarter := report.QuarterOf(year.From)
	for _, code := range []string{"births", "birth_rate", "fertility", "third_births", "natural_increase"} {
		for _, m := range []report.Months{year, quarter} {
			if shown(plain, code, region.Parts[1], m).Hidden || !shown(f, code, region.Parts[1], m).Hidden {
				t.Errorf("%s of %s is not hidden because of the open data", code, m)
			}
		}
	}
	births, _ := indicator.ByCode("births")
	two := births.Of(indicator.Merge(region.Parts[:2]...).Sum(year.From, year.To))
	if !f.Figure(births, two, year, "1", "2").Hidden {
		t.Error("the total of two communes reveals the hidden one")
	}
	if all := births.Of(region.Sum(year.From, year.To)); f.Figure(births, all, year, "1", "2", "3", "4", "not joined") != all {
		t.Error("the total of all communes is hidden")
	}
}

func TestLargeRatioSurvivesAnUnknownAge(t *testing.T) {
	region := province(4, 3, 60)
	region.Parts[0].Months[11].Persons[population.Male][indicator.UnknownAge] = 1
	i, _ := indicator.ByCode("elderly_share")
	truth := i.Of(region.Parts[0].Sum(year.From, year.To))
	got := shown(disclosure.NewFilter(region, nil), i.Code, region.Parts[0], year)
	if !got.Known || got.Count != 0 || got.Of != 0 || got.Unknown != 0 || fmt.Sprint(got.Value) != fmt.Sprintf("%.3g", truth.Value) {
		t.Errorf("%+v is shown as %+v, want its rounded value alone", truth, got)
	}
}

func BenchmarkLargestProvince(b *testing.B) {
	region := province(5, 168, 20)
	for b.Loop() {
		f := disclosure.NewFilter(region, nil)
		for _, i := range indicator.All {
			shown(f, i.Code, region.Parts[0], report.Months{From: year.From + 1, To: year.To - 1})
		}
		for age := range indicator.UnknownAge {
			f.HidesAge(year.To, population.Male, age, "1")
		}
	}
}

func BenchmarkHiddenTotals(b *testing.B) {
	region := province(5, 168, 20)
	for b.Loop() {
		provinceFilter(region).HiddenTotals(year.From.Year())
	}
}
