package rates

import (
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// Compare returns i for the place code in two periods, over the parts that have all its terms in both.
func (t *Territory) Compare(i indicator.Indicator, code string, m, other report.Months) (now, then Figure) {
	if !Allows(i) {
		return now, then
	}
	whole := func(p Part, m report.Months) (terms, bool) {
		share, ok := t.termsOf(i, p, m)
		// A commune on paper may have sent every month's form and not that of the year.
		return share, ok && !share.lacksMonths && (p.Complete || share.exceedsBooks && !p.Group)
	}
	parts := t.sum(m).partsOf(code)
	for _, p := range parts {
		a, okNow := whole(p, m)
		b, okThen := whole(t.sum(other).byCode[p.Code], other)
		if okNow && okThen {
			now.terms.add(a)
			then.terms.add(b)
			now.Parts++
			then.Parts++
		}
	}
	for _, f := range []*Figure{&now, &then} {
		f.Figure, f.FromReport, f.ExceedsBooks, f.Reporting = f.terms.figure(i), true, f.terms.exceedsBooks, len(parts)
	}
	return now, then
}
