package opendata

import (
	"bytes"
	"encoding/csv"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"

	"tramxa/appliance/reporting/disclosure"
	"tramxa/replication/fsm"
)

var update = flag.Bool("update", false, "rewrite the golden file")

// syntheticCommunes returns random communes with up to most persons in a cell.
func syntheticCommunes(seed uint64, communes, most int) []commune {
	r := rand.New(rand.NewPCG(seed, 1))
	list := make([]commune, communes)
	for i := range list {
		c := &list[i]
		c.unit = unit{fmt.Sprintf("%05d", i+1), fmt.Sprintf("Xã %d", i+1), true}
		c.households, c.married, c.divorced = r.IntN(most), r.IntN(most), r.IntN(8)
		for sex := range 2 {
			for age := range ageGroups - 1 {
				c.stock[age][sex] = r.IntN(most)
			}
			for f := range c.flows {
				c.flows[f][sex] = r.IntN(2 + most/3)
			}
		}
		if r.IntN(4) == 0 {
			c.stock[ageGroups-1][r.IntN(3)] = 1
		}
	}
	return list
}

// cell names a line of the file; unit 0 is the province.
type cell struct {
	unit              int
	measure, sex, age string
}

// truth counts all cells, without the cubes.
func truth(list []commune) map[cell]int {
	all := make(map[cell]int)
	add := func(c cell, n int) {
		for _, u := range []int{0, c.unit} {
			for _, sex := range slices.Compact([]string{"all", c.sex}) {
				for _, age := range slices.Compact([]string{"all", c.age}) {
					all[cell{u, c.measure, sex, age}] += n
				}
			}
		}
	}
	for i, c := range list {
		for s, sex := range sexes[1:] {
			for a, age := range ages[1:] {
				add(cell{i + 1, "population", sex, age}, c.stock[a][s])
			}
			for f, flow := range flows[1:] {
				add(cell{i + 1, flow, sex, "all"}, c.flows[f][s])
			}
		}
		for name, n := range map[string]int{"households": c.households, "married": c.married, "divorced": c.divorced} {
			add(cell{i + 1, name, "all", "all"}, n)
		}
	}
	return all
}

// reader simulates a reader who knows every sum in a file and each commune's yearly growth by sex.
type reader struct {
	truth  map[cell]int
	hidden map[cell]bool
	sums   map[cell][]*sum // in which a hidden cell stands
	least  map[cell]int    // what other files reveal about a hidden cell
}

// sum is the hidden terms of an equation.
type sum struct {
	cells []cell
	signs []int
}

func newReader(all map[cell]int, hidden []cell) *reader {
	r := &reader{all, make(map[cell]bool), make(map[cell][]*sum), make(map[cell]int)}
	sums := make(map[cell]*sum) // by its cell with a star for what is added up
	for _, c := range hidden {
		r.hidden[c] = true
		in := func(name cell, negative bool) {
			if sums[name] == nil {
				sums[name] = new(sum)
			}
			s := sums[name]
			s.cells, s.signs = append(s.cells, c), append(s.signs, map[bool]int{false: 1, true: -1}[negative])
			r.sums[c] = append(r.sums[c], s)
		}
		in(cell{-1, c.measure, c.sex, c.age}, c.unit == 0)
		switch {
		case c.measure == "population":
			in(cell{c.unit, c.measure, c.sex, "*"}, c.age == "all")
		case slices.Contains(flows, c.measure):
			in(cell{c.unit, "*", c.sex, c.age}, c.measure == "deaths" || c.measure == "departures")
		default:
			continue
		}
		in(cell{c.unit, c.measure, "*", c.age}, c.sex == "all")
	}
	return r
}

// values counts, up to disclosure.MinCount, the values of c that are consistent with the published cells
// and leave no count negative.
func (r *reader) values(c cell) int {
	n := 1
	for by := disclosure.MinCount - 1; r.truth[c]+by >= r.least[c] && n < disclosure.MinCount; by-- {
		if by != 0 && (r.swap(c, by) || r.mend([]cell{c}, map[cell]int{c: by})) {
			n++
		}
	}
	return n
}

// swap reports whether n persons of other cells of a commune could belong to one cell, so that the population c changes by n
// and no published cell changes.
func (r *reader) swap(c cell, n int) bool {
	inner := func(c cell) bool { return c.measure == "population" && c.unit > 0 && c.sex != "all" && c.age != "all" }
	totals := func(c cell) (list []cell) {
		for i := range 8 {
			list = append(list, cell{[]int{0, c.unit}[i&1], c.measure, []string{"all", c.sex}[i>>1&1], []string{"all", c.age}[i>>2]})
		}
		return list
	}
	if c.measure != "population" {
		return false
	}
	for in := range r.hidden {
		if !inner(in) || r.truth[in]+n < 0 || c.unit != 0 && c.unit != in.unit || c.sex != "all" && c.sex != in.sex || c.age != "all" && c.age != in.age {
			continue
		}
		a, moved := totals(in), 0
		for out := range r.hidden {
			if !inner(out) || out.unit != in.unit {
				continue
			}
			if b := totals(out); !slices.Contains(b, c) && !slices.ContainsFunc(slices.Concat(a, b), func(x cell) bool {
				return !r.hidden[x] && slices.Contains(a, x) != slices.Contains(b, x)
			}) {
				if moved += r.truth[out]; moved >= n {
					return true
				}
			}
		}
	}
	return false
}

