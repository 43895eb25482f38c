package paperpages

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/staff"
)

// valuePrefix and a row's code make the name of its input.
const valuePrefix = "so."

// formBody is the template data of the form and of the comparison.
type formBody struct {
	paperentry.Form
	PeriodName         string
	Lines              []formLine
	Received, Revision string
	Focus              string // a row's code
	Result             paperentry.Result
	Error              string
	MayEnter           bool
}

type formLine struct {
	Code, Label, Unit                    string
	Heading, Partial, Differs            bool
	Paper, Previous, Station, Difference string
	Fault                                string
}

// number formats n, and returns "" if it is unknown.
func number(w localui.Localizer, n *int) string {
	if n == nil {
		return ""
	}
	return w.Num(*n)
}

// newFormBody returns the data of a page about one report. The menu keeps the month of a monthly one.
func newFormBody(v *localui.Visit, f paperentry.Form, m report.Months) formBody {
	if m.From == m.To {
		v.KeepMonth(m.From)
	}
	w := v.Localizer
	b := formBody{Form: f, PeriodName: w.PeriodName(m)}
	if f.Report != nil {
		b.Received, b.Revision = f.Report.Received.Vi(), strconv.Itoa(f.Report.Revision)
	}
	for _, r := range f.Rows {
		b.Lines = append(b.Lines, formLine{
			Code: r.Code, Label: r.In(w.Lang), Unit: r.Unit.In(w.Lang), Heading: r.Heading, Partial: r.Partial,
			Paper: number(w, r.Paper), Previous: number(w, r.Previous), Station: number(w, r.Station),
			Difference: number(w, r.Difference), Differs: r.Difference != nil && *r.Difference != 0,
		})
		if b.Focus == "" && !r.Heading {
			b.Focus = r.Code
		}
	}
	return b
}

// refuse shows the list with the text of err, if the user can correct that.
func (p *Pages) refuse(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, err error) error {
	message, err := refusal(v.Localizer, err)
	if err != nil {
		return err
	}
	return p.showList(w, r, v, status, message)
}

func (p *Pages) form(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	m, err := p.months(r)
	if err != nil {
		return err
	}
	code := r.Form.Get("xa")
	if name := strings.TrimSpace(r.Form.Get("xa-cu")); name != "" {
		code = paper.PartCode(code, name)
	}
	f, err := paperentry.Read(r.Context(), p.Office, code, m)
	if err != nil {
		return p.refuse(w, r, v, http.StatusNotFound, err)
	}
	return p.Site.Show(w, v, http.StatusOK, "paper-form", v.Text("onpaper.title"), newFormBody(v, f, m))
}

// formPost enters a report from paper. If the user must correct or confirm it, the form is shown again.
func (p *Pages) formPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	m, err := p.months(r)
	if err != nil {
		return err
	}
	f, err := paperentry.Read(r.Context(), p.Office, r.Form.Get("xa"), m)
	if err != nil {
		return p.refuse(w, r, v, http.StatusNotFound, err)
	}
	b := newFormBody(v, f, m)
	b.Received, b.Revision = r.PostForm.Get("ngay-nhan"), r.PostForm.Get("ban")
	in := paperentry.Input{
		Commune:  f.Code,
		Months:   m,
		Values:   make(map[string]string),
		Received: b.Received,
		Confirm:  r.PostForm.Get("dung"),
		Ask:      true,
	}
	in.Revision, _ = strconv.Atoi(b.Revision) // empty for a new report
	for name := range r.PostForm {
		if code, ok := strings.CutPrefix(name, valuePrefix); ok {
			in.Values[code] = r.PostForm.Get(name)
		}
	}
	b.Result, err = paperentry.Enter(r.Context(), p.Office, p.Actor(r, v), in)
	if err == nil && !b.Result.State.NeedsUser() {
		return backToList(w, r, m)
	}
	if b.Error, err = refusal(v.Localizer, err); err != nil {
		return err
	}
	b.Focus = ""
	for i := range b.Lines {
		l := &b.Lines[i]
		if typed, ok := in.Values[l.Code]; ok {
			l.Paper = typed
		}
		k := slices.IndexFunc(b.Result.Faults, func(f paperentry.Finding) bool { return f.Row == l.Code })
		if k >= 0 && !l.Heading {
			l.Fault = b.Result.Faults[k].In(v.Lang)
			if b.Focus == "" {
				b.Focus = l.Code
			}
		}
	}
	return p.Site.Show(w, v, http.StatusUnprocessableEntity, "paper-form", v.Text("onpaper.title"), b)
}

func (p *Pages) withdraw(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	m, err := p.months(r)
	if err != nil {
		return err
	}
	if err := paperentry.SetWithdrawn(r.Context(), p.Office, p.Actor(r, v), r.Form.Get("xa"), m, !r.PostForm.Has("lay-lai")); err != nil {
		return p.refuse(w, r, v, http.StatusNotFound, err)
	}
	return backToList(w, r, m)
}

func (p *Pages) answerRecheck(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	m, err := p.months(r)
	if err != nil {
		return err
	}
	err = paperentry.AnswerRecheck(r.Context(), p.Office, p.Actor(r, v), r.Form.Get("xa"), m, r.PostForm.Get("dung"), r.PostForm.Has("giu"))
	if err != nil {
		return p.refuse(w, r, v, http.StatusConflict, err)
	}
	return backToList(w, r, m)
}

func (p *Pages) compare(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	m, err := p.months(r)
	if err != nil {
		return err
	}
	f, err := paperentry.Compare(r.Context(), p.Office, r.Form.Get("xa"), m)
	if err != nil {
		return p.refuse(w, r, v, http.StatusNotFound, err)
	}
	b := newFormBody(v, f, m)
	b.MayEnter = p.Actor(r, v).Role.May(staff.EnterReports)
	return p.Site.Show(w, v, http.StatusOK, "paper-compare", v.Text("onpaper.compare"), b)
}
