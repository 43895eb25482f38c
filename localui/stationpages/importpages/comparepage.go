package importpages

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/printout"
	"tramxa/localui/stationpages/pagekit"
)

func (s *Pages) compareRoutes() {
	if s.Lists == nil {
		return
	}
	s.compares = &intake{kind: "compare", o: s.Lists, today: s.Today, analyze: s.compare, divert: s.readEvents, log: s.Log}
	s.eventRoutes()
	s.intakeRoutes(pagekit.ComparePath, s.compares)
	s.Handle("GET "+pagekit.ComparePath, access.Write, s.comparePage)
	s.Handle("GET "+pagekit.ComparePath+"/dong/{so}", access.Write, s.comparedLine)
	s.Handle("POST "+pagekit.ComparePath+"/xong", access.Write, s.dismissLine)
	s.Handle("POST /tai-ve/so-danh-sach", access.Write, s.DownloadHandler("compare", "export.compare", s.writeCompared))
}

// compareTab is a tab of the comparison page. Word is its value in the URL.
type compareTab struct {
	Word, Label string
	Of          lineState
}

var compareTabs = []compareTab{
	{"thieu", "compare.missing", lineMissing}, {"khac", "compare.differs", lineDiffers}, {"da-di", "compare.gone", lineGone},
	{"xong", "compare.done", lineDone}, {"khop", "compare.same", lineSame},
}

const onlyTab = "trong-so"

type compareBody struct {
	At       string
	Task     localui.TaskView
	Fault    string
	NoFile   bool // the form was submitted without a file
	Plan     *planView
	Tabs     []pagekit.CountTab
	Tab      string
	Rows     []compareRow
	People   *pagekit.ListView // persons only in the book
	From, To string
	More     int
	Save     *pagekit.DownloadButton

	File    string
	Kinds   []localui.OptionView
	Events  *eventsBody // nil unless the file lists events
	History []minutesLine
	Caveat  string
}

type compareRow struct {
	No                int
	Name, Born, Sex   string
	Parents, Where    string
	Person            *localui.PersonLine
	Differences       []difference
	Main              *localui.Link // the form that resolves the line
	Aside, CanBeAside bool
}

type difference struct{ Label, Book, List string }

func (s *Pages) comparePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.showCompare(w, r, v, "")
}

// showCompare shows the comparison page. fault is the message for a failed action, or "".
func (s *Pages) showCompare(w http.ResponseWriter, r *http.Request, v *localui.Visit, fault string) error {
	now := s.compares.snapshot()
	b := compareBody{At: pagekit.ComparePath, Task: s.compares.task.View(v.Localizer), NoFile: r.URL.Query().Has("thieu"), Tab: r.URL.Query().Get("xem")}
	_, err := s.compares.task.State()
	b.Fault, b.File, b.Kinds = cmp.Or(fault, fileProblem(v.Localizer, err)), now.File, kindOptions(v.Localizer)
	c, _ := now.Found.(*comparison)
	if b.Task.Running {
		w.Header().Set("Refresh", "1; url="+pagekit.ComparePath)
		return s.Show(w, v, http.StatusOK, "compare", v.Text("compare.title"), b)
	}
	if now.Plan != nil {
		access.MarkRead(r.Context(), 0)
		b.Plan = viewOfPlan(v.Localizer, pagekit.ComparePath, now.File, now.Plan)
	}
	if f, ok := now.Found.(*eventFile); ok {
		b.Fault = cmp.Or(b.Fault, eventProblem(v.Localizer, f.err))
		if b.Events, err = s.eventsBody(r, v, now, f); err != nil {
			return err
		}
	}
	b.Caveat = printout.CompletenessCaveat.In(v.Lang)
	err = s.View(r.Context(), func(book *register.View) (err error) {
		b.History, err = minutesLines(v.Localizer, book)
		return err
	})
	if err != nil {
		return err
	}
	if c != nil {
		if err := s.LogAccess(r.Context(), v, access.List("compare"), 0); err != nil {
			return err
		}
		if err := s.View(r.Context(), func(book *register.View) error { return s.fillCompare(book, v, now, c, r.URL.Query(), &b) }); err != nil {
			return err
		}
	}
	return s.Show(w, v, http.StatusOK, "compare", v.Text("compare.title"), b)
}

