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
	v := s.form.Values(s.column, own.Rows, forms)
	if v.Unfilled {
		d.values = v.Text
		d.Hold = HoldUnfilled
		d.ask("", "%s", "%s", formtotals.UnfilledQuestion)
		if d.Months.To > population.PeriodOf(in.today) {
			d.skipAsUnfilled()
		}
		return
	}
	d.Dashes = len(v.Dashes)
	if d.Dashes > 0 && in.dashesAreZero(d, own, v.Dashes) {
		v.ZeroDashes()
	}
	if len(v.Unknown) > 0 {
		d.note("Dấu gạch ở dòng %s là chưa rõ.", "A dash means unknown in rows %s.", strings.Join(v.Unknown, ", "))
	}
	d.values = v.Text
	if !v.Guess.IsZero() {
		d.doubt("", v.Guess)
	}
	hasBlanks := slices.ContainsFunc(own.Rows, func(r report.LayoutRow) bool { return !r.Heading && v.Text[r.Code] == "" })
	for _, k := range v.Skipped {
		if hasBlanks && k.Why == formtotals.SkipRow {
			d.Unread++
		}
	}
	skipped := v.Skipped
	foreign := slices.IndexFunc(skipped, func(k formtotals.Skipped) bool { return k.Why == formtotals.SkipCell })
	switch {
	case len(s.form.Columns) > 1 && s.column.Place == "": // months and quarters share one list of rows
	case v.Numbering != "" && v.Numbering != own.Form:
		d.ask("", "Tệp giống biểu %s, nhưng %s dùng biểu %s. Có đúng kỳ không?",
			"The file looks like form %s, but %s has form %s. Is the period right?", v.Numbering, formtotals.PeriodName(d.Months), own.Form)
	case foreign >= 0 && s.column.Place == "": // an outdated form gives the same numbers to other rows
		d.ask("", "Biểu %s của kỳ này không có “%s”. Hãy hỏi lại %s: có dùng đúng mẫu không?",
			"This period's form %s has no row “%s”. Did the %s use the right form?", own.Form, skipped[foreign].Text, in.sender())
	}
	if i := slices.IndexFunc(skipped, func(k formtotals.Skipped) bool { return k.Why == formtotals.SkipRepeated }); i >= 0 {
		d.refuse("", "Hàng %d của tệp: “%s” đã có số khác ở trên.", "Line %d of the file: “%s” has another value above.", skipped[i].Line, skipped[i].Text)
		return
	}
	for _, k := range skipped[:min(len(skipped), maxNotes)] {
		d.note("Không dùng hàng %d: “%s” không có trong biểu %s.", "Line %d is not used: “%s” is not in form %s.", k.Line, k.Text, own.Form)
	}
	if more := len(skipped) - maxNotes; more > 0 {
		d.note("Không dùng %d hàng nữa.", "%d more lines are not used.", more)
	}
	if s.form.Unused != nil && s.column == s.form.Columns[0] {
		d.note("Không dùng cột: %.400s.", "Columns not used: %.400s.", strings.Join(s.form.Unused, "; "))
	}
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
