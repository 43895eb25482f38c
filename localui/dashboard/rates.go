package dashboard

import (
	"cmp"
	"maps"
	"slices"

	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/rates"
)

// partsOf implements rates.Territory.Parts.
func (v *view) partsOf(m report.Months) (parts []rates.Part) {
	all := v.reportsOf(m)
	whole := all[""]
	if whole == nil {
		return nil
	}
	c := whole.Cover
	if c == nil { // a station's
		return []rates.Part{{Report: whole, Complete: v.booksOf("", m).Unclosed == 0}}
	}
	for _, code := range slices.Sorted(maps.Keys(all)) {
		if code != "" {
			parts = append(parts, rates.Part{Code: code, Report: all[code], Complete: !c.Lacks(code), Paper: c.OnPaper(code), Group: v.land.Level.OfProvinces()})
		}
	}
	// The rows of the sum may cover different communes, but after a change of borders only the sum may be available.
	if len(parts) < c.Communes {
		parts = append(parts, rates.Part{Report: whole, Complete: !c.Lacks(""), Paper: c.States.Paper > 0, Group: true})
	}
	return parts
}

// booksOf implements rates.Territory.Books.
func (v *view) booksOf(code string, m report.Months) *indicator.Sum {
	if s := v.sums[sumKey{code, "", m}]; s != nil {
		return s
	}
	p, ok := v.land.Find(code)
	if !ok {
		return new(indicator.Sum)
	}
	return v.sum(p, m)
}

// rate returns the exact value of i, which is no plain count, with its source.
func (v *view) rate(i indicator.Indicator, p indicator.Place, m report.Months) rates.Figure {
	if p.Subset != "" || v.hamlets && p.Code != "" { // no report has such a place
		return rates.Figure{Figure: i.Of(v.sum(p, m))}
	}
	return v.rates.Of(i, p.Code, m)
}

// withSource returns f, p's disclosed figure of i in the selected months, with the source that a test of chance needs.
func (v *view) withSource(i indicator.Indicator, p indicator.Place, f indicator.Figure) rates.Figure {
	var rate rates.Figure
	if rates.Allows(i) {
		rate = v.rate(i, p, v.months)
	}
	rate.Figure = f
	return rate
}

// fewBooks reports whether p's books hold under half of its reported population in the selected months.
func (v *view) fewBooks(p indicator.Place) bool { return v.fewBooksIn(p, v.months) }

func (v *view) fewBooksIn(p indicator.Place, m report.Months) bool {
	// A range has no report. Spare the sums of other periods if every commune has a book.
	allHaveBooks := v.cover.States.NotJoined+v.cover.States.Partial == 0
	if v.hamlets || m.TotalsForm() == "" && allHaveBooks {
		return false
	}
	return v.rates.FewBooks(p.Code, m)
}

// minor reports whether i, in the selected months, is a rate or share of too few books to be a headline or a rank.
func (v *view) minor(i indicator.Indicator, p indicator.Place) bool { return v.minorIn(i, p, v.months) }

func (v *view) minorIn(i indicator.Indicator, p indicator.Place, m report.Months) bool {
	if report.TotalLines[i.Code] != "" || !v.fewBooksIn(p, m) {
		return false
	}
	if i.Code == ratioFall {
		i = named("sex_ratio_at_birth")
	}
	return !v.rate(i, p, m).ExceedsBooks
}

// coverageOf returns a few words on what p's figure of i covers in the selected months, or "" if that is all of its report.
func (v *view) coverageOf(i indicator.Indicator, p indicator.Place) string {
	if v.booksOnly(i, p) || v.minor(i, p) {
		return v.Text("atlas.key_books_only")
	}
	if !rates.Allows(i) {
		return ""
	}
	switch f := v.rate(i, p, v.months); {
	case !f.ExceedsBooks:
	case f.Parts < f.Reporting:
		return v.Text("atlas.key_parts", "n", f.Parts, "of", f.Reporting)
	case f.LacksMonths:
		return v.Text("atlas.key_some_months")
	}
	return ""
}

// formula returns the definition of the selected place's figure of i.
func (v *view) formula(i indicator.Indicator) string {
	return cmp.Or(v.rate(i, v.place, v.months).RowFormula(), i.Formula).In(v.Lang)
}

// compareReports compares a rate or share that includes paper or carried totals, over the parts that have it in
// both periods. ok is false if the books have to be compared instead.
func (v *view) compareReports(i indicator.Indicator, p indicator.Place, other report.Months) (c comparison, ok bool) {
	if !rates.Allows(i) || !v.rate(i, p, v.months).ExceedsBooks {
		return c, false
	}
	now, then := v.rates.Compare(i, p.Code, v.months, other)
	if !now.Known || !then.Known {
		return c, v.fewBooks(p) // a few books must not give the change of the report's figure
	}
	level := v.levelOf(p.Code)
	whole, wholeOther := v.rate(i, p, v.months), v.rate(i, p, other)
	if now.Parts == whole.Parts && then.Parts == wholeOther.Parts {
		return comparison{now: v.of(i, p, v.months), then: v.of(i, p, other)}, true
	}
	return comparison{now: now.Disclosed(i, v.rule, level), then: then.Disclosed(i, v.rule, level), narrowed: true}, true
}
