package paperentry

import (
	"cmp"
	"context"

	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/submissions"
)

// ownFigures returns what the stations of a commune or the hub of a province have sent for m, or nil.
// The line is Closed if nothing is to come.
func (p *province) ownFigures(ctx context.Context, v submissions.View, code string, m report.Months) *submissions.Line {
	c, unknown := p.commune(code, m)
	if _, err := p.layout(m); unknown != nil || err != nil || c.IsOwn() || len(c.Stations) == 0 && !p.ofProvinces() {
		return nil
	}
	sum, err := submissions.Official(ctx, v, submissions.Query{Months: m, Communes: []string{code}, NoPaper: !p.ofProvinces()})
	if p.err = cmp.Or(p.err, err); p.err != nil || sum.Lines[0].Report == nil {
		return nil
	}
	line := sum.Lines[0]
	if p.ofProvinces() {
		line.Closed = line.Reported
	}
	return &line
}

// hasHub reports whether code is that of a province whose hub has sent figures for m.
func (p *province) hasHub(ctx context.Context, code string, m report.Months) bool {
	return p.ofProvinces() && p.ownFigures(ctx, p.figures, code, m) != nil
}

// closedTotals returns the complete rows of ownFigures by formula, or nil unless they have closed m.
func (p *province) closedTotals(ctx context.Context, code string, m report.Months) map[string]int {
	key := paper.Key(code, m)
	if _, ok := p.closed[key]; !ok {
		p.closed[key] = p.countClosed(ctx, code, m)
	}
	return p.closed[key]
}

func (p *province) countClosed(ctx context.Context, code string, m report.Months) map[string]int {
	line := p.ownFigures(ctx, p.figures, code, m)
	if line == nil || !line.Closed {
		return nil
	}
	totals := make(map[string]int)
	for _, r := range line.Report.Rows {
		if row := line.Known(r.Formula); row != nil && !row.Incomplete && row.Unclassified == 0 {
			totals[row.Formula] = row.Value
		}
	}
	return totals
}
