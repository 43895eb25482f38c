package reportpages

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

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
	// The period chosen with the upload overrides a file's own only if the upload has one report.
	isOverridden := isOnly && slices.Contains(f.grid.periods, f.upload.period) && own.Months != f.upload.period

	switch {
	case answer == skipReport:
	case slices.Contains(f.grid.periods, chosen):
		r.period = r.sheet.PeriodAs(r.column, chosen)
		r.chosen = true
	case r.column.Place != "":
		r.Fault = f.w.Text("totals.ask.place")
	case isOverridden:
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
	reading := r.sheet.ReadColumn(r.column, formtotals.Request{
		Period:     r.period,
		Forms:      append([]report.Layout{f.grid.layout(m)}, f.grid.forms...),
		DashIsZero: func([]string) bool { return f.dashIsZero() },
		IsFilled:   r.chosen,
		Options:    formtotals.Options{Rows: formtotals.RowsFor(f.grid.rows, m)},
	})
	for _, k := range reading.Skipped {
		f.skip(r.sheet.name, f.w.Text(skipTexts[k.Why], "line", f.w.Text("totals.line", "n", k.Line), "text", k.Text))
	}
	f.addQuestions(r, reading.Questions)
	if r.Fault != "" {
		return
	}

	f.dashes += len(reading.Dashes)
	if reading.Unknown != nil {
		r.Notes = append(r.Notes, f.w.Text("totals.dash.kept", "n", len(reading.Unknown)))
	}

	r.Running = r.period.Since != 0
	r.NotRunning = f.answers.Has(r.Field + ".rieng")
	if r.Running && !r.NotRunning {
		difference := reading.Subtract(f.totalsOf)
		f.addQuestions(r, difference.Questions)
		if r.Fault != "" {
			return
		}
		r.Notes = append(r.Notes, difference.Note.In(f.w.Lang))
	}

	f.propose(r, reading.Text)
}

// addQuestions puts the questions on the line of r.
func (f *totalsFill) addQuestions(r *fileReport, questions []formtotals.Question) {
	for _, q := range questions {
		switch {
		case q.Kind == formtotals.Unfilled: // the user answers by choosing the period
			r.Fault = f.w.Text("totals.ask.unfilled")
			r.period = formtotals.Period{}
		case q.Kind == formtotals.PartExceedsWhole: // review asks this of the table, so that correcting a cell settles it
		case q.Refuses:
			r.Fault = q.Text.In(f.w.Lang)
		default:
			r.Questions = append(r.Questions, q.Text.In(f.w.Lang))
		}
	}
}

// propose puts the values of r into the table, unless another report of the upload has given its period others.
func (f *totalsFill) propose(r *fileReport, values map[string]string) {
	m := r.period.Months
	for key, text := range values {
		other := f.proposed[formtotals.Cell{Months: m, Key: key}]
		if other != "" && other != text {
			r.Fault = f.w.Text("totals.ask.twice")
			return
		}
	}

	r.filled = true
	for key, text := range values {
		f.proposed[formtotals.Cell{Months: m, Key: key}] = text
	}
}

func (f *totalsFill) fills(m report.Months) bool {
	return slices.ContainsFunc(f.reports, func(r *fileReport) bool { return r.filled && r.period.Months == m })
}

func (f *totalsFill) dashIsZero() bool { return f.answers.Get("gach") != "trong" }

// totalsOf returns the numbers that the table shows for m, by formula.
func (f *totalsFill) totalsOf(m report.Months) map[string]int {
	return f.grid.totalsOf(m, f.input().values)
}
