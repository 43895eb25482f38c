package population

import "slices"

// A fieldRow describes one Field.
type fieldRow struct {
	key  string
	list CodeList
	get  func(*Member) any
	has  func(*Member) bool
	set  func(*Member, any)
}

func rowOf[T comparable](key string, list CodeList, at func(*Member) *T) fieldRow {
	var zero T
	return fieldRow{key, list,
		func(m *Member) any { return *at(m) },
		func(m *Member) bool { return *at(m) != zero },
		func(m *Member, value any) { *at(m), _ = value.(T) }}
}

// fieldTable is the only list of a person's fields, apart from the encoders, whose order is frozen.
// See docs/extending.md before adding a row.
var fieldTable = [...]fieldRow{
	FieldName:      rowOf("name", "", func(m *Member) *string { return &m.Name }),
	FieldSex:       rowOf("sex", "", func(m *Member) *Sex { return &m.Sex }),
	FieldBorn:      rowOf("born", "", func(m *Member) *Date { return &m.Born }),
	FieldEthnicity: rowOf("ethnicity", "ethnicity", func(m *Member) *Code { return &m.Ethnicity }),
	FieldNumber:    rowOf("number", "", func(m *Member) *string { return &m.Number }),
	FieldInsurance: rowOf("insurance", "", func(m *Member) *string { return &m.Insurance }),
	FieldEducation: rowOf("education", "education", func(m *Member) *Code { return &m.Education }),
	FieldMarital:   rowOf("marital", "marital", func(m *Member) *Code { return &m.Marital }),
	FieldResidence: rowOf("residence", "residence", func(m *Member) *Code { return &m.Residence }),
	FieldMother:    rowOf("mother", "", func(m *Member) *ID { return &m.Mother }),
	FieldFather:    rowOf("father", "", func(m *Member) *ID { return &m.Father }),
	FieldSpouse:    rowOf("spouse", "", func(m *Member) *ID { return &m.Spouse }),
	FieldRelation:  rowOf("relation", "relation", func(m *Member) *Code { return &m.Relation }),
}

// fieldWords holds the key of each field at the field's number.
var allFields, fieldWords = func() (fields []Field, words []string) {
	for f, row := range fieldTable {
		fields, words = append(fields, Field(f)), append(words, row.key)
	}
	return fields[1:], words
}()

// PersonFields returns every Field in ascending order.
func PersonFields() []Field { return slices.Clone(allFields) }

// FieldByKey returns the field with the given key, or 0 if there is none.
func FieldByKey(key string) Field { return Field(max(slices.Index(fieldWords, key), 0)) }

// Key returns the name of f in JSON, forms and findings, or "" if f is unknown.
func (f Field) Key() string { return wordAt(fieldWords, uint8(f)) }

// Path returns the JSON path of f in an InformationChanged.
func (f Field) Path() string {
	if f == FieldRelation {
		return f.Key()
	}
	return "to." + f.Key()
}

// List returns the code list of f, or "" if f is not coded.
func (f Field) List() CodeList { return fieldTable[f].list }

// IsKin reports whether f holds the id of a relative.
func (f Field) IsKin() bool { return f == FieldMother || f == FieldFather || f == FieldSpouse }

// IsIdentifier reports whether f holds a number that identifies the person. Lists mask such numbers.
func (f Field) IsIdentifier() bool { return f == FieldNumber || f == FieldInsurance }

// Get returns the value of field f: a string, Sex, Date, Code or ID. It returns nil if f is unknown.
func (m *Member) Get(f Field) any {
	if f.Key() == "" {
		return nil
	}
	return fieldTable[f].get(m)
}

// Has reports whether field f has a value.
func (m *Member) Has(f Field) bool { return f.Key() != "" && fieldTable[f].has(m) }

// Set sets field f to value, which must have the type that Get returns. A nil value clears the field.
// Set ignores an unknown f.
func (m *Member) Set(f Field, value any) {
	if f.Key() != "" {
		fieldTable[f].set(m, value)
	}
}

// AsMember returns a copy of the person's id and fields.
func (p *Person) AsMember() *Member { return &Member{ID: p.ID, Relation: p.Relation, Facts: p.Facts} }

// AsMember returns a copy of the person's id and of the values that e sets.
func (e InformationChanged) AsMember() *Member {
	return &Member{ID: e.Person, Relation: e.Relation, Facts: e.To}
}

// copyFields sets the given fields of facts and relation to their values in from.
func copyFields(facts Facts, relation Code, from *Member, fields []Field) (Facts, Code) {
	to := &Member{Relation: relation, Facts: facts}
	for _, f := range fields {
		to.Set(f, from.Get(f))
	}
	return to.Facts, to.Relation
}
