package importpages

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/eventlist"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/listcheck"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
	"tramxa/localui"
	"tramxa/localui/printout"
	"tramxa/localui/stationpages/pagekit"
)

// eventTabs has the value of each group's tab in the URL.
var eventTabs = map[eventlist.Group]string{eventlist.Missing: "thieu", eventlist.Unclear: "chua-ro", eventlist.Differs: "khac",
	eventlist.OnlyBook: onlyTab, eventlist.Settled: "xong", eventlist.Agrees: "khop", eventlist.Ignored: "khong-tinh"}

// eventsBody is the part of the comparison page about a list of events.
type eventsBody struct {
	At, Digest string
	Stamp      string // see stampField
	Summary    string // the source and span
	Sources    []localui.OptionView
	From, To   string
	Ask, Wrong bool // the source or span is missing; the last answer was invalid

	Clear     string // indexes of the clear rows
	NumClear  int
	Outlook   pagekit.Outlook // of the clear rows
	Recorded  string          // the result of the last action
	Saved     uint64          // the entry that a form has just recorded, or 0
	Accepted  uint64          // the operation that can be undone, or 0
	Minutes   uint64          // the stored minutes, if they are current
	Outdated  uint64          // the stored minutes, if they are not
	Estimates []string
}

// minutesLine is a stored comparison in the list of earlier ones.
type minutesLine struct {
	Op                       uint64
	Date, Source, Span, File string
	Estimates                []string
}

func minutesLines(w localui.Localizer, book *register.View) (lines []minutesLine, err error) {
	history, err := eventlist.History(book, population.Date{})
	for _, m := range history {
		lines = append(lines, minutesLine{m.Op, m.Date.Vi(), m.Source.Label().In(w.Lang), m.Span.From.Vi() + " – " + m.Span.To.Vi(), m.File, estimates(w, m.Counts)})
	}
	return lines, err
}

func estimates(w localui.Localizer, counts []eventlist.Counts) (texts []string) {
	for _, n := range counts {
		texts = append(texts, printout.CompletenessText(n).In(w.Lang))
	}
	return texts
}

// fillEvents sets the fields of page that show a confirmed list of events.
func (s *Pages) fillEvents(r *http.Request, v *localui.Visit, upload intakeView, f *eventFile, page *compareBody) error {
	review, err := s.reviewEvents(r.Context(), v, upload, f)
	if err != nil {
		return err
	}
	b := &eventsBody{At: page.At, Stamp: page.Stamp}
	page.Events = b
	q := r.URL.Query()
	m := review.Minutes
	for _, source := range eventlist.Sources {
		b.Sources = append(b.Sources, localui.OptionView{Value: string(source), Label: source.Label().In(v.Lang), On: source == m.Source})
	}
	b.Digest = hex.EncodeToString(m.Digest)
	b.From, b.To = m.Span.From.Vi(), m.Span.To.Vi()
	b.Accepted = review.Accepted
	b.Wrong = q.Has("sai")
	b.Ask = !review.Answered() || b.Wrong
	if !b.Ask {
		b.Summary = m.Source.Label().In(v.Lang) + " · " + b.From + " – " + b.To
		b.Estimates = estimates(v.Localizer, m.Counts)
	}
	clearRows := review.Clear()
	b.Clear = strings.Trim(fmt.Sprint(clearRows), "[]") // separated by spaces
	b.NumClear = len(clearRows)
	page.Preview = localui.Preview{Accepted: b.Summary, Rows: page.listBody, Verb: v.Text("compare.accept", "n", v.Num(b.NumClear)), Focus: page.Reading.Settled()}
	if n, err := strconv.Atoi(q.Get(recordedParam)); err == nil && n > 0 && b.Accepted != 0 {
		b.Recorded = v.Text("compare.recorded", "n", min(n, m.Rows[eventlist.Settled]))
	}
	if review.IsStored() {
		b.Minutes = review.Stored.Op
	} else if review.Stored != nil {
		b.Outdated = review.Stored.Op
	}
	shown := shownGroup(q.Get(tabParam), m)
	page.Tab = eventTabs[shown]
	for _, g := range eventlist.Groups {
		alwaysShown := g == eventlist.Missing || g == eventlist.Agrees
		if m.Rows[g] > 0 || g == shown || alwaysShown {
			page.Tabs = append(page.Tabs, pagekit.CountTab{Label: g.Label().In(v.Lang), Href: b.At + "?xem=" + eventTabs[g], N: m.Rows[g], On: g == shown})
		}
	}
	page.Save = s.DownloadButton(v.Localizer, "so-danh-sach", url.Values{"xem": {page.Tab}})
	err = s.View(r.Context(), func(book *register.View) error {
		if !b.Ask {
			b.Outlook = pagekit.NewOutlook(v.Localizer, book, review.Months, nil)
		}
		saved, _ := strconv.ParseUint(q.Get("saved"), 10, 64)
		if _, live := book.Entry(saved); live {
			b.Saved = saved
		}
		for i, question := range page.Reading.Defaults {
			if question.ID == columnmap.AskNumberOnly {
				page.Reading.Defaults[i].Persons = foundByNumber(v.Localizer, book, review)
			}
		}
		rows := s.eventRows(v.Localizer, book, review, shown)
		from, to := page.paginate(v.Localizer, q, len(rows))
		page.Rows = rows[from:to]
		if slices.ContainsFunc(page.Rows, func(row compareRow) bool { return row.Remark != "" }) {
			page.Reading.health = true
		}
		return nil
	})
	s.AddChanges(r.Context(), v, &b.Outlook, func(t registrar.Trial) error { return s.clerk(v).Try(t, review) })
	return err
}

