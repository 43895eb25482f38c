package sharesite_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/replication/province/agency"
)

// An ageCell is a count of /population. The sexes are male, female and unknown; age 101 is unknown.
type ageCell struct {
	commune  string
	sex, age int
}

// A reader solves the linear equations that the API's counts give, by Gaussian elimination.
type reader struct {
	shown  map[ageCell]int
	hidden []ageCell
	rows   [][]float64 // a coefficient for each hidden cell, then the sum
}

// learn records that the selected cells add up to sum, unless sum is hidden.
func (r *reader) learn(sum int, selects func(ageCell) bool) {
	if sum < 0 {
		return
	}
	row := make([]float64, len(r.hidden)+1)
	for i, c := range r.hidden {
		if selects(c) {
			row[i] = 1
		}
	}
	for c, n := range r.shown {
		if selects(c) {
			sum -= n
		}
	}
	row[len(r.hidden)] = float64(sum)
	eliminate := func(from, by []float64) {
		at := slices.IndexFunc(by, nonzero)
		factor := from[at] / by[at]
		for i := range from {
			from[i] -= factor * by[i]
		}
	}
	for _, old := range r.rows {
		eliminate(row, old)
	}
	if slices.ContainsFunc(row[:len(r.hidden)], nonzero) {
		for _, old := range r.rows {
			eliminate(old, row)
		}
		r.rows = append(r.rows, row)
	}
}

func nonzero(x float64) bool { return math.Abs(x) > 1e-9 }

// smallCounts returns the hidden cells for which the equations give a count from 1 to 4.
func (r *reader) smallCounts() map[ageCell]int {
	found := make(map[ageCell]int)
	for _, row := range r.rows {
		at, end := slices.IndexFunc(row, nonzero), len(r.hidden)
		if n := int(math.Round(row[end] / row[at])); !slices.ContainsFunc(row[at+1:end], nonzero) && 1 <= n && n <= 4 {
			found[r.hidden[at]] = n
		}
	}
	return found
}

func newReader(table agency.Counts[agency.Ages]) *reader {
	r := &reader{shown: make(map[ageCell]int)}
	bySex := func(a agency.Ages) [][]int32 { return [][]int32{a.Male, a.Female, a.Unknown} }
	for _, c := range table.Communes {
		for sex, ages := range bySex(c.Values) {
			for age, n := range ages {
				if cell := (ageCell{c.Code, sex, age}); n < 0 {
					r.hidden = append(r.hidden, cell)
				} else {
					r.shown[cell] = int(n)
				}
			}
		}
	}
	for sex, ages := range bySex(table.Total) {
		for age, n := range ages {
			r.learn(int(n), func(c ageCell) bool { return c.sex == sex && c.age == age })
		}
	}
	return r
}

func TestListCountsRevealNoSmallCount(t *testing.T) {
	w := openProvince(t, synthetic.ProvinceOptions{Seed: 5, Communes: 2, Persons: 900, Months: 14, Signed: -1})
	// Each function selects the cells of a list whose day is the given number of years after the table's.
	lists := map[string]func(c ageCell, years int) bool{
		"military":    func(c ageCell, years int) bool { return c.sex == 0 && c.age+years == 17 },
		"first-grade": func(c ageCell, years int) bool { return c.age+years == 6 },
		"voters":      func(c ageCell, years int) bool { return c.age+years >= 18 && c.age <= 100 },
		"insurance":   func(c ageCell, years int) bool { return c.age+years >= 0 && c.age+years < 6 },
		"elderly": func(c ageCell, years int) bool {
			return c.age <= 100 && slices.Contains([]int{70, 75, 80, 85, 90, 95, 100}, c.age+years)
		},
	}
	check := func(period string, month, day uint8, names ...string) {
		table := ask[agency.Counts[agency.Ages]](t, w, "population?period="+period, w.issue(t, agency.Grant{}))
		r, shown := newReader(table), 0
		for years := -1; years <= 1; years++ {
			token := w.issue(t, agency.Grant{Lists: names, Day: population.Date{Year: uint16(2025 + years), Month: month, Day: day}})
			for _, name := range names {
				for _, commune := range table.Communes {
					got := ask[agency.ListCount](t, w, fmt.Sprintf("lists/%s/%s", name, commune.Code), token)
					if want := got.Total == -1 || got.Unsure == -1; got.Hidden != want {
						t.Errorf("%+v: got hidden %t, want %t", got, got.Hidden, want)
					}
					if got.Total > 0 {
						shown++
					}
					r.learn(got.Total, func(c ageCell) bool { return c.commune == commune.Code && lists[name](c, years) })
				}
			}
		}
		if got := r.smallCounts(); len(got) > 0 {
			t.Errorf("%s, read on %s: got the small counts %v, want none", period, w.office.Today(), got)
		}
		if shown == 0 {
			t.Errorf("%s, read on %s: got no list count, want some", period, w.office.Today())
		}
	}
	w.RunUntil(population.Date{Year: 2025, Month: 9, Day: 30})
	check("2025-09", 9, 30, "voters", "insurance")
	w.RunUntil(population.Date{Year: 2025, Month: 12, Day: 31})
	check("2025-12", 12, 31, "military", "first-grade", "voters", "insurance", "elderly")
	w.RunUntil(w.Today)
	check("2025-12", 4, 15, "military", "first-grade")
}

// Unsure counts the persons of unknown age, whom /population may hide to protect those of another commune.
func TestUnsureRevealsNoSmallCount(t *testing.T) {
	w := openProvince(t, synthetic.ProvinceOptions{Seed: 5, Communes: 2, Persons: 300, Months: 2, Signed: -1})
	w.RunUntil(w.Today)
	for station, men := range map[journal.Station]int{1: 3, 2: 8} {
		first := w.residents(t, station)[0]
		for i := range men + 9 {
			m := population.Member{ID: population.NewID(first.ID.Mint(), uint32(900_000+i)), Facts: population.Facts{Name: "Lê Văn An", Sex: population.Male}}
			if i >= men {
				m.Name, m.Sex = "Lê Thị An", population.Female
			}
			w.Write(station, population.PersonRegistered{Household: first.Household(), Member: m, Date: w.Today, Period: w.Last + 1})
		}
	}
	token := w.issue(t, agency.Grant{Lists: []string{"first-grade", "military", "voters", "insurance", "elderly"}})
	table := ask[agency.Counts[agency.Ages]](t, w, "population?period="+(w.Last+1).String(), token)
	if total, second := table.Total.Male[101], table.Communes[1].Values.Male[101]; total != 11 || second != -1 {
		t.Fatalf("men of unknown age: got %d in all and %d in 99002, want 11 and -1", total, second)
	}
	for _, name := range token.Lists {
		if got := ask[agency.ListCount](t, w, "lists/"+name+"/99002", token); got.Unsure != -1 || !got.Hidden {
			t.Errorf("%s: got unsure %d and hidden %t, want -1 and true", name, got.Unsure, got.Hidden)
		}
	}
}
