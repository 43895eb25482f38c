package rates

import (
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/reports"
)

const (
	sexRatioAtBirth = "sex_ratio_at_birth"
	couplesID       = "stock.age_15-49.married.women"
	notUsingID      = "stock.age_15-49.married.using_none.women"
	elderlyID       = "stock.age_60-up"
)

// A share defines an indicator by the IDs of a report's rows, as (count − less) ÷ base.
type share struct {
	count, less, base string
	atEnd             bool // the base is a state at the end of the period, so shorter periods cannot be added
	// unpaired is set if the count comes months before the event of the base, as a screening does before the birth.
	// The two then vary independently, and their ratio varies more than a share of the base would.
	unpaired bool
	// formula is set if the rows count other persons than the indicator does, such as those screened in the
	// period instead of those born in it. They replace the books only in a report that has more than books.
	formula i18n.Text
}

func (s share) isApproximate() bool { return s.formula != i18n.Text{} }

var shares = map[string]share{
	sexRatioAtBirth: {count: "births_male", base: "births_female"},
	"sex_ratio":     {count: "end", less: "stock.women", base: "stock.women", atEnd: true},
	"elderly_share": {count: elderlyID, base: "end", atEnd: true},
	"second_births": {count: "births_order_2", base: "births",
		formula: i18n.Text{Vi: "Trẻ là con thứ hai ÷ số trẻ sinh × 100", En: "Second children ÷ births × 100"}},
	"third_births":   {count: "births_order_3", base: "births"},
	"young_mothers":  {count: "births_mother_under_20", base: "births"},
	"early_marriage": {count: "married_under_age", base: "married"},
	"any_method":     {count: reports.UsingID, base: couplesID, atEnd: true},
	"modern_method":  {count: reports.UsingID, less: "stock.age_15-49.married.using_8.women", base: couplesID, atEnd: true},
	"prenatal_screening": {count: reports.PrenatalID, base: "births", unpaired: true,
		formula: i18n.Text{Vi: "Phụ nữ mang thai được sàng lọc đủ 4 bệnh trong kỳ ÷ số trẻ sinh × 100", En: "Pregnant women tested for all 4 diseases in the period ÷ births × 100"}},
	"newborn_screening": {count: reports.NewbornID, base: "births",
		formula: i18n.Text{Vi: "Trẻ được sàng lọc đủ 5 bệnh trong kỳ ÷ số trẻ sinh × 100", En: "Children tested for all 5 diseases in the period ÷ births × 100"}},
	"premarital_check": {count: "health_checked.once.what_3", base: "married", unpaired: true,
		formula: i18n.Text{Vi: "Người được tư vấn, khám trong kỳ ÷ số người kết hôn × 100", En: "Persons advised and checked in the period ÷ persons who married × 100"}},
	"elderly_check": {count: "health_checked.once.what_4", base: elderlyID, atEnd: true,
		formula: i18n.Text{Vi: "Người cao tuổi được khám trong kỳ ÷ người từ 60 tuổi cuối kỳ × 100", En: "Elderly persons checked in the period ÷ persons of 60 and over at the end × 100"}},
}

// shareTerms returns the terms of a share in p's report. ok is false if its rows do not allow it, or add nothing
// to the books. Even without paper the two differ after a correction to a signed period, and by events from
// before a book opened. While their counts agree, the books are better, because they know the unclassified cases.
func (t *Territory) shareTerms(i indicator.Indicator, p Part, m report.Months) (_ terms, ok bool) {
	s, sum := shares[i.Code], t.Books(p.Code, m)
	rows, ok := s.read(i, p.Report, p.Paper && sum.End.Total() == 0)
	books := i.Of(sum)
	switch {
	case !ok:
	case i.Health && books.Unrecorded > 0 && !isAdded(reports.RowOf(p.Report, s.count)): // its zero means "never recorded"
		ok = false
	case rows.exceedsBooks:
		if i.Health && s.isApproximate() && books.Unrecorded > 0 {
			rows = t.withoutUnrecorded(i, p, m, rows)
		}
	case s.base == couplesID && books.Unknown > 0: // releases up to 0.7.0 signed unlisted wives without a remark
		ok = false
	case !t.hasEnded(m), p.Report.Unreported, p.Report.NoData:
		ok = false
	case s.isApproximate():
		ok = t.sum(m).exceedsBooks
	default:
		ok = printedCounts(i, rows.figure(i)) != printedCounts(i, books)
	}
	return rows, ok
}