// foundByNumber returns the residents whom the list identifies by a personal number alone.
func foundByNumber(w localui.Localizer, book *register.View, review *listcheck.Review) (rows []compareRow) {
	for _, it := range review.Items {
		if !it.ByNumber {
			continue
		}
		if p := book.Person(it.Who); p != nil {
			at := strings.TrimSpace(it.Sheet + " " + w.Text("compare.line") + " " + strconv.Itoa(it.Line))
			rows = append(rows, compareRow{At: at, Name: p.Name, Born: p.Born.Vi()})
		}
	}
	return rows
}

// shownGroup returns the group of a tab, by default the first that has rows.
func shownGroup(tab string, m *eventlist.Minutes) eventlist.Group {
	i := slices.IndexFunc(eventlist.Groups, func(g eventlist.Group) bool { return eventTabs[g] == tab })
	if i < 0 {
		i = slices.IndexFunc(eventlist.Groups, func(g eventlist.Group) bool { return m.Rows[g] > 0 })
	}
	return eventlist.Groups[max(i, 0)]
}

// eventRows returns the table rows of the group g of a compared list of events.
func (s *Pages) eventRows(w localui.Localizer, book *register.View, review *listcheck.Review, g eventlist.Group) (rows []compareRow) {
	today := s.Today()
	describe := func(l eventlist.Line) compareRow {
		row := compareRow{Event: strings.TrimSpace(l.Kind.Label().In(w.Lang) + " " + l.Date.Vi()), Name: l.Name, Born: l.Born.Vi(), With: l.With}
		if l.With != "" {
			row.With = w.Text(map[bool]string{true: "f.mother", false: "f.spouse"}[l.Kind == eventlist.Birth]) + ": " + l.With
		}
		if l.Line != 0 {
			row.Line = strings.TrimSpace(l.Sheet + " " + strconv.Itoa(l.Line))
			row.At = strings.TrimSuffix(w.Text("compare.line")+" "+strconv.Itoa(l.Line)+" · "+l.Sheet, " · ")
		}
		if l.Reason != "" {
			row.Notes = []string{l.Reason.Text().In(w.Lang)}
		}
		for _, d := range l.Differences {
			row.Differences = append(row.Differences, d.Text().In(w.Lang))
		}
		if h := book.Household(l.Household); h != nil && len(l.Persons) == 0 {
			l.Persons = []population.ID{h.Head}
		}
		for _, id := range l.Persons {
			if p := book.Person(id); p != nil {
				row.Persons = append(row.Persons, w.PersonLineWithHousehold(book, p, today))
			}
		}
		return row
	}
	for _, l := range review.Minutes.Lines {
		if l.Group == g && g == eventlist.OnlyBook {
			rows = append(rows, describe(l))
		}
	}
	for i := range review.Items {
		it := &review.Items[i]
		if it.Group != g {
			continue
		}
		row := describe(it.Summary())
		row.No = i
		row.Clear = it.Clear()
		row.Where = cmp.Or(it.Person.Address, it.Person.Hamlet)
		row.Links = s.eventLinks(w, review, i)
		if it.Reason == eventlist.Remark {
			row.Remark = it.Remark
		}
		if it.Namesake && it.Reason != eventlist.Unsure {
			row.Notes = append(row.Notes, w.Text("compare.namesake"))
		}
		for _, f := range review.Findings[i] {
			row.Notes = append(row.Notes, findingText(w, f))
		}
		row.Aside = it.Reason == eventlist.Dismissed
		unresolved := g == eventlist.Missing || g == eventlist.Unclear || g == eventlist.Differs
		row.CanBeAside = row.Aside || unresolved
		rows = append(rows, row)
	}
	return rows
}

