package hubpages

import (
	"cmp"
	"errors"
	"fmt"
	"html/template"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/editionpages"
	"tramxa/localui/paperpages"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/stations"
	"tramxa/replication/province/submissions"
)

// dueBody is the template data of the page that shows which communes have submitted a period's report.
type dueBody struct {
	*submissions.Board
	Owed          []owedGroup // for other periods
	Query, Filter string
	Chips         []dueChip
	Lines         []dueLine
	Folded        []dueLine // the parts that have not joined, unless the request filters
	Progress      []dueChip // the number of parts that have reached each step
	Remind        int       // number of stations that the remind button notifies
	Sent, Refused int
	States        string // the number of communes in each coverage state
	Manage, Saved bool   // the user may edit the contacts, and has just done so
	MayEnter      bool   // the user may type paper reports
	Rechecks      int    // open questions about the running totals of paper reports
	Doubts        []paperpages.DoubtView
	Signing       editionpages.Signing // of the office itself
	DueEditions   []localui.Link       // of other periods
	SumHref       string
	TakesPaper    bool // the server takes paper reports from the board's parts
	Hub           bool // the hub's own pages and actions are available
}

type dueChip struct {
	Key, Label string
	N          int
}

// dueLine is a row of the month board. A commune with one station has one row; otherwise the
// commune and each station have their own.
type dueLine struct {
	submissions.Station
	Code, Title string
	Href        string
	Sub, Remind bool
	Invited     bool
	OnPaper     bool
	PaperDue    bool // the commune owes a paper report, or the rest of one
	Unconfirmed bool // by the province
	Partial     bool // the commune's coverage of the month
	Tag         localui.CheckResult
	Why         []localui.CheckResult // Label holds the advice
	Notes       []string
	Owed        []owedGroup  // for other periods
	Issued      []issuedLine // of a province or region
	Reissues    []boardNote  // and other changes since the signing
	Ago         string
	Call        submissions.Contact
	Tel         template.URL
}

var dueFilters = []struct {
	key, label string
	has        func(submissions.Row) bool
}{
	{"", "events.all", func(submissions.Row) bool { return true }},
	{"call", "due.call", submissions.Row.NeedsCall},
	{"late", "due.late", isLate},
	{"open", "state.station.month.open", func(r submissions.Row) bool { return r.State == submissions.Open && r.Coverage != coverage.NotJoined }},
	{"partial", "due.partial", isPartial},
	{"closed", "state.station.month.closed", func(r submissions.Row) bool { return r.State == submissions.Closed }},
	{"edition", "due.edition", func(r submissions.Row) bool { return r.EditionDue }},
	{"unknown", "state.station.month.unknown", func(r submissions.Row) bool { return r.State == submissions.Unknown }},
	{"ails", "due.ails", submissions.Row.HasProblems},
	{"odd", "due.odd", submissions.Row.Odd},
	{"signed", "state.station.month.signed", func(r submissions.Row) bool { return r.State == submissions.Signed }},
	{"unconfirmed", "due.unconfirmed", func(r submissions.Row) bool { return r.Unconfirmed }},
	{"paper", "due.paper", func(r submissions.Row) bool { return r.Paper != nil }},
	{"no_report", "due.no_report", func(r submissions.Row) bool { return r.PaperDue && r.Paper == nil }},
	{"no_book", "due.no_book", lacksBook},
	{"not_joined", "due.not_joined", func(r submissions.Row) bool {
		return r.Coverage == coverage.NotJoined && !lacksBook(r) && !usesPaper(r)
	}},
}

func isLate(r submissions.Row) bool { return r.Overdue && (r.Running() || r.PaperDue) }

func usesPaper(r submissions.Row) bool { return r.Paper != nil || r.PaperDue }

func isPartial(r submissions.Row) bool {
	return r.Coverage == coverage.Partial && (r.Paper == nil || !r.Paper.Complete)
}

