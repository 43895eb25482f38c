package listcheck

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/exchange/eventlist"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/register"
)

var slugs = map[eventlist.Kind]string{eventlist.Birth: "sinh", eventlist.Death: "chet", eventlist.Marriage: "ket-hon",
	eventlist.Divorce: "ly-hon", eventlist.Departure: "chuyen-di", eventlist.Arrival: "chuyen-den"}

// Slug returns the slug of the form that records an event of kind k, or "".
func Slug(k eventlist.Kind) string { return slugs[k] }

// A proposal is the command that records some rows.
type proposal struct {
	rows    []int
	entries []population.Entry // nil if the form is incomplete
}

// commands groups rows by command, in the order of their dates. The members of a household who clearly
// leave on the same day share one.
func (r *Review) commands(v *register.View, rows []int) (list [][]int) {
	type move struct {
		from population.ID
		day  population.Date
	}
	moves := make(map[move]int)
	rows = slices.Clone(rows)
	slices.SortStableFunc(rows, func(a, b int) int { return r.Items[a].Date.Days() - r.Items[b].Date.Days() })
	for _, i := range rows {
		it := &r.Items[i]
		if p := v.Person(it.Who); p != nil && it.Kind == eventlist.Departure && it.Clear() {
			m := move{p.Household(), it.Date}
			if at, ok := moves[m]; ok {
				list[at] = append(list[at], i)
				continue
			}
			moves[m] = len(list)
		}
		list = append(list, []int{i})
	}
	return list
}

// propose fills the form for the rows of one command, adds it to r.Forms and parses it.
func (c Clerk) propose(v *register.View, r *Review, rows []int) proposal {
	p, it := proposal{rows: rows}, &r.Items[rows[0]]
	f := forms.BySlug()[slugs[it.Kind]]
	if f == nil {
		return p
	}
	values := url.Values{}
	if it.Who != 0 {
		values.Set("nguoi", it.Who.String())
	}
	if it.Household != 0 && (it.Kind == eventlist.Birth || it.Kind == eventlist.Arrival) {
		values.Set("ho", it.Household.String())
	}
	sub, err := forms.LoadSubject(v, f, values, c.Today)
	if err != nil || sub.IsMissingFor(f) {
		return p
	}
	if f.Fill != nil {
		f.Fill(sub, values.Set)
	}
	if it.Kind == eventlist.Birth {
		father := it.Father.Name
		if known := v.Person(it.Partner); known != nil { // the list may spell his name differently
			father = known.Name
		}
		sub.FillParents(it.Date, father, values.Set)
	}
	FillForm(it.Row, f.Slug, r.Minutes.Source, values)
	switch it.Kind {
	case eventlist.Marriage, eventlist.Divorce:
		fillSpouse(it, sub, values)
	case eventlist.Departure:
		values.Del("persons")
		for _, i := range rows {
			values.Add("persons", r.Items[i].Who.String())
		}
		if len(rows) == len(sub.Members) {
			values.Set("whole", "1")
		}
	}
	for _, i := range rows {
		r.Forms[i] = Form{f.Slug, values}
	}
	if it.Group == eventlist.Missing {
		p.entries, _ = forms.Parse(f, sub, values, 0)
		communes.SetCodes(p.entries, c.Communes.Code)
	}
	return p
}

// FillForm sets the values that a row gives for a form about any person or household. It keeps
// the defaults for which the row has no value.
func FillForm(r eventlist.Row, slug string, source eventlist.Source, values url.Values) {
	set := func(name, value string) {
		if value != "" {
			values.Set(name, value)
		}
	}
	set("note", strings.TrimSuffix(eventlist.NotePrefix+": "+source.Label().Vi, ": "))
	set("date", forms.FormatDate(r.Date, "date"))
	prefix := map[string]string{"sinh": "child.", "chuyen-den": "member.", "bo-sot": "member.", "ho-den": "members[0].", "mo-ho": "members[0]."}[slug]
	if prefix != "" && values.Get(prefix+"id") == "" { // a returning resident keeps the register's values
		for path, value := range forms.ValuesOf(population.PersonRegistered{Member: population.Member{Facts: r.Person.Facts}}) {
			if name, ok := strings.CutPrefix(path, "member."); ok {
				set(prefix+name, value)
			}
		}
	}
	switch slug {
	case "sinh":
		set("child.name", cmp.Or(r.Person.Name, population.Placeholder(r.Person.Sex)))
		set("child.relation", forms.FormatCode(r.Relation))
		if r.Order > 0 {
			set("order", strconv.Itoa(r.Order))
		}
		if values.Get("child.mother") == "" {
			set("mother_name", r.Mother.Name)
		}
	case "chuyen-den", "ho-den":
		set(prefix+"relation", forms.FormatCode(r.Relation))
		set("from", r.Place)
	case "ket-hon":
		set("other_name", r.Spouse.Name)
	case "chuyen-di":
		set("to", r.Place)
	}
}

// fillSpouse sets the other spouse of a marriage or divorce.
func fillSpouse(it *eventlist.Item, sub *forms.Subject, values url.Values) {
	id, _ := population.ParseID(values.Get("b")) // the divorce form proposes the register's spouse
	assumed := sub.V.Person(id)
	switch {
	case it.Kind == eventlist.Marriage && it.Partner == 0: // FillForm has set the name
	case assumed == nil:
		values.Del("other_name")
		values.Set("b", it.Partner.String())
	case it.Partner != id && it.Spouse.Name != "" && !kin.SimilarNames(assumed.Name, it.Spouse.Name) && it.Clear():
		it.Reason = eventlist.OtherSpouse
	}
}