func findingText(w localui.Localizer, f rules.Finding) string {
	return rules.FindingText(rules.WithVietnameseDates(f), w.Lang)
}

// preparedForm precedes the index of a row in a form's URL if the form is the one that the review filled.
const preparedForm = "p"

// eventLinks returns the links to the forms that settle a row.
func (s *Pages) eventLinks(w localui.Localizer, review *listcheck.Review, i int) (links []localui.Link) {
	it, row := &review.Items[i], strconv.Itoa(i)
	switch f, filled := review.Forms[i]; {
	case filled:
		q := url.Values{"dong": {preparedForm + row}}
		for _, name := range []string{"nguoi", "ho"} {
			if f.Values.Has(name) {
				q.Set(name, f.Values.Get(name))
			}
		}
		return []localui.Link{{Href: "/ghi/" + f.Slug + "?" + q.Encode(), Label: w.Text("compare.form", "form", w.Text(s.Forms[f.Slug].Label))}}
	case it.Kind != "" && (it.Group == eventlist.Missing || it.Group == eventlist.Unclear):
		label := "compare.choose_person"
		if it.Kind == eventlist.Birth || it.Kind == eventlist.Arrival {
			label = "compare.choose_home"
		}
		return []localui.Link{{Href: pagekit.ComparePath + "/dong/" + row, Label: w.Text(label)}}
	case it.Group != eventlist.Differs:
		return nil
	}
	isDate := func(d eventlist.Difference) bool { return d.Field == "date" }
	if slices.ContainsFunc(it.Differences, isDate) {
		links = append(links, localui.Link{Href: fmt.Sprint("/dinh-chinh/", it.Event.Seq, "?dong=", row), Label: w.Text("compare.amend")})
	}
	if slices.ContainsFunc(it.Differences, func(d eventlist.Difference) bool { return !isDate(d) }) {
		links = append(links, localui.Link{Href: "/ghi/doi-thong-tin?nguoi=" + it.Who.String() + "&dong=" + row, Label: w.Text("compare.correct")})
	}
	return links
}

// eventOf returns the uploaded list of events and the parsed index of one of its rows, or nil.
func (s *Pages) eventOf(no string) (*eventFile, int) {
	if s.compares == nil || no == "" {
		return nil, 0
	}
	f, _ := s.compares.snapshot().Found.(*eventFile)
	if f == nil || !f.list.Confirmed() {
		return nil, 0
	}
	i, err := strconv.Atoi(strings.TrimPrefix(no, preparedForm))
	if err != nil || i < 0 || i >= len(f.list.Rows) {
		return nil, 0
	}
	return f, i
}

// TabField is the hidden field of a form that was filled from a list of events. It names the tab of the
// comparison to return to.
const TabField = "_xem"

// tabOf returns the tab on which row i was last shown.
func (f *eventFile) tabOf(i int) string {
	if review := f.shown.Load(); review != nil {
		return eventTabs[review.Items[i].Group]
	}
	return eventTabs[eventlist.Missing]
}

