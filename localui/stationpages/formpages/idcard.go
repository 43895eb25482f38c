package formpages

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
)

var errCard = errors.New("unreadable identity card text")

// cardStart finds the start of the text in an identity card's QR code. static/idcard.js has the same pattern.
var cardStart = regexp.MustCompile(`\d{12}\|`)

// cardDate is a date on the card: ddmmyyyy, with slashes from some scanners.
var cardDate = regexp.MustCompile(`^(\d\d)/?(\d\d)/?(\d{4})$`)

// parseCard returns the form values name, sex, born and number of a card's text:
//
//	number|former CMND number|name|ddmmyyyy|sex|address|date of issue
//
// Cards issued since July 2024 have further fields, which are ignored. The CMND field may be
// empty or absent. The format follows public descriptions; no real card was tried.
func parseCard(text string) (values map[string]string, ok bool) {
	fields := strings.Split(text, "|")
	for i := range fields {
		fields[i] = strings.TrimSpace(fields[i])
	}
	number, fields := fields[0], fields[1:]
	if len(fields) > 0 && strings.Trim(fields[0], "0123456789") == "" {
		fields = fields[1:]
	}
	facts, ok := population.DecodePersonalNumber(number)
	if !ok || len(fields) < 3 {
		return nil, false
	}
	name, err := population.CleanName(fields[0])
	date := cardDate.FindStringSubmatch(fields[1])
	if err != nil || name == "" || date == nil {
		return nil, false
	}
	born := strings.TrimPrefix(strings.TrimPrefix(strings.Join(date[1:], "/"), "00/"), "00/")
	if _, err := population.ParseViDate(born); err != nil {
		return nil, false
	}
	// A scanner may drop the diacritics of "Nữ"; the number also encodes the sex.
	sex := "female"
	if word := strings.ToLower(fields[2]); word == "nam" || word != "nữ" && facts.Sex == population.Male {
		sex = "male"
	}
	return map[string]string{"name": name, "sex": sex, "born": born, "number": number}, true
}

// cardPrefix returns the name prefix of the form fields that a scanned identity card fills: "members["
// for a form with a row per person, and "" if the form adds no person.
func cardPrefix(f *forms.Form) string {
	for _, field := range f.Fields {
		switch {
		case field.Type == forms.TypeRows:
			return field.Path + "["
		case field.Path == "member.name", field.Path == "child.name":
			return strings.TrimSuffix(field.Path, "name")
		}
	}
	return ""
}

// fillFromCards replaces scanned identity card texts in a posted form with the card's values. A scanner
// types into whichever field has the focus, so all fields are searched. It reports whether it found
// such a text, and whether it could parse all of them.
func fillFromCards(f *forms.Form, values url.Values) (scanned, ok bool) {
	prefix := cardPrefix(f)
	if prefix == "" {
		return false, true
	}
	ok = true
	for _, field := range slices.Sorted(maps.Keys(values)) {
		text := values.Get(field)
		at := cardStart.FindStringIndex(text)
		if at == nil || field == "note" || field == forms.SlipField || strings.HasSuffix(field, "~") {
			continue
		}
		scanned = true
		values.Set(field, text[:at[0]])
		card, read := parseCard(text[at[0]:])
		person := cardTarget(prefix, field, values)
		if !read || person == "" {
			ok = false
			continue
		}
		for name, value := range card {
			values.Set(person+name, value)
		}
	}
	return scanned, ok
}

// cardTarget returns the name prefix of the fields that a scanned identity card fills. In a form with
// rows, it picks the row that was scanned into, or else the first without a name. It returns "" if the
// form is full.
func cardTarget(prefix, field string, values url.Values) string {
	if !strings.HasSuffix(prefix, "[") {
		return prefix
	}
	if strings.HasPrefix(field, prefix) && strings.HasSuffix(field, "].name") {
		return strings.TrimSuffix(field, "name")
	}
	for i := range forms.MaxRows {
		if row := fmt.Sprintf("%s%d].", prefix, i); strings.TrimSpace(values.Get(row+"name")) == "" {
			values.Set("_rows", fmt.Sprint(max(i+1, forms.RowsShown(values))))
			return row
		}
	}
	return ""
}
