package reportpages

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
	"tramxa/localui/stationpages/pagekit"
)

// Signer roles of a report (codelist.Signer).
const (
	signerMaker = 1
	signerHead  = 2
)

// closeBody is the data of the signing page: blockers, warnings and the report's numbers.
// Signing a monthly report closes the month.
type closeBody struct {
	reports.View
	Next      string       // month in which late entries will count; "" if no month is closed
	First     string       // the opening date, if this is the first month to close
	Earlier   localui.Link // warns that signing also closes earlier months, and links to the first
	Deadline  pagekit.Deadline
	Issue     int // issue number; 0 if the data level allows closing but not signing
	Bars      []pagekit.Todo
	Doubts    []pagekit.Todo
	Maker     string
	Head      string
	HeadTitle string
	Key       string
	Seen      string // digest of the displayed numbers
	Error     string
}

func (s *Pages) closePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	m, err := report.ParseMonths(r.URL.Query().Get("ky"))
	if err != nil || m.Form() == "" {
		return localui.ErrNotFound
	}
	return s.closeShow(w, r, v, http.StatusOK, m, closeBody{})
}

// closeShow renders the page for signing a report. The caller sets only the user's input and the error in b.
func (s *Pages) closeShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, m report.Months, b closeBody) error {
	var err error
	if b.Key, err = s.NewFormKey(v); err != nil {
		return err
	}
	err = s.View(r.Context(), func(book *register.View) error {
		rep, err := report.Compute(book, report.Options{From: m.From, To: m.To, Layout: m.Form()})
		if err != nil {
			return err
		}
		b.Fill(v.Localizer, rep, "")
		b.Ky, b.Period, b.Seen = m.String(), reports.PeriodName(v.Localizer, m), digest(rep)
		b.Issue, b.Bars = s.issueOf(book, m), s.blockers(v.Localizer, book, m)
		b.Deadline.Due = circular.ReportSettingsOf(book, m.To).Due(m.To, s.Calendar())
		if pagekit.ClosesMonth(book, m) {
			b.Next, b.Deadline = v.Period(m.To.Next()), s.DeadlineOf(book, m.To)
		}
		if book.LastClosed() == 0 {
			b.First = book.Opening().Date.Vi()
			if first := book.Opening().Period; first < m.To {
				months := v.Period(first)
				if first < m.To.Prev() {
					months += " – " + v.Period(m.To.Prev())
				}
				b.Earlier = localui.Link{Href: "/thang/khoa?ky=" + first.String(), Label: v.Text("close.earlier", "months", months, "first", v.Period(first))}
			}
		}
		b.HeadTitle = signerTitle(book, book.NewestSeq())
		names := lastSigners(book, m)
		b.Maker, b.Head = cmp.Or(b.Maker, names[signerMaker], v.User.Name), cmp.Or(b.Head, names[signerHead], headName(book))
		if _, err := s.Worklists.Lists(book); err != nil { // so that no warning is still being counted
			return err
		}
		b.Doubts, err = pagekit.CollectTodos(v, book, s.IncompleteTodos, s.AdminPages.LossTodos, s.AdminPages.ClockTodos, s.ImportPages.ImportTodos, s.CheckPages.ReviewTodos,
			s.SlipPages.SlipTodos, s.CheckPages.UnnamedTodos, s.CheckPages.DuplicateTodos, s.ImportPages.MissingValueTodos, s.CheckPages.VisitorTodos)
		if err != nil {
			return err
		}
		for _, part := range []func(*localui.Visit, *register.View, report.Months) ([]pagekit.Todo, error){s.SlipPages.MissingSlipTodos, s.SlipPages.PendingRowTodos, s.missingFigureTodos, s.missingTotalTodos} {
			lines, err := part(v, book, m)
			if err != nil {
				return err
			}
			b.Doubts = append(b.Doubts, lines...)
		}
		return nil
	})
	if err != nil {
		return s.noForm(w, v, reports.PeriodName(v.Localizer, m), err)
	}
	return s.Show(w, v, status, "close", v.Text("close.title"), b)
}

// lastSigners returns the signers' names, by role, of the previous issue of the report for m or,
// if there is none, of the last report of the last closed month.
func lastSigners(book *register.View, m report.Months) map[population.Code]string {
	signed := book.Month(book.LastClosed()).Reports
	if previous := report.SignedReport(book, m.Form(), m); previous != nil {
		signed = append(slices.Clip(signed), *previous)
	}
	names := make(map[population.Code]string)
	for _, r := range signed {
		for _, signer := range r.Signers {
			names[signer.As] = signer.Name
		}
	}
	return names
}