// withoutUnrecorded removes from rows, the terms of a check in p's report, the books that have never recorded one.
// The report has their births, and a zero that means "unknown".
func (t *Territory) withoutUnrecorded(i indicator.Indicator, p Part, m report.Months, rows terms) terms {
	base, books := reports.RowOf(p.Report, shares[i.Code].base), i.Of(t.Books(p.Code, m))
	unrecorded := base.Value - base.Paper - base.Carried - int(books.Of) - books.Unknown
	if unrecorded <= 0 || !isAdded(base) {
		return rows
	}
	if p.Group {
		rows.base -= float64(unrecorded)
		rows.unrecorded = books.Unrecorded
		return rows
	}
	// A commune's form for all of m also has the checks of the book's months, and then the pieces have fewer.
	if pieces := t.piecewise(i, p, m); pieces.exceedsBooks && pieces.count == rows.count {
		return pieces
	}
	return rows
}

// printedCounts returns the numerator and denominator of f with the unknown cases that a report's rows include.
func printedCounts(i indicator.Indicator, f indicator.Figure) [2]int {
	switch {
	case i.Health, i.Code == sexRatioAtBirth:
		return [2]int{f.Count, int(f.Of)}
	case i.Code == "sex_ratio":
		return [2]int{f.Count + f.Unknown, int(f.Of)}
	}
	return [2]int{f.Count, int(f.Of) + f.Unknown}
}

// read returns the terms of s, the definition of i, in r. ok is false unless they cover the same places and months.
func (s share) read(i indicator.Indicator, r *report.Report, onlyPaper bool) (t terms, ok bool) {
	count, base := reports.RowOf(r, s.count), reports.RowOf(r, s.base)
	unlisted := 0
	if notUsing := reports.RowOf(r, notUsingID); s.base == couplesID && notUsing.MayOvercount() {
		// Some area lacks its list of methods. In a province, a fiftieth of the couples may be in such areas.
		if !isAdded(count) || 50*notUsing.Unclassified > base.Value {
			return t, false
		}
		unlisted = notUsing.Unclassified
		base.Value -= unlisted
	}
	less := report.Row{Incomplete: base.Incomplete}
	if s.less != "" {
		less = reports.RowOf(r, s.less)
	}
	t = terms{count: count.Value - less.Value, fromReport: true, exceedsBooks: onlyPaper, lacksMonths: base.Incomplete, unpaired: s.unpaired}
	for _, row := range []report.Row{count, less, base} {
		if row.Blank || row.Incomplete != base.Incomplete {
			return t, false
		}
		t.exceedsBooks = t.exceedsBooks || isAdded(row)
	}
	// Two incomplete rows may lack different forms. Boys and girls are an exception, because a form gives them together.
	ok = !base.Incomplete || !t.exceedsBooks
	of := base.Value
	switch {
	case i.Code == sexRatioAtBirth:
		t.unknown = max(0, reports.RowOf(r, "births").Value-t.count-of)
		ok = true
	case i.Code == "sex_ratio":
		t.unknown = max(0, base.Unclassified-count.Unclassified)
		t.count -= t.unknown
	case i.Health:
		t.unknown = unlisted
		ok = ok && (s.isApproximate() || t.count <= of)
	default: // these definitions divide by the cases whose age or birth order is known
		t.unknown = max(0, count.Unclassified-base.Unclassified)
		of -= t.unknown
		ok = ok && t.count <= of
	}
	t.base = float64(of)
	return t, ok && t.count >= 0
}
