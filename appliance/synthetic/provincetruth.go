package synthetic

import (
	"slices"
	"strconv"

	"tramxa/appliance/population"
)

// CaseKind says what was planted between two communes.
type CaseKind string

// The kinds. A is where the person left or was first written, B the other commune.
const (
	MoverSlip     CaseKind = "mover_slip"      // came with a moving slip, and kept the id
	MoverNumber   CaseKind = "mover_number"    // was typed anew with the same personal number
	MoverNoNumber CaseKind = "mover_no_number" // was typed anew without any number
	MoverMistyped CaseKind = "mover_mistyped"  // the same with a mistake in name or birth, or with a digit wrong
	DepartureOnly CaseKind = "departure_only"  // B, which the departure names, wrote nothing: no B.Person
	ArrivalOnly   CaseKind = "arrival_only"    // A, which the arrival names, wrote no departure
	OutOfProvince CaseKind = "out_of_province" // there is no B

	DoubleNumber   CaseKind = "double_number"    // stands in both books with one number
	DoubleNoNumber CaseKind = "double_no_number" // B has name and birth alone
	DoubleMistyped CaseKind = "double_mistyped"  // B has a tone and a digit wrong
	DoubleFamily   CaseKind = "double_family"    // B has the whole household too, without numbers

	Namesake      CaseKind = "namesake"       // two persons of one name, sex and day of birth, with two numbers
	NamesakeChild CaseKind = "namesake_child" // the same without numbers, of two mothers
)

// Side is a line in the book of a station.
type Side struct {
	Station uint32
	Person  population.ID
}

// Case is the truth about one person, or about two namesakes.
type Case struct {
	Kind CaseKind
	A, B Side
	Over bool // both lines stood in the books at once, and one has left since
}

// told is a Case before the ids are known.
type told struct {
	kind     CaseKind
	from, to *Place
	a, b     *person
}

func (m *maker) tellTruth() {
	side := func(at *Place, p *person) (s Side) {
		if at != nil {
			s.Station = at.Station
		}
		if p != nil {
			s.Person = p.id
		}
		return s
	}
	for _, t := range m.told {
		both := t.b != nil && t.b.extra
		m.Truth = append(m.Truth, Case{t.kind, side(t.from, t.a), side(t.to, t.b), both && (t.a.house == nil || t.b.house == nil)})
	}
}

// plantDoubles plants each kind of double and namesake for one person in 1,500. These lines
// live no life of their own.
func (m *maker) plantDoubles() {
	for _, from := range m.Places {
		for i := range max(from.c.opt.Persons/1500, 1) {
			for _, kind := range []CaseKind{DoubleNumber, DoubleNoNumber, DoubleMistyped, Namesake} {
				m.plantDouble(kind, from, m.neighbour(from))
			}
			m.plantChildren(from, m.neighbour(from))
			if (i+int(from.Station))%3 == 1 {
				m.plantFamily(from, m.neighbour(from))
			}
		}
	}
}

// somebody draws a person of a book that is not written yet; nil when none will do.
func (m *maker) somebody(at *Place, ok func(*person) bool) *person {
	h := at.c.findHouse(m.d, func(h *house) bool {
		return !slices.ContainsFunc(h.members, isExtra) && slices.ContainsFunc(h.members, ok)
	})
	if h == nil {
		return nil
	}
	for {
		if p := h.members[m.d.IntN(len(h.members))]; ok(p) {
			return p
		}
	}
}

func isExtra(p *person) bool { return p.extra }

func (m *maker) twice(kind CaseKind, from, to *Place, a, b *person) {
	a.extra, b.extra = true, true
	m.told = append(m.told, told{kind, from, to, a, b})
}

func (m *maker) plantDouble(kind CaseKind, from, to *Place) {
	a := m.somebody(from, func(p *person) bool { return p.Number != "" && p.Born.Exact() && p.age(from.c.start) > 1 })
	host := m.somebody(to, func(*person) bool { return true })
	if a == nil || host == nil {
		return
	}
	b := copies([]*person{a})[0]
	b.Insurance, b.card, b.rel, b.house = "", "", population.RelOther, host.house
	switch kind {
	case DoubleNoNumber:
		b.Number = ""
	case DoubleMistyped:
		b.Name, b.Number = wrongTone(m.d, b.Name), to.c.wrongDigit(m.d, b.Number)
	case Namesake:
		b.Number = to.c.newNumber(m.d, b)
	}
	host.house.members = append(host.house.members, b)
	m.twice(kind, from, to, a, b)
}

// plantChildren gives a child the name and birthday of another of its age.
func (m *maker) plantChildren(from, to *Place) {
	child := func(p *person) bool {
		age := p.age(from.c.start)
		return p.Number == "" && p.mother != nil && age > 1 && age < 14
	}
	a := m.somebody(from, child)
	if a == nil {
		return
	}
	if b := m.somebody(to, func(p *person) bool { return child(p) && p.Sex == a.Sex && abs(p.born-a.born) < 120 }); b != nil {
		b.Name, b.key, b.Born, b.born = a.Name, a.key, a.Born, a.born
		m.twice(NamesakeChild, from, to, a, b)
	}
}

func (m *maker) plantFamily(from, to *Place) {
	one := m.somebody(from, func(p *person) bool { return len(p.house.members) >= 3 && len(p.house.members) <= 5 })
	if one == nil {
		return
	}
	a := to.c.areas[m.d.IntN(len(to.c.areas))]
	a.nextSlot++
	h := &house{area: a, number: population.HouseholdNumber{Number: a.nextSlot}, kind: population.KindFamily, group: one.house.group,
		since: to.c.start, address: a.hamlet, members: copies(one.house.members)}
	for i, b := range h.members {
		b.Number, b.Insurance = "", ""
		m.twice(DoubleFamily, from, to, one.house.members[i], b)
	}
	h.settle(h.members[0])
	a.houses, to.c.houses = append(a.houses, h), append(to.c.houses, h)
}

// copies returns the persons as another book gets them: with the kin among themselves alone.
func copies(people []*person) []*person {
	of, out := make(map[*person]*person), make([]*person, len(people))
	for i, p := range people {
		out[i] = &person{Facts: p.Facts, born: p.born, clan: p.clan, key: p.key, since: p.since, kids: p.kids, lastBirth: p.lastBirth, card: p.card}
		if p.card == "" {
			out[i].card = p.Number
		}
		of[p] = out[i]
	}
	for i, p := range people {
		out[i].mother, out[i].father, out[i].spouse = of[p.mother], of[p.father], of[p.spouse]
	}
	return out
}

// wrongDigit mistypes a personal number into one that nobody has.
func (c *Commune) wrongDigit(d dice, number string) string {
	for {
		b := []byte(number)
		b[6+d.IntN(6)] = byte('0' + d.IntN(10))
		if n, _ := strconv.ParseUint(string(b), 10, 64); c.take(n) {
			return string(b)
		}
	}
}
