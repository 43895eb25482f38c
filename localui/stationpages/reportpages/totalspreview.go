package reportpages

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// totalsPreview shows what was read from the files, above the table that they fill.
type totalsPreview struct {
	ID, Proposal        string
	Faults              []localui.Refusal // of whole files
	Unclear, Understood []totalsSheetView
	Lines               []totalsLinesView
	Reports             []*fileReport
	Dashes              int
	DashIsZero          bool
	Skipped             []string
}

// Frame returns p as a preview without a button, because the table's own button saves.
func (p *totalsPreview) Frame() localui.Preview { return localui.Preview{Rows: p, Refused: p.Faults} }

// hasFaults reports whether a file, a sheet or a report could not be filled in.
func (p *totalsPreview) hasFaults() bool {
	return p.Faults != nil || p.Unclear != nil || slices.ContainsFunc(p.Reports, func(r *fileReport) bool { return r.Fault != "" })
}

// A mainFigure is a report's total beside that of the period before.
type mainFigure struct{ Value, Before string }

// mainFormulas are the columns of the preview.
var mainFormulas = []string{"births", "births_male", "births_female", "deaths", "end"}

// maxSkipped limits how many skipped parts of the files the page lists.
const maxSkipped = 40

// totalsFilePost fills the table of totals from spreadsheets. Nothing is recorded until the user saves.
func (s *Pages) totalsFilePost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	g, err := s.totalsGrid(r)
	if err != nil {
		return s.noForm(w, v, v.Text("totals.title"), err)
	}

	form, err := localui.ReadUploadForm(r)
	if err != nil {
		return err
	}
	if form.Files == nil {
		return s.totalsShow(w, r, v, http.StatusBadRequest, totalsBody{Message: v.Text("totals.choose_again")}, totalsInput{})
	}
	if len(form.Files) > maxFileReports {
		return s.refuseTotalsFiles(w, r, v, errTooManyReports, totalsInput{})
	}

	// Two tabs may show one file for January and for February. Those are two uploads.
	form.Digest += fmt.Sprintf("%x", chosenPeriod(form).String())

	f, err := s.fillTotals(v.Localizer, g, newTotalsUpload(form), nil)
	if err != nil {
		return s.refuseTotalsFiles(w, r, v, err, totalsInput{})
	}
	if err := s.totalsUploads.Keep(v, form); err != nil {
		return err
	}
	return s.showFilled(w, r, v, f)
}

func (s *Pages) refuseTotalsFiles(w http.ResponseWriter, r *http.Request, v *localui.Visit, err error, in totalsInput) error {
	if bad, ok := errors.AsType[*i18n.Error](err); ok {
		return s.totalsShow(w, r, v, http.StatusUnprocessableEntity, totalsBody{Message: bad.In(v.Lang)}, in)
	}
	return err
}

func (s *Pages) showFilled(w http.ResponseWriter, r *http.Request, v *localui.Visit, f *totalsFill) error {
	in := f.input()
	f.grid.parse(v.Localizer, &in)
	b := totalsBody{Preview: f.preview()}
	if len(f.proposed) == 0 {
		b.Message = v.Text("totals.nothing")
		return s.totalsShow(w, r, v, http.StatusUnprocessableEntity, b, in)
	}
	b.Read = v.Text("totals.read", "n", v.Num(len(f.proposed)))
	return s.totalsShow(w, r, v, http.StatusOK, b, in)
}

// proposal encodes the table as it is without the user's typing. The page returns it, which tells her corrections
// from the files' values, and shows whether her answers have changed those.
func (f *totalsFill) proposal() string {
	var texts []string
	for _, at := range f.grid.cells() {
		text, isProposed := f.proposed[at]
		if n, ok := f.grid.stored[at]; ok && !isProposed {
			text = f.w.Num(n)
		}
		texts = append(texts, url.QueryEscape(localui.CleanLine(text)))
	}
	return strings.Join(texts, "*")
}