func (s *Pages) fillCompare(book *register.View, v *localui.Visit, now intakeView, c *comparison, q url.Values, b *compareBody) error {
	counts := make(map[lineState]int)
	rows := make(map[lineState][]int)
	for i := range c.lines {
		st, _ := c.state(book, &c.lines[i])
		if slices.Contains(now.Aside, i) {
			st = lineDone
		}
		counts[st]++
		rows[st] = append(rows[st], i)
	}
	from, to := c.requestedSpan(q)
	only := c.within(from, to)
	b.From, b.To = from.Vi(), to.Vi()
	var shown lineState
	for _, t := range compareTabs {
		if b.Tab == "" && counts[t.Of] > 0 && t.Of != lineSame {
			b.Tab = t.Word // the first tab with open lines
		}
	}
	b.Tab = cmp.Or(b.Tab, compareTabs[0].Word)
	for i, t := range compareTabs {
		if b.Tab == t.Word {
			shown = t.Of
		}
		if t.Of != lineGone || counts[t.Of] > 0 {
			b.Tabs = append(b.Tabs, pagekit.CountTab{Label: v.Text(t.Label), Href: pagekit.ComparePath + "?xem=" + t.Word, N: counts[t.Of], On: b.Tab == t.Word})
		}
		if i == 1 {
			b.Tabs = append(b.Tabs, pagekit.CountTab{Label: v.Text("compare.only_here"), Href: pagekit.ComparePath + "?xem=" + onlyTab, N: len(only), On: b.Tab == onlyTab})
		}
	}
	b.Save = s.DownloadButton(v.Localizer, "so-danh-sach", url.Values{"xem": {b.Tab}, "tu": {b.From}, "den": {b.To}})
	if b.Tab == onlyTab {
		if len(only) > 0 {
			b.People = pagekit.PersonList(v.Localizer, book, s.Today(), only).View(v.Localizer, pagekit.ComparePath, url.Values{"xem": {onlyTab}, "tu": {b.From}, "den": {b.To}}, q, "")
		}
		return nil
	}
	list := rows[shown]
	b.More = max(0, len(list)-pagekit.RowsPerPage)
	for _, i := range list[:min(len(list), pagekit.RowsPerPage)] {
		row := rowOfCompare(v.Localizer, book, c, i, s.Today())
		row.Aside = slices.Contains(now.Aside, i)
		row.CanBeAside = row.Aside || shown == lineMissing || shown == lineDiffers || shown == lineGone
		b.Rows = append(b.Rows, row)
	}
	return nil
}

// requestedSpan returns the range of birth dates in the query, by default that of the list.
func (c *comparison) requestedSpan(q url.Values) (from, to population.Date) {
	from, to = c.from, c.to
	if d, err := population.ParseViDate(q.Get("tu")); err == nil && !d.IsZero() {
		from = d.First()
	}
	if d, err := population.ParseViDate(q.Get("den")); err == nil && !d.IsZero() {
		to = d.Last()
	}
	return from, to
}

func rowOfCompare(w localui.Localizer, book *register.View, c *comparison, i int, today population.Date) compareRow {
	l := &c.lines[i]
	m := l.Member
	row := compareRow{No: i, Name: m.Name, Born: w.Date(m.Born), Sex: w.Sex(m.Sex)}
	var parents, where []string
	for _, name := range []string{l.Kin.Mother.Name, l.Kin.Father.Name} {
		if name != "" {
			parents = append(parents, name)
		}
	}
	for _, text := range []string{l.Address, l.Hamlet} {
		if text != "" && !strings.Contains(strings.Join(where, ", "), text) {
			where = append(where, text)
		}
	}
	row.Parents, row.Where = strings.Join(parents, " · "), strings.Join(where, ", ")
	st, left := c.state(book, l)
	if p := book.Person(l.who); l.who != 0 && p != nil {
		line := w.PersonLineWithHousehold(book, p, today)
		row.Person = &line
		for _, f := range left {
			row.Differences = append(row.Differences, difference{pagekit.FieldLabel(w, f), factLine(w, f, p.Facts), factLine(w, f, m.Facts)})
		}
	}
	line := "&dong=" + strconv.Itoa(i)
	switch st {
	case lineDiffers:
		row.Main = &localui.Link{Href: "/ghi/doi-thong-tin?nguoi=" + l.who.String() + line, Label: w.Text("compare.correct")}
	case lineGone:
		row.Main = &localui.Link{Href: row.Person.Href, Label: w.Text("compare.open")}
	case lineMissing:
		home, parent := c.home(book, l)
		slug, label := l.form(today)
		switch {
		case home == 0:
			row.Main = &localui.Link{Href: pagekit.ComparePath + "/dong/" + strconv.Itoa(i), Label: w.Text("compare.choose_home")}
		case parent != nil && slug == "sinh" && parent.Sex == population.Female:
			row.Main = &localui.Link{Href: "/ghi/" + slug + "?nguoi=" + parent.ID.String() + line, Label: w.Text("compare.form", "form", w.Text(label))}
		default:
			row.Main = &localui.Link{Href: "/ghi/" + slug + "?ho=" + home.String() + line, Label: w.Text("compare.form", "form", w.Text(label))}
		}
	}
	return row
}

// form returns the usual form for adding a missing person: a birth for a child under two, and
// otherwise an omission.
func (l *listLine) form(today population.Date) (slug, label string) {
	if _, most := l.Member.Born.AgeOn(today); !l.Member.Born.IsZero() && most < 2 {
		return "sinh", "form.birth"
	}
	return "bo-sot", "form.missed"
}

// factLine formats one field of a person, with numbers masked.
func factLine(w localui.Localizer, f population.Field, p population.Facts) string {
	return cmp.Or(pagekit.FieldText(w, nil, &population.Member{Facts: p}, f), "–")
}
