package quality

import (
	"fmt"
	"math/rand/v2"

	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
)

// Fault is a kind of error, as the results name it.
type Fault string

// The errors planted.
const (
	Double          Fault = "double"           // a person written again, alone
	DoubleHousehold Fault = "double_household" // a household written again
	EmptyHousehold  Fault = "empty_household"  // a number and an address, nobody in it
	MissedChild     Fault = "missed_child"     // under six, lives here, not in the book
	Missed          Fault = "missed"           // older
	OutOfScope      Fault = "out_of_scope"     // in the book, has left
	YearOnly        Fault = "birth_year_only"
	Transposed      Fault = "transposed" // day and month of birth
	SpouseSwapped   Fault = "spouse_swapped"
	ToneVariant     Fault = "tone_variant"
	ToneStyle       Fault = "tone_style" // the old place of the tone mark
	NoNumber        Fault = "no_number"  // has one, the book does not know it
	Unnamed         Fault = "unnamed"    // "Trai", "Gái"; has a name by now
	Decomposed      Fault = "nfd"        // text of a Mac
	OldFont         Fault = "tcvn3"
	LateEvent       Fault = "late_event"
	LookAlike       Fault = "look_alike" // no error: two persons who are much alike
)

// soul is a person as she is.
type soul struct {
	population.Facts
	mother, father string // names
	age            int
	here           bool // lives in the commune
}

// written is a line of the book about a soul.
type written struct {
	soul   int    // -1: of an empty household
	said   string // the name meant, whatever letters it is in
	again  bool   // by the second hand
	faults map[Fault]bool
}

// world is a commune and the book about it.
type world struct {
	hand
	commune *synthetic.Commune
	souls   []soul
	lines   [][]written // by household and member of commune.Households
	twice   map[int]int // household → the one written again
	missed  []int       // souls who are not in the book
	alike   map[[2]int]bool
	numbers map[string]bool
}

// newWorld makes a commune without errors and then its book with them.
func newWorld(seed int64, persons int) *world {
	c := synthetic.New(synthetic.Options{Seed: seed, Persons: persons, Flavour: synthetic.Flavour((seed + 2) % 3)})
	w := &world{hand: hand{rand.New(rand.NewPCG(uint64(seed), 77))}, commune: c, twice: make(map[int]int), alike: make(map[[2]int]bool), numbers: make(map[string]bool)}
	w.read()
	w.lookAlikes()
	w.write()
	return w
}

// read takes the souls out of the commune's clean book, and gives them the days
// and numbers that the book does not know.
func (w *world) read() {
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
		list := make([]written, len(h.Members))
		for j, m := range h.Members {
			s := soul{Facts: m.Facts, mother: names[m.Mother], father: names[m.Father], here: true}
			list[j] = written{soul: len(w.souls), faults: make(map[Fault]bool)}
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
			w.souls = append(w.souls, s)
		}
		w.lines = append(w.lines, list)
	}
}

func (w *world) newNumber(s *soul) string {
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

func (w *world) named(father string, sex population.Sex) string {
	list := babies[sex-population.Male]
	return surname(father, "Nguyễn") + " " + list[w.IntN(len(list))]
}
