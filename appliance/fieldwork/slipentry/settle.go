package slipentry

import (
	"maps"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
)

// Book is the book that a slip is read beside: at the station, or on a phone.
type Book struct {
	V     forms.Book
	Today population.Date
	Rows  []slip.Row // of the slip: who is born or arrives in it is in no book yet
}

// Settle turns what was typed shortly into what it means now: hộ số and the numbers on
// the sheet into ids, for both may change before the slip is approved, and days into
// dates. What it cannot find stays as it was typed, to be found later: a newborn of the
// same slip is in no book yet. Settling twice is settling once.
func (b Book) Settle(k slip.Key, r slip.Row) slip.Row {
	s := settler{Book: b, keyed: len(r.Values[colKeyed]) > 0}
	return s.settle(k, r)
}

// A settler resolves the numbers of one row.
type settler struct {
	Book
	keyed bool // the row is Keyed
	open  bool // a line number was not resolved
	stale bool // a line number meant another person in the release that saved the row
}

func (s *settler) settle(k slip.Key, r slip.Row) slip.Row {
	b := s.Book
	t, ok := ByNo(r.Table)
	if !ok {
		return r
	}
	r.Values = maps.Clone(r.Values)
	get := func(name string) string { return strings.TrimSpace(strings.Join(r.Values[name], " ")) }
	set := func(name, value string) {
		if delete(r.Values, name); value != "" {
			r.Values[name] = []string{value}
		}
	}
	set(ColHome, b.inArea(k, get(ColHome)))
	home := b.home(k, get(ColHome))
	for _, c := range t.Columns {
		raw := get(c.Name)
		switch c.Kind {
		case Home:
			if home != 0 {
				raw = home.String()
			}
		case Person:
			if id := s.person(home, raw); id != 0 {
				raw = id.String()
				if t.Health() {
					raw = b.meant(t, home, id)
				}
			}
		case Persons:
			raw = s.several(home, raw)
		case Day:
			if d, err := forms.ReadDate(raw, c.Name, k.Month, b.Today); err == nil && !d.IsZero() {
				raw = d.Vi()
			}
		}
		if c.Name == colValue && get(colWhat) == marriage {
			if list, sure := s.spouses(k, raw); sure {
				raw = list[0].String()
			}
		}
		set(c.Name, raw)
	}
	if id, err := population.ParseID(get(ColPerson)); err == nil && get(ColHome) == "" {
		if p := b.V.Person(id); p != nil && p.Active() {
			set(ColHome, p.Household().String())
		}
	}
	if !s.open {
		set(colKeyed, "")
	}
	return r
}

// inArea takes the area's own number off a hộ số written as the pages write it: "3-12"
// on a slip of area 3 is 12.
func (b Book) inArea(k slip.Key, raw string) string {
	area, number, both := strings.Cut(raw, "-")
	if a := b.V.Area(k.Area); both && a != nil && area == strconv.Itoa(int(a.Number)) {
		if _, err := population.ParseHouseholdNumber(number); err == nil && number != "" {
			return number
		}
	}
	return raw
}

// person finds somebody by id, by the number on the household's sheet, by personal
// number, or by a name that only one of the household has.
func (s *settler) person(home population.ID, raw string) population.ID {
	b := s.Book
	if id, err := population.ParseID(raw); err == nil {
		if b.V.Person(id) != nil {
			return id
		}
		return 0
	}
	if n, name, ok := onSheet(raw); ok {
		return s.line(home, n, name)
	}
	if n, ok := population.NormNumber(raw); ok {
		if ids := b.V.ByNumber(n); len(ids) == 1 {
			return ids[0]
		}
		return 0
	}
	if home == 0 {
		return 0
	}
	var found population.ID
	for _, id := range b.V.Members(home) {
		if p := b.V.Person(id); p == nil || !isCalled(p.Name, raw) {
			continue
		}
		if found != 0 {
			return 0
		}
		found = id
	}
	return found
}

// All is how a slip says that everybody of a household leaves.
const All = "*"

// several reads "1 3", "1,3", names divided by commas, or "cả hộ", into ids with spaces
// between; as typed when one of them is not found.
func (s *settler) several(home population.ID, raw string) string {
	switch population.Key2(raw) {
	case "ca ho", "ca", "ca nha", "tat ca", "all":
		return All
	}
	if raw == All {
		return All
	}
	parts := strings.FieldsFunc(raw, func(r rune) bool { return r == ',' || r == ';' || r == '+' })
	if strings.Trim(raw, "0123456789 ,;+") == "" || strings.Count(raw, "-") >= 2 {
		parts = strings.Fields(strings.Join(parts, " "))
	}
	var ids []string
	for _, part := range parts {
		id := s.person(home, strings.TrimSpace(part))
		if id == 0 {
			return raw
		}
		ids = append(ids, id.String())
	}
	return strings.Join(ids, " ")
}
