package opendata

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"tramxa/appliance/lib/testsize"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// An event count is one unknown of a reader: a flow of one commune and sex in one month of 2026.
type eventCount struct{ commune, month, sex, flow, n int }

var flowSigns = [4]int{1, -1, 1, -1}

// A ledger is a synthetic year of a province.
type ledger struct {
	counts   []eventCount
	communes []commune
	place    indicator.Place
}

func newLedger(seed uint64) ledger {
	r, year := rand.New(rand.NewPCG(seed, 3)), Year(2026)
	l := ledger{communes: syntheticCommunes(seed, 1+int(seed%3), []int{12, 150}[seed%2])}
	l.place = indicator.Place{Today: (year.To + 2).First(), Series: indicator.Series{First: year.From, Months: make([]indicator.Month, 12)}}
	var most [4]int
	for flow := range most {
		most[flow] = []int{1, 2, 4, 7, 7, 12, 12}[r.IntN(7)]
	}
	for c := range l.communes {
		l.communes[c].flows = [4][3]int{}
		for i := range 12 * 2 * 4 {
			e := eventCount{commune: c, month: i / 8, sex: i / 4 % 2, flow: i % 4, n: r.IntN(most[i%4])}
			l.counts = append(l.counts, e)
			l.communes[c].flows[e.flow][e.sex] += e.n
			m := &l.place.Months[e.month]
			m.Events[[]indicator.Event{indicator.Births, indicator.Deaths, indicator.Arrivals, indicator.Departures}[e.flow]] += int32(e.n)
			m.Persons[population.Male][30] = 1000
		}
	}
	return l
}

// where returns the coefficients that coefficient gives to the unknowns, and the value of their sum.
func (l ledger) where(coefficient func(eventCount) int) (v []float64, sum int) {
	for _, e := range l.counts {
		v, sum = append(v, float64(coefficient(e))), sum+coefficient(e)*e.n
	}
	return v, sum
}

// A line is a count of events in a published file.
type line struct {
	name     string
	months   report.Months
	total    bool // of the province and both sexes
	terms    []float64
	value    int
	isHidden bool
}

// publish publishes a random choice of months and quarters and the year, in random order.
func (l ledger) publish(t *testing.T, r *rand.Rand) (lines []line, yearly file) {
	periods := []report.Months{Year(2026)}
	for m := periods[0].From; m <= periods[0].To; m++ {
		if periods = append(periods, report.Months{From: m, To: m}); m.Month()%3 == 0 {
			periods = append(periods, report.QuarterOf(m))
		}
	}
	r.Shuffle(len(periods), func(i, j int) { periods[i], periods[j] = periods[j], periods[i] })
	var stored disclosure.Editions
	for i, m := range periods {
		stored = stored.Decide(l.place, m.To)
		f, err := writePeriod(unit{code: "0"}, m, l.place.Sum(m.From, m.To), stored[m.String()])
		if m == Year(2026) {
			f, err = write(unit{code: "0"}, provinceYear{months: m, communes: l.communes, editions: stored})
			yearly = f
		} else if i == 0 && r.IntN(2) == 0 {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, l.parse(t, m, f)...)
	}
	return lines, yearly
}

