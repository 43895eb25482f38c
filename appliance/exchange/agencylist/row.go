package agencylist

import (
	"strconv"
	"strings"

	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
)

// A row is the input of the columns' cell functions. One value serves all rows of a list in turn.
type row struct {
	query
	n         int // from 1
	person    *population.Person
	household *population.Household
	area      *population.Area
	lacks     []string // the facts that the cell functions found missing
}

// of advances r to the person with the given ID, and returns that person's cells in the columns of l.
// It returns nil if the person or the household cannot be read.
func (r *row) of(id population.ID, l List) []string {
	r.n, r.person, r.lacks = r.n+1, r.v.Person(id), nil
	if r.person == nil {
		return nil // the view has the error
	}

	// Consecutive rows often share a household or an area, which are then not read again.
	if home := r.person.Household(); r.household == nil || r.household.ID != home {
		if r.household = r.v.Household(home); r.household == nil {
			return nil
		}
		if r.area == nil || r.area.ID != r.household.Area {
			r.area = r.v.Area(r.household.Area)
		}
	}

	// The remark is filled last, wherever its column is, because it lists what the other cells lack.
	cells, remark := make([]string, len(l.columns)), -1
	for i, c := range l.columns {
		if c.cell != nil {
			cells[i] = c.cell(r)
		} else if c.remark {
			remark = i
		}
	}
	if remark >= 0 {
		cells[remark] = r.remark()
		if l.notes != nil { // in a row of its own, the list's note would be read as a person
			cells[remark] = join(". ", cells[remark], l.notes(r.query)[0].Vi)
		}
	}
	return cells
}

func (r *row) lack(what i18n.Text) { r.lacks = append(r.lacks, what.Vi) }

func (r *row) remark() string {
	if len(r.lacks) == 0 {
		return ""
	}
	return "Chưa rõ: " + strings.Join(r.lacks, ", ")
}

func place(r *row) string { return strconv.Itoa(r.n) }
func name(r *row) string  { return r.person.Name }

func born(r *row) string {
	if !r.person.Born.Exact() {
		r.lack(lackBorn)
	}
	return r.person.Born.Vi()
}

func sex(r *row) string {
	switch r.person.Sex {
	case population.Male:
		return "Nam"
	case population.Female:
		return "Nữ"
	}
	r.lack(lackSex)
	return ""
}

func marked(s population.Sex) func(*row) string {
	return func(r *row) string {
		if r.person.Sex == s {
			return "x"
		}
		if r.person.Sex == population.SexUnknown && s == population.Male { // noted for only one of the two columns
			r.lack(lackSex)
		}
		return ""
	}
}

func number(r *row) string {
	if r.person.Number == "" {
		r.lack(lackNumber)
	}
	return r.person.Number
}

// insurance returns the last ten digits of the insurance number.
func insurance(r *row) string {
	if core := population.InsuranceCore(r.person.Insurance); len(core) == 10 {
		return core
	}
	return ""
}

func ethnicity(r *row) string {
	return codelist.Label(codelist.Ethnicity, r.person.Ethnicity, "vi")
}

func education(r *row) string {
	return codelist.Label(codelist.Education, r.person.Education, "vi")
}

func years(r *row) string { return strconv.Itoa(turning(r.query, r.person)) }

func address(r *row) string { return Address(r.household, r.area) }

// Address returns a household's address, with the hamlet appended unless the address already ends with it.
// area may be nil.
func Address(h *population.Household, area *population.Area) string {
	s := h.Address
	if area == nil {
		return s
	}
	if last := s[strings.LastIndex(s, ",")+1:]; strings.EqualFold(strings.TrimSpace(last), area.Hamlet) {
		return s
	}
	return join(", ", s, area.Hamlet)
}

// home returns the address and the household's number in the A0 book.
func home(r *row) string {
	number := r.household.Number.String()
	if r.area != nil && number != "" {
		number = strconv.FormatUint(uint64(r.area.Number), 10) + "-" + number
	}
	if number != "" {
		number = "hộ " + number
	}
	return join(", ", address(r), number)
}

func unit(r *row) string {
	if r.area == nil || r.area.Unit == 0 {
		return ""
	}
	s := strconv.FormatUint(uint64(r.area.Unit), 10)
	return strings.Repeat("0", max(0, 5-len(s))) + s
}

func resident(r *row) string {
	if r.v.ResidenceOf(r.person) == population.ResLongTerm {
		return ""
	}
	return address(r)
}

func lodger(r *row) string {
	if r.v.ResidenceOf(r.person) != population.ResLongTerm {
		return ""
	}
	return address(r)
}

func lives(r *row) string {
	if s := lodger(r); s != "" {
		return "Tạm trú: " + s
	}
	return "Thường trú: " + resident(r)
}

func head(r *row) string {
	if p := r.v.Person(r.household.Head); p != nil {
		return p.Name
	}
	return ""
}

func father(r *row) string { return parent(r, r.person.Father, population.Male, lackFather) }
func mother(r *row) string {
	return parent(r, r.v.WithKin(r.person).Mother, population.Female, lackMother)
}

// parent returns a parent's name and year of birth. If no parent is recorded, a child of the
// head of household gets the head.
func parent(r *row, id population.ID, sex population.Sex, lack i18n.Text) string {
	p := r.v.Person(id)
	if p == nil && r.person.Relation == population.RelChild {
		if h := r.v.Person(r.household.Head); h != nil && h.Sex == sex {
			p = h
		}
	}
	switch {
	case p == nil:
		r.lack(lack)
		return ""
	case p.Born.Year == 0:
		return p.Name
	}
	return p.Name + ", " + strconv.Itoa(int(p.Born.Year))
}

func childBorn(r *row) string { return r.support(r.person).born.Vi() }
func ground(r *row) string    { return strings.Join(r.support(r.person).grounds, "; ") }

// joined combines several cell functions into one, for forms with few columns.
func joined(cells ...func(*row) string) func(*row) string {
	return func(r *row) string {
		parts := make([]string, len(cells))
		for i, cell := range cells {
			parts[i] = cell(r)
		}
		return join("; ", parts...)
	}
}

func titled(title string, cell func(*row) string) func(*row) string {
	return func(r *row) string {
		if s := cell(r); s != "" {
			return title + ": " + s
		}
		return ""
	}
}

func join(sign string, parts ...string) string {
	var there []string
	for _, p := range parts {
		if p != "" {
			there = append(there, p)
		}
	}
	return strings.Join(there, sign)
}
