package forms

import (
	"maps"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/population"
)

// subjectFields holds the field with which a correction names another subject. A household keeps its hidden
// input "ho", because the number of a closed household does not identify it.
var subjectFields = map[SubjectKind]Field{
	AboutPerson:    {Path: "nguoi", Type: TypePerson, Label: "f.right_person", Help: "help.right_person", Aside: true, Span: 12},
	AboutHousehold: {Path: "ho~", Type: TypeHome, Label: "f.right_household", Help: "help.right_household", Aside: true, Span: 12},
}

// ForCorrection returns f with a field that gives the entry to another person or household.
func (f *Form) ForCorrection() *Form {
	c := *f
	switch field := []Field{subjectFields[f.About]}; f.About {
	case AboutPerson:
		c.Fields = with(field, f.Fields)
	case AboutHousehold:
		c.Fields = with(f.Fields, field)
	}
	return &c
}

// ResolveSubject makes the values of a correction name its subject by ID, as LoadSubject requires. was is the
// entry's present subject. Text that identifies nobody stays in values, where Parse reports it.
func ResolveSubject(f *Form, was *Subject, values url.Values) {
	if f.About == AboutNothing || was.IsMissingFor(f) {
		return
	}
	fd := subjectFields[f.About]
	value, _ := (&Parser{form: f, sub: was, values: values}).value(fd, fd.Path)
	id, found := value.(string)
	name := string(f.About)
	if found && f.About == AboutHousehold && id != values.Get(name) { // the selected members are of the other household
		maps.DeleteFunc(values, func(k string, _ []string) bool { return k == "whole" || strings.HasPrefix(k, "persons") })
	}
	if found {
		values.Set(name, id)
		values.Del(name + "~")
	}
	if f.About == AboutPerson {
		values.Del("ho") // it follows from the person
		if !found {
			values.Set(name, was.Person.ID.String())
		}
	}
}

// FollowPartner completes a correction of old that names another divorcee or mother. If the user has left the
// spouse or father as he was, he becomes the right person's partner, or nobody. sub is the subject of old, and
// corrected that of the correction.
func FollowPartner(f *Form, old population.Entry, sub, corrected *Subject, values url.Values) {
	follow := func(personPath, partnerPath string, person, partner population.ID) {
		value, _ := (&Parser{form: f, sub: corrected, values: values}).value(Field{Path: personPath, Type: TypePerson}, personPath)
		id, _ := value.(string)
		right, err := population.ParseID(id)
		if err != nil || right == person || partner == 0 || values.Get(partnerPath) != partner.String() || values.Get(partnerPath+"~") != "" {
			return
		}
		values.Set(partnerPath, "")
		other := *sub
		other.Members = nil                               // they are the wrong person's household
		for _, other.Base = range []uint64{sub.Base, 0} { // the couple may have been entered after the mistake
			if p := other.partner(right); p != nil {
				values.Set(partnerPath, p.ID.String())
				return
			}
		}
	}
	switch e := old.(type) {
	case population.Divorce:
		follow("nguoi", "b", e.A, e.B)
	case population.Birth:
		if p := sub.partner(e.Child.Mother); p != nil && p.ID == e.Child.Father {
			follow("child.mother", "child.father", e.Child.Mother, e.Child.Father)
		}
	}
}

// checkSubject reports a correction's subject that ResolveSubject could not identify.
func (rd *Parser) checkSubject() {
	if fd, ok := subjectFields[rd.form.About]; ok && rd.target != 0 {
		rd.value(fd, fd.Path)
	}
}

// HasConsequences reports whether f may record further entries that depend on whom it is about, such as a
// widowhood or a new head of household. Giving such an entry to other persons needs ParseReplacement.
func (f *Form) HasConsequences() bool {
	return f.Kind != population.KindHouseholdSplit && // a replacement would not keep the new household's ID
		slices.ContainsFunc(f.Fields, func(fd Field) bool { return fd.Path == "hc.head" })
}

// ParseReplacement is like Parse for a correction that gives an act to the persons in subjects. It returns
// the annulment of the act, followed by the entries that a new form would record. sub must be read from the
// register without the act. ParseReplacement adds the proposed head of household to values.
func ParseReplacement(f *Form, sub *Subject, values url.Values, subjects []population.ID, annulment population.Annulment) ([]population.Entry, *Parser) {
	switch {
	case sub.Household == nil || !slices.Contains(subjects, sub.Household.Head):
		values.Del("hc.head")
	case f.Kind == population.KindDeath && !values.Has("hc.head"):
		fillDeath(sub, values.Set)
	}
	entries, rd := Parse(f, sub, values, 0)
	if entries == nil {
		return nil, rd
	}
	rd.names = slices.Insert(rd.names, 0, nil)
	return slices.Insert(entries, 0, population.Entry(annulment)), rd
}
