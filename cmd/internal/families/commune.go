package families

import (
	"math/rand/v2"
	"slices"
	"time"
)

// MaritalStatus is a marital status as written in a commune's list.
type MaritalStatus string

// The marital statuses.
const (
	Single   MaritalStatus = "Chưa kết hôn"
	Married  MaritalStatus = "Đang kết hôn"
	Divorced MaritalStatus = "Ly hôn"
	Widowed  MaritalStatus = "Góa"
)

// The methods of contraception, numbered as on the slip.
const (
	None = iota
	Coil
	Vasectomy
	Ligation
	Condom
	Pill
	Injection
	Implant
	OtherMethod
)

// Facts are the values that identify a person.
type Facts struct {
	Name      string
	Born      time.Time
	Number    string // identity number; "" for many
	Insurance string
}

// A Person is a simulated person, inside or outside the commune.
type Person struct {
	Facts    // as the commune has recorded them
	Male     bool
	Relation string // to the head, as the list writes it
	Marital  MaritalStatus
	Visitor  bool

	Home           *Household // nil if dead or living elsewhere
	Mother, Spouse *Person

	family    string
	children  []*Person
	dead      bool
	wed       time.Time
	method    int // a vasectomy is stored on the man
	methodOn  time.Time
	pregnancy *pregnancy
	conceived bool // in this year
	screened  bool
	examined  time.Time  // the day of the premarital check, or zero
	checkedIn time.Month // of the last check as an older person
	id        int
	details   *details // nil until a Book records the person
	unlisted  bool     // a child whom the list of persons omits
	truth     *Facts   // if not nil, the person's own facts have a typing error

	sexCorrected bool // in the month after the birth
}

type pregnancy struct {
	due      time.Time
	screened bool
}

// A Household is one household of the register.
type Household struct {
	Area       *Area
	Number     int
	Members    []*Person // in the order of the sheet
	Head       *Person
	Collective bool
	// Intricate is set if relation and age do not determine all mothers and spouses.
	Intricate bool

	newHead bool // the relations are no longer those of the list
}

// An Area is one collaborator's part of a hamlet.
type Area struct {
	Number       int
	Hamlet       string
	Collaborator string // "" if it has none
	Ethnicity    string
	Households   []*Household

	paperNumber int    // in the book of its former commune
	paperHamlet string // likewise
	order       lineOrder
	plainInLaw  bool // children-in-law are listed as "Con"
}

// A Commune is the state of the simulation.
type Commune struct {
	Areas []*Area

	r       *rand.Rand
	year    int
	month   time.Month // simulated last; 0 before January
	opening time.Month // first month in the register
	events  []event
	figures map[time.Month]map[int]int
	busy    map[*Household]bool // has an event in this month
	slip    []Row
	wrong   *Person // a newborn whose sex was written wrongly
	serial  int

	detail    *rand.Rand // draws the details of persons; nil if the commune records none
	firstOpen time.Month // first month that is never closed; 0 if all are closed
	skipped   time.Month // the last month in which nothing happened; 0 if there is none
}

// New returns a commune of about the given number of persons, as of January 1 of year. Its register
// starts on the first day of the opening month.
func New(seed uint64, persons, areas, year int, opening time.Month) *Commune {
	return newCommune(seed, persons, areas, year, opening, 0)
}

// newCommune is like New, but numbers the persons from serial+1.
func newCommune(seed uint64, persons, areas, year int, opening time.Month, serial int) *Commune {
	c := &Commune{r: rand.New(rand.NewPCG(seed, 16)), year: year, opening: opening, figures: make(map[time.Month]map[int]int), serial: serial}
	for n := range areas {
		a := &Area{Number: n + 1, Hamlet: hamletName(n), Ethnicity: "Kinh", order: lineOrder(c.r.IntN(3)), plainInLaw: c.chance(0.1)}
		if n%4 == 2 {
			a.Ethnicity = jarai
		}
		if n != areas-1 {
			a.Collaborator = c.adult(a, false, 30+c.r.IntN(25)).Name
		}
		c.Areas = append(c.Areas, a)
		for size := 0; size < persons/areas; {
			size += len(c.addFamily(a).Members)
		}
	}
	c.dormitory(c.Areas[0])
	for _, p := range c.Residents() {
		c.startHealth(p)
	}
	return c
}

// Residents lists the usual residents, by area, household and line.
func (c *Commune) Residents() (list []*Person) {
	for _, h := range c.Households() {
		for _, p := range h.Members {
			if !p.Visitor {
				list = append(list, p)
			}
		}
	}
	return list
}

// Households lists the households that have members.
func (c *Commune) Households() (list []*Household) {
	for _, a := range c.Areas {
		for _, h := range a.Households {
			if len(h.Members) > 0 {
				list = append(list, h)
			}
		}
	}
	return list
}

func (c *Commune) chance(p float64) bool { return c.r.Float64() < p }

func pick[T any](c *Commune, list ...T) T { return list[c.r.IntN(len(list))] }

func (c *Commune) date(month time.Month, day int) time.Time {
	return time.Date(c.year, month, day, 0, 0, 0, 0, time.UTC)
}

// today is the last day that was simulated.
func (c *Commune) today() time.Time { return c.date(c.month+1, 0) }

// Age returns the completed years on a day.
func (p *Person) Age(on time.Time) int {
	years := on.Year() - p.Born.Year()
	if on.Month() < p.Born.Month() || on.Month() == p.Born.Month() && on.Day() < p.Born.Day() {
		years--
	}
	return years
}

func (h *Household) add(p *Person, relation string) {
	p.Home, p.Relation = h, relation
	h.Members = append(h.Members, p)
}

func (h *Household) remove(p *Person) {
	p.Home = nil
	h.Members = slices.DeleteFunc(slices.Clone(h.Members), func(m *Person) bool { return m == p })
}

// living returns a woman's living sons and daughters, wherever they are.
func (p *Person) living() (sons, daughters int) {
	for _, child := range p.children {
		switch {
		case child.dead:
		case child.Male:
			sons++
		default:
			daughters++
		}
	}
	return sons, daughters
}

// Using returns the contraceptive method that a woman or her husband uses.
func (p *Person) Using() int {
	if p.method == None && p.pregnancy == nil && p.Marital == Married && p.Spouse.method == Vasectomy {
		return Vasectomy
	}
	return p.method
}
