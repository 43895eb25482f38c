package slipentry

import (
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
)

// MemberLabel formats a member with the line number on the household's sheet, as in "2 · Trần Thị
// Bình · 1984". Resolve accepts this form.
func (b Book) MemberLabel(home, id population.ID) string { return b.onLine(b.lines(home), id) }

// MemberLabels returns the MemberLabel of each current member of a household, ordered by line number.
func (b Book) MemberLabels(home population.ID) (list []string) {
	lines := b.lines(home)
	for _, id := range lines {
		if p := b.V.Person(id); p != nil && p.Household() == home {
			list = append(list, b.onLine(lines, id))
		}
	}
	return list
}

func (b Book) onLine(lines []population.ID, id population.ID) string {
	p := b.V.Person(id)
	if p == nil {
		return id.String()
	}
	name := p.Name
	if p.Born.Year != 0 {
		name += " · " + strconv.Itoa(int(p.Born.Year))
	}
	if i := slices.Index(lines, id); i >= 0 {
		return strconv.Itoa(i+1) + " · " + name
	}
	return id.String()
}

// Display returns a row's values for display, with persons given by name and "*" for a whole household.
func (b Book) Display(r slip.Row) map[string]string {
	out := b.Editable(r)
	t, _ := TableByNumber(r.Table)
	for _, c := range t.Columns {
		if c.Kind != Person && c.Kind != Persons && c.Name != colValue {
			continue
		}
		var names []string
		for _, raw := range strings.Fields(strings.Join(r.Values[c.Name], " ")) {
			if id, err := population.ParseID(raw); err == nil && b.V.Person(id) != nil {
				names = append(names, b.V.Person(id).Name)
			}
		}
		if len(names) > 0 {
			out[c.Name] = strings.Join(names, ", ")
		}
	}
	return out
}

// Editable returns a row's values as a user would type them, for editing.
func (b Book) Editable(r slip.Row) map[string]string {
	out := make(map[string]string)
	t, _ := TableByNumber(r.Table)
	home, _ := population.ParseID(strings.Join(r.Values[ColHome], "")) // if it is not an ID, it stays as typed
	for _, c := range t.Columns {
		raw := strings.Join(r.Values[c.Name], " ")
		id, err := population.ParseID(raw)
		switch {
		case c.Kind == Home && err == nil && b.V.Household(id) != nil:
			raw = b.V.Household(id).Number.String()
		case c.Kind == Person && err == nil:
			raw = b.MemberLabel(home, id)
		case c.Name == colValue && err == nil && b.V.Person(id) != nil && b.V.Person(id).Active():
			h := b.V.Household(b.V.Person(id).Household())
			if a := b.V.Area(h.Area); a != nil {
				raw = strconv.Itoa(int(a.Number)) + "-" + h.Number.String() + "/" + b.MemberLabel(h.ID, id)
			}
		case c.Kind == Persons && raw != All:
			var list []string
			for _, one := range strings.Fields(raw) {
				if id, err := population.ParseID(one); err == nil {
					one, _, _ = strings.Cut(b.MemberLabel(home, id), " ")
				}
				list = append(list, one)
			}
			raw = strings.Join(list, " ")
		}
		out[c.Name] = raw
	}
	return out
}

// ApplyEdit returns typed, an edit of the saved row old, keeping what the user did not change. An
// unchanged household number keeps its household even if the number has since been reassigned, and an
// unchanged spouse name keeps what the officer or the phone has said about it.
func (b Book) ApplyEdit(old, typed slip.Row) slip.Row {
	typed.Values = maps.Clone(typed.Values)
	shown := b.Editable(old)
	same := func(name string) bool { return slices.Equal(typed.Values[name], []string{shown[name]}) }
	if same(ColHome) {
		typed.Values[ColHome] = old.Values[ColHome]
		if who, ok := old.Values[colFounder]; ok {
			typed.Values[colFounder] = who
		}
	}
	if same(colValue) {
		typed.Values[colValue] = old.Values[colValue]
		for _, column := range []string{ColSpouse, colSpouseElsewhere} {
			if answer, ok := old.Values[column]; ok {
				typed.Values[column] = answer
			}
		}
	}
	return typed
}

// ProposeDefaults returns a row's household and default values for its other columns, such as the
// person, the mother and the birth order.
func (b Book) ProposeDefaults(k slip.Key, typed slip.Row) (home *population.Household, out map[string]string) {
	out = make(map[string]string)
	t, ok := TableByNumber(typed.Table)
	if !ok || t.IsReport() {
		return nil, out
	}
	r := &row{Book: b, key: k, typed: b.Resolve(k, typed).Values, values: url.Values{}, out: &ParsedRow{table: t, form: forms.BySlug()[t.Form]}}
	r.about()
	if home = r.out.Household; home == nil {
		return nil, out
	}
	if _, about := t.Column(ColPerson); about && t.Form != "sinh" && r.get(ColPerson) == "" {
		who, name := r.likely(home)
		out[ColPerson] = name
		if who != 0 {
			r.values.Set("nguoi", who.String())
			out[ColPerson] = b.MemberLabel(home.ID, who)
		}
	}
	values := make(map[string]string)
	sub, err := forms.LoadSubject(b.V, r.out.form, r.values, b.Today)
	if err == nil && r.out.form.Fill != nil && t.Form != information && t.Form != pregnant {
		sub.Newborns = b.newborns(sub.Person)
		r.out.form.Fill(sub, func(path, value string) { values[path] = value })
	}
	for _, c := range t.Columns {
		value := values[c.Name]
		switch {
		case c.Name == ColPerson && t.Form == "sinh":
			value = values["child.mother"]
		case c.Name == colWho && len(b.V.Members(home.ID)) == 1:
			value, _, _ = strings.Cut(b.MemberLabel(home.ID, b.V.Members(home.ID)[0]), " ")
		case c.Kind == Day: // must be copied from the paper form
			value = ""
		}
		if id, err := population.ParseID(value); err == nil {
			value = b.MemberLabel(home.ID, id)
		}
		if value != "" {
			out[c.Name] = value
		}
	}
	return home, out
}

// likely returns the only household member to whom the row can apply, by ID or, for a child born on the
// same slip, by name.
func (r *row) likely(home *population.Household) (who population.ID, name string) {
	members, form := r.V.Members(home.ID), r.out.form
	if r.out.table.Health() {
		members = slices.DeleteFunc(slices.Clone(members), func(id population.ID) bool {
			p := r.V.Person(id)
			return p == nil || !form.AppliesTo(p, r.Today)
		})
	}
	var born []string
	if r.out.table.Form == newborns {
		born = slices.DeleteFunc(r.born(home.ID.String()), func(name string) bool {
			return slices.ContainsFunc(members, func(id population.ID) bool { return r.V.Person(id).Name == name })
		})
	}
	switch {
	case len(members) == 1 && len(born) == 0:
		return members[0], ""
	case len(members) == 0 && len(born) == 1:
		return 0, born[0]
	}
	return 0, ""
}
