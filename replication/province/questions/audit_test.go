package questions

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/query"
)

// A death holds all that the tables of TestTablesTogetherRevealNoSmallCount say about one.
type death struct{ commune, month, sex, age, ethnicity int }

// is reports whether a key of a filter or group describes d.
func (d death) is(field, key string) bool {
	switch field {
	case "commune":
		return strings.HasSuffix(key, fmt.Sprint(99001+d.commune))
	case "quarter":
		return key == fmt.Sprint("2025-Q", (d.month+2)/3)
	case "sex":
		return key == []string{"male", "female"}[d.sex]
	case "ethnicity":
		return key == fmt.Sprint(d.ethnicity) || key == "minority" && d.ethnicity > 1
	case "age":
		first, last, _ := strings.Cut(strings.Replace(key, "+", "-200", 1), "-")
		from, err := strconv.Atoi(first)
		to, _ := strconv.Atoi(last)
		return err == nil && from <= d.age && d.age <= max(from, to)
	}
	return true
}

// in reports whether a cell of t counts d.
func (d death) in(t *query.Table, row, column int) bool {
	ok := t.From.Month() <= d.month && d.month <= t.To.Month()
	for _, f := range t.Question.Filters {
		ok = ok && slices.ContainsFunc(f.Values, func(key string) bool { return d.is(f.Field, key) })
	}
	for i := 0; row != query.All && i < len(t.Question.Rows); i++ {
		ok = ok && d.is(t.Question.Rows[i].Field(), t.Rows[row].Values[i].Key)
	}
	return ok && (column == query.All || d.is(t.Question.Column.Field(), t.Columns[column].Key))
}

// randomDeaths returns a province of three communes and the numbers of its deaths in 2025.
func randomDeaths(t *testing.T, r *rand.Rand) (query.Source, map[death]int) {
	src, counts := oddProvince(3), make(map[death]int)
	region, _ := src.Load(t.Context(), 0, 0)
	for commune := range region.Books {
		f, size := *region.Books[commune].Facts, 3+r.IntN(40)
		f.Events = nil
		for month := 1; month <= 12; month += 3 {
			for range 2 + r.IntN(2*size) {
				d := death{commune, month, r.IntN(2), []int{30, 65, 65, 65, 75, 75, 75, 75, 75, 85, 85, 85, 85, 95}[r.IntN(14)], 1 + r.IntN(21)/10}
				m := population.MonthPeriod(2025, month)
				f.Events = append(f.Events, facts.Event{Kind: facts.Death, Period: m, Date: m.Last(), Person: 1, Traits: facts.Traits{
					Sex:  []population.Sex{population.Male, population.Female}[d.sex],
					Born: population.Date{Year: uint16(2025 - d.age), Month: 1, Day: 1}, Ethnicity: population.Code(d.ethnicity)}})
				counts[d]++
			}
		}
		region.Books[commune].Facts = &f
	}
	return src, counts
}

// smallCount returns kinds of deaths whose number is from 1 to 4 and follows from the known sums, or nil.
func smallCount(known basis, kinds []death, counts map[death]int, r *rand.Rand) []death {
	// The weights solve known·weights = 0, so those of a set of kinds cancel if and only if its count follows.
	weights := make([]float64, len(kinds))
	for i := range weights {
		weights[i] = r.Float64()
	}
	for _, sum := range slices.Backward(known) {
		pivot, total := slices.IndexFunc(sum, func(x float64) bool { return math.Abs(x) > 1e-9 }), 0.0
		for i, x := range sum {
			total += x * weights[i]
		}
		weights[pivot] -= total / sum[pivot]
	}
	sizes := make([]int, len(kinds))
	for i, d := range kinds {
		sizes[i] = counts[d]
	}
	var search func(from, left int, weight float64) []death
	search = func(from, left int, weight float64) []death {
		for i := from; i < len(kinds) && left > 0; i++ {
			if sizes[i] > left {
				continue
			}
			if math.Abs(weight+weights[i]) < 1e-13 {
				return []death{kinds[i]}
			}
			if rest := search(i+1, left-sizes[i], weight+weights[i]); rest != nil {
				return append(rest, kinds[i])
			}
		}
		return nil
	}
	return search(0, 4, 0)
}

func TestTablesTogetherRevealNoSmallCount(t *testing.T) {
	shown, large := 0, 0
	for seed := range uint64(40) {
		r := rand.New(rand.NewPCG(seed, 0))
		pick := func(list ...string) string { return list[r.IntN(len(list))] }
		src, counts := randomDeaths(t, r)
		kinds := slices.SortedFunc(maps.Keys(counts), func(a, b death) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
		layouts := []string{"rows=commune", "rows=commune&columns=sex", "rows=commune&columns=quarter", "rows=commune&columns=age:70/80", "rows=age:60/80&columns=sex",
			"rows=commune,sex&columns=ethnicity", "rows=ethnicity", "rows=sex&commune=Xã 99001"}
		layout := pick(layouts...)
		var known basis
		for commune := range 3 { // the yearTotals
			sum := make([]float64, len(kinds))
			for i, d := range kinds {
				if d.commune == commune {
					sum[i] = 1
				}
			}
			if known.reduce(sum) != nil {
				known = append(known, sum)
			}
		}
		var before []*Published
		var story []string
		for range 6 {
			if seed%2 == 0 {
				layout = pick(layouts...)
			}
			q := "subject=events&event=death&when=" + pick("2025", "2025", "2025-Q1", "2025-Q2", "2025-Q3", "2025-Q4", "2025-01..2025-06") + "&" + layout +
				pick("", "", "", "", "&age=0-89", "&age=60%2B", "&ethnicity=minority", "&ethnicity=2")
			table := count(t, src, q)
			if slices.Contains(story, q) {
				continue
			}
			p := publish(t, src, table, before)
			before, story = append(before, p), append(story, q)
			for row := query.All; row < len(table.Rows); row++ {
				for column := query.All; column < len(table.Columns); column++ {
					if table.At(row, column) >= 5 {
						large++
					}
					if p.IsHidden(row, column) {
						continue
					}
					sum, want := make([]float64, len(kinds)), 0
					for i, d := range kinds {
						if d.in(table, row, column) {
							sum[i], want = 1, want+counts[d]
						}
					}
					if got := int(table.At(row, column)); got != want {
						t.Fatalf("seed %d, %s: got %d in cell %d, %d, want %d", seed, q, got, row, column, want)
					}
					if shown += min(want, 1); known.reduce(sum) != nil {
						known = append(known, sum)
					}
				}
			}
			if found := smallCount(known, kinds, counts, r); found != nil {
				t.Errorf("seed %d: got tables that reveal the number of %+v, want it hidden:\n%s", seed, found, strings.Join(story, "\n"))
				break
			}
		}
	}
	if shown < large/2 {
		t.Errorf("got %d of %d large counts shown, want at least half", shown, large)
	}
}
