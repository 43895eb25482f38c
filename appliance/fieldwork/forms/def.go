package forms

import (
	"slices"
	"sync"

	"tramxa/appliance/codelist"
	"tramxa/appliance/population"
)

// Type determines how a field is displayed and parsed.
type Type string

const (
	TypeText     Type = "text"
	TypeName     Type = "name"
	typeNote     Type = "note"   // several lines
	TypeDigits   Type = "digits" // a whole number
	TypeNumber   Type = "number" // personal or insurance number
	typeSheet    Type = "sheet"  // household number (hộ số)
	typeDate     Type = "date"   // may be partial
	TypeCode     Type = "code"   // a code from Field.List
	TypeWord     Type = "word"   // one of Field.Words
	TypeFlag     Type = "flag"
	TypePerson   Type = "person"    // a member of the household, or another by id
	TypeMember   Type = "member"    // a member of the household only
	TypeHome     Type = "household" // another household
	TypeArea     Type = "area"
	TypeUser     Type = "user"
	TypePeople   Type = "people"    // a selection of members
	TypePlaced   Type = "placed"    // a selection of members, with their new relations
	TypeRelation Type = "relations" // relations of all members to a new head
	TypeRows     Type = "rows"      // several persons, one per row
	TypeResults  Type = "results"   // a test result per disease
)

// Option is one choice of a select field (TypeWord): its value and the locale key of its label.
type Option struct{ Value, Label string }

// Field is one field of a form. Path is the field's JSON path in the entry, so one definition
// serves to parse the field, fill it, and show a rule's findings next to it.
type Field struct {
	Path    string
	Type    Type
	Label   string // locale key
	Help    string // locale key, or ""
	Section string // locale key of a preceding heading, or ""
	List    codelist.List
	Words   []Option
	Codes   []population.Code // the diseases of a TypeResults field
	Must    bool
	Span    int  // width in twelfths of a wide screen; 0 means 6
	Aside   bool // not part of the entry; read by Form.Assemble
}

// SubjectKind is the kind of subject that a form is opened for: a household, a person or nothing.
type SubjectKind string

const (
	AboutNothing   SubjectKind = ""
	AboutHousehold SubjectKind = "ho"
	AboutPerson    SubjectKind = "nguoi"
)

// Form defines a data entry form: the kind of entry it records, its subject and its fields.
type Form struct {
	Slug    string
	Kind    population.Kind
	About   SubjectKind
	Subject string          // JSON path of the subject's ID
	Label   string          // locale key
	Group   string          // locale key of its heading in the list of forms; "" if unlisted
	What    population.Code // kind of health check; 0 if the user selects it
	Fields  []Field
	// Assemble, if not nil, adjusts the parsed entry or adds further entries.
	Assemble func(rd *Parser)
	// Fill, if not nil, sets the default values of an empty form.
	Fill func(sub *Subject, set func(path, value string))

	who audience // of a health form
}

// BySlug returns all forms, keyed by the last element of their URL path. The caller must not modify them.
func BySlug() map[string]*Form { return bySlug() }

var sharedForms = sync.OnceValue(All)

var bySlug = sync.OnceValue(func() map[string]*Form {
	m := make(map[string]*Form)
	for _, f := range sharedForms() {
		m[f.Slug] = f
	}
	return m
})

// ForEntry returns the form for amending e, or nil if there is none. The caller must not modify it.
func ForEntry(e population.Entry) *Form {
	switch e.(type) {
	case population.SamePerson, population.SamePersonUndone:
		return nil // each is reverted by the other
	}
	for _, f := range sharedForms() {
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

func scopeSlug(s population.ScopeErrorKind) string {
	switch s {
	case population.ScopeMissed:
		return "bo-sot"
	case population.ScopeDuplicate:
		return "ghi-trung"
	}
	return "ngoai-pham-vi"
}

// All returns all forms in display order, starting with the tables of the P0 slip.
func All() []*Form {
	return slices.Concat(eventForms(), healthForms(), insideForms(), bookForms())
}

var (
	sexWords  = []Option{{"male", "sex.male"}, {"female", "sex.female"}}
	kindWords = []Option{{"family", "household.family"}, {"collective", "household.collective"}}
)

// columns returns the fields of a person in mục I of the A0 book. The most common fields come
// first, so that the user can skip the rest with Ctrl+Enter.
func columns(prefix string) []Field {
	column := func(f population.Field, input Field) Field {
		input.Path, input.Label, input.List = prefix+f.Key(), "f."+f.Key(), f.List()
		return input
	}
	return []Field{
		column(population.FieldName, Field{Type: TypeName, Must: true}),
		column(population.FieldSex, Field{Type: TypeWord, Words: sexWords, Span: 3}),
		column(population.FieldBorn, Field{Type: typeDate, Help: "help.date", Span: 3}),
		column(population.FieldRelation, Field{Type: TypeCode, Must: true, Span: 3}),
		column(population.FieldMarital, Field{Type: TypeCode, Span: 3}),
		column(population.FieldSpouse, Field{Type: TypePerson}),
		column(population.FieldEthnicity, Field{Type: TypeCode, Span: 3}),
		column(population.FieldEducation, Field{Type: TypeCode, Span: 3}),
		column(population.FieldNumber, Field{Type: TypeNumber, Span: 3}),
		column(population.FieldInsurance, Field{Type: TypeNumber, Span: 3}),
		column(population.FieldResidence, Field{Type: TypeCode, Span: 4}),
		column(population.FieldMother, Field{Type: TypePerson, Span: 4}),
		column(population.FieldFather, Field{Type: TypePerson, Span: 4}),
	}
}

func dateField(label string) Field {
	return Field{Path: "date", Type: typeDate, Label: label, Help: "help.date", Must: true, Span: 3}
}

func noteField() Field { return Field{Path: "note", Type: typeNote, Label: "f.note", Span: 12} }

// newHead returns the fields that appoint a new head of household in the same command.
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
