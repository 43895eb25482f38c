package dashboard

import (
	"cmp"
	"slices"

	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
)

// scorecardCodes lists the indicators that the scorecard shows after the selected one.
var scorecardCodes = []string{"population", "birth_rate", "sex_ratio_at_birth", "modern_method", "prenatal_screening", "newborn_screening", "premarital_check"}

// rankable reports whether f, the figure of p for indicator i, may be ranked. A commune must have reported
// all selected months, and closed them for a rate. Some of a province's books are always late, so it may lack a tenth of them.
func (v *view) rankable(i indicator.Indicator, p indicator.Place, f indicator.Figure) bool {
	if v.minor(i, p) {
		return false
	}
	if _, ok := v.official(i, p, v.months); ok && (exceedsBooks(v.reportOf(p, v.months)) || v.cover.OnPaper(p.Code)) {
		return f.Known && !f.Partial
	}
	if !v.land.Level.OfProvinces() {
		return f.Known && !f.Partial && v.cover.ByCommune[p.Code] != coverage.Partial && !(i.PerYear && v.lessThanAMonth(p))
	}
	if v.isPilot(p) {
		return false
	}
	s := v.sum(p, v.months)
	e := s.Extent
	if i.PerYear {
		return f.Known && 10*(e.Late+s.Unclosed) <= e.Books
	}
	return i.Comparable(f) && 10*(e.Late+e.Silent+e.WithGaps) <= e.Books
}

// isPilot reports whether p is among Data.Pilots in the selected months. Without paper reports, its population is
// unknown, so its communes stand in for it.
func (v *view) isPilot(p indicator.Place) bool {
	if v.pilots == nil && v.land.Pilots != nil {
		codes, err := v.land.Pilots(v.months)
		v.pilots = append([]string{}, codes...)
		v.err = cmp.Or(v.err, err)
	}
	return slices.Contains(v.pilots, p.Code)
}

// lessThanAMonth reports whether a commune's only closed month is one that began before its book opened.
// The hamlets of a book share its days, so they can be compared.
func (v *view) lessThanAMonth(p indicator.Place) bool {
	return !v.hamlets && v.sum(p, v.months).ClosedMonths == 1 && slices.ContainsFunc(p.Books, func(b indicator.Book) bool {
		return b.Span.First() == v.months.From && b.Span.Opened.Day > 1
	})
}

// rankableOf returns the places that may be ranked by indicator i, highest first.
func (v *view) rankableOf(i indicator.Indicator, places []indicator.Place) []placeFigure {
	return slices.DeleteFunc(v.ranked(i, places), func(s placeFigure) bool { return !v.rankable(i, s.Place, s.Figure) })
}

// scorecardPage lists the parts with their main indicators, ranked by the selected one. Those that cannot
// be ranked follow in their usual order.
func (v *view) scorecardPage() *document {
	columns := []indicator.Indicator{v.selected}
	for _, code := range scorecardCodes {
		if i := named(code); code != v.selected.Code && !v.hidden(i) {
			columns = append(columns, i)
		}
	}
	table := panel{Title: v.Text("atlas.ranked_by", "name", v.inSentence(v.selected)), Finding: v.spreadFinding(v.selected), Scorecard: true,
		Note:  v.Text("atlas.rank_note") + " " + v.Text("atlas.unranked") + " " + v.goalLegend(columns) + " " + v.legend(),
		Heads: v.texts("atlas.place", "atlas.rank"), Sorts: []string{"", ""}}
	for _, i := range columns {
		table.Heads, table.Sorts = append(table.Heads, v.heading(i)), append(table.Sorts, v.href(rankingPath, "chi-so", i.Code))
	}
	comparisons := v.comparisons(columns)
	add := func(p indicator.Place, rank cell) {
		row := []cell{v.placeCell(p), rank}
		for _, i := range columns {
			f := v.of(i, p, v.months)
			c := v.figure(i, f)
			v.markCoverage(&c, i, p)
			if v.rankable(i, p, f) {
				c.Mark = v.goalMark(i, v.withSource(i, p, f), comparisons)
			}
			row = append(row, c)
		}
		table.Rows = append(table.Rows, row)
	}
	add(v.named(v.land.Place), cell{})
	ranked := v.rankableOf(v.selected, v.land.Parts)
	for _, s := range ranked {
		shown := v.Decimal(s.Value, v.selected.Decimals)
		add(s.Place, v.count(1+slices.IndexFunc(ranked, func(o placeFigure) bool { return v.Decimal(o.Value, v.selected.Decimals) == shown })))
	}
	absent := 0
	for _, p := range v.land.Parts {
		switch {
		case slices.ContainsFunc(ranked, func(s placeFigure) bool { return s.Code == p.Code }):
		case v.cover.ByCommune[p.Code] == coverage.NotJoined && !v.cover.OnPaper(p.Code) && !v.land.Level.OfProvinces():
			absent++
		default:
			add(p, cell{Text: dash})
		}
	}
	if absent > 0 {
		table.Note = v.Text("atlas.absent_rows", "n", absent) + " " + table.Note
	}
	d := v.indicatorPage(table)
	d.Title = v.Text("atlas.ranking")
	return d
}
