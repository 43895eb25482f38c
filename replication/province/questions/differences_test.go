package questions

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/query"
)

// A birth maps the fields of a synthetic birth to their keys.
type birth map[string]string

// randomBirths returns births in 2025. Few of them have the birth place "3", or are in December.
func randomBirths(r *rand.Rand) (list []birth) {
	for commune := range 2 + r.IntN(4) {
		for range 20 + r.IntN(150) {
			place, month := 1+r.IntN(2), 1+r.IntN(11)
			if r.IntN(25) == 0 {
				place = 3
			}
			if r.IntN(25) == 0 {
				month = 12
			}
			list = append(list, birth{"commune": fmt.Sprint(commune), "sex": []string{"male", "female"}[r.IntN(2)], "birth-place": fmt.Sprint(place),
				"ethnicity": fmt.Sprint(1 + r.IntN(40)/13), "month": fmt.Sprintf("2025-%02d", month), "quarter": fmt.Sprint("2025-Q", (month+2)/3)})
		}
	}
	return list
}

// tabulate returns the table of births for q, and the row and column of each birth.
func tabulate(q query.Question, lastMonth int, births []birth) (t *query.Table, cells [][2]int) {
	t = &query.Table{Question: q, From: population.MonthPeriod(2025, 1), To: population.MonthPeriod(2025, lastMonth)}
	for _, b := range births {
		var values []query.Value
		for _, g := range q.Rows {
			values = append(values, query.Value{Key: b[string(g)]})
		}
		row := slices.IndexFunc(t.Rows, func(r query.Row) bool { return slices.Equal(r.Values, values) })
		if row < 0 {
			row, t.Rows = len(t.Rows), append(t.Rows, query.Row{Values: values, Counts: make([]query.Count, 5)})
		}
		column := slices.IndexFunc(t.Columns, func(h query.Heading) bool { return h.Key == b[string(q.Column)] })
		if q.Column != "" {
			if column < 0 {
				column, t.Columns = len(t.Columns), append(t.Columns, query.Heading{Value: query.Value{Key: b[string(q.Column)]}})
			}
			t.Columns[column].Total++
			t.Rows[row].Counts[column]++
		}
		t.Rows[row].Total++
		t.Total++
		cells = append(cells, [2]int{row, column})
	}
	return t, cells
}

func publicBirths(births []birth) publicCounts {
	p := publicCounts{places: make(map[string]map[publicCell]int)}
	for _, b := range births {
		cell := publicCell{sex: b["sex"], event: "birth", month: 10*int(b["month"][5]-'0') + int(b["month"][6]-'0') - 1}
		for _, place := range []string{b["commune"], wholeProvince, selectedPlaces} {
			if p.places[place] == nil {
				p.places[place] = make(map[publicCell]int)
			}
			p.places[place][cell]++
		}
	}
	return p
}

// A basis holds the sums of cells that a reader knows, in echelon form.
type basis [][]float64

// reduce returns what is left of sum after subtracting known sums, or nil if sum follows from them.
func (b basis) reduce(sum []float64) []float64 {
	isNonzero := func(x float64) bool { return math.Abs(x) > 1e-9 }
	for _, known := range b {
		pivot := slices.IndexFunc(known, isNonzero)
		factor := sum[pivot] / known[pivot]
		for i := range sum {
			sum[i] -= factor * known[i]
		}
	}
	if !slices.ContainsFunc(sum, isNonzero) {
		return nil
	}
	return sum
}

