package dashboard

import (
	"cmp"
	"slices"
	"strings"

	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/rates"
)

// reportsOf returns the result of Data.Reports, or nil. Only a period with a TotalsForm has reports.
func (v *view) reportsOf(m report.Months) map[string]*report.Report {
	if v.land.Reports == nil || m.TotalsForm() == "" || v.path == ForecastPath {
		return nil
	}
	all, ok := v.reports[m]
	if !ok {
		var err error
		all, err = v.land.Reports(m)
		v.reports[m] = all
		v.err = cmp.Or(v.err, err)
	}
	return all
}

// reportOf returns the official report of p for m, or nil. Until the period ends, the report adds nothing to the
// books unless it has carried totals or paper.
func (v *view) reportOf(p indicator.Place, m report.Months) *report.Report {
	if p.Subset != "" {
		return nil
	}
	r := v.reportsOf(m)[p.Code]
	if r == nil {
		return nil
	}
	if ended := m.To < v.now(); ended && !r.Unreported || exceedsBooks(r) {
		return r
	}
	return nil
}

// signedEdition returns the number of the edition from which the selected months' reports come, or 0.
func (v *view) signedEdition() int {
	if r := v.reportsOf(v.months)[""]; r != nil && r.Cover != nil {
		return r.Cover.Edition.Issue()
	}
	return 0
}

// exceedsBooks reports whether r has carried totals or paper reports. r may be nil.
func exceedsBooks(r *report.Report) bool {
	return r != nil && (r.Cover != nil && r.Cover.States.Paper > 0 ||
		slices.ContainsFunc(r.Rows, func(row report.Row) bool { return row.Carried != 0 || row.Paper != 0 }))
}

// official returns the exact value of i by the official report. ok is false if that of the books stands.
func (v *view) official(i indicator.Indicator, p indicator.Place, m report.Months) (f indicator.Figure, ok bool) {
	if i.Code == ratioFall {
		return v.officialFall(p, m)
	}
	if rates.Allows(i) {
		rate := v.rate(i, p, m)
		return rate.Figure, rate.FromReport
	}
	formula, ok := report.TotalLines[i.Code]
	if !ok {
		return f, false
	}
	r := v.reportOf(p, m)
	if r == nil {
		return f, false
	}
	row, ok := r.Total(formula)
	books := i.Of(v.sum(p, m))
	beyondBooks := exceedsBooks(r) || m == v.months && v.cover.OnPaper(p.Code)
	// The zero of an unreported book is no total.
	unreportedZero := !books.Known && row.Value == 0 && !beyondBooks
	if !ok || unreportedZero {
		return f, false
	}
	f = indicator.Figure{Known: true, Value: float64(row.Value), Count: row.Value, Open: books.Open, Partial: books.Partial}
	if beyondBooks {
		f.Partial = row.Incomplete || v.lacksPart(p, m)
	}
	return f, true
}

const ratioFall = "sex_ratio_at_birth_fall"

// officialFall is like official for the fall in the sex ratio at birth. ok is false if the books give both years' ratios.
// With paper or carried totals, the fall is unknown unless both reports are complete, because it would
// compare different communes.
func (v *view) officialFall(p indicator.Place, m report.Months) (f indicator.Figure, ok bool) {
	before := report.Months{From: m.From - 12, To: m.To - 12}
	if v.reportOf(p, before) == nil && v.reportOf(p, m) == nil { // as for a hamlet, whose earlier year need not be summed
		return f, false
	}
	i := named("sex_ratio_at_birth")
	var ratios []indicator.Figure
	beyondBooks, complete := false, true
	for _, months := range []report.Months{before, m} {
		ratio, official := v.official(i, p, months)
		r := v.reportOf(p, months)
		ratios = append(ratios, ratio)
		ok = ok || official
		beyondBooks = beyondBooks || exceedsBooks(r)
		matchesReport := r != nil && (official || !exceedsBooks(r))
		complete = complete && matchesReport && !ratio.Partial && !v.lacksPart(p, months)
	}
	if beyondBooks && !complete {
		return indicator.Figure{Partial: true}, ok
	}
	f = indicator.Fall(ratios[0], ratios[1])
	f.Partial = ratios[0].Partial || ratios[1].Partial
	return f, ok
}

