package reportpages

import (
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
	"tramxa/localui/stationpages/pagekit"
)

// closeBody is the data of the signing page: blockers, warnings and the report's numbers.
// Signing a monthly report closes the month.
type closeBody struct {
	reports.View
	signingForm
	Next     string       // month in which late entries will count; "" if no month is closed
	First    string       // the opening date, if this is the first month to close
	Earlier  localui.Link // warns that signing also closes earlier months, and links to the first
	Deadline pagekit.Deadline
	Issue    int // issue number; 0 if the data level allows closing but not signing
	Bars     []pagekit.Todo
	Doubts   []pagekit.Todo
	Longer   []string       // names the quarter and year that the form signs too
	Offer    localui.Link   // to the form that signs them, if this one does not
	Folded   []foldedReport // every report that the form signs, unless that is one month's

	Shown   string        // see encodeShown
	Changed []editionView // since the refused form was shown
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
	longer, signed, err := s.unsignedLonger(r.Context(), m)
	if err != nil {
		return err
	}
	switch together := r.FormValue(pagekit.TogetherField) != ""; {
	case len(longer) == 0:
	case together && signed: // only the longer reports are left to sign
		m, longer = longer[0], longer[1:]
	case signed:
		longer = nil
	case !together: // offer to sign the longer reports too
		b.Offer = localui.Link{Href: pagekit.SignURL(m), Label: v.Text("close.offer", "reports", periodNames(v.Localizer, longer, nil))}
		longer = nil
	}
	p, err := s.propose(r.Context(), v, s.reportPlanner(m, longer), b.declined)
	if err != nil {
		return s.noForm(w, v, v.PeriodName(m), err)
	}
	err = s.View(r.Context(), func(book *register.View) error {
		err := s.fillProposal(r.Context(), &b.signingForm, v, book, p)
		if err != nil {
			return err
		}
		all := append([]*report.Report{p.report}, p.longer...)
		if m.From == m.To && len(longer) == 0 {
			b.Fill(v.Localizer, p.report, "")
		} else {
			b.Folded, b.Caveats = foldReports(v.Localizer, all)
		}
		for _, l := range longer {
			b.Longer = append(b.Longer, v.PeriodName(l))
		}
		b.Shown = encodeShown(all)
		b.Changed = changedSince(v.Localizer, r.PostForm.Get("so-da-xem"), all)
		b.Ky, b.Period = m.String(), v.PeriodName(m)
		b.Issue = s.issueOf(book, m)
		b.Bars = s.blockers(v.Localizer, book, m)
		b.Deadline = s.ReportDeadline(book, m)
		if pagekit.ClosesMonth(book, m) {
			b.Next = v.Period(m.To.Next())
		}
		if book.LastClosed() == 0 {
			b.First = book.Opening().Date.Vi()
			if first := book.Opening().Period; first < m.To {
				months := v.Period(first)
				if first < m.To.Prev() {
					months += " – " + v.Period(m.To.Prev())
				}
				b.Earlier = localui.Link{
					Href:  pagekit.SignURL(report.Months{From: first, To: first}),
					Label: v.Text("close.earlier", "months", months, "first", v.Period(first)),
				}
			}
		}
		if err := s.fillSigners(&b.signingForm, v, book, m); err != nil {
			return err
		}
		if _, err := s.Worklists.Lists(book); err != nil { // so that no warning is still being counted
			return err
		}
		b.Doubts, err = pagekit.CollectTodos(v, book,
			s.IncompleteTodos, s.AdminPages.LossTodos, s.DoubleCountTodos, s.AdminPages.ClockTodos,
			s.ImportPages.ImportTodos, s.CheckPages.ReviewTodos, p.finalizeTodos,
			s.SlipPages.SlipTodos, s.SlipPages.PhoneTodos, s.CheckPages.UnnamedTodos, s.CheckPages.DuplicateTodos,
			s.ImportPages.MissingValueTodos, s.CheckPages.VisitorTodos, s.CheckPages.CoupleTodos)
		if err != nil {
			return err
		}
		unlisted, err := methodListDoubts(v.Localizer, book, m.To)
		if err != nil {
			return err
		}
		b.Doubts = slices.Concat(dueTodos(v.Localizer, p.left), b.Doubts, unlisted)
		for _, part := range []func(*localui.Visit, *register.View, report.Months) ([]pagekit.Todo, error){
			s.SlipPages.MissingSlipTodos, s.SlipPages.PendingRowTodos, s.MissingFigureTodos, s.missingTotalTodos, s.ListTodos,
		} {
			for _, period := range append([]report.Months{m}, longer...) {
				lines, err := part(v, book, period)
				if err != nil {
					return err
				}
				lines = slices.DeleteFunc(lines, func(l pagekit.Todo) bool { return slices.Contains(b.Doubts, l) })
				b.Doubts = append(b.Doubts, lines...)
			}
		}
		return nil
	})
	if err != nil {
		return s.noForm(w, v, v.PeriodName(m), err)
	}
	title := v.Text("close.title")
	if b.Issue > 1 {
		title = v.Text("close.again")
	}
	if m.From == m.To {
		v.KeepMonth(m.To)
	}
	return s.Show(w, v, status, "close", title+": "+strings.Join(append([]string{b.Period}, b.Longer...), ", "), b)
}

