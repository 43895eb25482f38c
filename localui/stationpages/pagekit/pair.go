package pagekit

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// A PairRow compares one value of two records that may be one person.
type PairRow struct {
	Label   string
	A, B    string
	HrefA   string
	HrefB   string
	Differs bool
}

// SideBySide returns the rows that compare two persons. Numbers are masked, as in every list. If b has no
// ID, it is a row of a file, and the households are left out.
func SideBySide(w localui.Localizer, book *register.View, a, b *population.Person) []PairRow {
	var rows []PairRow
	add := func(key, x, y, hrefA, hrefB string) {
		if x != "" || y != "" {
			rows = append(rows, PairRow{Label: w.Text(key), A: x, B: y, HrefA: hrefA, HrefB: hrefB, Differs: x != y && x != "" && y != ""})
		}
	}
	both := func(key string, of func(p *population.Person) string) { add(key, of(a), of(b), "", "") }
	add("f.name", a.Name, b.Name, "/nguoi/"+a.ID.String(), "/nguoi/"+b.ID.String())
	both("f.born", func(p *population.Person) string { return w.Date(p.Born) })
	for _, f := range population.PersonFields() {
		if f == population.FieldSex || f.IsIdentifier() || f.IsKin() {
			both("f."+f.Key(), func(p *population.Person) string { return FieldText(w, book, p.AsMember(), f) })
		}
	}
	home := func(p *population.Person) (name, href string) {
		if h := book.Household(p.LastStay().Household); h != nil {
			return localui.HouseholdLabel(book, h), "/ho/" + h.ID.String()
		}
		return "", ""
	}
	nameA, hrefA := home(a)
	nameB, hrefB := home(b)
	if b.ID != 0 {
		add("f.household_number", nameA, nameB, hrefA, hrefB)
	} else if len(rows) > 0 {
		rows[0].HrefB = ""
	}
	both("f.relation", func(p *population.Person) string { return w.Code("relation", p.Relation) })
	return rows
}

// ProposalText returns the sentence for a reason of match.Ties.Compare.
func ProposalText(w localui.Localizer, why string) string {
	return w.Text(map[string]string{"head": "join.why_head", "spouse": "join.why_spouse", "children": "join.why_children",
		"parents": "join.why_parents", "newer": "join.why_newer"}[why])
}