func TestPublicCountMinusTableIsNotSmall(t *testing.T) {
	layouts := [][]query.Group{{"commune", ""}, {"commune", "sex"}, {"sex", "commune"}, {"commune", "ethnicity"},
		{"commune", "ethnicity", ""}, {"commune", "sex", "ethnicity"}, {"commune", "birth-place", "sex"}, {"commune", "quarter"}}
	small := 0
	for seed := range uint64(600) {
		r := rand.New(rand.NewPCG(seed, 0))
		all, groups := randomBirths(r), layouts[r.IntN(len(layouts))]
		q := query.Question{Subject: query.Events, Rows: groups[:len(groups)-1], Column: groups[len(groups)-1]}
		counted, lastMonth := slices.Clone(all), 12
		switch seed % 3 {
		case 0:
			q.Filters = []query.Filter{{Field: "birth-place", Values: []string{"1", "2"}}}
			counted = slices.DeleteFunc(counted, func(b birth) bool { return b["birth-place"] == "3" })
		case 1:
			counted, lastMonth = slices.DeleteFunc(counted, func(b birth) bool { return b["month"] == "2025-12" }), 11
		}
		table, cells := tabulate(q, lastMonth, counted)
		hidden := hiddenCells(table, nil, nil, publicBirths(all))

		width := 1 + len(table.Columns)
		var known basis
		for row := query.All; row < len(table.Rows); row++ {
			for column := query.All; column < len(table.Columns); column++ {
				sum := make([]float64, len(table.Rows)*width)
				for _, c := range cells {
					if (row == query.All || row == c[0]) && (column == query.All || column == c[1]) {
						sum[c[0]*width+c[1]+1] = 1
					}
				}
				if sum = known.reduce(sum); sum != nil && !slices.Contains(hidden, [2]int{row, column}) {
					known = append(known, sum)
				}
			}
		}
		sexes := []string{""}
		if slices.Contains(groups, "sex") {
			sexes = append(sexes, "male", "female")
		}
		for _, commune := range []string{"", "0", "1", "2", "3", "4"} {
			for _, sex := range sexes {
				outside := func(b birth) bool { return commune != "" && b["commune"] != commune || sex != "" && b["sex"] != sex }
				public := len(slices.DeleteFunc(slices.Clone(all), outside))
				sum, difference, remainder := make([]float64, len(table.Rows)*width), public, public
				for i, c := range cells {
					if !outside(counted[i]) {
						sum[c[0]*width+c[1]+1] = 1
						if difference--; !slices.Contains(hidden, c) {
							remainder--
						}
					}
				}
				if public < 5 {
					continue
				}
				if difference > 0 && difference < 5 {
					if small++; known.reduce(sum) == nil {
						t.Errorf("seed %d, commune %q, sex %q: got a table that reveals the difference %d, want it hidden", seed, commune, sex, difference)
					}
				}
				// The hidden cells of a sum that the table shows may add up to 4, which leaves each five possible values.
				if remainder > 0 && remainder < 4 {
					t.Errorf("seed %d, commune %q, sex %q: got %d after subtracting the shown cells, want 0 or at least 4", seed, commune, sex, remainder)
				}
			}
		}
	}
	if small < 100 {
		t.Errorf("got %d small differences, want at least 100", small)
	}
}

func TestOnlySmallDifferencesAreHidden(t *testing.T) {
	for _, c := range []struct {
		public []int // the table has 40, 50, 60 and 70
		want   []int
	}{
		{[]int{40, 50, 60, 70}, nil},
		{[]int{45, 50, 90, 70}, nil},
		{[]int{42, 50, 69, 79}, []int{0, 2}}, // a reader would know that row 1 cannot exceed 50
		{[]int{42, 53, 69, 79}, []int{0, 1}},
		{[]int{42, 50, 60, 70}, []int{query.All, 0}},
	} {
		var all []birth
		for commune, n := range c.public {
			all = append(all, slices.Repeat([]birth{{"commune": fmt.Sprint(commune), "month": "2025-01"}}, n)...)
		}
		table := tableOf([]query.Group{"commune"}, []string{"0", "1", "2", "3"}, 40, 50, 60, 70)
		table.From, table.To = population.MonthPeriod(2025, 1), population.MonthPeriod(2025, 12)
		table.Question.Filters = []query.Filter{{Field: "birth-place", Values: []string{"1"}}}
		var got []int
		for _, cell := range hiddenCells(table, nil, nil, publicBirths(all)) {
			got = append(got, cell[0])
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("public counts %v: got hidden rows %v, want %v", c.public, got, c.want)
		}
	}
}
