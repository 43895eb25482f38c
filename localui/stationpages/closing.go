package stationpages

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
)

// The codes of who signs a report (codelist.Signer).
const (
	signerMaker = 1
	signerHead  = 2
)

// closeBody is a report before it is signed: what stands in the way, what one should look
// at first, and the numbers. With the report of a month the month is closed.
type closeBody struct {
	reports.View
	Next      string // the month in which counts what comes later; "": no month is closed
	First     string // the opening date, if this is the first month to close
	Due       string // the last day on which the report is in time
	Issue     int    // of the report; 0: this station does not sign yet, it only closes
	Bars      []todoLine
	Doubts    []todoLine
	Maker     string
	Head      string
	HeadTitle string
	Key       string
	Seen      string // the numbers that the page shows; see digest
	Error     string
}

// doubtful are the parts of the first page that can make a report wrong.
var doubtful = []func(s *station, v *localui.Visit, book *register.View) ([]todoLine, error){
	futureEntries, importUnderWay, reviewUnderWay, slipsWaiting, unnamedChildren, likelyDoubles, leftOut, visitorsUndecided,
}

func (s *station) closePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	m, err := report.ParseMonths(r.URL.Query().Get("ky"))
	if err != nil || m.Form() == "" {
		return localui.ErrNotFound
	}
	return s.closeShow(w, r, v, http.StatusOK, m, closeBody{Maker: v.User.Name})
}

// closeShow shows the page; of b only what was typed, and what is wrong, is given.
func (s *station) closeShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, m report.Months, b closeBody) error {
	device, seq, err := s.Auth.NextForm(v.Token)
	if err != nil {
		return err
	}
	b.Key = registrar.Key{Device: device, Seq: seq}.String()
	err = s.view(r.Context(), func(book *register.View) error {
		rep, err := report.Compute(book, report.Options{From: m.From, To: m.To, Layout: m.Form()})
		if err != nil {
			return err
		}
		b.Fill(v.Words, rep, "")
		b.Ky, b.Period, b.Seen = m.String(), monthsName(v.Words, m), digest(rep)
		b.Issue, b.Bars = s.issueOf(book, m), s.bars(v.Words, book, m)
		b.Due = circular.ReportsOf(book, m.To).Due(m.To, s.calendar()).Vi()
		if closes(book, m) {
			b.Next = v.Period(m.To.Next())
		}
		if book.LastClosed() == 0 {
			b.First = book.Opening().Date.Vi()
		}
		b.HeadTitle = signerTitle(book, book.Newest())
		if b.Head == "" {
			b.Head = headName(book)
		}
		for _, part := range doubtful {
			lines, err := part(s, v, book)
			if err != nil {
				return err
			}
			b.Doubts = append(b.Doubts, lines...)
		}
		for _, part := range []func(*localui.Visit, *register.View, report.Months) ([]todoLine, error){s.slipsLacking, s.slipRowsPending, s.figuresLacking, s.totalsLacking} {
			lines, err := part(v, book, m)
			if err != nil {
				return err
			}
			b.Doubts = append(b.Doubts, lines...)
		}
		return nil
	})
	if err != nil {
		return s.noForm(w, v, monthsName(v.Words, m), err)
	}
	return s.Show(w, v, status, "close", v.Text("close.title"), b)
}

// figuresLacking is what the office has still to say for a quarterly or yearly report.
func (s *station) figuresLacking(v *localui.Visit, book *register.View, m report.Months) ([]todoLine, error) {
	if m.From == m.To || !s.writesFigures() {
		return nil, nil
	}
	quarter := report.QuarterOf(m.To)
	parts, err := figuresOf(book, quarter)
	if n := missing(parts); err == nil && n > 0 {
		return []todoLine{{Text: v.Text("todo.figures", "period", monthsName(v.Words, quarter), "n", n), Href: figuresHref(quarter)}}, nil
	}
	return nil, err
}

// closes reports whether a month is closed with its report.
func closes(book *register.View, m report.Months) bool {
	return m.From == m.To && !book.PeriodClosed(m.To)
}

// issueOf is the number that the next report of some months gets; 0 when this station
// cannot write signed reports yet.
func (s *station) issueOf(book *register.View, m report.Months) int {
	if s.o.Status().Level < uint8(population.KindReportSigned.Level()) {
		return 0
	}
	if k := report.SignedReport(book, m.Form(), m); k != nil {
		return int(k.Issue) + 1
	}
	return 1
}

// bars are what has to be done before some months can be closed.
func (s *station) bars(w localui.Words, book *register.View, m report.Months) []todoLine {
	if !s.o.Status().Trusted {
		return []todoLine{{Text: w.Text("clock.bar"), Href: clockAt}}
	}
	if m.To >= s.current() {
		return []todoLine{{Text: w.Text("close.not_over", "period", monthsName(w, m)), Href: monthsHref(m, "")}}
	}
	opening := book.Opening()
	if bar := openingBar(w, opening, m); bar != nil {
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
		return []todoLine{{Text: w.Text("close.first", "period", w.Period(open)), Href: "/thang/khoa?ky=" + open.String()}}
	}
	return nil
}

// digest is short for the numbers of a report: whoever signs has seen them.
func digest(rep *report.Report) string {
	b, _ := json.Marshal([]any{rep.Rows, rep.Balance}) // of plain values
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:8])
}

func (s *station) closePost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f := r.PostForm
	m, err := report.ParseMonths(f.Get("ky"))
	key, badKey := registrar.ParseKey(f.Get("key"))
	if err != nil || badKey != nil || m.Form() == "" {
		return localui.ErrBadInput
	}
	typed := closeBody{Maker: localui.CleanLine(f.Get("nguoi-lap")), Head: localui.CleanLine(f.Get("truong-tram"))}
	if typed.Maker == "" {
		typed.Maker = v.User.Name
	}
	var entries []population.Entry
	var done bool
	err = s.view(r.Context(), func(book *register.View) error {
		if _, done = book.Repeat(key.Device, key.Seq); done {
			return nil
		}
		issue := s.issueOf(book, m)
		if seen := f.Get("lan"); seen != "" && seen != strconv.Itoa(issue) { // signed meanwhile, from another page
			done = true
			return nil
		}
		rep, err := report.Compute(book, report.Options{From: m.From, To: m.To, Layout: m.Form()})
		if err != nil {
			return err
		}
		switch bars := s.bars(v.Words, book, m); {
		case len(bars) > 0:
			typed.Error = bars[0].Text
		case digest(rep) != f.Get("da-xem"):
			typed.Error = v.Text("close.changed")
		}
		if closes(book, m) {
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
		a, err := s.record(r, v, entries...)
		if err != nil {
			return err
		}
		if a.Status != registrar.StatusRecorded {
			typed.Error = findingsText(a.Findings, v.Lang)
		}
	}
	if typed.Error != "" {
		return s.closeShow(w, r, v, http.StatusUnprocessableEntity, m, typed)
	}
	http.Redirect(w, r, monthsHref(m, ""), http.StatusSeeOther)
	return nil
}

// signed is the entry that keeps a report with who signed it.
func (s *station) signed(rep *report.Report, issue int, user uint32, typed closeBody) population.Entry {
	e := report.Sign(rep)
	e.Issue, e.Date = uint8(min(issue, 255)), s.today()
	e.Signers = []population.Signer{{As: signerMaker, Name: typed.Maker, User: user}}
	if strings.TrimSpace(typed.Head) != "" {
		e.Signers = append(e.Signers, population.Signer{As: signerHead, Name: typed.Head})
	}
	return e
}