// discloseFall recomputes a result of officialFall from the two ratios that the pages show.
func (v *view) discloseFall(p indicator.Place, m report.Months, f indicator.Figure) indicator.Figure {
	if !f.Known {
		return indicator.Figure{}
	}
	i := named("sex_ratio_at_birth")
	then, now := v.of(i, p, report.Months{From: m.From - 12, To: m.To - 12}), v.of(i, p, m)
	if then.Hidden || now.Hidden {
		return indicator.Figure{Hidden: true}
	}
	shown := indicator.Fall(then, now)
	shown.Partial = f.Partial
	return shown
}

// lacksPart reports whether the official report for m names p, or one of its parts, as incomplete.
func (v *view) lacksPart(p indicator.Place, m report.Months) bool {
	c := v.reports[m][""].Cover
	if c == nil { // a station's
		return v.sum(p, m).Unclosed > 0
	}
	return c.Lacks(p.Code)
}

// discloseTotal applies the disclosure rule to a result of official.
func (v *view) discloseTotal(i indicator.Indicator, p indicator.Place, m report.Months, f indicator.Figure) indicator.Figure {
	if i.Code == ratioFall {
		return v.discloseFall(p, m, f)
	}
	if rates.Allows(i) {
		return v.rate(i, p, m).Disclosed(i, v.rule, v.levelOf(p.Code))
	}
	c := v.rule.Total(i.Code, v.levelOf(p.Code), f.Count)
	if c.Status == disclosure.Hidden {
		return indicator.Figure{Hidden: true}
	}
	f.Value, f.Count, f.Rounded = float64(c.N), c.N, c.Status == disclosure.Rounded
	return f
}

// differsFromBooks reports whether the official total of i is not the count of p's books.
func (v *view) differsFromBooks(i indicator.Indicator, p indicator.Place, m report.Months) bool {
	f, ok := v.official(i, p, m)
	if !ok {
		return false
	}
	books := i.Of(v.sum(p, m))
	if i.PerYear && !v.rate(i, p, m).ExceedsBooks { // the two take the mean population in different ways
		f.Of = books.Of
	}
	return f.Count != books.Count || f.Of != books.Of || i.Code == ratioFall && f.Value != books.Value
}

// compareOfficial compares the official totals of the selected months and of other. ok is false unless
// both are complete, because a commune or hamlet that joins would look like growth.
func (v *view) compareOfficial(i indicator.Indicator, p indicator.Place, other report.Months) (c comparison, ok bool) {
	both := report.Months{From: min(v.months.From, other.From), To: max(v.months.To, other.To)}
	anyOfficial := false
	for _, m := range []report.Months{v.months, other} {
		f, ok := v.official(i, p, m)
		anyOfficial = anyOfficial || ok
		if !ok && rates.Allows(i) { // the books stand for a report that agrees with them
			r := v.reportOf(p, m)
			f = i.Of(v.sum(p, m))
			ok = r != nil && !exceedsBooks(r)
		}
		incomplete := f.Unrecorded > 0 || f.Partial || f.Open
		if !ok || incomplete || m.To >= v.now() || v.lacksPart(p, m) {
			return c, false
		}
	}
	return comparison{now: v.of(i, p, v.months), then: v.of(i, p, other)}, anyOfficial && !v.sum(p, both).HasLateRegistration()
}

// booksArePart reports whether the selected place's official totals cover more than its books.
func (v *view) booksArePart() bool { return exceedsBooks(v.reportOf(v.place, v.months)) }