// missingFigureTodos returns the to-do line for figures that a quarterly or yearly report still lacks.
func (s *Pages) missingFigureTodos(v *localui.Visit, book *register.View, m report.Months) ([]pagekit.Todo, error) {
	if m.From == m.To || !s.CanRecord(population.KindFiguresGiven) {
		return nil, nil
	}
	quarter := report.QuarterOf(m.To)
	parts, err := figuresOf(book, quarter)
	if n := missing(parts); err == nil && n > 0 {
		return []pagekit.Todo{{Text: v.Text("todo.figures", "period", reports.PeriodName(v.Localizer, quarter), "n", n), Href: pagekit.FiguresURL(quarter)}}, nil
	}
	return nil, err
}

// issueOf returns the revision number that the report for m gets when it is next signed, or 0 if the
// data level does not allow signed reports.
func (s *Pages) issueOf(book *register.View, m report.Months) int {
	if s.Status().Level < uint8(population.KindReportSigned.Level()) {
		return 0
	}
	if k := report.SignedReport(book, m.Form(), m); k != nil {
		return int(k.Issue) + 1
	}
	return 1
}

// blockers returns the conditions that prevent signing the report for m.
func (s *Pages) blockers(w localui.Localizer, book *register.View, m report.Months) []pagekit.Todo {
	if !s.Status().Trusted {
		return []pagekit.Todo{{Text: w.Text("clock.bar"), Href: pagekit.ClockPath}}
	}
	if m.To >= s.ThisMonth() {
		return []pagekit.Todo{{Text: w.Text("close.not_over", "period", reports.PeriodName(w, m)), Href: pagekit.ReportURL(m, "")}}
	}
	opening := book.Opening()
	if bar := openingBlocker(w, opening, m); bar != nil {
		return bar
	}
	open := max(book.LastClosed().Next(), opening.Period)
	if book.LastClosed() == 0 {
		open = m.From
	}
	if m.From == m.To && m.To > open || m.From != m.To && !book.PeriodClosed(m.To) {
		if book.LastClosed() == 0 {
			open = m.To
		}
		return []pagekit.Todo{{Text: w.Text("close.first", "period", w.Period(open)), Href: "/thang/khoa?ky=" + open.String()}}
	}
	return nil
}

// digest returns a short hash of a report's numbers, which ensures that the signer saw the
// numbers being signed.
func digest(rep *report.Report) string {
	b, _ := json.Marshal([]any{rep.Rows, rep.Balance}) // plain values cannot fail
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:8])
}

func (s *Pages) closePost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f := r.PostForm
	m, err := report.ParseMonths(f.Get("ky"))
	key, badKey := registrar.ParseKey(f.Get("key"))
	if err != nil || badKey != nil || m.Form() == "" {
		return localui.ErrBadInput
	}
	typed := closeBody{Maker: localui.CleanLine(f.Get("nguoi-lap")), Head: localui.CleanLine(f.Get("truong-tram"))}
	typed.Maker = cmp.Or(typed.Maker, v.User.Name)
	var entries []population.Entry
	var done bool
	err = s.View(r.Context(), func(book *register.View) error {
		if _, done = book.LookupKey(key.Device, key.Seq); done {
			return nil
		}
		issue := s.issueOf(book, m)
		if seen := f.Get("lan"); seen != "" && seen != strconv.Itoa(issue) { // already signed from another page
			done = true
			return nil
		}
		rep, err := report.Compute(book, report.Options{From: m.From, To: m.To, Layout: m.Form()})
		if err != nil {
			return err
		}
		switch bars := s.blockers(v.Localizer, book, m); {
		case len(bars) > 0:
			typed.Error = bars[0].Text
		case digest(rep) != f.Get("da-xem"):
			typed.Error = v.Text("close.changed")
		}
		if pagekit.ClosesMonth(book, m) {
			entries = append(entries, population.PeriodClosed{Period: m.To})
		}
		if issue > 0 {
			entries = append(entries, s.signed(rep, issue, v.User.Number, typed))
		}
		return nil
	})
	if err != nil {
		return err
	}
	if !done && typed.Error == "" && len(entries) > 0 {
		a, err := s.Record(r, v, entries...)
		if err != nil {
			return err
		}
		if a.Status != registrar.StatusRecorded {
			typed.Error = pagekit.FindingsText(a.Findings, v.Lang)
		}
	}
	if typed.Error != "" {
		return s.closeShow(w, r, v, http.StatusUnprocessableEntity, m, typed)
	}
	return localui.Redirect(w, r, pagekit.ReportURL(m, ""))
}

// signed returns the entry that stores a report with its signers.
func (s *Pages) signed(rep *report.Report, issue int, user uint32, typed closeBody) population.Entry {
	e := report.Sign(rep)
	e.Issue, e.Date = uint8(min(issue, 255)), s.Today()
	e.Signers = []population.Signer{{As: signerMaker, Name: typed.Maker, User: user}}
	if strings.TrimSpace(typed.Head) != "" {
		e.Signers = append(e.Signers, population.Signer{As: signerHead, Name: typed.Head})
	}
	return e
}
