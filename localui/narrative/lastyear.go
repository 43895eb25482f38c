package narrative

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/rates"
	"tramxa/localui/reports"
	"tramxa/replication/province/submissions"
	"tramxa/replication/province/yearplan"
)

const sinceLastYear = " so với cùng kỳ năm trước"

// readLastYear finds the parts that are complete in the period and in the same months of the year before. Of an
// unfinished period it takes the months that have ended, because yearly reports are due before December ends.
func (p *period) readLastYear(ctx context.Context) (err error) {
	p.compared = p.query.Months
	if len(p.sum.Cover.Lacking()) > 0 {
		p.compared.To = min(p.compared.To, population.PeriodOf(p.today).Prev())
	}
	p.now, p.then, err = p.matchedLines(ctx, p.compared)
	if err != nil && !isUnavailable(err) && !errors.Is(err, report.ErrOptions) {
		return err
	}
	return p.readOwnTotal(ctx)
}

// readOwnTotal compares the whole sum with the total that the office has entered for the year before, unless all
// parts can be compared. A sum that lacks places or months would look like a fall, so it keeps the parts.
func (p *period) readOwnTotal(ctx context.Context) error {
	if len(p.query.Communes) > 0 || len(p.now) == len(p.sum.Lines) {
		return nil
	}
	own, err := submissions.ReadOwnTotal(ctx, p.source, reports.YearBefore(p.query.Months))
	p.hasOwnTotal = own != nil
	if cover := p.sum.Cover; own == nil || cover.Lacks("") || !cover.States.IsWhole(p.region.Name) {
		return err
	}
	p.now = lines{{Report: p.sum.Report, Reported: true, Paper: p.sum.Cover.States.Paper > 0}}
	p.then = lines{{Report: own, Reported: true, Paper: true}}
	p.usesOwnTotal = true
	return nil
}

// comparisonNote says how the changes from the year before are limited.
func (p *period) comparisonNote() string {
	switch {
	case p.usesOwnTotal:
		return "Mức tăng, giảm so với số tổng của cùng kỳ năm trước do đơn vị nhập."
	case len(p.now) == 0 && p.hasOwnTotal:
		return "Kỳ này chưa đủ số liệu của mọi nơi, nên chưa so sánh được với số tổng của cùng kỳ năm trước."
	case len(p.now) == 0:
		return "Chưa nơi nào đủ số liệu ở cả hai kỳ, nên các tổng số chưa so sánh được với cùng kỳ năm trước."
	case p.compared != p.query.Months:
		return "Mức tăng, giảm chỉ so sánh " + reports.PeriodPhrase(p.compared) + ", ở những nơi có số liệu của cả hai năm."
	case len(p.now) < len(p.known):
		return "Mức tăng, giảm chỉ tính những nơi và những tháng có số liệu của cả hai năm."
	}
	return ""
}

// totalChange describes the change of a row over the parts that have it in both years. It returns "" if none has.
func (p *period) totalChange(item yearplan.Item) string {
	whole := func(r report.Row) bool {
		// Persons with an unknown length of stay are outside the population in both years.
		return reports.IsExact(r) || r.ID == "end" && !r.Blank && !r.Incomplete
	}
	var now, then, parts int
	for i := range p.now {
		a, b := reports.RowOf(p.now[i].Report, item.Row), reports.RowOf(p.then[i].Report, item.Row)
		if whole(a) && whole(b) {
			now, then, parts = now+a.Value, then+b.Value, parts+1
		}
	}
	if parts == 0 {
		return ""
	}
	text := reports.Change(now, then, item.Unit.Vi) + sinceLastYear
	if parts < len(p.known) && !p.usesOwnTotal {
		text += fmt.Sprintf(" ở %d %s so sánh được", parts, p.parts) + changeBase(item, float64(now), float64(then))
	}
	return text
}

// changeBase quotes the two values of a change that covers less than the figure before it.
func changeBase(item yearplan.Item, now, then float64) string {
	return " (" + amount(item, now) + " so với " + amount(item, then) + ")"
}

