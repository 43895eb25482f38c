package paperentry

import (
	"cmp"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
)

const maxNotes = 20 // about the lines of one report

// formsOf returns the layout of m, and then those of the other periods around its last month.
func (p *province) formsOf(m report.Months) ([]report.Layout, *i18n.Error) {
	own, err := p.layout(m)
	if err != nil {
		return nil, err
	}

	forms := []report.Layout{own}
	for _, other := range []report.Months{{From: m.To, To: m.To}, report.QuarterOf(m.To), report.YearOf(m.To)} {
		if l, err := p.layout(other); err == nil && other != m {
			forms = append(forms, l)
		}
	}
	return forms, nil
}

// readValues sets d.values from the file's column, and adds notes and questions about what does not fit the period's form.
func (in *intake) readValues(d *draft, s source) {
	forms, err := in.formsOf(d.Months)
	if err != nil {
		d.refuse("", "%s", "%s", err.Text)
		return
	}
	own := forms[0]

	r := s.form.ReadColumn(s.column, formtotals.Request{
		Period:     d.period(),
		Forms:      forms,
		Sender:     in.sender(),
		DashIsZero: func(codes []string) bool { return in.dashesAreZero(d, own, codes) },
		Options:    formtotals.Options{AskAboutForeignRow: true, RefuseRepeatedRow: true},
	})
	d.values = r.Text
	d.Dashes = len(r.Dashes)
	for _, q := range r.Questions {
		d.addQuestion(q)
	}

	if r.Unfilled {
		// A workbook for the whole year has empty sheets for the months to come.
		if d.Months.To > population.PeriodOf(in.today) {
			d.skipAsUnfilled()
		}
		return
	}

	d.Unread = countUnread(own, r.Values)
	if len(r.Unknown) > 0 {
		d.note("Dấu gạch ở dòng %s là chưa rõ.", "A dash means unknown in rows %s.", strings.Join(r.Unknown, ", "))
	}
	if d.State != Refused {
		d.noteUnused(s, own, r.Skipped)
	}
}

// countUnread returns the number of lines with unknown labels, if the form has blank rows that they may belong in.
func countUnread(form report.Layout, v formtotals.Values) (n int) {
	isBlank := func(r report.LayoutRow) bool { return !r.Heading && v.Text[r.Code] == "" }
	if !slices.ContainsFunc(form.Rows, isBlank) {
		return 0
	}

	for _, line := range v.Skipped {
		if line.Why == formtotals.SkipRow {
			n++
		}
	}
	return n
}

// noteUnused lists the lines and columns of the sheet that gave d no value.
func (d *draft) noteUnused(s source, form report.Layout, skipped []formtotals.Skipped) {
	for _, k := range skipped[:min(len(skipped), maxNotes)] {
		d.note("Không dùng hàng %d: “%s” không có trong biểu %s.", "Line %d is not used: “%s” is not in form %s.", k.Line, k.Text, form.Form)
	}
	if more := len(skipped) - maxNotes; more > 0 {
		d.note("Không dùng %d hàng nữa.", "%d more lines are not used.", more)
	}

	if s.form.Unused != nil && s.column == s.form.Columns[0] {
		d.note("Không dùng cột: %.400s.", "Columns not used: %.400s.", strings.Join(s.form.Unused, "; "))
	}
}

// holds gives the Hold of each kind of question that needs an answer of its own.
var holds = map[formtotals.QuestionKind]Hold{
	formtotals.Unfilled:           HoldUnfilled,
	formtotals.MissingPeriod:      HoldMissing,
	formtotals.NegativeDifference: HoldNegative,
	formtotals.PartExceedsWhole:   HoldNegative,
	formtotals.MaybeNotRunning:    HoldRunning,
}

// addQuestion adds q to the faults, questions or warnings of d, unless the user has answered it.
func (d *draft) addQuestion(q formtotals.Question) {
	saidRunning := d.runningAnswer == Yes
	switch {
	case q.Kind == formtotals.MaybeNotRunning && d.runningAnswer != "":
		return
	case contradictsEarlier(q) && saidRunning:
		d.Warnings = append(d.Warnings, Finding{q.Row, q.Text})
		return
	case q.Refuses:
		d.refuse(q.Row, "%s", "%s", q.Text)
	case q.Kind == formtotals.RowByCode:
		d.doubt(q.Row, q.Text)
	default:
		d.Questions = append(d.Questions, Finding{q.Row, q.Text})
	}
	d.Hold = cmp.Or(holds[q.Kind], d.Hold)
}

// readUnclear sets the figures and dashes of a report without a commune or period, so that the user can answer all at once.
func (in *intake) readUnclear(d *draft, s source) {
	forms, err := in.formsOf(cmp.Or(d.Months, in.thisMonth()))
	if err != nil {
		return // readValues reports it once d is identified
	}

	layout := forms[0]
	v := s.form.Values(s.column, layout.Rows, forms)
	if i := slices.IndexFunc(forms, func(l report.Layout) bool { return l.Form == v.Numbering }); i > 0 {
		layout = forms[i]
		v = s.form.Values(s.column, layout.Rows, forms)
	}

	read := draft{layout: layout, values: v.Text}
	read.parse(in.ofProvinces())
	read.setFigures(nil)
	d.Figures = read.Figures
	d.Dashes = len(v.Dashes)
}

// dashesAreZero reports whether the dashes in the rows with the given codes mean zero. It warns if nobody has said.
func (in *intake) dashesAreZero(d *draft, l report.Layout, codes []string) bool {
	saved := in.latest(d.Commune.Code, d.Months)
	switch {
	case in.ZeroDashes != "":
		return in.ZeroDashes == Yes
	case sameFile(saved.Source, d.source): // sending a file again changes nothing
		savedAsZero := func(r report.LayoutRow) bool {
			n, ok := saved.AsSent()[r.Formula]
			return ok && n == 0 && slices.Contains(codes, r.Code)
		}
		if slices.ContainsFunc(l.Rows, savedAsZero) {
			return true
		}
	case in.Ask && in.Preview:
		return true
	}

	d.warn("Dấu gạch ở dòng %s được coi là chưa rõ.", "A dash counts as unknown in rows %s.", strings.Join(codes, ", "))
	return false
}
