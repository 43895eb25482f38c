package bookpages

import (
	"cmp"
	"net/http"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// healthBody is the data of part II of the A0 book: the grid of couples, followed by each
// person's health entries.
type healthBody struct {
	Home     localui.HouseholdLine
	Back     localui.Link
	Couples  []coupleView
	Months   [12]int // column headings of the grid
	Legend   []localui.OptionView
	People   []healthPerson
	Years    string // years of the displayed book
	CanWrite bool
}

// coupleView is a couple's section of the family planning table.
type coupleView struct {
	localui.PersonLine
	Year    uint16 // the wife's year of birth
	Husband string
	Since   string // month in which the current method began
	Grid    []gridYear
}

// healthPerson holds a person's health entries and the applicable forms.
type healthPerson struct {
	localui.PersonLine
	Now       string // current method or pregnancy
	Children  string
	Questions []string
	Entries   []pagekit.EntryLine
	Forms     []localui.Link
}

func (s *Pages) householdHealth(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	id, err := population.ParseID(r.PathValue("id"))
	if err != nil || !s.SupportsHealthData() {
		return localui.ErrNotFound
	}
	return s.View(r.Context(), func(book *register.View) error {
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
		return s.showHealth(w, r, v, book, id, b, people)
	})
}

// personHealth serves part II for one person, who may have left the commune.
func (s *Pages) personHealth(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	id, err := population.ParseID(r.PathValue("id"))
	if err != nil || !s.SupportsHealthData() {
		return localui.ErrNotFound
	}
	return s.View(r.Context(), func(book *register.View) error {
		p := book.Person(id)
		if p == nil || !p.Exists() {
			return localui.ErrNotFound
		}
		b := healthBody{Back: localui.Link{Href: "/nguoi/" + id.String(), Label: p.Name}}
		if h := book.Household(p.Stays[len(p.Stays)-1].Household); h != nil {
			b.Home = v.HouseholdLine(book, h)
		}
		return s.showHealth(w, r, v, book, id, b, []*population.Person{p})
	})
}

// showHealth logs the access, and renders the health page of a
// household or person.
func (s *Pages) showHealth(w http.ResponseWriter, r *http.Request, v *localui.Visit, book *register.View, of population.ID, b healthBody, people []*population.Person) error {
	if err := s.LogAccess(r.Context(), v, access.KindHealth, of); err != nil {
		return err
	}
	today := s.Status().Today
	first := firstYear(int(today.Year))
	if y, err := strconv.Atoi(r.URL.Query().Get("tu")); err == nil && y >= population.MinYear && y <= first {
		first = firstYear(y)
	}
	b.Years = yearsOfBook(first)
	v.Picker = bookPicker(v.Localizer, r.URL.Path, first, firstYear(int(today.Year)))
	b.CanWrite = pagekit.MayWrite(v.User)
	b.Legend = legend(v.Localizer, today)
	for i := range b.Months {
		b.Months[i] = i + 1
	}
	var members []member
	for _, p := range people {
		members = append(members, member{person: p})
	}
	timelines := familyReader(book.Whole(), members) // a husband or child in another area counts too
	for _, p := range people {
		g := grid{timelines, p, timelines.Timeline(p), today}
		status := timelines.StatusOn(p, today)
		person := healthPerson{
			PersonLine: v.PersonLine(p, today),
			Now:        statusText(v.Localizer, status),
			Questions:  healthQuestions(v.Localizer, book, p, population.PeriodOf(today)),
			Forms:      s.healthForms(v.Localizer, p, today),
		}
		hasGrid := len(g.own.Spells) > 0 || s.Forms["tranh-thai"].AppliesTo(p, today)
		// A husband's method appears in his wife's row.
		if hasGrid && (p.Sex != population.Male || book.Whole().Person(book.SpouseOf(p)) == nil) {
			b.Couples = append(b.Couples, couple(v.Localizer, book, g, status, first))
		}
		if s.Forms["so-con"].AppliesTo(p, today) {
			person.Children = pagekit.ChildrenText(v.Localizer, timelines.Children(p, timeline.Always))
		}
		var err error
		if person.Entries, err = healthHistory(v.Localizer, book, p.ID); err != nil {
			return err
		}
		if len(person.Entries)+len(person.Questions) > 0 || b.CanWrite && len(person.Forms) > 0 {
			b.People = append(b.People, person)
		}
	}
	return s.Show(w, v, http.StatusOK, "health", v.Text("two.title"), b)
}

func yearsOfBook(first int) string {
	return strconv.Itoa(first) + "–" + strconv.Itoa(first+bookYears-1)
}

// bookPicker offers the five-year books up to the one that begins in the year last. Visit.OfferPeriods has no such periods.
func bookPicker(w localui.Localizer, path string, shown, last int) *localui.PeriodPicker {
	const listed = 4 // older books are reached by the arrow
	at := func(first int) string { return path + "?tu=" + strconv.Itoa(first) }
	p := &localui.PeriodPicker{Label: w.Text("two.book", "years", yearsOfBook(shown)), Prev: at(shown - bookYears)}
	if shown < last {
		p.Next = at(shown + bookYears)
	}
	for i := range listed {
		first := last - i*bookYears
		p.More = append(p.More, localui.MenuItem{Href: at(first), Label: yearsOfBook(first), Here: first == shown})
	}
	return p
}

// healthHistory lists the health entries of a person and the person's duplicates, newest first.
func healthHistory(w localui.Localizer, book *register.View, id population.ID) ([]pagekit.EntryLine, error) {
	var past []register.HistoryEntry
	err := eachPastEntry(book, id, healthTypes, func(_ population.Ref, p register.HistoryEntry) { past = append(past, p) })
	if err != nil {
		return nil, err
	}
	smallsort.Func(past, func(a, b register.HistoryEntry) int { return cmp.Compare(b.Seq, a.Seq) })
	return pagekit.DescribeCommands(w, book, past, id)
}

// healthTypes are the entities under which the register files a person's health entries.
var healthTypes = []population.EntityType{population.TypeHealth, population.TypeChildren}

// eachPastEntry calls fn for the histories of the given types of a person and the person's duplicates.
func eachPastEntry(book *register.View, id population.ID, types []population.EntityType, fn func(population.Ref, register.HistoryEntry)) error {
	for _, record := range timeline.MergedIDs(book.Whole(), id) {
		for _, t := range types {
			ref := population.Ref{Type: t, ID: record}
			past, err := book.History(ref)
			if err != nil {
				return err
			}
			for _, p := range past {
				fn(ref, p)
			}
		}
	}
	return nil
}

func couple(w localui.Localizer, book *register.View, g grid, now timeline.Status, first int) coupleView {
	c := coupleView{PersonLine: w.PersonLine(g.p, g.today), Year: g.p.Born.Year, Grid: g.years(first)}
	if h := book.Person(g.r.Spouse(g.p, timeline.Always)); h != nil && g.r.MaritalStatus(g.p, timeline.Always) == population.Married {
		c.Husband = h.Name
	}
	if now.Method != nil {
		c.Since = w.Date(population.Date{Year: now.Method.From.Year, Month: now.Method.From.Month})
	}
	return c
}

// statusText describes the current pregnancy or contraceptive method.
func statusText(w localui.Localizer, s timeline.Status) string {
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

func (s *Pages) healthForms(w localui.Localizer, p *population.Person, today population.Date) (out []localui.Link) {
	if !p.Active() {
		return nil
	}
	for _, f := range forms.All() {
		if f.AppliesTo(p, today) && s.CanRecord(f.Kind) {
			out = append(out, localui.Link{Href: "/ghi/" + f.Slug + "?nguoi=" + p.ID.String(), Label: w.Text(f.Label)})
		}
	}
	return out
}

// rolesHealth lists the roles that may read health data; a collaborator only for her own areas.
// Every access is logged.
var rolesHealth = []population.Role{population.RoleHead, population.RoleOfficer, population.RoleCollaborator}