// describePaper adds the paper reports of a commune, province or region to its line.
func (l *dueLine) describePaper(w localui.Localizer, row submissions.Row) {
	l.Partial, l.OnPaper, l.PaperDue = isPartial(row), row.Paper != nil, row.PaperDue
	commune := row.Communes.Total() == 0
	switch {
	case row.FiledOnPaper():
		l.Tag = localui.CheckResult{Class: "good", Sign: "✓", Text: w.Text("due.paper")}
	case row.Coverage == coverage.NotJoined:
		l.Tag = monthTag(w, submissions.Open, row.Overdue, false)
		l.Tag.Text = w.Text("due.no_report")
		if row.Paper != nil {
			l.Tag.Text = w.Text("due.paper_partial")
		}
	case commune:
		l.Notes = append(l.Notes, w.Text("due.paper_fills"))
	}
	if commune && len(row.Stations) == 0 {
		l.Why = nil // the lack of a station does not delay a paper report
	}
	if p := row.Paper; p != nil && !p.Received.IsZero() {
		l.Notes = append(l.Notes, w.Text("due.paper_received", "date", w.Date(p.Received)))
		if p.ReceivedLate {
			l.Notes = append(l.Notes, w.Text("due.paper_late"))
		}
	}
}

// AnyLate reports whether the deadline has passed and a report is still missing.
func (b dueBody) AnyLate() bool { return slices.ContainsFunc(b.Rows, isLate) }

// lacksBook reports whether a commune has joined, but is known to have no book for the month.
func lacksBook(r submissions.Row) bool {
	return r.Coverage == coverage.NotJoined && len(r.Stations) > 0 && !slices.Contains(r.Reasons, submissions.NoSummaries)
}

// statesText returns the number of communes in each state, such as "2 đã chốt, 132 chưa tham gia."
func statesText(w localui.Localizer, b *submissions.Board) string {
	counts, n := b.Cover.States, 0
	if counts.Paper > 0 {
		return counts.PaperNote().In(w.Lang)
	}
	for _, r := range b.Rows {
		if lacksBook(r) {
			n++
		}
	}
	if n == 0 {
		return counts.List().In(w.Lang)
	}
	counts.NotJoined -= n
	others := strings.TrimSuffix(counts.List().In(w.Lang), ".")
	return strings.TrimPrefix(others+", "+w.Text("due.no_books", "n", n), ", ")
}

// requestedPeriod returns the month, quarter or year named in the request. The default is the month whose
// reports are due.
func (h *hubPages) requestedPeriod(r *http.Request) (report.Months, error) {
	m, err := submissions.ParsePeriod(r.FormValue("ky"), h.o.Now())
	if err != nil {
		return m, localui.ErrNotFound
	}
	return m, nil
}

