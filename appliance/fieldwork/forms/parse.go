package forms

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register/entail"
)

// MaxRows is the maximum number of persons in one form. Their entries and the household's entry
// must fit in one command.
const MaxRows = population.MaxCommandEntries - 1

type fault struct {
	Name string // name of the input
	Key  string // locale key of the message
}

// empty reports whether the input error is a missing value. While the user is still typing (the request
// has "_form"), such errors do not stop the other checks.
func (f fault) empty() bool {
	return f.Key == "fault.must" || f.Key == "fault.nobody" || f.Key == "fault.relation"
}

// Parser holds the state and the input errors (Faults) while one form is parsed into entries.
type Parser struct {
	form   *Form
	sub    *Subject
	values url.Values
	target uint64 // the entry being amended, or 0

	tree   map[string]any    // the main entry as JSON
	alias  map[string]string // JSON path → name of the input, where they differ
	before []population.Entry
	names  []map[string]string // aliases of the entries in before
	finish func(population.Entry) ([]population.Entry, []map[string]string)
	Faults []fault
}

// Parse converts the submitted values of form f into entries. If target is not 0, the result
// amends that entry. Invalid input is reported in rd.Faults; the rules are not checked.
func Parse(f *Form, sub *Subject, values url.Values, target uint64) (entries []population.Entry, rd *Parser) {
	rd = &Parser{form: f, sub: sub, values: values, target: target,
		tree: map[string]any{"kind": f.Kind.String()}, alias: make(map[string]string)}
	for _, fd := range f.Fields {
		if !fd.Aside {
			rd.field(fd)
		}
	}
	switch {
	case f.About == AboutHousehold && sub.Household != nil:
		rd.tree[f.Subject] = sub.Household.ID.String()
	case f.About == AboutPerson && sub.Person != nil:
		rd.tree[f.Subject] = sub.Person.ID.String()
	}
	rd.checkSubject()
	rd.oldID()
	if f.Assemble != nil {
		f.Assemble(rd)
	}
	for _, f := range rd.Faults {
		if rd.values.Get("_form") == "" || !f.empty() {
			return nil, rd
		}
	}
	if err := rd.splitLarge(); err != nil {
		return nil, rd
	}
	e, err := rd.entry(rd.tree)
	if err != nil {
		return nil, rd
	}
	return rd.all(e), rd
}

func (rd *Parser) entry(tree map[string]any) (population.Entry, error) {
	b, err := json.Marshal(tree)
	if err != nil {
		return nil, err
	}
	e, err := population.UnmarshalEntry(b)
	if bad, ok := errors.AsType[*population.FieldError](err); ok {
		rd.fail(rd.input(bad.Field, rd.alias), "fault.malformed")
	} else if err != nil {
		rd.fail("", "fault.malformed")
	}
	return e, err
}

// all returns the entries to record for e: an amendment if the form corrects an entry, or else e with
// the entries that accompany it.
func (rd *Parser) all(e population.Entry) []population.Entry {
	if rd.target != 0 {
		rd.before, rd.names = nil, nil
		return []population.Entry{population.Amendment{Target: rd.target, By: e}}
	}
	if b, ok := e.(population.Birth); ok && b.Child.Name != "" && population.IsUnnamed(b.Child.Name) && strings.Contains(b.Child.Name, " ") {
		b.Child.Name = cmp.Or(population.Placeholder(b.Child.Sex), b.Child.Name) // "Trai" or "Gái" stays, for the rules to compare with the sex
		e = b
	}
	if b, ok := e.(population.Birth); ok {
		e = entail.Residence(rd.sub.V, b)
	}
	if rd.finish != nil {
		list, names := rd.finish(e)
		rd.names = append(rd.names, names...)
		return append(rd.before, list...)
	}
	return append(rd.before, e)
}

func (rd *Parser) fail(name, key string) { rd.Faults = append(rd.Faults, fault{name, key}) }

func (rd *Parser) get(name string) string { return strings.TrimSpace(rd.values.Get(name)) }

// field parses the input for fd and stores its value, or records a fault.
func (rd *Parser) field(fd Field) {
	switch fd.Type {
	case TypePeople:
		rd.people(fd)
	case TypePlaced:
		rd.placed(fd)
	case TypeRelation:
		id, _ := population.ParseID(rd.get("head"))
		rd.setList(fd.Path, rd.relations(fd.Path, id, rd.alias))
	case TypeRows:
		rd.rows(fd)
	case TypeResults:
		rd.results(fd)
	default:
		v, ok := rd.value(fd, fd.Path)
		empty := ok && v == nil
		if empty && fd.Must && fd.Type != TypeFlag {
			rd.fail(fd.Path, "fault.must")
		}
		if v != nil {
			setPath(rd.tree, fd.Path, v)
		}
	}
}

