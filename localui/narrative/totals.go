package narrative

import (
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/reporting/report"
	"tramxa/localui/reports"
	"tramxa/replication/province/submissions"
	"tramxa/replication/province/yearplan"
)

// lines is a selection of the parts of a sum.
type lines []submissions.Line

// hasFigures is also true for a commune that has only carried totals or paper reports.
func hasFigures(l submissions.Line) bool {
	return l.Report != nil && (!l.Report.NoData || slices.ContainsFunc(l.Report.Rows, func(r report.Row) bool { return r.Cell() != "" }))
}

func withFigures(all []submissions.Line) lines {
	return slices.DeleteFunc(slices.Clone(all), func(l submissions.Line) bool { return !hasFigures(l) })
}

// row adds up a row. The result is incomplete if some of the lines lack it, and blank if all do.
func (list lines) row(id string) report.Row {
	sum, lacking := report.Row{ID: id, Blank: true}, false
	for _, l := range list {
		r := reports.RowOf(l.Report, id)
		sum.Value, sum.Unclassified, sum.Blank = sum.Value+r.Value, sum.Unclassified+r.Unclassified, sum.Blank && r.Blank
		lacking = lacking || r.Blank || r.Incomplete
		if r.MayOvercount() {
			sum.Lacks = r.Lacks
		}
	}
	sum.Incomplete = lacking && !sum.Blank
	return sum
}

// isKnown reports whether anything is known of row, a result of list.row. Unlike [reports.IsKnown], it accepts a zero
// that some part has reported in full: rowRemark counts the parts that are short.
func (list lines) isKnown(row report.Row) bool {
	exact := func(l submissions.Line) bool { return reports.IsExact(reports.RowOf(l.Report, row.ID)) }
	return reports.IsKnown(row) || row.Unclassified == 0 && slices.ContainsFunc(list, exact)
}

// isQuotable reports whether the body may state the value of row, a result of list.row, as a fact.
func (list lines) isQuotable(row report.Row) bool { return list.isKnown(row) && !row.MayOvercount() }

// bound returns the words that precede the value of row: "at least" if it lacks places or months.
func bound(row report.Row) string {
	if row.Incomplete {
		return "ít nhất "
	}
	return ""
}

// isTotal is like isQuotable, but refuses "at least 0".
func (list lines) isTotal(row report.Row) bool {
	return list.isQuotable(row) && (row.Value > 0 || !row.Incomplete)
}

// total is mainFigure for a row of the official report.
func (p *period) total(item yearplan.Item) string {
	row := p.row(item.Row)
	if !p.known.isTotal(row) {
		return ""
	}
	value := float64(row.Value)
	figure := amount(item, value)
	if row.Incomplete {
		figure += " trở lên"
	}
	clauses := []string{item.Name.Vi + " là " + figure + p.rowRemark(row, ""), p.totalChange(item)}
	reached := p.sinceJanuary.row(item.Row)
	if p.yearToDate() == p.query.Months {
		reached.Incomplete = row.Incomplete
	}
	if p.sinceJanuary.isTotal(reached) {
		share := p.planShare(item, value, float64(reached.Value), bound(reached))
		// The report's first section says nothing of the months before the period.
		if share != "" && reached.Incomplete && p.yearToDate() != p.query.Months {
			share += ", nhưng số liệu từ đầu năm còn thiếu"
		}
		clauses = append(clauses, share)
	}
	return sentence("", clauses)
}

// lacks reports whether l lacks all or some of a row. The months to come do not count: the report's first section
// says that the period has not ended. Every form has the births, so they show what a line lacks in all rows.
func (p *period) lacks(l submissions.Line, id string) bool {
	r := reports.RowOf(l.Report, id)
	awaitsMonths := p.unfinished() && !l.Reported && !p.isPartial(l) && reports.RowOf(l.Report, "births").Incomplete
	return r.Blank || r.Incomplete && !awaitsMonths
}

// row adds up a row of the period. The result is incomplete if some line with figures lacks it.
func (p *period) row(id string) report.Row {
	row := p.known.row(id)
	row.Incomplete = row.Incomplete && slices.ContainsFunc(p.known, func(l submissions.Line) bool { return p.lacks(l, id) })
	return row
}

// gap says how many parts lack row, a result of p.row. It returns "" if row is not incomplete.
func (p *period) gap(row report.Row) string {
	if !row.Incomplete {
		return ""
	}
	var short []string
	lacking := len(p.sum.Lines) - len(p.known)
	for _, l := range p.known {
		if !p.lacks(l, row.ID) {
			continue
		}
		lacking++
		if !reports.RowOf(l.Report, row.ID).Blank {
			short = append(short, l.Title())
		}
	}
	text := fmt.Sprintf("chưa đủ ở %d/%d %s", lacking, len(p.sum.Lines), p.parts)
	switch {
	case len(short) == 0 || !p.sum.Cover.States.Level.OfProvinces():
		return text
	case len(short) > maxLaggards:
		return text + fmt.Sprintf("; đã gồm phần có số liệu của %d nơi trong số đó", len(short))
	}
	// A share of this row may leave out these provinces, so the reader must know that the count does not.
	return text + "; đã gồm phần có số liệu của " + strings.Join(short, ", ")
}

// rowRemark says what row, a result of p.row, lacks. It does not repeat the gap said.
func (p *period) rowRemark(row report.Row, said string) string {
	var remarks []string
	if gap := p.gap(row); gap != "" && gap != said {
		remarks = append(remarks, gap)
	}
	if row.Unclassified > 0 {
		remarks = append(remarks, "chưa kể "+num(row.Unclassified)+" trường hợp chưa rõ")
	}
	return parenthesis(remarks)
}