// mend changes further hidden cells until all sums hold again.
func (r *reader) mend(changed []cell, by map[cell]int) bool {
	for _, c := range changed {
		for _, s := range r.sums[c] {
			off := 0
			for i, term := range s.cells {
				off += s.signs[i] * by[term]
			}
			if off == 0 {
				continue
			}
			for i, term := range s.cells {
				if step := -off * s.signs[i]; len(changed) < 8 && by[term] == 0 && r.truth[term]+step >= r.least[term] {
					if by[term] = step; r.mend(append(changed, term), by) {
						return true
					}
					delete(by, term)
				}
			}
			return false
		}
	}
	return true
}

// hiddenIn returns the suppressed cells of a file and checks that all others are exact and not small.
func hiddenIn(t *testing.T, f file, all map[cell]int) (hidden []cell) {
	rows, err := csv.NewReader(bytes.NewReader(f.csv)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	left := maps.Clone(all)
	for _, row := range rows[1:] {
		u, _ := strconv.Atoi(row[2])
		c := cell{u, row[5], row[6], row[7]}
		delete(left, c)
		if n := all[c]; row[8] == "" {
			hidden = append(hidden, c)
		} else if row[8] != strconv.Itoa(n) || n > 0 && n < disclosure.MinCount {
			t.Fatalf("%v is published, and the count is %d", row, n)
		}
	}
	for c, n := range left {
		if n != 0 {
			t.Fatalf("%v is %d and has no line", c, n)
		}
	}
	return hidden
}

func TestTotalsDoNotRevealSmallCells(t *testing.T) {
	var tried, bare int
	for seed := range 20 {
		list := syntheticCommunes(uint64(seed), 1+seed%5, []int{3, 12, 40, 150}[seed%4])
		f, err := write(unit{code: "0"}, provinceYear{months: Year(2026), communes: list})
		if err != nil {
			t.Fatal(err)
		}
		all := truth(list)
		hidden := hiddenIn(t, f, all)
		small := slices.DeleteFunc(slices.Clone(hidden), func(c cell) bool { return all[c] == 0 || all[c] >= disclosure.MinCount })
		ours, naive := newReader(all, hidden), newReader(all, small)
		for _, c := range small {
			tried++
			if n := ours.values(c); n < disclosure.MinCount {
				t.Fatalf("seed %d: %v is %d and can have only %d values", seed, c, all[c], n)
			}
			if slices.ContainsFunc(naive.sums[c], func(s *sum) bool { return len(s.cells) == 1 }) {
				if bare++; naive.values(c) != 1 {
					t.Fatalf("seed %d: the reader misses a plain subtraction at %v", seed, c)
				}
			}
		}
	}
	t.Logf("%d small cells keep %d values or more; with only the small ones hidden, one subtraction tells %d of them", tried, disclosure.MinCount, bare)
	if bare < 100 {
		t.Error("the provinces are too easy")
	}
}

func TestLargestProvinceKeepsMostCells(t *testing.T) {
	list := syntheticCommunes(1, 168, 1500)
	f, err := write(unit{code: "0"}, provinceYear{months: Year(2026), communes: list})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d of %d cells hidden; %d bytes", f.hidden, f.cells, len(f.csv))
	if hidden := hiddenIn(t, f, truth(list)); len(hidden) != f.hidden || f.hidden > f.cells/10 {
		t.Errorf("%d are hidden", len(hidden))
	}
	if n := len(pack(f.csv)); n > fsm.MaxDocument/2 {
		t.Errorf("%d bytes packed leave the desk no room for base64 and longer names", n)
	}
}

func TestFileGolden(t *testing.T) {
	const name = "testdata/year.csv"
	list := syntheticCommunes(3, 2, 150)
	list[1].name, list[1].complete = `=Xã "Hai", mới`, false
	f, err := write(unit{code: "99", name: "Tỉnh Thử"}, provinceYear{months: Year(2026), communes: list})
	if err == nil && *update {
		err = os.WriteFile(name, f.csv, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	if want, err := os.ReadFile(name); err != nil || !bytes.Equal(f.csv, want) {
		t.Errorf("the file is not %s (%v):\n%s", name, err, f.csv)
	}
}