// monthBoard shows which communes or provinces have reported a period.
func (h *hubPages) monthBoard(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	q := r.URL.Query()
	if q.Has("xem") && h.tier == nil { // a filter of the list of stations
		return h.board(w, r, v)
	}
	m, err := h.requestedPeriod(r)
	if err != nil {
		return err
	}
	b := dueBody{Query: strings.TrimSpace(q.Get("q")), Filter: q.Get("loc"), Hub: h.tier == nil}
	scope := selectionOf(r.Context())
	if b.Board, err = submissions.ReadBoard(r.Context(), scope.Source, m, h.o.Now()); err != nil {
		return err
	}
	var inSum map[string]submissions.Line
	if scope.Level.OfProvinces() {
		if inSum, err = takeEditions(r.Context(), scope.Source, b.Board); err != nil {
			return err
		}
	}
	if b.Signing, err = h.signingOf(r.Context(), v.Localizer, m); err != nil {
		return err
	}
	// Most corrections concern the month before. The list of editions checks the whole year.
	if b.DueEditions, err = h.dueEditions(r.Context(), v.Localizer, report.Months{From: m.To - 1, To: m.To}, m); err != nil {
		return err
	}
	b.SumHref = "/tong-hop?ky=" + b.Period + string(v.Scope.Query())
	if h.signs() {
		b.SumHref = withEditions(b.SumHref)
	}
	b.TakesPaper = h.paper != nil && (b.Hub || scope.Level == coverage.Nation || scope.Level == coverage.Region)
	if b.Hub {
		b.Sent, _ = strconv.Atoi(q.Get("nhac"))
		b.Refused, _ = strconv.Atoi(q.Get("loi"))
	}
	invited := make(map[string]bool)
	if office := h.o.Stations.Office; b.Hub && office != nil {
		rollout, _ := office.Rollout("") // it fails without a list of communes, and its own page says so
		for _, c := range rollout.Communes {
			invited[c.Code] = c.Stage == stations.StageInvited
		}
	}
	for _, row := range b.filter(v.Localizer) {
		var lines []dueLine
		if scope.Level.OfProvinces() {
			lines = []dueLine{h.provinceLine(v, b.Period, row)}
			lines[0].Href = scope.partHref("/", url.Values{"ky": {b.Period}}, "xa", row.Code)
		} else {
			lines = h.dueLines(v, b.Board, row)
			if invited[row.Code] && len(row.Stations) == 0 {
				lines[0].Why = []localui.CheckResult{{Class: "off", Text: v.Text("rollout.stage.invited"), Label: v.Text("due.invited")}}
			}
			lines[0].Href = scope.partHref("/tong-hop", url.Values{"ky": {b.Period}}, "xa", row.Code)
		}
		if usesPaper(row) {
			lines[0].describePaper(v.Localizer, row)
		}
		if scope.Level.OfProvinces() {
			lines[0].OnPaper = row.Communes.PaperProvinces > 0 || row.PaperUnused // its communes' paper reports are at the hub
			lines[0].describeEditions(v.Localizer, b.Board, row, inSum[row.Code])
		}
		lines[0].Owed = groupOwed(v, otherPeriods(b.Board, row.Outstanding), false)
		unfiltered := b.Filter == "" && b.Query == ""
		notJoined := row.Coverage == coverage.NotJoined && len(row.Stations) == 0
		if unfiltered && notJoined && !row.NeedsCall() && !usesPaper(row) && row.Issued == nil {
			lines[0].Invited = invited[row.Code]
			b.Folded = append(b.Folded, lines...)
		} else {
			b.Lines = append(b.Lines, lines...)
		}
	}
	b.Progress = progress(v.Localizer, scope.Level, b.Rows)
	b.States = statesText(v.Localizer, b.Board)
	b.Saved = b.Hub && q.Has("lien-he")
	if n := countPartialOpen(b.Rows); n > 0 && b.Cover.Paper == nil {
		b.States += " " + v.Text("due.partial_open", "n", n)
	}
	if b.OldBorders {
		b.States += " " + v.Text("sum.borders", "date", v.Date(b.Cover.Borders))
	}
	b.MayEnter = b.TakesPaper && h.may(v, staff.EnterReports)
	if b.TakesPaper {
		rechecks, err := paperentry.Rechecks(r.Context(), *h.paper, m)
		if err != nil {
			return err
		}
		b.Rechecks = len(rechecks)
		doubts, err := submissions.OpenDoubts(r.Context(), scope.Source, m)
		if err != nil {
			return err
		}
		b.Doubts = paperpages.DoubtViews(v.Localizer, doubts, m, b.MayEnter)
	}
	b.Manage = b.Hub && h.may(v, manage)
	if b.Manage {
		b.Remind = b.NumRemindable()
	}
	b.Owed = groupOwed(v, otherPeriods(b.Board, b.Outstanding), true)
	paperpages.OfferForms(v, "/", m, firstMonth, h.currentMonth())
	return h.Show(w, v, http.StatusOK, "due", v.Text("due.title", "period", periodInText(v.Localizer, m)), b)
}

// progress counts the parts that have joined, closed the month and signed its report. A commune's steps are
// those of its book, while a province takes the first two on paper too. It returns nil if no part has begun.
func progress(w localui.Localizer, level coverage.Level, rows []submissions.Row) []dueChip {
	steps := []dueChip{{Label: w.Text("due.joined")}, {Label: w.Text("due.closed")}, {Label: w.Text("due.parts_signed")}}
	for _, r := range rows {
		onPaper := level.OfProvinces() && r.Paper != nil
		joined := r.Coverage != coverage.NotJoined || lacksBook(r) || onPaper
		closed := r.Coverage == coverage.Closed || onPaper && r.Paper.Complete
		for i, reached := range []bool{joined, closed, r.State == submissions.Signed} {
			if reached {
				steps[i].N++
			}
		}
	}
	if steps[0].N == 0 {
		return nil
	}
	return steps
}

// countPartialOpen counts the communes that the summary lists as partial and the filters also as open.
func countPartialOpen(rows []submissions.Row) (n int) {
	for _, r := range rows {
		if r.Coverage == coverage.Partial && r.State == submissions.Open {
			n++
		}
	}
	return n
}

