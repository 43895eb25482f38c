package slipentry

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
)

// Book is the context in which a slip's rows are parsed: the register or a phone's offline
// book, the date, and the slip's other rows.
type Book struct {
	V     forms.Book
	Today population.Date
	Rows  []slip.Row // the slip's rows; their newborns and arrivals are not in V yet

	refused []slip.Row // earlier rows that an approval leaves out
	family  family     // see forRow
	doubted string     // a number that may not mean its holder; see forRow

	fromDevice bool // a device names known households by ID, so its free numbers never mean a former holder
	mayBeNew   bool // a free number may mean a new family rather than its former holder
}

// Resolve returns r with household and line numbers replaced by IDs, since the numbers may
// change before approval, and with partial dates completed. A value that cannot be resolved
// yet, such as a newborn of the same slip, stays as typed. Resolve is idempotent.
func (b Book) Resolve(k slip.Key, r slip.Row) slip.Row {
	s := resolver{Book: b.forRow(k, r), keyed: len(r.Values[colKeyed]) > 0}
	return s.resolve(k, r)
}

// CompleteDay applies forms.Form.CompleteDay to the values of a row that a user has just typed. It leaves
// a date that the slip already stores, because editing another cell does not say what that date meant.
func (b Book) CompleteDay(k slip.Key, r slip.Row) {
	stored := slices.ContainsFunc(b.Rows, func(old slip.Row) bool { return old.Ref == r.Ref && sameValues(old, r, "date", "child.born") })
	t, _ := TableByNumber(r.Table)
	if f := forms.BySlug()[t.Form]; f != nil && !stored {
		f.CompleteDay(r.Values, k.Month, b.Today)
	}
}

type resolver struct {
	Book
	keyed bool // the row is Keyed
	exact bool // names are whole, because a phone's user picks them from a list
	open  bool // a line number was not resolved; set by line and spouses
	stale bool // a line number meant another person in the release that saved the row
}

// resolve implements Book.Resolve, column by column. It also sets s.open and s.stale, which tell
// the caller about line numbers that stay as typed.
func (s *resolver) resolve(k slip.Key, r slip.Row) slip.Row {
	b := s.Book
	t, ok := TableByNumber(r.Table)
	if !ok {
		return r
	}
	r.Values = maps.Clone(r.Values)
	s.exact = !s.keyed && strings.Contains(r.Ref, ".") // see PhoneRef
	get := func(name string) string { return strings.TrimSpace(strings.Join(r.Values[name], " ")) }
	set := func(name, value string) {
		delete(r.Values, name)
		if value != "" {
			r.Values[name] = []string{value}
		}
	}
	home := b.home(k, get(ColHome))
	set(ColHome, b.inArea(k, get(ColHome)))
	for _, c := range t.Columns {
		raw := get(c.Name)
		switch c.Kind {
		case Home:
			if home != 0 {
				raw = home.String()
				set(colFounder, "") // the founder identifies a household only until it has an ID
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
			if d, err := forms.ParseDate(raw, c.Name, k.Month, b.Today); err == nil && !d.IsZero() {
				raw = forms.FormatDate(d, c.Name)
			}
		}
		// The value of a marriage names the spouse, who may live in another household.
		if c.Name == colValue && get(colWhat) == marriage {
			if list, sure := s.spouses(k, raw); sure {
				raw = list[0].String()
			}
		}
		set(c.Name, raw)
	}
	// A row that names only a person gets the person's household.
	if id, err := population.ParseID(get(ColPerson)); err == nil && get(ColHome) == "" {
		if p := b.V.Person(id); p != nil && p.Active() {
			set(ColHome, p.Household().String())
		}
	}
	// colKeyed says how to read line numbers, so it is needed only while one above is unresolved.
	if !s.open {
		set(colKeyed, "")
	}
	return r
}

// inArea strips the slip's own area from a household number: "3-12" on a slip of area 3 becomes "12".
func (b Book) inArea(k slip.Key, raw string) string {
	area, number, both := strings.Cut(raw, "-")
	if a := b.V.Area(k.Area); both && a != nil && area == strconv.Itoa(int(a.Number)) {
		if _, err := population.ParseHouseholdNumber(number); err == nil && number != "" {
			return number
		}
	}
	return raw
}

// person resolves an ID, a line number on the household's sheet, a personal number, or a name
// that is unique in the household.
func (s *resolver) person(home population.ID, raw string) population.ID {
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
	if n, ok := population.NormalizePersonalNumber(raw); ok {
		if ids := b.V.ByPersonalNumber(n); len(ids) == 1 {
			return ids[0]
		}
		return 0
	}
	if home == 0 {
		return 0
	}

	switch found := s.membersNamed(home, raw); {
	case len(found) == 1:
		return found[0]
	case len(found) == 0 && !b.adds(home.String(), raw):
		return b.formerMember(home, raw)
	}
	return 0
}

// membersNamed returns the members of a household whom a name may mean. "Lan" means both Lê Thị Lan and
// Lê Thị Lan Anh, but "Lê Thị Lan" only the first.
func (s *resolver) membersNamed(home population.ID, name string) []population.ID {
	var whole, partial []population.ID
	for _, id := range s.V.Members(home) {
		switch p := s.V.Person(id); {
		case p == nil:
		case sameSpelling(p.Name, name):
			whole = append(whole, id)
		case population.NameHasWords(p.Name, name):
			partial = append(partial, id)
		}
	}

	// A member with a similar name must not stand in for a person who is not recorded yet.
	if len(whole) > 0 || s.exact || s.adds(home.String(), name) {
		return whole
	}
	return partial
}

// formerMember returns the only person of a name who has died in a household or left the commune from it, or 0.
// A slip may report that event again.
func (b Book) formerMember(home population.ID, name string) (found population.ID) {
	for _, id := range b.lines(home) {
		p := b.V.Person(id)
		if p == nil || !p.Exists() || !sameSpelling(p.Name, name) || !p.Dead && p.LastStay().Out != population.CauseDeparture {
			continue
		}
		if found != 0 && found != id {
			return 0
		}
		found = id
	}
	return found
}

// All is the column value that selects all members of a household.
const All = "*"

// several resolves "1 3", "1,3" or comma-separated names to space-separated IDs, and "cả hộ" to
// All. It returns raw if any person is not found.
func (s *resolver) several(home population.ID, raw string) string {
	switch population.PlainNameKey(raw) {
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