// value parses one form input and returns nil if it is empty. ok is false if the input is invalid.
func (rd *Parser) value(fd Field, name string) (v any, ok bool) {
	raw := rd.get(name)
	if fd.Type == TypePerson {
		return rd.personValue(name)
	}
	if raw == "" {
		return nil, true
	}
	bad := func(key string) (any, bool) {
		rd.fail(name, key)
		return nil, false
	}
	switch fd.Type {
	case typeDate:
		d, err := ParseDate(raw, fd.Path, 0, rd.sub.Today)
		if err != nil {
			return bad(DateFault(raw, fd.Path))
		}
		if d.IsZero() {
			return nil, true
		}
		return d.String(), true
	case TypeDigits, TypeCode, TypeUser:
		n, err := strconv.ParseUint(PlainDigits(raw), 10, 32)
		if err != nil {
			return bad("fault.digits")
		}
		return n, true
	case typeSheet:
		if _, err := population.ParseHouseholdNumber(raw); err != nil {
			return bad("fault.sheet")
		}
		return raw, true
	case TypeFlag:
		return true, true
	case TypeMember, TypeArea:
		id, err := population.ParseID(raw)
		if err != nil {
			return bad("fault.person")
		}
		return id.String(), true
	case TypeHome:
		ids := rd.sub.FindHouseholds(raw)
		if len(ids) == 0 {
			return bad("fault.household")
		}
		if len(ids) > 1 {
			return bad(WhichHousehold)
		}
		return ids[0].String(), true
	case TypeWord:
		if !slices.ContainsFunc(fd.Words, func(w Option) bool { return w.Value == raw }) {
			return bad("fault.malformed")
		}
	}
	return raw, true
}

// PlainDigits removes thousands separators ("2.900") and a gram suffix ("2900 g") from a whole
// number. It returns other text unchanged.
func PlainDigits(s string) string {
	number, weighed := strings.CutSuffix(s, "g")
	if weighed {
		number = strings.TrimSuffix(number, " ")
	}
	groups := strings.Split(strings.Map(func(r rune) rune {
		if r == ',' || r == ' ' {
			return '.'
		}
		return r
	}, number), ".")
	for i, g := range groups {
		numeric := g != "" && strings.Trim(g, "0123456789") == ""
		wellGrouped := len(groups) == 1 || len(g) == 3 || i == 0 && len(g) < 3
		if !numeric || !wellGrouped {
			return s
		}
	}
	return strings.Join(groups, "")
}

// personValue parses a person selected from the list, or entered in the adjacent input by ID,
// personal number or a name that identifies the person.
func (rd *Parser) personValue(name string) (any, bool) {
	raw := cmp.Or(rd.get(name+"~"), rd.get(name))
	if raw == "" {
		return nil, true
	}
	if id, err := population.ParseID(strings.Fields(raw)[0]); err == nil {
		return id.String(), true
	}
	if n, ok := population.NormalizePersonalNumber(raw); ok {
		if ids := rd.sub.V.ByPersonalNumber(n); len(ids) == 1 {
			return ids[0].String(), true
		}
	}
	c := PersonPicker{Sub: rd.sub, Form: rd.form, Field: name, Values: rd.values}
	switch list, _ := c.Find(raw); {
	case len(list) == 0:
		rd.fail(name, "fault.person")
	case len(list) > 1:
		rd.fail(name, "fault.persons")
	case !c.NameSuffices(list[0]):
		rd.fail(name, "fault.namesake")
	default:
		return list[0].ID.String(), true
	}
	return nil, false
}

// setPath sets the value at a dotted path such as "child.born".
func setPath(tree map[string]any, path string, v any) {
	for {
		head, rest, deeper := strings.Cut(path, ".")
		if !deeper {
			tree[head] = v
			return
		}
		next, ok := tree[head].(map[string]any)
		if !ok {
			next = make(map[string]any)
			tree[head] = next
		}
		tree, path = next, rest
	}
}

// InputOf returns the name of the input next to which a finding about path is shown. n is the
// number of entries in the command.
func (rd *Parser) InputOf(path string, n int) string {
	i := 0
	if rest, ok := strings.CutPrefix(path, "entries["); ok && n > 1 {
		num, after, _ := strings.Cut(rest, "]")
		i, _ = strconv.Atoi(num)
		path = strings.TrimPrefix(after, ".")
	}
	path = strings.TrimPrefix(path, "by.")
	if i < len(rd.names) && rd.names[i] != nil {
		return rd.input(path, rd.names[i])
	}
	return rd.input(path, rd.alias)
}

// input returns the name of the input for path or for its nearest parent, or "" if the form has none.
func (rd *Parser) input(path string, alias map[string]string) string {
	for path != "" {
		if name, ok := alias[path]; ok {
			return name
		}
		if rd.form.has(path) {
			return path
		}
		cut := strings.LastIndexAny(path, ".[")
		if cut < 0 {
			return ""
		}
		path = path[:cut]
	}
	return ""
}

func (f *Form) has(path string) bool {
	return slices.ContainsFunc(f.Fields, func(fd Field) bool { return fd.Path == path && !fd.Aside })
}