func (l ledger) parse(t *testing.T, m report.Months, f file) (lines []line) {
	rows, err := csv.NewReader(bytes.NewReader(f.csv)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows[1:] {
		place, _ := strconv.Atoi(row[2])
		flow, sex, text := slices.Index([]string{"births", "deaths", "arrivals", "departures"}, row[5]), "all", row[len(row)-2]
		if len(row) == 10 {
			sex = row[6]
		}
		if flow < 0 {
			continue
		}
		terms, value := l.where(func(e eventCount) int {
			if (place == 0 || place == e.commune+1) && (sex == "all" || sex == []string{"male", "female"}[e.sex]) && e.flow == flow &&
				m.From.Month() <= e.month+1 && e.month+1 <= m.To.Month() {
				return 1
			}
			return 0
		})
		if text != "" && (text != strconv.Itoa(value) || disclosure.Small(value)) {
			t.Fatalf("got the row %v, want %d, hidden if small", row, value)
		}
		lines = append(lines, line{fmt.Sprint(row[:len(row)-2]), m, place == 0 && sex == "all", terms, value, text == ""})
	}
	return lines
}

// echelon holds linear equations, indexed by their first unknown.
type echelon [][]float64

// reduce returns what remains of v after subtracting the equations, and its first unknown or -1.
func (e echelon) reduce(v []float64) ([]float64, int) {
	v = slices.Clone(v)
	for i := range v {
		if math.Abs(v[i]) < 1e-9 {
			continue
		} else if e[i] == nil {
			return v, i
		}
		factor := v[i] / e[i][i]
		for k := i; k < len(v); k++ {
			v[k] -= factor * e[i][k]
		}
	}
	return v, -1
}

func (e echelon) add(v []float64) {
	if rest, i := e.reduce(v); i >= 0 {
		e[i] = rest
	}
}

// solve returns the hidden small counts that follow from the shown lines, the province's growth in each month and
// each commune's growth by sex. The terms of a shown zero are zero too.
func (l ledger) solve(lines []line) (revealed []string) {
	known := make(echelon, len(l.counts))
	for i := range 12 + 2*len(l.communes) {
		growth, _ := l.where(func(e eventCount) int {
			if i == e.month || i == 12+2*e.commune+e.sex {
				return flowSigns[e.flow]
			}
			return 0
		})
		known.add(growth)
	}
	for _, s := range lines {
		if s.isHidden {
			continue
		}
		known.add(s.terms)
		for i, term := range s.terms {
			if term != 0 && s.value == 0 {
				zero := make([]float64, len(s.terms))
				zero[i] = 1
				known.add(zero)
			}
		}
	}
	for _, s := range lines {
		if _, i := known.reduce(s.terms); disclosure.Small(s.value) && i < 0 {
			revealed = append(revealed, s.name)
		}
	}
	return revealed
}

// possibleValues counts by brute force how many values a period's births or deaths can have, for a reader who
// knows each month's difference between them. It tries to add pairs of a birth and a death to one of its
// months, and to take them from any other months.
func (l ledger) possibleValues(lines []line, m report.Months) int {
	var pairs [12]int
	for i, month := range l.place.Months {
		pairs[i] = int(min(month.Events[indicator.Births], month.Events[indicator.Deaths]))
	}
	var shown []report.Months
	for _, s := range lines {
		if s.total && !s.isHidden && s.terms[8*(s.months.From.Month()-1)] != 0 {
			shown = append(shown, s.months)
		}
	}
	sum := func(m report.Months, pairs [12]int) (n int) {
		for _, p := range pairs[m.From.Month()-1 : m.To.Month()] {
			n += p
		}
		return n
	}
	values, seen, queue := map[int]bool{}, map[[12]int]bool{pairs: true}, [][12]int{pairs}
	for ; len(queue) > 0 && len(values) < disclosure.MinCount; queue = queue[1:] {
		values[sum(m, queue[0])] = true
		for move := range 13 * 13 { // index 12 is outside the year
			next, from, to := queue[0], move/13, move%13
			if from < 12 {
				next[from]--
			}
			if to < 12 {
				next[to]++
			}
			if !seen[next] && slices.Min(next[:]) >= 0 && sum(m, next) != sum(m, queue[0]) &&
				!slices.ContainsFunc(shown, func(m report.Months) bool { return sum(m, next) != sum(m, pairs) }) {
				seen[next], queue = true, append(queue, next)
			}
		}
	}
	return len(values)
}

func TestEditionsDoNotRevealSmallCells(t *testing.T) {
	var small, naive, shownTotals, totals int
	for seed := range testsize.Pick[uint64](6, 60) {
		l := newLedger(seed)
		lines, yearly := l.publish(t, rand.New(rand.NewPCG(seed, 4)))
		if got := l.solve(lines); got != nil {
			t.Errorf("seed %d: got %q by subtraction, want none", seed, got)
		}
		for i, s := range lines {
			if isVital := s.total && s.terms[8*(s.months.From.Month()-1)]+s.terms[8*(s.months.From.Month()-1)+1] != 0; isVital {
				if totals++; !s.isHidden {
					shownTotals++
				} else if n := l.possibleValues(lines, s.months); disclosure.Small(s.value) && n < disclosure.MinCount {
					t.Errorf("seed %d: %s: got %d possible values, want %d", seed, s.name, n, disclosure.MinCount)
				}
			}
			if lines[i].isHidden && disclosure.Small(s.value) {
				small++
			}
		}
		for i := range lines {
			lines[i].isHidden = disclosure.Small(lines[i].value)
		}
		naive += len(l.solve(lines))

		// Within the year's file, the other files may give the province's totals, or their lower bounds.
		all := truth(l.communes)
		hidden := hiddenIn(t, yearly, all)
		r := newReader(all, hidden)
		for _, c := range hidden {
			if c.unit == 0 && c.sex == "all" && c.age == "all" && slices.Contains(flows, c.measure) {
				r.least[c] = all[c]
			} else if c == (cell{0, "population", "all", "all"}) {
				t.Errorf("seed %d: got a hidden population, want that of December", seed)
			}
		}
		for _, c := range hidden {
			if !disclosure.Small(all[c]) {
				continue
			} else if n := r.values(c); n < disclosure.MinCount {
				t.Errorf("seed %d: %v: got %d possible values, want %d", seed, c, n, disclosure.MinCount)
			}
		}
	}
	t.Logf("%d small counts stay hidden; hiding only them reveals %d; %d of %d totals of births and deaths are shown", small, naive, shownTotals, totals)
	if naive == 0 || shownTotals < totals/4 {
		t.Error("the provinces are too easy, or too little is shown")
	}
}

// A correction that lifts a hidden month above the limit must not let its quarter reveal it.
func TestPublishedDecisionsOutlastCorrections(t *testing.T) {
	year := Year(2026)
	p := indicator.Place{Today: (year.To + 2).First(), Series: indicator.Series{First: year.From, Months: make([]indicator.Month, 12)}}
	for i := range p.Months {
		p.Months[i].Events[indicator.Births], p.Months[i].Events[indicator.Deaths] = 20, 10
	}
	stored := disclosure.Editions{"2026-01": true, "2026-02": true, "2026-03": false}
	p.Months[2].Events[indicator.Deaths] = 5
	var hidden []string
	for period, shown := range stored.Decide(p, year.To) {
		if !shown {
			hidden = append(hidden, period)
		}
	}
	slices.Sort(hidden)
	if want := []string{"2026-03", "2026-04", "2026-Q1", "2026-Q2"}; !slices.Equal(hidden, want) {
		t.Errorf("got the hidden periods %q, want %q", hidden, want)
	}
}

func TestSecondQuarterCoversTheFirst(t *testing.T) {
	year := Year(2026)
	p := indicator.Place{Today: (year.To + 2).First(), Series: indicator.Series{First: year.From, Months: make([]indicator.Month, 12)}}
	for i := range p.Months {
		n := int32(1 + min(i/3, 1))
		p.Months[i].Events[indicator.Births], p.Months[i].Events[indicator.Deaths] = n, n
	}
	if e := disclosure.Editions(nil).Decide(p, year.To); e["2026-Q1"] || e["2026-Q2"] || !e["2026-Q3"] || !e["2026-Q4"] || !e["2026"] {
		t.Errorf("got %v, want the year and its last two quarters shown", e)
	}
}

func TestPeriodFileFormat(t *testing.T) {
	p := indicator.Place{Today: Year(2027).From.First(), Series: indicator.Series{First: Year(2026).From, Months: make([]indicator.Month, 3)}}
	march := &p.Months[2]
	march.Events[indicator.Births], march.Events[indicator.Deaths], march.Persons[population.Female][30] = 12, 3, 900
	m := report.QuarterOf(p.First)
	f, err := writePeriod(unit{"99", "Tỉnh Thử", true}, m, p.Sum(m.From, m.To), false)
	const want = "\ufeffperiod,level,unit_code,unit_name,complete,measure,value,status\r\n" +
		"2026-Q1,province,99,Tỉnh Thử,true,births,,hidden\r\n" +
		"2026-Q1,province,99,Tỉnh Thử,true,deaths,,hidden\r\n" +
		"2026-Q1,province,99,Tỉnh Thử,true,population,900,exact\r\n"
	if err != nil || string(f.csv) != want {
		t.Errorf("got %q, %v, want %q", f.csv, err, want)
	}
	if _, err := writePeriod(unit{}, m, p.Sum(m.From, m.To), true); err == nil {
		t.Error("got a file that shows 3 deaths, want a refusal")
	}
}
