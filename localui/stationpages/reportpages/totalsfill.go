package reportpages

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population/cellvalue"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// A totalsFill fills the table of totals from the reports in an upload.
type totalsFill struct {
	w       localui.Localizer
	grid    *totalsGrid
	upload  *totalsUpload
	files   *totalsSheets
	answers url.Values

	reports  []*fileReport
	proposed map[formtotals.Cell]string // by the files
	typed    map[formtotals.Cell]string // by the user, over an earlier proposal
	dashes   int                        // that may mean zero
	skipped  []string
}

// A fileReport is a report in a file, and its line in the preview.
type fileReport struct {
	sheet  totalsSheet
	column formtotals.Column
	period formtotals.Period
	chosen bool // the user chose the period
	filled bool // its values are in the table

	Name, Field      string
	Periods          []localui.OptionView
	Figures          []mainFigure
	Fault            string // why it is not filled in
	Questions, Notes []string
	Token            string // confirms the Questions
	Confirmed        bool
	Running          bool // the file names a running total
	NotRunning       bool // the user says that it is none
}

// skipReport is the answer, in place of a period, that leaves a report out.
const skipReport = "bo"

var skipTexts = map[formtotals.SkipReason]string{
	formtotals.SkipRow:      "totals.skip.row",
	formtotals.SkipCell:     "totals.skip.cell",
	formtotals.SkipRepeated: "totals.skip.repeated",
}

// fillTotals reads u with the user's answers to the last preview, if any.
func (s *Pages) fillTotals(w localui.Localizer, g *totalsGrid, u *totalsUpload, answers url.Values) (*totalsFill, error) {
	files, err := s.openTotals(u, g.forms, answers)
	if err != nil {
		return nil, err
	}
	f := &totalsFill{w: w, grid: g, upload: u, files: files, answers: answers, proposed: make(map[formtotals.Cell]string)}
	f.findTyped()
	for _, book := range files.books {
		for _, note := range book.Notes {
			f.skip(book.Name, note.In(w.Lang))
		}
	}
	for _, sheet := range files.sheets {
		f.addReports(sheet)
	}
	// A running total needs the earlier periods first.
	slices.SortStableFunc(f.reports, func(a, b *fileReport) int { return cmp.Compare(a.period.Months.To, b.period.Months.To) })
	for _, r := range f.reports {
		if r.period.Months.To != 0 {
			f.fill(r)
		}
	}
	for _, r := range f.reports {
		f.review(r)
	}
	return f, nil
}

func (f *totalsFill) skip(source, text string) {
	text = source + ": " + text
	// One more than the page lists is enough to say that there are more.
	if len(f.skipped) <= maxSkipped && !slices.Contains(f.skipped, text) {
		f.skipped = append(f.skipped, text)
	}
}

func (f *totalsFill) addReports(sheet totalsSheet) {
	columns := slices.Concat(sheet.Columns, sheet.Comparisons)
	unused := slices.Clone(sheet.Unused)
	for _, c := range columns {
		unused = slices.DeleteFunc(unused, func(heading string) bool { return heading == c.Heading })
		r := &fileReport{sheet: sheet, column: c, Name: sheet.name, Field: fmt.Sprint(sheet.prefix, c.Index)}
		if len(columns) > 1 {
			r.Name += ", " + c.Heading
		}
		f.findPeriod(r)
		f.reports = append(f.reports, r)
	}
	if len(unused) > 0 && len(columns) > 0 {
		f.skip(sheet.name, f.w.Text("totals.skip.column", "text", strings.Join(unused, "”, “")))
	}
}

// findPeriod sets r.period to one of the table's periods, or leaves it zero.
func (f *totalsFill) findPeriod(r *fileReport) {
	answer := f.answers.Get(r.Field + ".ky")
	chosen, _ := report.ParseMonths(answer)
	own := f.namedPeriod(r)
	isOnly := len(f.files.sheets) == 1 && len(r.sheet.Columns) == 1 && r.sheet.Columns[0] == r.column
	switch {
	case answer == skipReport:
	case slices.Contains(f.grid.periods, chosen):
		r.period = r.sheet.PeriodAs(r.column, chosen)
		r.chosen = true
	case r.column.Place != "":
		r.Fault = f.w.Text("totals.ask.place")
	case isOnly && slices.Contains(f.grid.periods, f.upload.period) && own.Months != f.upload.period:
		r.period = r.sheet.PeriodAs(r.column, f.upload.period)
		r.Questions = append(r.Questions, f.w.Text("totals.ask.other_period", "period", f.w.PeriodName(f.upload.period)))
	case own.Months.To == 0:
		r.Fault = f.w.Text("totals.ask.period")
	case !slices.Contains(f.grid.periods, own.Months):
		r.Fault = f.w.Text("totals.ask.stale", "period", f.w.PeriodName(own.Months))
	default:
		r.period = own
	}
}