// rateChange describes the change of the rate f over the same places and months. It returns "" if they have too few cases.
func (p *period) rateChange(item yearplan.Item, f rates.Figure) string {
	i := indicatorOf(item)
	m, before := p.compared, reports.YearBefore(p.compared)
	placeNow, placeThen := p.place.For(i).Matched(m.From, m.To, before.From, before.To)
	now, then := i.Of(placeNow.Sum(m.From, m.To)), i.Of(placeThen.Sum(before.From, before.To))
	// Either year's report may have paper, or differ from its books after a correction.
	reportNow, reportThen := p.matched.Compare(i, "", m, before)
	if reportNow.Known && reportThen.Known || f.ExceedsBooks {
		now, then = reportNow.Figure, reportThen.Figure
	}
	if p.usesOwnTotal {
		if !reportThen.ExceedsBooks { // the total lacks the rows, and last year's books cover fewer places
			return ""
		}
		if f.Parts == len(p.sum.Lines) && !f.LacksMonths { // the sum alone would give another mean population
			now = f.Figure
		}
	}
	if !now.Known || !then.Known || now.Small || then.Small {
		return ""
	}
	text := difference(item, now.Value, then.Value) + sinceLastYear
	if round(item, now.Value) != round(item, f.Value) {
		text += " ở phần so sánh được" + changeBase(item, now.Value, then.Value)
	}
	return text
}

// difference describes the change between two values of a rate, as they are printed.
func difference(item yearplan.Item, now, then float64) string {
	unit := item.Unit.Vi
	switch unit {
	case "%":
		unit = "điểm phần trăm"
	case "‰":
		unit = "điểm phần nghìn"
	}
	switch by := round(item, now) - round(item, then); {
	case by > 0:
		return "tăng " + digits(item, by) + " " + unit
	case by < 0:
		return "giảm " + digits(item, -by) + " " + unit
	}
	return "không đổi"
}

func sameCode(l submissions.Line) func(submissions.Line) bool {
	return func(o submissions.Line) bool { return o.Code == l.Code }
}

// matchedLines returns the lines of the months m and of a year earlier that cover the same places.
func (p *period) matchedLines(ctx context.Context, m report.Months) (now, then lines, err error) {
	fixed := *p // reads both years within the borders of p.sum
	fixed.query.Form, fixed.query.Borders = "", p.sum.Cover.Borders
	sum := p.sum
	if m != p.query.Months {
		if sum, err = fixed.read(ctx, m, p.sum.Layout); err != nil {
			return nil, nil, err
		}
	}
	old, err := fixed.read(ctx, reports.YearBefore(m), sum.Layout)
	if err != nil {
		return nil, nil, err
	}
	for _, l := range sum.Lines {
		i := slices.IndexFunc(old.Lines, sameCode(l))
		if i >= 0 && isComplete(l) && isComplete(old.Lines[i]) && !p.grew(old.Lines[i], m) {
			now, then = append(now, l), append(then, old.Lines[i])
		}
	}
	return now, then, nil
}

// isComplete reports whether l has figures for its whole period, so that it can be compared with another year.
func isComplete(l submissions.Line) bool {
	if !hasFigures(l) {
		return false
	}
	if l.Reported {
		return true
	}
	// A commune with only paper reports may have sent every monthly form and no yearly one.
	// Its row of births is exact only if no month is missing.
	paperOnly := l.Paper && l.Report.NoData && l.Communes.Total() == 0
	return paperOnly && reports.IsExact(reports.RowOf(l.Report, "births"))
}

// grew applies [reports.Grew] to a part, from the start of its year-old line to the end of m. The opening of its
// book does not count, nor do hamlets that the line had on paper.
func (p *period) grew(old submissions.Line, m report.Months) bool {
	if old.Paper || old.Report.NoData {
		return false
	}
	since := indicator.Merge(p.places(lines{old})...).Counts(old.Report.To+1, m.To)
	registered := int(since.Events[indicator.Registered])
	if !old.Report.OpensBook() {
		registered += old.Report.Line("registered").Total
	}
	return reports.Grew(registered, since.End.Total())
}
