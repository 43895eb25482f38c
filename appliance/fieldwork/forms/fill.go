package forms

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"tramxa/appliance/population"
)

// ValuesOf converts an entry to form values keyed by JSON path, with dates in Vietnamese format.
func ValuesOf(e population.Entry) map[string]string {
	out := make(map[string]string)
	b, err := population.MarshalEntry(e)
	if err != nil {
		return out
	}
	var tree map[string]any
	dec := json.NewDecoder(strings.NewReader(string(b)))
	dec.UseNumber()
	if dec.Decode(&tree) != nil {
		return out
	}
	flattenInto(out, "", tree)
	return out
}

func flattenInto(out map[string]string, path string, v any) {
	switch v := v.(type) {
	case map[string]any:
		for k, sub := range v {
			if path != "" {
				k = path + "." + k
			}
			flattenInto(out, k, sub)
		}
	case []any:
		for i, sub := range v {
			flattenInto(out, fmt.Sprintf("%s[%d]", path, i), sub)
		}
	case json.Number:
		if v.String() != "0" {
			out[path] = v.String()
		}
	case bool:
		if v {
			out[path] = "1"
		}
	case string:
		if strings.HasSuffix(path, "date") || strings.HasSuffix(path, "born") || path == "due" {
			if d, err := population.ParseDate(v); err == nil {
				v = FormatDate(d, path)
			}
		}
		if v != "" {
			out[path] = v
		}
	}
}

// AmendmentValues returns the values with which form f shows e for amendment.
func AmendmentValues(f *Form, e population.Entry, sub *Subject) url.Values {
	values := url.Values{}
	if c, ok := e.(population.InformationChanged); ok {
		// Unchanged fields show their previous values.
		if was, err := sub.V.PersonAsOf(c.Person, population.Date{}, sub.Base); err == nil && was != nil {
			for path, v := range ValuesOf(everyField(was)) {
				values.Set(path, v)
			}
		}
		for _, field := range c.Changed {
			values.Del(field.Path())
		}
	}
	for path, v := range ValuesOf(e) {
		values.Set(path, v)
	}
	for _, fd := range f.Fields {
		switch fd.Type {
		case TypePeople:
			if d, ok := e.(population.Departure); ok {
				for _, id := range d.Persons {
					values.Add(fd.Path, id.String())
				}
			}
		case TypePlaced, TypeRelation:
			fillPlaced(values, fd, placedIn(e))
		case TypeRows:
			if h, ok := e.(population.HouseholdOpened); ok {
				values.Set("_rows", strconv.Itoa(max(1, len(h.Members))))
			}
		case TypeResults:
			fillResults(values, fd, e)
		}
	}
	return values
}

func placedIn(e population.Entry) []population.MemberRelation {
	switch e := e.(type) {
	case population.MoveInside:
		return e.Persons
	case population.HouseholdSplit:
		return e.Persons
	case population.HouseholdJoined:
		return e.Persons
	case population.HeadChanged:
		return e.Relations
	}
	return nil
}

func fillPlaced(values url.Values, fd Field, list []population.MemberRelation) {
	for i, p := range list {
		id := p.Person.String()
		name := fd.Path
		if fd.Type == TypeRelation {
			name += ".of"
		}
		values.Add(name, id)
		values.Set(fd.Path+".rel."+id, FormatCode(p.Relation))
		if i == 0 && fd.Type == TypePlaced && p.Relation == population.RelHead {
			values.Set("newhead", id)
		}
	}
}

// SubjectOf returns the form values that identify the subject of e, for LoadSubject.
func SubjectOf(e population.Entry) url.Values {
	v := url.Values{}
	f := ForEntry(e)
	for _, n := range population.RefFields(e) {
		if f != nil && f.About != AboutNothing && n.Path == f.Subject && n.ID != 0 {
			v.Set(string(f.About), n.ID.String())
		}
	}
	return v
}