// namedPeriod returns the period that the file names. Without a year, it is in the year of the table.
func (f *totalsFill) namedPeriod(r *fileReport) formtotals.Period {
	if p := r.sheet.Period(r.column, f.upload.period); p.Months.To != 0 {
		return p
	}
	var fitting []formtotals.Period
	year := report.YearOf(f.grid.opening.Period)
	for month := year.From; month <= year.To; month++ {
		for _, m := range []report.Months{{From: month, To: month}, report.QuarterOf(month)} {
			if p := r.sheet.Period(r.column, m); p.Months.To == month {
				fitting = append(fitting, p)
			}
		}
	}
	if len(fitting) != 1 {
		return formtotals.Period{}
	}
	return fitting[0]
}

// fill proposes the values of r, unless it has a fault.
func (f *totalsFill) fill(r *fileReport) {
	m := r.period.Months
	rows := formtotals.RowsFor(f.grid.rows, m)
	v := r.sheet.Values(r.column, rows, append([]report.Layout{f.grid.layout(m)}, f.grid.forms...))
	for _, k := range v.Skipped {
		text := f.w.Text(skipTexts[k.Why], "line", f.w.Text("totals.line", "n", k.Line), "text", k.Text)
		f.skip(r.sheet.name, text)
		if k.Why == formtotals.SkipRepeated && r.Questions == nil {
			r.Questions = append(r.Questions, text)
		}
	}
	if v.Unfilled && !r.chosen {
		r.Fault = f.w.Text("totals.ask.unfilled")
		r.period = formtotals.Period{}
		return
	}
	if v.Numbering != "" && v.Numbering != m.Form() && len(r.sheet.Columns)+len(r.sheet.Comparisons) == 1 {
		r.Questions = append(r.Questions, f.w.Text("totals.ask.form", "form", v.Numbering))
	}
	f.dashes += len(v.Dashes)
	if f.dashIsZero() {
		v.ZeroDashes()
	}
	if v.Unknown != nil {
		r.Notes = append(r.Notes, f.w.Text("totals.dash.kept", "n", len(v.Unknown)))
	}
	if !v.Guess.IsZero() {
		r.Questions = append(r.Questions, v.Guess.In(f.w.Lang))
	}
	r.Running = r.period.Since != 0
	r.NotRunning = f.answers.Has(r.Field + ".rieng")
	if r.Running && !r.NotRunning {
		f.subtract(r, rows, v.Text)
	}
	for key, text := range v.Text {
		if cmp.Or(f.proposed[formtotals.Cell{Months: m, Key: key}], text) != text {
			r.Fault = cmp.Or(r.Fault, f.w.Text("totals.ask.twice"))
		}
	}
	if r.Fault != "" {
		return
	}
	r.filled = true
	for key, text := range v.Text {
		f.proposed[formtotals.Cell{Months: m, Key: key}] = text
	}
}

func (f *totalsFill) fills(m report.Months) bool {
	return slices.ContainsFunc(f.reports, func(r *fileReport) bool { return r.filled && r.period.Months == m })
}

func (f *totalsFill) dashIsZero() bool { return f.answers.Get("gach") != "trong" }

// subtract replaces the running totals in values, which is keyed by the codes of rows, with the period's own.
func (f *totalsFill) subtract(r *fileReport, rows []report.LayoutRow, values map[string]string) {
	running := make(map[string]int)
	for _, row := range rows {
		if n, ok := cellvalue.Number(values[row.Code]); ok {
			running[row.Formula] = n
		}
	}
	// The messages use the codes of the report's own form.
	shown := slices.Clone(rows)
	for _, own := range f.grid.layout(r.period.Months).Rows {
		if i := slices.IndexFunc(shown, func(row report.LayoutRow) bool { return row.Formula == own.Formula }); i >= 0 {
			shown[i] = own
		}
	}
	d := formtotals.Subtract(shown, r.period, running, f.totalsOf)
	if d.Missing != nil {
		r.Fault = d.Fault.In(f.w.Lang)
		return
	}
	r.Notes = append(r.Notes, d.Note.In(f.w.Lang))
	if r.period.Unsure {
		r.Questions = append(r.Questions, formtotals.RunningQuestion.In(f.w.Lang))
	}
	if d.Negative != nil {
		r.Questions = append(r.Questions, d.Question.In(f.w.Lang))
	}
	for _, row := range rows {
		if n, ok := d.Totals[row.Formula]; ok {
			values[row.Code] = strconv.Itoa(n)
		} else if _, ok := running[row.Formula]; ok {
			values[row.Code] = ""
		}
	}
}

// totalsOf returns the numbers that the table shows for m, by formula.
func (f *totalsFill) totalsOf(m report.Months) map[string]int {
	return f.grid.totalsOf(m, f.input().values)
}