// filter counts the table rows for each filter button and returns the rows that match the request.
func (b *dueBody) filter(w localui.Localizer) []submissions.Row {
	shown := slices.Clone(b.Rows)
	for _, f := range dueFilters {
		rows := slices.DeleteFunc(slices.Clone(b.Rows), func(r submissions.Row) bool { return !f.has(r) })
		if f.key == b.Filter {
			shown = rows
		}
		if len(rows) > 0 || f.key == b.Filter {
			b.Chips = append(b.Chips, dueChip{f.key, w.Text(f.label), len(rows)})
		}
	}
	return slices.DeleteFunc(shown, func(r submissions.Row) bool {
		text := r.Title() + " " + r.Code + " " + r.Contact.Name
		for _, s := range r.Stations {
			text += " " + s.Name + " " + w.Text("board.station", "n", uint32(s.Station))
		}
		return !strings.Contains(population.PlainNameKey(text), population.PlainNameKey(b.Query))
	})
}

// dueLines returns a commune's line, followed by those of its stations. A single station shares the commune's line.
func (h *hubPages) dueLines(v *localui.Visit, b *submissions.Board, row submissions.Row) []dueLine {
	var lines []dueLine
	if len(row.Stations) != 1 {
		lines = []dueLine{{Tag: monthTag(v.Localizer, row.State, row.Overdue, row.EditionDue)}}
	}
	if len(row.Stations) == 0 {
		lines[0].Why = reasonTags(v.Localizer, row.Reasons)
	}
	if row.Postponed {
		lines[0].Notes = []string{v.Text("onpaper.book_not_counted")}
	}
	for _, s := range row.Stations {
		lines = append(lines, dueLine{
			Station: s,
			Sub:     len(lines) > 0,
			Title:   cmp.Or(s.Name, v.Text("board.station", "n", uint32(s.Station))),
			Tag:     monthTag(v.Localizer, s.State, s.Late, s.EditionDue),
			Why:     reasonTags(v.Localizer, s.Reasons),
			Notes:   dueNotes(v.Localizer, b, s),
			Ago:     ago(v.Localizer, s.Contact, h.o.Now()),
		})
	}
	lines[0].Code, lines[0].Title, lines[0].Unconfirmed = row.Code, row.Title(), row.Unconfirmed
	lines[0].Partial = row.Coverage == coverage.Partial
	if row.Coverage == coverage.NotJoined {
		lines[0].Tag = localui.CheckResult{Class: "off", Text: v.Text("due.not_joined")}
		if lacksBook(row) {
			lines[0].Tag.Text = v.Text("due.no_book")
		}
	}
	lines[0].Call, lines[0].Tel = row.Contact, telLink(row.Contact)
	if slices.Contains(row.Reasons, submissions.PartMissing) {
		lines[0].Why = append(lines[0].Why, reasonTags(v.Localizer, []submissions.Reason{submissions.PartMissing})...)
	}
	if row.Doubted {
		lines[0].Why = append(lines[0].Why, localui.CheckResult{Class: "warn", Text: v.Text("onpaper.doubted")})
	}
	lines[0].Remind = h.tier == nil && h.may(v, manage) && slices.ContainsFunc(row.Stations, b.Remindable)
	return lines
}

// provinceLine returns the board's row for a province or a region.
func (h *hubPages) provinceLine(v *localui.Visit, period string, row submissions.Row) dueLine {
	l := dueLine{Code: row.Code, Title: row.Title(), Tag: monthTag(v.Localizer, row.State, row.Overdue, row.EditionDue), Ago: ago(v.Localizer, row.Heard, h.o.Now())}
	l.Why = reasonTags(v.Localizer, row.Reasons)
	if row.Coverage == coverage.NotJoined && row.Paper == nil {
		l.Tag = localui.CheckResult{Class: "off", Text: v.Text("due.not_joined")}
		l.Notes = []string{v.Text("due.province_absent")}
		return l
	}
	c := row.Communes
	if row.PaperUnused {
		l.Notes = []string{v.Text("due.paper_unused")}
	}
	if c.WithFigures() == 0 || c.PaperProvinces > 0 && c.Joined() == 0 { // no hub sends figures today
		return l
	}
	l.Partial = row.Coverage == coverage.Partial
	l.Notes = slices.Insert(l.Notes, 0, v.Text("due.communes", "signed", v.Num(row.Signed), "closed", v.Num(c.Reported()), "all", v.Num(c.Total())))
	if slices.ContainsFunc(row.Outstanding, func(o submissions.Outstanding) bool { return o.Period == period && o.Need == submissions.NeedUnknown }) {
		l.Notes[0] = v.Text("due.communes_complete", "x", v.Num(c.Reported()), "y", v.Num(c.Total()))
	}
	l.EditionUnknown = row.EditionUnknown
	if row.EditionDue {
		l.Notes = append(l.Notes, "⚠ "+v.Text("due.communes_edition"))
	}
	if row.OverdueCommunes > 0 {
		l.Notes = append(l.Notes, "⚠ "+v.Text("due.communes_late", "n", v.Num(row.OverdueCommunes)))
	}
	if c.Paper > 0 {
		l.Notes = append(l.Notes, c.Banner().In(v.Lang))
	}
	if n := c.Total() - c.WithFigures(); n > 0 {
		l.Notes = append(l.Notes, v.Text("due.communes_absent", "n", v.Num(n)))
	}
	return l
}

