package paperpages

import (
	"net/http"
	"net/url"
	"strings"

	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/submissions"
)

const bookStartPath = Path + "/tinh-so"

// BookStartURL returns the URL of the page that decides from when a commune's book counts, and so answers a
// submissions.Doubt. The page leads back to the list of the period m.
func BookStartURL(commune string, m report.Months) string {
	return bookStartPath + "?" + url.Values{"xa": {commune}, "ky": {m.String()}}.Encode()
}

// A DoubtView is the data of the template "paper-doubt".
type DoubtView struct {
	Question string
	Href     string // "" if the user may not answer, or not yet
}

// DoubtViews returns the questions of doubts about the months m.
func DoubtViews(w localui.Localizer, doubts []submissions.Doubt, m report.Months, mayAnswer bool) (list []DoubtView) {
	for _, d := range doubts {
		form, _ := report.ParseMonths(d.Form) // a stored report has a valid period
		period := w.PeriodName(form)
		view := DoubtView{Question: w.Text("onpaper.doubt", "commune", d.Commune.Title(), "book", w.Num(d.Book), "paper", w.Num(d.Paper), "period", period)}
		if mayAnswer {
			view.Href = BookStartURL(d.Commune.Code, m)
		}
		list = append(list, view)
	}
	return list
}

type bookStartBody struct {
	paperentry.BookStart
	Period string
	Month  string // as typed
	Doubts []DoubtView
	Error  string
}

func (p *Pages) bookStart(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return p.showBookStart(w, r, v, "")
}

// showBookStart shows the decision about a commune's book, or the refused input if there is a message.
func (p *Pages) showBookStart(w http.ResponseWriter, r *http.Request, v *localui.Visit, message string) error {
	m, err := p.months(r)
	if err != nil {
		return err
	}
	start, err := paperentry.ReadBookStart(r.Context(), p.Office, r.Form.Get("xa"))
	if err != nil {
		return p.refuse(w, r, v, http.StatusNotFound, err)
	}
	b := bookStartBody{BookStart: start, Period: m.String(), Error: message}
	if start.From != 0 {
		b.Month = start.From.Vi()
	}
	if start.Doubt != nil {
		b.Doubts = DoubtViews(v.Localizer, []submissions.Doubt{*start.Doubt}, m, false)
	}
	status := http.StatusOK
	if message != "" {
		status = http.StatusUnprocessableEntity
		b.Rule, b.Month = paperentry.BookRule(r.PostForm.Get("tinh")), r.PostForm.Get("thang")
	}
	return p.Site.Show(w, v, status, "paper-bookstart", v.Text("onpaper.book_start"), b)
}

func (p *Pages) saveBookStart(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	m, err := p.months(r)
	if err != nil {
		return err
	}
	code, rule := r.Form.Get("xa"), paperentry.BookRule(r.PostForm.Get("tinh"))
	from := reports.ParseMonth(r.PostForm.Get("thang"))
	if rule == "" && strings.TrimSpace(r.PostForm.Get("thang")) != "" {
		rule = paperentry.FromMonth
	}
	if r.PostForm.Has("bo") {
		rule = paperentry.Undecided
	}
	if rule == "" {
		return p.showBookStart(w, r, v, v.Text("onpaper.book_choose"))
	}
	if rule != paperentry.FromMonth {
		from = 0
	}
	err = paperentry.SetBookStart(r.Context(), p.Office, p.Actor(r, v), code, rule, from)
	if err == nil {
		return localui.Redirect(w, r, Path+"?"+url.Values{"ky": {m.String()}, "da-chon": {code}}.Encode())
	}
	message, err := refusal(v.Localizer, err)
	if err != nil {
		return err
	}
	return p.showBookStart(w, r, v, message)
}

// bookTags returns the text of each decision about a book, by commune code.
func bookTags(w localui.Localizer, starts []paperentry.BookStart) map[string]string {
	tags := make(map[string]string)
	for _, s := range starts {
		switch s.Rule {
		case paperentry.Always:
			tags[s.Commune.Code] = w.Text("onpaper.book_counts")
		case paperentry.FromMonth:
			tags[s.Commune.Code] = w.Text("onpaper.book_counts_from", "month", s.From.Vi())
		case paperentry.NotYet:
			tags[s.Commune.Code] = w.Text("onpaper.book_postponed")
		}
	}
	return tags
}