// reportPlanner returns the planner of the form that signs the report for m, and the first editions of the
// longer periods. A quarter or year takes the earlier due editions along, so that it agrees with its months.
func (s *Pages) reportPlanner(m report.Months, longer []report.Months) planner {
	last := m
	if len(longer) > 0 {
		last = longer[len(longer)-1]
	}
	level := s.Registrar.Level()
	return func(book *register.View) (g signing, err error) {
		layout, err := report.LayoutOf(book, m)
		if err != nil {
			return g, err
		}
		due, err := report.DueEditionsAt(book, level)
		if err != nil {
			return g, err
		}
		for _, d := range due {
			if last.From != last.To && d.Compare(last) < 0 {
				g.with = append(g.with, d)
			} else {
				g.left = append(g.left, d.Months)
			}
		}
		for _, l := range longer {
			layout, err := report.LayoutOf(book, l)
			if err != nil {
				return g, err
			}
			rep, err := report.ComputeAfter(book, l, layout, g.with, level)
			if err != nil {
				return g, err
			}
			g.longer = append(g.longer, rep)
		}
		g.report, err = report.ComputeAfter(book, m, layout, g.with, level)
		return g, err
	}
}

// MissingFigureTodos returns a to-do line for each quarter of a quarterly or yearly report that lacks manual figures.
func (s *Pages) MissingFigureTodos(v *localui.Visit, book *register.View, m report.Months) (lines []pagekit.Todo, err error) {
	if m.From == m.To || !s.CanRecord(population.KindFiguresGiven) {
		return nil, nil
	}
	for q := report.QuarterOf(m.From); q.To <= m.To; q = q.Step(1) {
		if q.To < m.To && report.ReportedBeforeOpening(book.Opening(), q) {
			continue
		}
		parts, err := figuresOf(book, q)
		if err != nil && !errors.Is(err, report.ErrLayout) {
			return nil, err
		}
		if n := missing(parts); n > 0 {
			lines = append(lines, pagekit.Todo{Text: v.Text("todo.figures", "period", v.PeriodName(q), "n", n), Href: pagekit.FiguresURL(q)})
		}
	}
	return lines, nil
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
		return []pagekit.Todo{{Text: w.Text("close.not_over", "period", w.PeriodName(m)), Href: pagekit.ReportURL(m, "")}}
	}
	opening := book.Opening()
	if bar := openingBlocker(w, opening, m); bar != nil {
		return bar
	}
	open := max(book.LastClosed().Next(), opening.Period)
	if book.LastClosed() == 0 {
		open = m.From
	}
	isMonth := m.From == m.To
	// Months close in order, and a quarter or year needs its last month closed.
	if isMonth && m.To > open || !isMonth && !book.PeriodClosed(m.To) {
		if book.LastClosed() == 0 {
			open = m.To
		}
		return []pagekit.Todo{{Text: w.Text("close.first", "period", w.Period(open)), Href: pagekit.SignURL(report.Months{From: open, To: open})}}
	}
	return nil
}

func (s *Pages) closePost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	m, err := report.ParseMonths(r.PostForm.Get("ky"))
	if err != nil || m.Form() == "" {
		return localui.ErrBadInput
	}
	together := r.PostForm.Get(pagekit.TogetherField) != ""
	var longer []report.Months
	if together {
		if longer, _, err = s.unsignedLonger(r.Context(), m); err != nil {
			return err
		}
	}
	typed, err := s.sign(r, v, s.reportPlanner(m, longer), func(book *register.View, typed *signingForm) bool {
		if seen := r.PostForm.Get("lan"); seen != "" && seen != strconv.Itoa(s.issueOf(book, m)) { // already signed from another page
			return false
		}
		if bars := s.blockers(v.Localizer, book, m); len(bars) > 0 {
			typed.Error = bars[0].Text
		}
		return typed.Error == ""
	})
	if err != nil {
		return err
	}
	next := pagekit.ReportURL(m, "")
	if together && typed.Error == "" {
		if longer, _, err = s.unsignedLonger(r.Context(), m); err != nil {
			return err
		}
		if len(longer) > 0 { // another page has signed m without them
			typed.Error = v.Text("close.partly", "period", v.PeriodName(m))
		}
		next += "&" + pagekit.TogetherField + "=1"
	}
	if typed.Error != "" {
		return s.closeShow(w, r, v, http.StatusUnprocessableEntity, m, closeBody{signingForm: typed})
	}
	return localui.Redirect(w, r, next)
}
