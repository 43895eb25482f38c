package paperentry

import (
	"context"
	"slices"

	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/submissions"
)

// addDoubts gives each valid draft the doubt that it will raise, or that concerns its months. A doubt does not
// prevent saving, because its answer is about the commune and not about one report.
func (p *province) addDoubts(drafts []*draft) {
	var unsaved []paper.Population
	for _, d := range p.drafts {
		if n, ok := d.totals["end"]; ok {
			unsaved = append(unsaved, paper.Population{Commune: d.Commune.Code, Months: d.Months, Persons: n})
		}
	}
	slices.SortFunc(unsaved, func(a, b paper.Population) int { return a.Months.Compare(b.Months) })
	doubts, err := submissions.Doubts(p.figures, p.pastMonths(), unsaved...)
	if p.err == nil {
		p.err = err
	}
	for _, d := range drafts {
		if p.drafts[d.key()] != d {
			continue
		}
		for _, doubt := range doubts {
			inMonths := d.Months.From <= doubt.Month && doubt.Month <= d.Months.To
			if doubt.Commune.Code == d.Commune.Code && (inMonths || doubt.Form == d.Months.String()) {
				d.Doubt = &doubt
			}
		}
		if d.Doubt != nil && !d.asks {
			d.Warnings = append(d.Warnings, Finding{Text: d.Doubt.Text()})
		}
	}
}

// DoubtsAround returns the latest open doubt of each commune that concerns the months m, or that a form of m raises.
func DoubtsAround(ctx context.Context, o Office, m report.Months) (list []submissions.Doubt, _ error) {
	err := view(ctx, o, func(p *province) error {
		doubts, err := submissions.Doubts(p.figures, p.pastMonths())
		list = submissions.LatestDoubts(slices.DeleteFunc(doubts, func(d submissions.Doubt) bool {
			return d.Form != m.String() && (d.Month < m.From || d.Month > m.To)
		}))
		return err
	})
	return list, err
}

// AddDoubts gives each line its commune's result of [DoubtsAround].
func AddDoubts(ctx context.Context, o Office, m report.Months, lines []Line) error {
	list, err := DoubtsAround(ctx, o, m)
	for _, d := range list {
		if i := slices.IndexFunc(lines, func(l Line) bool { return l.Code == d.Commune.Code }); i >= 0 {
			lines[i].Doubt = &d
		}
	}
	return err
}
