package quality

import (
	"fmt"
	"math/rand/v2"

	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
)

// Fault is a kind of data error that is planted in the book.
type Fault string

// The kinds of planted error.
const (
	Duplicate          Fault = "double"           // a duplicate person
	DuplicateHousehold Fault = "double_household" // a duplicate household
	EmptyHousehold     Fault = "empty_household"  // a household without members
	MissedChild        Fault = "missed_child"     // a resident under six who is not in the book
	Missed             Fault = "missed"           // an older resident who is not in the book
	OutOfScope         Fault = "out_of_scope"     // in the book, but has moved away
	YearOnly           Fault = "birth_year_only"
	Transposed         Fault = "transposed" // day and month of birth are swapped
	SpouseSwapped      Fault = "spouse_swapped"
	ToneVariant        Fault = "tone_variant"
	ToneStyle          Fault = "tone_style" // old placement of the tone mark
	NoNumber           Fault = "no_number"  // the ID number is missing from the book
	Unnamed            Fault = "unnamed"    // still recorded as "Trai" or "Gái" (boy, girl)
	Decomposed         Fault = "nfd"        // a name in NFD, as from macOS
	OldFont            Fault = "tcvn3"
	LateEvent          Fault = "late_event"
	LookAlike          Fault = "look_alike" // not an error: two similar but distinct persons
)

// truePerson holds a person's true data, without errors.
type truePerson struct {
	population.Facts
	mother, father string // names
	age            int
	here           bool // lives in the commune
}

type bookRow struct {
	soul   int    // index of the true person; -1: an empty household
	said   string // the name before re-encoding
	again  bool   // a duplicate
	faults map[Fault]bool
}

// scenario is a synthetic commune and its book with planted errors.
type scenario struct {
	scribe
	commune *synthetic.Commune
	persons []truePerson
	lines   [][]bookRow // by household and member of commune.Households
	twice   map[int]int // duplicate household → original
	missed  []int       // persons omitted from the book
	alike   map[[2]int]bool
	numbers map[string]bool
}

func newScenario(seed int64, persons int) *scenario {
	c := synthetic.New(synthetic.Options{Seed: seed, Persons: persons, Flavour: synthetic.Region((seed + 2) % 3)})
	w := &scenario{scribe: scribe{rand.New(rand.NewPCG(uint64(seed), 77))}, commune: c, twice: make(map[int]int), alike: make(map[[2]int]bool), numbers: make(map[string]bool)}
	w.read()
	w.lookAlikes()
	w.write()
	return w
}

// read builds the true persons from the error-free book, and generates the birth dates, ID
// numbers and names that the book lacks.
func (w *scenario) read() {
	names := make(map[population.ID]string)
	for _, h := range w.commune.Households {
		for _, m := range h.Members {
			names[m.ID] = m.Name
			w.numbers[m.Number] = true
		}
	}
	start := w.commune.Options().Start
	for i := range w.commune.Households {
		h := &w.commune.Households[i]
		list := make([]bookRow, len(h.Members))
		for j, m := range h.Members {
			s := truePerson{Facts: m.Facts, mother: names[m.Mother], father: names[m.Father], here: true}
			list[j] = bookRow{soul: len(w.persons), faults: make(map[Fault]bool)}
			if !s.Born.Exact() {
				list[j].faults[YearOnly] = true
				s.Born, _ = population.NewDate(int(s.Born.Year), 1+w.IntN(12), 1+w.IntN(28))
			}
			s.age, _ = s.Born.AgeOn(start)
			if s.Number == "" && s.age >= 1 {
				list[j].faults[NoNumber] = true
				s.Number = w.newNumber(&s)
			}
			if s.Name == "Trai" || s.Name == "Gái" {
				list[j].faults[Unnamed] = true
				s.Name = w.named(s.father, s.Sex)
			}
			w.persons = append(w.persons, s)
		}
		w.lines = append(w.lines, list)
	}
}

func (w *scenario) newNumber(s *truePerson) string {
	for {
		g := (int(s.Born.Year)-1900)/100*2 + int(s.Sex-population.Male)
		n := fmt.Sprintf("064%d%02d%06d", g, s.Born.Year%100, w.IntN(1_000_000))
		if !w.numbers[n] {
			w.numbers[n] = true
			return n
		}
	}
}

var babies = [2][]string{{"Gia Bảo", "Minh Khôi", "Nhật Nam", "Hải Đăng"}, {"Bảo An", "Khánh Vy", "Ngọc Diệp", "Thanh Trúc"}}

func (w *scenario) named(father string, sex population.Sex) string {
	list := babies[sex-population.Male]
	return surname(father, "Nguyễn") + " " + list[w.IntN(len(list))]
}
