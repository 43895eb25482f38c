package forms

import (
	"slices"

	"tramxa/appliance/codelist"
	"tramxa/appliance/population"
)

// fieldType says how a field is shown and read.
type Type string

const (
	TypeText     Type = "text"
	TypeName     Type = "name"
	typeNote     Type = "note"   // several lines
	TypeDigits   Type = "digits" // a whole number
	TypeNumber   Type = "number" // personal or insurance number
	typeSheet    Type = "sheet"  // hộ số
	typeDate     Type = "date"   // may be partial
	TypeCode     Type = "code"   // of a code list
	TypeWord     Type = "word"   // one of a few words
	TypeFlag     Type = "flag"
	TypePerson   Type = "person"    // a member of the household, or another by id
	TypeMember   Type = "member"    // a member of the household only
	TypeHome     Type = "household" // another household
	TypeArea     Type = "area"
	TypeUser     Type = "user"
	TypePeople   Type = "people"    // which members
	TypePlaced   Type = "placed"    // which members, and their relation there
	TypeRelation Type = "relations" // relations of all members to a new head
	TypeRows     Type = "rows"      // several persons, a line each
	TypeResults  Type = "results"   // what was found of each disease
)

// Word is one answer of a typeWord field.
type Word struct{ Value, Label string }

// Field is one field of a form. Its path is the JSON path in the entry, so that
// what a rule says of a path is shown beside the field, and the same definition
// reads and fills it.
type Field struct {
	Path    string
	Type    Type
	Label   string // key of the locale files
	Help    string // key, "" none
	Section string // key of a heading before it, "" none
	List    codelist.List
	Words   []Word
	Codes   []population.Code // typeResults: the diseases asked for
	Must    bool
	Span    int  // columns of twelve on a wide screen; 0: six
	Aside   bool // not part of the entry itself; assemble reads it
}

// subjectKind is what a form is about: it is opened from there.
type About string

const (
	AboutNothing   About = ""
	AboutHousehold About = "ho"
	AboutPerson    About = "nguoi"
)

// Form is one paper form: which entry it writes, about whom, with which fields.
type Form struct {
	Slug    string
	Kind    population.Kind
	About   About
	Subject string          // JSON path of what it is about
	Label   string          // key
	Group   string          // key of the heading in the list of forms; "": not in the list
	What    population.Code // of a health check: what for; 0: the form asks
	Fields  []Field
	// Assemble makes the entries from what was read; nil: the one entry as it is.
	Assemble func(rd *Reading)
	// Fill proposes values for an empty form.
	Fill func(sub *Subject, set func(path, value string))
}

// BySlug are all forms by the end of their address.
func BySlug() map[string]*Form {
	m := make(map[string]*Form)
	for _, f := range All() {
		m[f.Slug] = f
	}
	return m
}

// formOfKind is the form with which an entry is amended.
func Of(e population.Entry) *Form {
	switch e.(type) {
	case population.SamePerson, population.SamePersonUndone:
		return nil // they are taken back by each other
	}
	for _, f := range All() {
		if f.Kind != e.Kind() {
			continue
		}
		if s, ok := e.(population.ScopeCorrection); ok && f.Slug != scopeSlug(s.Scope) {
			continue
		}
		if c, ok := e.(population.HealthChecked); ok && f.What != 0 && f.What != c.What {
			continue
		}
		return f
	}
	return nil
}

func scopeSlug(s population.Scope) string {
	switch s {
	case population.ScopeMissed:
		return "bo-sot"
	case population.ScopeDouble:
		return "ghi-trung"
	}
	return "ngoai-pham-vi"
}

// allForms lists the forms in the order in which they are offered. The P0 slip's
// tables come first, in its order.
func All() []*Form {
	return slices.Concat(eventForms(), healthForms(), insideForms(), bookForms())
}

var (
	sexWords  = []Word{{"male", "sex.male"}, {"female", "sex.female"}}
	kindWords = []Word{{"family", "household.family"}, {"collective", "household.collective"}}
)

// columns are the fields of a person in mục I of the A0 book. What nearly every
// slip says comes first, so that the rest can be left by Ctrl+Enter.
func columns(prefix string) []Field {
	return []Field{
		{Path: prefix + "name", Type: TypeName, Label: "f.name", Must: true},
		{Path: prefix + "sex", Type: TypeWord, Words: sexWords, Label: "f.sex", Span: 3},
		{Path: prefix + "born", Type: typeDate, Label: "f.born", Help: "help.date", Span: 3},
		{Path: prefix + "relation", Type: TypeCode, List: codelist.Relation, Label: "f.relation", Must: true, Span: 3},
		{Path: prefix + "marital", Type: TypeCode, List: codelist.Marital, Label: "f.marital", Span: 3},
		{Path: prefix + "spouse", Type: TypePerson, Label: "f.spouse"},
		{Path: prefix + "ethnicity", Type: TypeCode, List: codelist.Ethnicity, Label: "f.ethnicity", Span: 3},
		{Path: prefix + "education", Type: TypeCode, List: codelist.Education, Label: "f.education", Span: 3},
		{Path: prefix + "number", Type: TypeNumber, Label: "f.number", Span: 3},
		{Path: prefix + "insurance", Type: TypeNumber, Label: "f.insurance", Span: 3},
		{Path: prefix + "residence", Type: TypeCode, List: codelist.Residence, Label: "f.residence", Span: 4},
		{Path: prefix + "mother", Type: TypePerson, Label: "f.mother", Span: 4},
		{Path: prefix + "father", Type: TypePerson, Label: "f.father", Span: 4},
	}
}

func dateField(label string) Field {
	return Field{Path: "date", Type: typeDate, Label: label, Help: "help.date", Must: true, Span: 3}
}

func noteField() Field { return Field{Path: "note", Type: typeNote, Label: "f.note", Span: 12} }

// newHead are the fields that name another head in the same step.
func newHead() []Field {
	return []Field{
		{Path: "hc.head", Type: TypeMember, Label: "f.new_head", Help: "help.new_head", Section: "s.new_head", Aside: true, Span: 12},
		{Path: "hc.relations", Type: TypeRelation, Label: "f.relations", Help: "help.relations", Aside: true, Span: 12},
	}
}

func with(lists ...[]Field) []Field {
	var out []Field
	for _, l := range lists {
		out = append(out, l...)
	}
	return out
}
