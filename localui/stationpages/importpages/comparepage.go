package importpages

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/columnmap"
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
	s.compares = &intake{kind: "compare", title: "compare.title", path: pagekit.ComparePath, o: s.Lists, today: s.Today, analyze: s.compare, log: s.Log}
	s.eventRoutes()
	s.intakeRoutes(s.compares)
	s.Handle("GET "+pagekit.ComparePath, access.Write, s.comparePage)
	s.Handle("GET "+pagekit.ComparePath+"/dong/{so}", access.Write, s.comparedLine)
	s.Handle("POST "+pagekit.ComparePath+"/xong", access.Write, s.compares.forThisUpload(s.dismissLine))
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

// compareBody is the part of the page about a comparison.
type compareBody struct {
	*listBody
	Tabs     []pagekit.CountTab
	Tab      string
	Removed  pagekit.UndoEvents
	Rows     []compareRow
	People   *localui.ListView // persons only in the book
	From, To string
	Pager    localui.Pager

	Events  *eventsBody // nil unless the file lists events
	History []minutesLine
	Caveat  string
}

// paginate returns the bounds of the rows that q selects among n, and sets b.Pager.
func (b *compareBody) paginate(w localui.Localizer, q url.Values, n int) (from, to int) {
	skipped, _ := strconv.Atoi(q.Get("sau")) // the first rows by default
	b.Pager = w.Pager(n, localui.RowsPerPage, skipped/localui.RowsPerPage, func(page int) string {
		return b.At + "?xem=" + b.Tab + "&sau=" + strconv.Itoa(page*localui.RowsPerPage)
	})
	return b.Pager.From, b.Pager.To
}

// compareRow is a listed person or event, with what the book says about it.
type compareRow struct {
	No                     int
	Line, At               string // the row's position, for a download and for the page
	Name, Born, Sex, Event string
	Parents, With, Where   string
	Clear                  bool
	Persons                []localui.PersonLine
	Notes, Differences     []string
	Remark                 string         // may concern health, so it is folded, logged and left out of downloads
	Links                  []localui.Link // to the forms that resolve the row
	Aside, CanBeAside      bool
}

func (s *Pages) comparePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.showCompare(w, r, v, "")
}

// showCompare shows the comparison page. fault is the message for a failed action, or "".
func (s *Pages) showCompare(w http.ResponseWriter, r *http.Request, v *localui.Visit, fault string) error {
	page, now := newListBody(r, v, s.compares)
	if page.Task.Running {
		return s.showList(w, r, v, page)
	}
	b := compareBody{listBody: page, Tab: r.URL.Query().Get("xem"), Caveat: printout.CompletenessCaveat.In(v.Lang)}
	page.Compare, page.Fault = &b, cmp.Or(fault, page.Fault)
	if page.Reading != nil {
		page.Close = v.Text("compare.end")
	}
	if f, ok := now.Found.(*eventFile); ok {
		if f.list.Confirmed() {
			if err := s.fillEvents(r, v, now, f, &b); err != nil {
				return err
			}
		}
		if b.Events == nil || b.Events.Minutes == 0 {
			page.Close = v.Text("compare.discard")
		}
	}
	err := s.View(r.Context(), func(book *register.View) (err error) {
		b.History, err = minutesLines(v.Localizer, book)
		return err
	})
	if err != nil {
		return err
	}
	if b.Removed, err = s.justRemoved(r, v); err != nil {
		return err
	}
	if c, ok := now.Found.(*comparison); ok && len(page.Reading.Check) == 0 { // an unread column may say that the persons have died
		if err := s.LogAccess(r.Context(), v, access.List("compare"), 0); err != nil {
			return err
		}
		if err := s.View(r.Context(), func(book *register.View) error { return s.fillCompare(book, v, now, c, r.URL.Query(), &b) }); err != nil {
			return err
		}
	}
	return s.showList(w, r, v, page)
}

// fillCompare sets the tabs of a compared list of persons, and the rows of the selected tab.
func (s *Pages) fillCompare(book *register.View, v *localui.Visit, upload intakeView, c *comparison, q url.Values, b *compareBody) error {
	counts := make(map[lineState]int)
	rows := make(map[lineState][]int)
	for i := range c.lines {
		st, _ := c.state(book, &c.lines[i])
		if slices.Contains(upload.Aside, i) {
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
		if i == 1 { // the persons whom only the book has follow the second tab
			b.Tabs = append(b.Tabs, pagekit.CountTab{Label: v.Text("compare.only_here"), Href: pagekit.ComparePath + "?xem=" + onlyTab, N: len(only), On: b.Tab == onlyTab})
		}
	}
	b.Save = s.DownloadButton(v.Localizer, "so-danh-sach", url.Values{"xem": {b.Tab}, "tu": {b.From}, "den": {b.To}})
	if b.Tab == onlyTab {
		if len(only) > 0 {
			params := url.Values{"xem": {onlyTab}, "tu": {b.From}, "den": {b.To}}
			b.People = s.PersonList(v.Localizer, book, only).View(v.Localizer, pagekit.ComparePath, params, q, "")
		}
		return nil
	}
	first, end := b.paginate(v.Localizer, q, len(rows[shown]))
	for _, i := range rows[shown][first:end] {
		row := rowOfCompare(v.Localizer, book, c, i, s.Today())
		row.Aside = slices.Contains(upload.Aside, i)
		unresolved := shown == lineMissing || shown == lineDiffers || shown == lineGone
		row.CanBeAside = row.Aside || unresolved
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

// rowOfCompare describes line i of a compared list, with a link to the page that resolves its difference.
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
		row.Persons = []localui.PersonLine{w.PersonLineWithHousehold(book, p, today)}
		if l.unsure {
			row.Notes = append(row.Notes, w.Text("compare.namesake"))
		}
		for _, f := range left {
			row.Differences = append(row.Differences, pagekit.FieldLabel(w, f)+": "+factLine(w, f, p.Facts)+" → "+factLine(w, f, m.Facts))
		}
	}
	line := "&dong=" + strconv.Itoa(i)
	if st == lineDiffers && l.Mark == columnmap.MarkedGone {
		st = lineGone
		row.Differences = append(row.Differences, w.Text("compare.marked_gone"))
	}
	switch st {
	case lineDiffers:
		row.Links = []localui.Link{{Href: "/ghi/doi-thong-tin?nguoi=" + l.who.String() + line, Label: w.Text("compare.correct")}}
	case lineGone:
		row.Links = []localui.Link{{Href: row.Persons[0].Href, Label: w.Text("compare.open")}}
	case lineMissing:
		home, parent := c.home(book, l)
		slug, label := l.form(today)
		switch {
		case home == 0:
			row.Links = []localui.Link{{Href: pagekit.ComparePath + "/dong/" + strconv.Itoa(i), Label: w.Text("compare.choose_home")}}
		case parent != nil && slug == "sinh" && parent.Sex == population.Female:
			row.Links = []localui.Link{{Href: "/ghi/" + slug + "?nguoi=" + parent.ID.String() + line, Label: w.Text("compare.form", "form", w.Text(label))}}
		default:
			row.Links = []localui.Link{{Href: "/ghi/" + slug + "?ho=" + home.String() + line, Label: w.Text("compare.form", "form", w.Text(label))}}
		}
	}

	// If the line is about a namesake, the book lacks her, and she needs a household.
	if l.unsure && (st == lineDiffers || st == lineGone) && l.Mark != columnmap.MarkedGone {
		row.Links = append(row.Links, localui.Link{Href: pagekit.ComparePath + "/dong/" + strconv.Itoa(i), Label: w.Text("compare.choose_home")})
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
