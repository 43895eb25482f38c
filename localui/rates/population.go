package rates

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/reports"
)

// ownPopulation returns the population at the end of p's report, or 0 if it is unknown.
func ownPopulation(p Part) int {
	if row := reports.RowOf(p.Report, "end"); isWhole(row) {
		return row.Value
	}
	return 0
}

// maxBirthRate is above the crude birth rate of every country, per thousand.
const maxBirthRate = 50

// mayBeHamlet reports whether the population of o is that of a book which may hold only some of the places whose events
// p has on paper. p and o are one part in two reports, or in the same.
func mayBeHamlet(o, p Part) bool {
	end := reports.RowOf(o.Report, "end")
	if !p.Paper || p.Group || end.Paper != 0 {
		return false
	}
	if !o.Complete { // as while the province has to say whether the book or the paper counts
		return true
	}
	// If no form has a population, only the births show that the book is too small.
	personYears := float64(end.Value) * years(report.Months{From: p.Report.From, To: p.Report.To})
	return poisson(reports.RowOf(p.Report, "births").Paper, personYears*maxBirthRate/1000, 1) == Above
}

// meanPopulation returns the mean of p's population at both ends of m, or else the one population that is known, or 0.
func (t *Territory) meanPopulation(p Part, m report.Months) float64 {
	end := ownPopulation(p)
	if end == 0 {
		return float64(t.otherPopulation(p, nearby(m)))
	}
	if mayBeHamlet(p, p) {
		return 0
	}
	start := startByBalance(p.Report, end)
	if start <= 0 {
		before := slices.DeleteFunc(endedBy(m.From.Prev()), func(o report.Months) bool { return o.To != m.From.Prev() })
		start = t.otherPopulation(p, before)
		if 10*max(start-end, end-start) > end { // that report had other places
			start = end
		}
	}
	return float64(start+end) / 2
}

// startByBalance returns the population at the start of r from that at its end, or 0 if r lacks a kind of change.
func startByBalance(r *report.Report, end int) int {
	var n [4]int
	for i, f := range []flow{births, deaths, arrivals, departures} {
		row := reports.RowOf(r, f.row)
		if !isWhole(row) {
			return 0
		}
		n[i] = row.Value
	}
	return end - n[0] + n[1] - n[2] + n[3]
}

// otherPopulation returns p's population in the first of the reports that has one for the same places, or 0.
func (t *Territory) otherPopulation(p Part, periods []report.Months) int {
	if p.Group && !p.Complete { // other communes may be missing in another period
		return 0
	}
	for _, m := range periods {
		o := t.sum(m).byCode[p.Code]
		if n := ownPopulation(o); n > 0 && (o.Complete || !o.Group) && !mayBeHamlet(o, p) {
			return n
		}
	}
	return 0
}

// endedBy returns the last two quarters and the last year that had ended with a month, newest first.
func endedBy(month population.Period) []report.Months {
	quarter := report.QuarterOf(month.Next()).Step(-1)
	list := []report.Months{quarter, report.YearOf(month.Next()).Step(-1), quarter.Step(-1)}
	if list[1].To < list[2].To {
		list[1], list[2] = list[2], list[1]
	}
	return list
}

// nearby returns the periods whose population stands in if the report of m has none, as a month's form does. The
// earlier ones come first, so that a month's rate does not change when its quarter is reported.
func nearby(m report.Months) []report.Months {
	return append(endedBy(m.To), report.QuarterOf(m.To), report.YearOf(m.To))
}

// FewBooks reports whether the books hold under half of the reported population of a part, or of the territory if
// code is "". If m has no report, or its paper has not arrived, the population is that of a nearby report with paper.
func (t *Territory) FewBooks(code string, m report.Months) bool {
	s := t.sum(m)
	few, ok := s.fewBooks[code]
	if !ok {
		few = t.fewBooks(code, m)
		s.fewBooks[code] = few
	}
	return few
}

// mayAwaitPaper reports whether p has no book, or stands for a territory that lacks some of its parts.
func mayAwaitPaper(p Part) bool {
	return p.Report == nil || p.Report.NoData || p.Group && p.Code == "" && !p.Complete
}

func (t *Territory) fewBooks(code string, m report.Months) bool {
	reported := m
	if s := t.sum(m); s.parts == nil || !s.exceedsBooks && slices.ContainsFunc(s.partsOf(code), mayAwaitPaper) {
		periods := nearby(m)
		n := slices.IndexFunc(periods, func(o report.Months) bool { return t.sum(o).exceedsBooks })
		if n < 0 {
			return false
		}
		reported = periods[n]
	}
	var onPaper, born int // onPaper counts the persons who are in no book
	unknown := false
	for _, p := range t.sum(reported).partsOf(code) {
		born += reports.RowOf(p.Report, "births").Value
		if !p.Paper {
			continue
		}
		n := ownPopulation(p)
		if n == 0 {
			n = t.otherPopulation(p, nearby(reported))
		}
		unknown = unknown || n == 0
		onPaper += max(0, cmp.Or(n, reports.RowOf(p.Report, "end").Value)-t.Books(p.Code, m).End.Total())
	}
	// Every form has the births, which stand for an unknown population.
	fewBirths := unknown && 2*int(t.Books(code, reported).Events[indicator.Births]) < born
	return fewBirths || onPaper > t.Books(code, m).End.Total()
}
