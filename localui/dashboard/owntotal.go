package dashboard

import (
	"cmp"

	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/rates"
)

// ownTotal returns the office's own total of the year before if comparisons of p use it, or else nil. They do if
// p is the whole region, its report is complete, and that of the year before is not.
func (v *view) ownTotal(p indicator.Place) *report.Report {
	isWhole := func(m report.Months) bool {
		r := v.reportsOf(m)[""]
		return r != nil && r.Cover != nil && !r.Cover.Lacks("") && r.Cover.States.IsWhole(v.land.Name)
	}
	if v.land.OwnTotal == nil || p.Code != "" || p.Subset != "" || v.months.To >= v.now() || !isWhole(v.months) {
		return nil
	}
	own, err := v.land.OwnTotal(v.yearBefore())
	v.err = cmp.Or(v.err, err)
	if own == nil || isWhole(v.yearBefore()) {
		return nil
	}
	return own
}

// compareOwnTotal compares i with the result of ownTotal. ok is false unless both years have i for the whole region.
func (v *view) compareOwnTotal(i indicator.Indicator, p indicator.Place, other report.Months) (c comparison, ok bool) {
	own := v.ownTotal(p)
	if own == nil || other != v.yearBefore() {
		return c, false
	}
	c.now = v.of(i, p, v.months)
	if rates.Allows(i) {
		entered := rates.Territory{Today: v.land.Today, Books: func(string, report.Months) *indicator.Sum { return new(indicator.Sum) }}
		entered.Parts = func(m report.Months) []rates.Part {
			if m != other {
				return nil
			}
			return []rates.Part{{Report: own, Complete: true, Paper: true, Group: true}}
		}
		now, then := v.rate(i, p, v.months), entered.Of(i, "", other)
		c.then = then.Disclosed(i, v.rule, v.levelOf(p.Code))
		coversAll := now.Known && now.Parts == now.Reporting && !now.LacksMonths
		return c, coversAll && then.Known && now.RowFormula() == then.RowFormula()
	}
	formula, isTotal := report.TotalLines[i.Code]
	if !isTotal {
		return c, false
	}
	row, known := own.Total(formula)
	now, isOfficial := v.official(i, p, v.months)
	c.then = v.discloseTotal(i, p, other, indicator.Figure{Known: true, Value: float64(row.Value), Count: row.Value})
	return c, known && isOfficial && !now.Partial
}