// findTyped finds the cells that differ from the proposal that the user saw.
func (f *totalsFill) findTyped() {
	f.typed = f.grid.input(f.answers).values
	shown := strings.Split(f.answers.Get("da-dien"), "*")
	for i, at := range f.grid.cells() {
		if i < len(shown) && url.QueryEscape(f.typed[at]) == shown[i] {
			delete(f.typed, at)
		}
	}
}

func (f *totalsFill) input() totalsInput {
	values := maps.Clone(f.proposed)
	maps.Copy(values, f.typed)
	return totalsInput{values: values}
}

// review completes the line of r. It checks the table's values, so that correcting a cell settles its question.
func (f *totalsFill) review(r *fileReport) {
	r.Periods = f.periodOptions(r)
	r.Figures = make([]mainFigure, len(mainFormulas))
	if !r.filled {
		r.Questions, r.Notes = nil, nil
		return
	}
	for _, note := range r.sheet.Notes {
		r.Notes = append(r.Notes, note.In(f.w.Lang))
	}
	m := r.period.Months
	totals, before := f.totalsOf(m), f.totalsOf(m.Step(-1))
	for i, formula := range mainFormulas {
		if n, ok := totals[formula]; ok {
			r.Figures[i].Value = f.w.Num(n)
		}
		if n, ok := before[formula]; ok {
			r.Figures[i].Before = f.w.Num(n)
		}
	}
	r.Questions = append(r.Questions, f.grid.doubts(f.w, m, f.input().values)...)
	if !report.ReportedBeforeOpening(f.grid.opening, m) {
		r.Questions = append(r.Questions, f.w.Text("totals.ask.part", "date", f.grid.opening.Date.Vi()))
	}
	for _, row := range f.grid.rows {
		was, stored := f.grid.stored[formtotals.Cell{Months: m, Key: row.Key()}]
		if n, ok := totals[row.Formula]; stored && ok && n != was {
			r.Questions = append(r.Questions, f.w.Text("totals.ask.replace", "row", totalLabel(f.w, row), "was", f.w.Num(was), "n", f.w.Num(n)))
			break
		}
	}
	r.Token = questionToken(m, r.Questions)
	r.Confirmed = f.answers.Get(r.Field+".dung") == r.Token
}

func (f *totalsFill) periodOptions(r *fileReport) []localui.OptionView {
	var list []localui.OptionView
	if r.period.Months.To == 0 {
		list = append(list, localui.OptionView{Label: f.w.Text("totals.choose_period")})
	}
	for _, m := range f.grid.periods {
		o := localui.OptionView{Value: m.String(), Label: f.w.PeriodName(m), On: m == r.period.Months}
		if o.On && !r.chosen {
			o.Value = "" // leaving it selected is no answer
		}
		list = append(list, o)
	}
	return append(list, localui.OptionView{Value: skipReport, Label: f.w.Text("totals.skipped"), On: f.answers.Get(r.Field+".ky") == skipReport})
}

func (r *fileReport) isUnconfirmed() bool { return r.Questions != nil && !r.Confirmed }

// rank puts faults first, and then questions.
func (r *fileReport) rank() int {
	switch {
	case r.Fault != "":
		return 0
	case r.Questions != nil:
		return 1
	}
	return 2
}

func (f *totalsFill) preview() *totalsPreview {
	p := &totalsPreview{ID: f.upload.id, Proposal: f.proposal(), Dashes: f.dashes, DashIsZero: f.dashIsZero(), Skipped: f.skipped}
	p.Unclear, p.Understood = f.files.views(f.w.Lang)
	p.Lines = f.files.lineViews(f.w.Lang, f.answers)
	p.Reports = slices.SortedStableFunc(slices.Values(f.reports), func(a, b *fileReport) int { return cmp.Compare(a.rank(), b.rank()) })
	for _, book := range f.files.books {
		if !book.Fault.IsZero() {
			p.Faults = append(p.Faults, localui.Refusal{Where: f.w.Text("totals.file"), What: book.Name, Why: book.Fault.In(f.w.Lang)})
		}
	}
	if len(p.Skipped) > maxSkipped {
		p.Skipped[maxSkipped] = f.w.Text("totals.more")
	}
	return p
}
