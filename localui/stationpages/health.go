package stationpages

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/localui"
)

func (s *station) healthRoutes() {
	s.Handle("GET /ho/{id}/suc-khoe", rolesHealth, s.householdHealth)
	s.Handle("GET /nguoi/{id}/suc-khoe", rolesHealth, s.personHealth)
}

// healthBody is mục II of the A0 book: the grid of the couples, and below it what was
// written about the health of each.
type healthBody struct {
	Home     localui.HouseholdLine
	Back     localui.Link
	Couples  []coupleView
	Months   [12]int // the heads of the grid
	Legend   []localui.OptionView
	People   []healthPerson
	Years    string // of the book that is shown
	Before   string // leads to the book before
	After    string
	CanWrite bool
}

// coupleView is a wife with her husband in the grid.
type coupleView struct {
	localui.PersonLine
	Year    uint16 // of her birth
	Husband string
	Since   string // month in which the method in use was begun
	Grid    []gridYear
}

// healthPerson is somebody with what was written, and the forms that may be needed.
type healthPerson struct {
	localui.PersonLine
	Now      string // the method in use, a pregnancy under way
	Children string
	Entries  []entryLine
	Forms    []localui.Link
}

func (s *station) householdHealth(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	id, err := population.ParseID(r.PathValue("id"))
	if err != nil || !s.keepsHealth() {
		return localui.ErrNotFound
	}
	return s.view(r.Context(), func(book *register.View) error {
		h := book.Household(id)
		if h == nil || !h.Exists() {
			return localui.ErrNotFound
		}
		b := healthBody{Home: v.HouseholdLine(book, h)}
		b.Back = localui.Link{Href: b.Home.Href, Label: v.Text("household.title", "n", b.Home.Number)}
		var people []*population.Person
		for _, m := range book.Members(id) {
			if p := book.Person(m); p != nil {
				people = append(people, p)
			}
		}
		return s.showHealth(w, r, v, book, h.Area, id, b, people)
	})
}

// personHealth is mục II of one person, also of who lives here no more.
func (s *station) personHealth(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	id, err := population.ParseID(r.PathValue("id"))
	if err != nil || !s.keepsHealth() {
		return localui.ErrNotFound
	}
	return s.view(r.Context(), func(book *register.View) error {
		p := book.Person(id)
		if p == nil || !p.Exists() {
			return localui.ErrNotFound
		}
		b := healthBody{Back: localui.Link{Href: "/nguoi/" + id.String(), Label: p.Name}}
		if h := book.Household(p.Stays[len(p.Stays)-1].Household); h != nil {
			b.Home = v.HouseholdLine(book, h)
		}
		return s.showHealth(w, r, v, book, areaOf(book, p), id, b, []*population.Person{p})
	})
}

// showHealth writes the page about a household or a person (of), when the user may look
// at the area and it is kept that she did.
func (s *station) showHealth(w http.ResponseWriter, r *http.Request, v *localui.Visit, book *register.View, area, of population.ID, b healthBody, people []*population.Person) error {
	if !mayLookAt(v, area) {
		return localui.ErrForbidden
	}
	if err := s.looked(r.Context(), v, LookHealth, of); err != nil {
		return err
	}
	today := s.o.Status().Today
	first := firstYear(int(today.Year))
	if y, err := strconv.Atoi(r.URL.Query().Get("tu")); err == nil && y >= population.MinYear && y <= first {
		first = firstYear(y)
	}
	b.Years = strconv.Itoa(first) + "–" + strconv.Itoa(first+bookYears-1)
	at := func(year int) string { return r.URL.Path + "?tu=" + strconv.Itoa(year) }
	if b.Before = at(first - bookYears); first < firstYear(int(today.Year)) {
		b.After = at(first + bookYears)
	}
	b.CanWrite, b.Legend = mayWrite(v.User), legend(v.Words, today)
	for i := range b.Months {
		b.Months[i] = i + 1
	}
	timelines := timeline.NewReader(book)
	for _, p := range people {
		g, status := grid{timelines, p, timelines.Timeline(p), today}, timelines.On(p, today)
		one := healthPerson{PersonLine: v.PersonLine(p, today), Now: now(v.Words, status), Forms: s.healthForms(v.Words, p, today)}
		// A husband's method is in his wife's line.
		if (len(g.own.Spells) > 0 || s.forms["tranh-thai"].Fits(p, today)) && (p.Sex != population.Male || book.Person(book.SpouseOf(p)) == nil) {
			b.Couples = append(b.Couples, couple(v.Words, book, g, status, first))
		}
		if s.forms["so-con"].Fits(p, today) {
			one.Children = saysChildren(v.Words, timelines.Children(p, timeline.Always))
		}
		var err error
		if one.Entries, err = healthHistory(v.Words, book, p.ID); err != nil {
			return err
		}
		if len(one.Entries) > 0 || b.CanWrite && len(one.Forms) > 0 {
			b.People = append(b.People, one)
		}
	}
	return s.Show(w, v, http.StatusOK, "health", v.Text("two.title"), b)
}

// healthHistory lists what was written about the health of a person and the person's duplicates, newest first.
func healthHistory(w localui.Words, book *register.View, id population.ID) ([]entryLine, error) {
	var past []register.Past
	for _, record := range timeline.Records(book, id) {
		for _, t := range []population.EntityType{population.TypeHealth, population.TypeChildren} {
			more, err := book.History(population.Ref{Type: t, ID: record})
			if err != nil {
				return nil, err
			}
			past = append(past, more...)
		}
	}
	slices.SortFunc(past, func(a, b register.Past) int { return cmp.Compare(b.Seq, a.Seq) })
	return acts(w, book, past, id)
}

