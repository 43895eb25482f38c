package questions

import (
	"cmp"
	"context"
	"slices"

	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/query"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/submissions"
)

// A hider applies the disclosure rule to one table.
type hider struct {
	office agency.Service
	src    query.Source
	filter *disclosure.Filter
	parts  *hiddenParts
}

func newHider(ctx context.Context, o agency.Service, src query.Source, t *query.Table) (*hider, error) {
	region, err := figures.ProvinceTotals(ctx, submissions.FromHub(o.Hub), src.Today, src.Today)
	if err != nil {
		return nil, err
	}
	successors, err := opendata.Successors(o, t.To.Last(), src.Today)
	if err != nil {
		return nil, err
	}
	h := &hider{office: o, src: src, filter: opendata.NewFilter(ctx, o, region, src.Today)}
	h.parts, err = newHiddenParts(ctx, src, t, h.filter, successors)
	return h, err
}

// withEmptyRows returns t or, if t can lack rows whose absence reveals a hidden count, a new count that has them.
func (h *hider) withEmptyRows(ctx context.Context, t *query.Table) (*query.Table, error) {
	if len(t.Question.Rows) < 2 {
		return t, nil
	}
	return query.RunKeeping(ctx, h.src, t.Question, h.parts.keepsRow)
}

// hide adds to p.Hidden the counts that must be hidden, and marks p as audited.
func (h *hider) hide(ctx context.Context, p *Published) error {
	t := p.Table
	if (1+len(t.Rows))*(1+len(t.Columns)) > maxCells {
		return ErrLarge
	}
	open, err := hiddenByOpenData(ctx, h.office, h.src, t)
	if err != nil {
		return err
	}
	public, err := countPublic(ctx, h.src, t)
	if err != nil {
		return err
	}
	all, err := Tables(h.office.Hub)
	if err != nil {
		return err
	}
	var audited []*Published
	for _, o := range all {
		if o.Audited {
			audited, p.compared = append(audited, o), append(p.compared, o.ID)
		}
		o.Audited = true // IsHidden then reports what release 0.3.0 hid; this copy is not stored
	}
	isNew := !slices.ContainsFunc(all, func(o *Published) bool { return o.ID == p.ID })
	p.Hidden, p.Audited = append(p.Hidden, hiddenCells(t, open, h.parts, public...)...), true
	slices.SortFunc(p.Hidden, compareCells)
	p.Hidden = slices.Compact(p.Hidden)
	err = hideCombinations(ctx, h.src, p, audited, h.filter)
	if err == nil && isNew && len(audited) < len(all) { // some readers have the other tables too
		err = hideCombinations(ctx, h.src, p, all, h.filter)
	}
	return cmp.Or(err, h.filter.Err())
}