// fillForm prefills a form from row i.
func (f *eventFile) fillForm(i int, prepared bool, form *forms.Form, values url.Values) {
	review := f.shown.Load()
	switch {
	case review == nil:
		listcheck.FillForm(f.list.Rows[i], form.Slug, f.list.Source, values)
	case prepared && review.Forms[i].Slug == form.Slug:
		maps.Copy(values, review.Forms[i].Values)
	case form.Kind == population.KindInformationChanged:
		var fields []string
		for _, d := range review.Items[i].Differences {
			fields = append(fields, d.Field)
		}
		fillCorrection(review.Items[i].Listed, fields, values)
	default:
		listcheck.FillForm(review.Items[i].Row, form.Slug, review.Minutes.Source, values)
	}
}

// FillAmendment prefills the form that amends entry seq with the date of a row of the uploaded list. It
// returns a note with both dates, or "" if the row is not about that entry's date.
func (s *Pages) FillAmendment(w localui.Localizer, no string, seq uint64, values url.Values) string {
	f, i := s.eventOf(no)
	if f == nil || f.shown.Load() == nil {
		return ""
	}
	it := &f.shown.Load().Items[i]
	for _, d := range it.Differences {
		if d.Field == "date" && it.Event.Seq == seq {
			values.Set(map[bool]string{true: "child.born", false: "date"}[it.Kind == eventlist.Birth], d.List)
			values.Set(TabField, f.tabOf(i))
			return w.Text("compare.amend_filled", "list", d.List, "book", d.Book)
		}
	}
	return ""
}

// eventLine shows the page on which the user chooses the person or household of row i.
func (s *Pages) eventLine(w http.ResponseWriter, r *http.Request, v *localui.Visit, f *eventFile, i int) error {
	row, q := f.list.Rows[i], r.URL.Query()
	form := s.Forms[listcheck.Slug(row.Kind)]
	if form == nil {
		return localui.ErrNotFound
	}
	b := lineBody{At: pagekit.ComparePath, Text: strings.TrimSpace(q.Get("q")), Question: v.Text("compare.which_person"), compareRow: compareRow{
		Name: row.Person.Name, Born: row.Person.Born.Vi(), Sex: row.Kind.Label().In(v.Lang) + " " + row.Date.Vi(), Parents: row.Mother.Name, Where: row.Person.Address}}
	search := row.Person.Name
	if row.Kind == eventlist.Birth || row.Kind == eventlist.Arrival {
		search, b.Question = cmp.Or(row.Mother.Name, row.Head), v.Text("compare.which_home")
	}
	if !q.Has("q") {
		b.Text = search
	}
	hits, _, err := s.SearchPersons(r, v, b.Text, 0, 20, true)
	if err != nil {
		return err
	}
	line := "dong=" + strconv.Itoa(i)
	for _, h := range hits {
		whose := "?nguoi=" + h.ID
		if row.Kind == eventlist.Arrival {
			whose = "?ho=" + strings.TrimPrefix(h.HomeHref, "/ho/")
		}
		b.Homes = append(b.Homes, homeChoice{h, []localui.Link{{Href: "/ghi/" + form.Slug + whose + "&" + line, Label: v.Text("compare.form", "form", v.Text(form.Label))}}})
	}
	if row.Kind == eventlist.Arrival {
		b.New = []localui.Link{{Href: "/ghi/ho-den?" + line, Label: v.Text("form.household_arrival")}}
	}
	if err := s.LogAccess(r.Context(), v, access.List("compare"), 0); err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "compareline", v.Text("compare.title"), b)
}

// writeEvents exports one tab of the comparison of a list of events.
func (s *Pages) writeEvents(r *http.Request, v *localui.Visit, now intakeView, f *eventFile, out tablewriter.Writer) error {
	review, err := s.reviewEvents(r.Context(), v, now, f)
	if err != nil {
		return err
	}
	return s.View(r.Context(), func(book *register.View) error {
		err := out.Row(v.Text("compare.line"), v.Text("compare.event"), v.Text("f.name"), v.Text("f.born"), v.Text("compare.with"), v.Text("f.address"),
			v.Text("compare.in_book"), v.Text("compare.differences"))
		for _, row := range s.eventRows(v.Localizer, book, review, shownGroup(r.PostForm.Get("xem"), review.Minutes)) {
			err = cmp.Or(err, out.Row(row.Line, row.Event, row.Name, row.Born, row.With, row.Where, row.inBook(), strings.Join(slices.Concat(row.Notes, row.Differences), "; ")))
		}
		return err
	})
}