// monthTag returns the tag that shows the state of a report.
func monthTag(w localui.Localizer, s submissions.State, late, editionDue bool) localui.CheckResult {
	c := localui.CheckResult{Class: "info", Sign: "●", Text: w.Text("state.station.month." + string(s))}
	switch {
	case s == submissions.Signed && editionDue:
		c.Class, c.Sign, c.Text = "warn", "⚠", w.Text("due.edition")
	case s == submissions.Unknown:
		c.Class, c.Sign, c.Label = "off", "?", w.Text("due.old_release")
	case s == submissions.Signed:
		c.Class, c.Sign = "good", "✓"
	case late:
		c.Class, c.Sign, c.Label = "bad", "⚠", w.Text("due.late")
	}
	return c
}

func reasonTags(w localui.Localizer, list []submissions.Reason) (tags []localui.CheckResult) {
	for _, why := range list {
		c := localui.CheckResult{Class: "warn", Text: w.Text("state.station.why." + string(why)), Label: w.Text("state.station.do." + string(why))}
		switch why {
		case submissions.Stopped, submissions.OtherMachine, submissions.Disk, submissions.Unavailable, submissions.KeyRefused, submissions.Invalid:
			c.Class = "bad"
		case submissions.NoStation, submissions.NotStarted, submissions.NoSummaries:
			c.Class = "off"
		}
		tags = append(tags, c)
	}
	return tags
}

func dueNotes(w localui.Localizer, b *submissions.Board, s submissions.Station) (notes []string) {
	if s.Late && len(s.Reasons) == 0 {
		notes = append(notes, w.Text("due.people"))
	}
	if s.Exempt && s.State.Unsigned() {
		notes = append(notes, w.Text("due.exempt"))
	}
	if s.EditionDue {
		notes = append(notes, w.Text("due.edition_why"))
	}
	if s.Behind > 1 {
		notes = append(notes, "⚠ "+w.Text("due.months_behind", "n", s.Behind))
	}
	if s.Closed != 0 && s.Closed < b.Month.Prev() {
		notes = append(notes, w.Text("due.behind", "period", w.Period(s.Closed)))
	}
	for _, o := range s.Odd {
		notes = append(notes, "⚠ "+w.Text("state.station.odd."+o.Term, "n", w.Num(o.Count))+w.Text("due.usual", "n", w.Num(int(math.Round(o.Usual))), "months", o.Months))
	}
	if !s.Reminded.IsZero() && (s.State.Unsigned() || s.EditionDue) {
		notes = append(notes, w.Text("due.reminded", "date", w.Date(submissions.VietnamDate(s.Reminded))))
	}
	return notes
}

func (h *hubPages) remind(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	m, err := h.requestedPeriod(r)
	if err != nil {
		return err
	}
	done, err := submissions.Remind(r.Context(), h.o.Hub, actorOf(r, v), m, h.o.Now(), r.PostForm["xa"]...)
	if errors.Is(err, submissions.ErrCommune) {
		return localui.ErrNotFound
	}
	if err != nil {
		return err
	}
	return localui.Redirect(w, r, fmt.Sprintf("/?ky=%s&nhac=%d&loi=%d", m, len(done.Sent), len(done.Refused)))
}
