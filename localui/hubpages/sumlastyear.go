package hubpages

import (
	"errors"
	"net/http"

	"tramxa/appliance/reporting/report"
	"tramxa/localui/reports"
	"tramxa/replication/province/submissions"
)

// addYearBefore adds the column of the year before to b, the page of the sum that q selects. The column has the sum
// of the parts, or the office's own total if that sum is incomplete. It is left out if neither has figures.
func (h *hubPages) addYearBefore(r *http.Request, b *sumBody, q submissions.Query) error {
	if b.Sheet() != nil || q.Months.To-q.Months.From >= 12 {
		return nil
	}
	source, err := h.sumSource(selectionOf(r.Context()), q.Months)
	if err != nil {
		return err
	}
	before := submissions.Query{Months: reports.YearBefore(q.Months), Communes: q.Communes}
	if len(q.Communes) > 0 { // a code may have named another territory then
		before.Borders = b.Sum.Cover.Borders
	}
	var old *report.Report
	complete := false
	err = source.View(r.Context(), func(v submissions.View) error {
		if ok, err := submissions.MayHaveFigures(v, before.Months); !ok || err != nil {
			return err
		}
		sum, err := submissions.Totals(r.Context(), v, before)
		if err == nil && sum.Cover.States.WithFigures() > 0 {
			old, complete = sum.Report, !sum.Cover.Lacks("")
		}
		return err
	})
	if err != nil && !hasNoSum(err) {
		return err
	}
	if !complete && len(q.Communes) == 0 {
		own, err := submissions.ReadOwnTotal(r.Context(), source, before.Months)
		if err != nil {
			return err
		}
		if own != nil {
			old, complete, b.BeforeIsOwn = own, true, true
		}
	}
	if old == nil {
		return nil
	}
	// The years may have different layouts, so rows are matched by what they count.
	for i, row := range b.Sum.Rows {
		then, known := old.Total(row.Formula)
		then.Heading = row.Heading
		then.Incomplete = then.Incomplete || !complete
		b.Rows[i].Before = &then
		b.Compared = b.Compared || known
	}
	return nil
}

// hasNoSum reports whether err means that the source has no such sum, rather than that reading failed.
func hasNoSum(err error) bool {
	return errors.Is(err, submissions.ErrNotSummarized) || errors.Is(err, submissions.ErrCommune) ||
		errors.Is(err, report.ErrLayout) || errors.Is(err, report.ErrOptions)
}
