package narrative

import (
	"fmt"
	"slices"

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
// that some part has reported in full: the report's first section names the parts that are short.
func (list lines) isKnown(row report.Row) bool {
	exact := func(l submissions.Line) bool { return reports.IsExact(reports.RowOf(l.Report, row.ID)) }
	return reports.IsKnown(row) || row.Unclassified == 0 && slices.ContainsFunc(list, exact)
}

// isQuotable reports whether the body may state the value of row, a result of list.row, as a fact.
func (list lines) isQuotable(row report.Row) bool { return list.isKnown(row) && !row.MayOvercount() }

// total is mainFigure for a row of the official report.
func (p *period) total(item yearplan.Item) string {
	row := p.known.row(item.Row)
	if !p.known.isQuotable(row) {
		return ""
	}
	value := float64(row.Value)
	clauses := []string{item.Name.Vi + " là " + amount(item, value) + p.rowRemark(row), p.totalChange(item)}
	if reached := p.sinceJanuary.row(item.Row); p.sinceJanuary.isQuotable(reached) {
		share := p.planShare(item, value, float64(reached.Value))
		// The report's first section says nothing of the months before the period.
		if share != "" && reached.Incomplete && p.yearToDate() != p.query.Months {
			share += ", nhưng số liệu từ đầu năm còn thiếu"
		}
		clauses = append(clauses, share)
	}
	return sentence("", clauses)
}

// hasLargeGap reports whether the lines that lack a row may hold a large share of its total. It weighs them
// by births as well as by persons, because a month's form has no population.
func (list lines) hasLargeGap(id string) bool {
	const maxPercent = 5
	var persons, births int
	for _, l := range list {
		if !reports.RowOf(l.Report, id).Blank {
			continue
		}
		end, born := reports.RowOf(l.Report, "end"), reports.RowOf(l.Report, "births")
		if end.Blank && born.Blank { // the line may have any size
			return true
		}
		persons, births = persons+end.Value, births+born.Value
	}
	return 100*persons > maxPercent*list.row("end").Value || 100*births > maxPercent*list.row("births").Value
}

// rowRemark says what a row lacks, apart from the parts and months that the report's first section names.
func (p *period) rowRemark(row report.Row) string {
	var remarks []string
	have, blank, short := 0, false, false
	for _, l := range p.known {
		// Every form has the births, so they show what the part lacks in all rows.
		r, births := reports.RowOf(l.Report, row.ID), reports.RowOf(l.Report, "births")
		if !r.Blank {
			have++
		}
		blank = blank || r.Blank && (l.Reported || !births.Blank)
		short = short || r.Incomplete && !p.isPartial(l) && (l.Reported || !births.Incomplete)
	}
	// The first section is not warning enough for a row with a large gap, or that the form's annex cannot mark.
	inForm, _ := p.sum.Total(row.ID)
	halfLack := 2*have <= len(p.known)
	if blank && (halfLack || p.known.hasLargeGap(row.ID) || inForm.ID == "") {
		remarks = append(remarks, fmt.Sprintf("số liệu của %d %s", have, p.parts))
	}
	if short {
		remarks = append(remarks, "có nơi báo chưa đủ")
	}
	if row.Unclassified > 0 {
		remarks = append(remarks, "chưa kể "+num(row.Unclassified)+" trường hợp chưa rõ")
	}
	return parenthesis(remarks)
}