func couple(w localui.Words, book *register.View, g grid, now timeline.Status, first int) coupleView {
	c := coupleView{PersonLine: w.PersonLine(g.p, g.today), Year: g.p.Born.Year, Grid: g.years(first)}
	if h := book.Person(g.r.Spouse(g.p, timeline.Always)); h != nil && g.r.Marital(g.p, timeline.Always) == population.Married {
		c.Husband = h.Name
	}
	if now.Method != nil {
		c.Since = w.Date(population.Date{Year: now.Method.From.Year, Month: now.Method.From.Month})
	}
	return c
}

// now describes today's status.
func now(w localui.Words, s timeline.Status) string {
	switch {
	case s.Pregnancy != nil && s.Pregnancy.Due.IsZero():
		return w.Text("two.pregnant")
	case s.Pregnancy != nil:
		return w.Text("two.due", "date", s.Pregnancy.Due.Vi())
	case s.Method != nil:
		return w.Text("two.uses", "method", w.Code("contraception", s.Method.Method), "date", w.Date(s.Method.From))
	}
	return ""
}

// saysChildren describes a number of children.
func saysChildren(w localui.Words, n timeline.Count) string {
	switch {
	case !n.Known && n.Total == 0:
		return w.Text("two.children_unknown")
	case !n.Known:
		return w.Text("two.children_least", "n", n.Total)
	}
	text := w.Text("says.children", "n", n.Total)
	if n.Sons > 0 {
		text += ", " + w.Text("says.sons", "n", n.Sons)
	}
	if n.Daughters > 0 {
		text += ", " + w.Text("says.daughters", "n", n.Daughters)
	}
	return text
}

// healthForms are the forms about health that may be needed for a person.
func (s *station) healthForms(w localui.Words, p *population.Person, today population.Date) (out []localui.Link) {
	if !p.Active() {
		return nil
	}
	for _, f := range forms.All() {
		if f.Fits(p, today) && s.writes(f.Kind) {
			out = append(out, localui.Link{Href: "/ghi/" + f.Slug + "?nguoi=" + p.ID.String(), Label: w.Text(f.Label)})
		}
	}
	return out
}

// healthOffer is what the page of a household or person has of mục II: ways into it, and
// nothing that is written there.
type healthOffer struct {
	Href   string
	People []healthPerson // without entries
}

// offerHealth returns nil for who may not read mục II, and where there is none.
func (s *station) offerHealth(v *localui.Visit, page string, people ...*population.Person) *healthOffer {
	if v.User.Role == population.RoleAuditor || !s.keepsHealth() {
		return nil
	}
	o := &healthOffer{Href: page + "/suc-khoe"}
	today := s.o.Status().Today
	for _, p := range people {
		if list := s.healthForms(v.Words, p, today); len(list) > 0 && mayWrite(v.User) {
			o.People = append(o.People, healthPerson{PersonLine: v.PersonLine(p, today), Forms: list})
		}
	}
	return o
}

// saysHealth words what an entry about health says.
func saysHealth(w localui.Words, e population.Entry, add func(string)) {
	switch e := e.(type) {
	case population.ContraceptionStarted:
		add(w.Code("contraception", e.Method))
		add(w.Code("contraception_start", e.How))
		add(w.Code("service_place", e.Place))
	case population.ContraceptionStopped:
		add(w.Code("contraception", e.Method))
		add(w.Code("contraception_stop", e.Reason))
		add(w.Code("service_place", e.Place))
	case population.PregnancyNoticed:
		if e.Order != 0 {
			add(w.Text("says.pregnancy", "n", e.Order))
		}
		if !e.Due.IsZero() {
			add(w.Text("says.due", "date", e.Due.Vi()))
		}
	case population.PregnancyEnded:
		add(w.Code("pregnancy_end", e.Outcome))
		if e.Order != 0 {
			add(w.Text("says.pregnancy", "n", e.Order))
		}
	case population.ChildrenReported:
		add(saysChildren(w, timeline.Count{Total: int(e.Total), Sons: int(e.Sons), Daughters: int(e.Daughters), Known: true}))
	case population.HealthChecked:
		for _, found := range foundKeys {
			add(resultsIn(w, e, found.as, found.key))
		}
		if e.FollowUp {
			add(w.Text("f.follow_up"))
		}
		add(w.Code("service_place", e.Place))
	}
}

// foundKeys are the results in the order in which they matter.
var foundKeys = []struct {
	as  population.Found
	key string
}{{population.FoundConfirmed, "found.confirmed"}, {population.FoundSuspected, "found.suspected"}, {population.FoundAwaited, "found.awaited"},
	{population.FoundNormal, "found.normal"}, {population.FoundNotDone, "found.not_done"}}

// resultsIn names the diseases of a check that have one result; "" when none has.
func resultsIn(w localui.Words, e population.HealthChecked, found population.Found, key string) string {
	var names []string
	for _, r := range e.Results {
		if r.Found == found {
			names = append(names, w.Code("disease", r.Disease))
		}
	}
	if names == nil {
		return ""
	}
	return w.Text(key) + ": " + strings.Join(names, ", ")
}
