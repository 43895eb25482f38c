package bookpages

import (
	"cmp"
	"net/http"
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/codelist"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

type personBody struct {
	localui.PersonLine
	Facts     []pagekit.LabeledValue
	Kin       []kinLine
	Life      []pagekit.EntryLine
	House     *localui.HouseholdLine
	Same      *localui.Link
	Died      string
	AreaHref  string
	Menu      *pagekit.EventMenu // nil unless the user can record events of a resident
	Others    []localui.Link     // the forms that Menu lacks
	Button    *localui.Link      // the form beside Menu
	Questions []pagekit.Todo
	CanWrite  bool
	Health    bool // the user may open part II
}

type kinLine struct {
	What string
	localui.PersonLine
	Inferred bool
}

func (s *Pages) person(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	id, err := population.ParseID(r.PathValue("id"))
	if err != nil {
		return localui.ErrNotFound
	}
	return s.View(r.Context(), func(book *register.View) error {
		p := book.Person(id)
		if p == nil || !p.Exists() {
			return localui.ErrNotFound
		}
		if err := s.LogAccess(r.Context(), v, access.KindPerson, id); err != nil {
			return err
		}
		body, err := s.personData(book, v, p)
		if err != nil {
			return err
		}
		s.addForms(v, book, p, &body)
		body.Questions = s.personQuestions(v, book, p)
		return s.Show(w, v, http.StatusOK, "person", v.Text("person.title"), body)
	})
}

func (s *Pages) personData(book *register.View, v *localui.Visit, p *population.Person) (personBody, error) {
	today := s.Status().Today
	b := personBody{PersonLine: v.PersonLineWithHousehold(book, p, today), CanWrite: pagekit.MayWrite(v.User)}
	add := func(key, value string) {
		value = cmp.Or(value, "–")
		b.Facts = append(b.Facts, pagekit.LabeledValue{Label: v.Text(key), Value: value})
	}
	add("f.born", p.Born.Vi())
	for _, f := range population.PersonFields() {
		switch {
		case f == population.FieldName, f == population.FieldBorn, f == population.FieldRelation, f.IsKin(): // shown apart
		case f == population.FieldResidence:
			add("f."+f.Key(), v.Code("residence", book.ResidenceOf(p)))
		case f.IsIdentifier():
			add("f."+f.Key(), codelist.FieldText(p.AsMember(), f, v.Lang))
		default:
			add("f."+f.Key(), pagekit.FieldText(v.Localizer, book, p.AsMember(), f))
		}
	}
	add("f.relation", b.Relation)
	if p.Dead {
		b.Died = v.Date(p.Died)
	}
	if p.Same != 0 {
		if other := book.Person(p.Same); other != nil {
			b.Same = &localui.Link{Href: "/nguoi/" + p.Same.String(), Label: other.Name}
		}
	}
	if n := len(p.Stays); n > 0 {
		if h := book.Household(p.Stays[n-1].Household); h != nil {
			l := v.HouseholdLine(book, h)
			b.House, b.AreaHref = &l, areaURL(h.Area)
		}
	}
	kin := func(key string, id population.ID, inferred bool) {
		if o := book.Person(id); id != 0 && o != nil {
			b.Kin = append(b.Kin, kinLine{v.Text(key), v.PersonLineWithHousehold(book, o, today), inferred})
		} else if book.Hides(id) {
			add(key, v.Text("entry.elsewhere"))
		}
	}
	with := book.WithKin(p)
	kin("f.mother", timeline.CanonicalID(book.Whole(), with.Mother), p.Mother == 0)
	kin("f.father", p.Father, false)
	kin("f.spouse", timeline.NewReader(book.Whole()).Spouse(p, timeline.Always), p.Spouse == 0)
	for _, child := range timeline.Children(book.Whole(), p.ID) {
		kin("person.child", child.ID, child.Mother == 0)
	}
	b.Health = s.showsHealth(v)
	var err error
	b.Life, err = personHistory(v.Localizer, book, p.ID)
	return b, err
}

func changeURL(p *population.Person) string { return "/ghi/doi-thong-tin?nguoi=" + p.ID.String() }

// addForms adds the forms that the user can open for p.
func (s *Pages) addForms(v *localui.Visit, book *register.View, p *population.Person, b *personBody) {
	switch menu := s.EventMenus(v, book)(p); {
	case b.CanWrite && p.Same != 0:
		b.Button = &localui.Link{Href: "/ghi/bo-noi?nguoi=" + b.ID, Label: v.Text("form.same_undone")}
	case menu == nil:
	case !p.Active():
		b.Button = &menu.Events[0] // the return
	default:
		// The book may be wrong about the person, so the unusual forms stay within reach.
		b.Others = slices.DeleteFunc(s.formLinks(v, forms.AboutPerson, b.ID), func(l localui.Link) bool { return slices.Contains(menu.Events, l) })
		b.Button = &localui.Link{Href: changeURL(p), Label: v.Text("form.information")}
		menu.Events = slices.DeleteFunc(menu.Events, func(l localui.Link) bool { return l.Href == b.Button.Href })
		b.Menu = menu
	}
}

// personHistory returns the entries about a person and the duplicates merged into that person,
// newest first.
func personHistory(w localui.Localizer, book *register.View, id population.ID) ([]pagekit.EntryLine, error) {
	out, err := pagekit.History(w, book, population.Ref{Type: population.TypePerson, ID: id}, id)
	if err != nil {
		return nil, err
	}
	for _, l := range book.LiveEntries(population.Ref{Type: population.TypePerson, ID: id}) {
		e, ok := l.Entry.(population.SamePerson)
		if !ok || e.Canonical != id {
			continue
		}
		if p := book.Person(e.Other); p == nil || p.Same != id {
			continue
		}
		more, err := pagekit.History(w, book, population.Ref{Type: population.TypePerson, ID: e.Other}, e.Other)
		if err != nil {
			return nil, err
		}
		for _, m := range more {
			if !slices.ContainsFunc(out, func(o pagekit.EntryLine) bool { return o.Seq == m.Seq }) {
				out = append(out, m)
			}
		}
	}
	smallsort.StableFunc(out, func(a, b pagekit.EntryLine) int { return cmp.Compare(b.Seq, a.Seq) })
	return out, nil
}

// formLinks returns links to the forms about a person or household, except the health forms, which
// part II lists, and those with the given slugs.
func (s *Pages) formLinks(v *localui.Visit, about forms.SubjectKind, id string, except ...string) (links []localui.Link) {
	for _, f := range s.OfferedForms(v) {
		if f.About == about && f.Kind.Group() != population.Health && !slices.Contains(except, f.Slug) {
			links = append(links, localui.Link{Href: "/ghi/" + f.Slug + "?" + string(about) + "=" + id, Label: v.Text(f.Label)})
		}
	}
	return links
}