// booksOnly reports whether i counts only p's books, although p's report covers more.
func (v *view) booksOnly(i indicator.Indicator, p indicator.Place) bool {
	_, ok := v.official(i, p, v.months)
	if rates.Allows(i) {
		ok = v.rate(i, p, v.months).ExceedsBooks
	}
	return !ok && exceedsBooks(v.reportOf(p, v.months))
}

// markCoverage says below c, the cell of i for p, what it covers if it would be mistaken for the report's figure.
func (v *view) markCoverage(c *cell, i indicator.Indicator, p indicator.Place) {
	if c.number {
		c.Below = strings.TrimSpace(v.coverageOf(i, p) + " " + c.Below)
	}
}

// lacksRow reports whether paper or carried totals leave the selected place's total of i incomplete, although
// all its parts count as complete. A month's form has no deaths, for example.
func (v *view) lacksRow(i indicator.Indicator) bool {
	f, ok := v.official(i, v.place, v.months)
	return ok && f.Partial && v.booksArePart() && !v.lacksPart(v.place, v.months)
}

// rangeNote returns a warning for a range of months that has no report form, if the books lack communes or
// months that the reports may have. It sums no report, because the default period is such a range.
func (v *view) rangeNote() string {
	if v.land.Reports == nil || v.months.TotalsForm() != "" {
		return ""
	}
	lacking := v.sum(v.place, v.months).Extent.Late > 0
	if !v.hamlets {
		state := cmp.Or(v.cover.ByCommune[v.place.Code], v.cover.States.State())
		lacking = lacking || state == coverage.NotJoined || state == coverage.Partial
	}
	if !lacking {
		return ""
	}
	return v.Text("atlas.range_books_only")
}

// booksWarning returns the warning of a page whose main figure leaves out paper and carried totals, or "".
func (v *view) booksWarning() string {
	switch {
	case v.path == YearbookPath: // each chapter has its own
		return ""
	case v.path == measuresPath && v.booksArePart(), v.booksOnly(v.selected, v.place):
		return v.Text("atlas.trend_books_only")
	case report.TotalLines[v.selected.Code] != "", v.minor(v.selected, v.place):
		return v.rangeNote()
	}
	return ""
}

// basisNotes says which figures come from the official report, and how much of its totals the books cover.
func (v *view) basisNotes() []string {
	var names []string
	for _, i := range indicator.All {
		if f, ok := v.official(i, v.place, v.months); ok && f.Known {
			names = append(names, v.inSentence(i))
		}
	}
	basis := coverage.AsKnownNow.Label().In(v.Lang)
	if names == nil {
		return []string{v.Text("atlas.basis", "basis", basis)}
	}
	key := "atlas.basis_report"
	if v.signedEdition() != 0 {
		key = "atlas.basis_edition"
	}
	notes := []string{v.Text(key, "names", strings.Join(names, ", "), "basis", basis, "n", v.signedEdition())}
	if rate := v.rate(named("birth_rate"), v.place, v.months); rate.ExceedsBooks && rate.Known {
		notes = append(notes, v.Text("atlas.rate_basis", "n", rate.Parts))
	}
	if v.ownTotal(v.place) != nil {
		notes = append(notes, v.Text("atlas.own_total"))
	}
	if share := v.booksShare(); share != "" {
		notes = append(notes, share)
	}
	return notes
}

// booksShare returns a sentence with the books' counts beside the official totals that differ from them, or "".
func (v *view) booksShare() string {
	var shares []string
	for _, code := range []string{"population", "births", "deaths"} {
		if i := named(code); v.differsFromBooks(i, v.place, v.months) {
			books := v.disclosed("", i.Of(v.sum(v.place, v.months)).Count)
			shares = append(shares, strings.ToLower(v.shortLabel(i))+" "+books.Text+"/"+v.figure(i, v.current(i)).Text)
		}
	}
	if shares == nil {
		return ""
	}
	return v.Text("atlas.books_share", "shares", strings.Join(shares, ", "))
}
