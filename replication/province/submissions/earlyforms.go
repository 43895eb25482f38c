package submissions

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/province/paper"
)

// firstLongForms is the month in which the layouts of the quarterly and yearly forms begin. Stations count
// earlier periods in the monthly form, but the paper of that time has the later layouts' rows.
var firstLongForms = population.MonthPeriod(2026, 1)

// PaperLayout returns the layout in which a paper report of the months m is entered. An error wraps report.ErrLayout.
func PaperLayout(adopted []report.Layout, m report.Months) (report.Layout, error) {
	if m.TotalsForm() == "" {
		return report.Layout{}, report.ErrLayout
	}
	if l, ok := earlyLayout(m.TotalsForm(), m); ok {
		return l, nil
	}
	return summary.Period{Form: m.TotalsForm(), Months: m}.Layout(adopted)
}

// earlyLayout returns the first layout of a quarterly or yearly form, if the months m end before it begins.
// form may be the ID of that layout, or "" for the form of m.
func earlyLayout(form string, m report.Months) (_ report.Layout, ok bool) {
	if m.To >= firstLongForms {
		return report.Layout{}, false
	}
	first := report.Months{From: firstLongForms, To: firstLongForms}
	l, err1 := summary.Period{Form: cmp.Or(form, m.Form()), Months: first}.Layout(nil)
	_, err2 := summary.Period{Form: report.Form01DSX, Months: m}.Layout(nil) // before it, there were no forms at all
	return l, err1 == nil && err2 == nil && (l.Form == report.Form02DSX || l.Form == report.Form03DSX)
}

// hasLongForm reports whether one of the forms covers several of the months m. Only then does a sum take
// an earlyLayout, so that the sums of books alone keep their rows.
func hasLongForm(forms []paper.Report, m report.Months) bool {
	return slices.ContainsFunc(forms, func(f paper.Report) bool { return m.From <= f.From && f.From < f.To && f.To <= m.To })
}

// sumsEarly returns false, because summaries have no station's report in an earlyLayout.
func (r *storedReader) sumsEarly(report.Months) (bool, error) { return false, nil }

func (r *hubReader) sumsEarly(m report.Months) (bool, error) {
	forms, err := r.forms(m)
	return hasLongForm(forms, m), err
}

// sumsEarly is like that of a hub. It also looks at the paper reports of the provinces' hubs.
func (v *provincesView) sumsEarly(l report.Layout, m report.Months) (bool, error) {
	forms, err := v.docs.forms("", m)
	if err != nil || hasLongForm(forms, m) {
		return true, err
	}
	for _, part := range v.parts {
		for _, p := range part.provinces {
			own, _ := p.ownForms(m) // never fails
			s, err := p.total(m.To)
			if err != nil || hasLongForm(own, m) || s != nil && s.FindPaper(l.Form, m) != nil {
				return true, err
			}
		}
	}
	return false, nil
}

// layoutOf returns the layout of the sum that q selects.
func (v communeView) layoutOf(q Query) (report.Layout, error) {
	if l, ok := earlyLayout(q.Form, q.Months); ok {
		if early, err := v.sumsEarly(q.Months); early || err != nil {
			return l, err
		}
	}
	adopted, err := v.layouts()
	if err != nil {
		return report.Layout{}, err
	}
	return summary.Period{Form: q.Form, Months: q.Months}.Layout(adopted)
}

// layoutOf returns the layout of the sum that q selects, or ErrNotSummarized if no summary has such a report.
func (v *provincesView) layoutOf(q Query) (report.Layout, error) {
	if l, ok := earlyLayout(q.Form, q.Months); ok && l.Form == q.Months.TotalsForm() {
		if early, err := v.sumsEarly(l, q.Months); early || err != nil {
			return l, err
		}
	}
	adopted, _ := v.layouts() // never fails
	l, err := summary.Period{Form: q.Form, Months: q.Months}.Layout(adopted)
	if err != nil {
		return l, err
	}
	_, err = report.Empty(l, q.Months) // validates the months
	return l, cmp.Or(err, checkSummarized(l, q.Months, adopted, summary.HubPeriods))
}
