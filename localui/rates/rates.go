// Package rates decides which value of a rate or share the statistics pages and the narrative reports show.
//
// Each commune or province adds a numerator and a denominator that cover the same places and months. They come
// from its official report, which includes paper and carried totals, if its rows allow, and otherwise from its
// books. The package also decides when a place differs by more than chance. docs/paper.md has the rules.
package rates

import (
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/reports"
)

// A Part is a commune, province or region in the official report of some months.
type Part struct {
	Code     string         // "" for a whole territory, whose other parts are then not added up
	Report   *report.Report // nil if it has sent nothing
	Complete bool           // closed books and paper cover all its places and months
	Paper    bool           // some of its figures come from paper reports
	Group    bool           // it consists of several communes
}

// exceedsBooks reports whether p has paper or carried totals.
func (p Part) exceedsBooks() bool {
	return p.Paper || p.Report != nil && slices.ContainsFunc(p.Report.Rows, isAdded)
}

func isAdded(row report.Row) bool { return row.Paper != 0 || row.Carried != 0 }

// isWhole reports whether a row covers all months and places of its report.
func isWhole(row report.Row) bool { return !row.Blank && !row.Incomplete }

// A Territory computes the figures of a territory and its parts. It caches what it reads, so it serves one page or
// draft. It is not safe for concurrent use.
type Territory struct {
	Today population.Date
	// Parts returns the parts in the report of m, or nil if there is no such report.
	Parts func(m report.Months) []Part
	// Books returns the totals of a part's books, or of all books if code is "". The result is never nil.
	Books func(code string, m report.Months) *indicator.Sum

	sums    map[report.Months]*sum
	figures map[figureKey]Figure
}

// A sum holds the parts of one report.
type sum struct {
	parts        []Part
	byCode       map[string]Part
	exceedsBooks bool            // some part does
	fewBooks     map[string]bool // the results of FewBooks
}

type figureKey struct {
	indicator, place string
	months           report.Months
}

func (t *Territory) sum(m report.Months) *sum {
	if s, ok := t.sums[m]; ok {
		return s
	}
	s := &sum{parts: t.Parts(m), byCode: make(map[string]Part), fewBooks: make(map[string]bool)}
	for _, p := range s.parts {
		s.byCode[p.Code] = p
		s.exceedsBooks = s.exceedsBooks || p.exceedsBooks()
	}
	if t.sums == nil {
		t.sums = make(map[report.Months]*sum)
	}
	t.sums[m] = s
	return s
}

// partsOf returns the parts that make up the place code.
func (s *sum) partsOf(code string) []Part {
	if p, ok := s.byCode[code]; ok {
		return []Part{p}
	}
	if code == "" {
		return s.parts
	}
	return nil
}

// A Figure is the value of an indicator, with its source and coverage.
type Figure struct {
	indicator.Figure
	FromReport   bool // some of its terms come from the report; otherwise it is the figure of the books
	ExceedsBooks bool // it includes paper or carried totals
	// Minor is set if it counts only books, and they hold under half of the place's population. It must then
	// be named as the books' figure, and be neither a headline nor a rank.
	Minor       bool
	Parts       int  // the parts that it covers
	Reporting   int  // the parts that have a report
	LacksMonths bool // some of its Parts count only with their closed or reported months

	code   string // of the indicator
	terms  terms
	totals map[string]int // of a rate's events in the whole report, by row
}

// RowFormula returns the formula of f if it differs from the indicator's, or else the zero Text.
func (f Figure) RowFormula() i18n.Text {
	if !f.terms.fromReport {
		return i18n.Text{}
	}
	return shares[f.code].formula
}

// Allows reports whether the rows of some form define the indicator i.
func Allows(i indicator.Indicator) bool {
	return crudeRates[i.Code] != nil || shares[i.Code].base != ""
}

// Of returns the value of i, which must not be a plain count, for the part code, or for the territory if code is "".
func (t *Territory) Of(i indicator.Indicator, code string, m report.Months) Figure {
	key := figureKey{i.Code, code, m}
	f, ok := t.figures[key]
	if !ok {
		f = t.compute(i, code, m)
		if t.figures == nil {
			t.figures = make(map[figureKey]Figure)
		}
		t.figures[key] = f
	}
	return f
}

func (t *Territory) compute(i indicator.Indicator, code string, m report.Months) Figure {
	parts := t.sum(m).partsOf(code)
	f := Figure{Figure: i.Of(t.Books(code, m)), code: i.Code, totals: make(map[string]int)}
	partial, omitsBooks := false, false
	for _, p := range parts {
		if p.Report == nil {
			partial = true
			omitsBooks = omitsBooks || i.Of(t.Books(p.Code, m)).Count != 0 // as in an edition that was signed without them
			continue
		}
		f.Reporting++
		if !Allows(i) {
			continue
		}
		for _, events := range crudeRates[i.Code] {
			f.totals[events.row] += reports.RowOf(p.Report, events.row).Value
		}
		share, ok := t.termsOf(i, p, m)
		partial = partial || !ok || share.lacksMonths || !p.Complete
		f.terms.add(share)
		if ok {
			f.Parts++
		}
	}
	f.FromReport = f.terms.fromReport || omitsBooks && f.Parts > 0
	f.ExceedsBooks, f.LacksMonths = f.terms.exceedsBooks, f.terms.lacksMonths
	if f.FromReport {
		books := f.Figure
		f.Figure = f.terms.figure(i)
		f.Open, f.Partial = books.Open, books.Partial
	}
	if f.ExceedsBooks {
		f.Partial = partial
	} else if parts != nil {
		f.Minor = t.FewBooks(code, m)
	}
	return f
}

// termsOf returns the terms that p adds to i. ok is false if it has none.
func (t *Territory) termsOf(i indicator.Indicator, p Part, m report.Months) (_ terms, ok bool) {
	if p.Report == nil {
		return terms{}, false
	}
	fromRows := t.shareTerms
	if i.PerYear {
		fromRows = t.rateTerms
	}
	if rows, ok := fromRows(i, p, m); ok {
		return rows, true
	}
	if pieces := t.piecewise(i, p, m); pieces.exceedsBooks {
		return pieces, true
	}
	if p.Paper && t.FewBooks(p.Code, m) { // one hamlet must not stand for its commune
		return terms{}, false
	}
	return bookTerms(i, t.Books(p.Code, m))
}

// piecewise adds up the quarters or months that p has reported, if paper or carried totals cover only some of m.
func (t *Territory) piecewise(i indicator.Indicator, p Part, m report.Months) terms {
	id := shares[i.Code].count
	if i.PerYear {
		id = crudeRates[i.Code][0].row
	}
	row := reports.RowOf(p.Report, id)
	if m.From == m.To || row.Blank || shares[i.Code].atEnd || !p.exceedsBooks() {
		return terms{}
	}
	var total terms
	for month := m.From; month <= m.To; {
		piece := report.QuarterOf(month)
		if piece == m || piece.From != month || piece.To > m.To {
			piece = only(month)
		}
		var share terms
		ok := false
		if piece.From <= population.PeriodOf(t.Today) {
			share, ok = t.termsOf(i, t.sum(piece).byCode[p.Code], piece)
		}
		total.add(share)
		total.lacksMonths = total.lacksMonths || !ok
		month = piece.To + 1
	}
	if total.count > row.Value { // the report is an edition that was signed before these forms arrived
		return terms{}
	}
	return total
}

// hasEnded reports whether the last of the months m is over.
func (t *Territory) hasEnded(m report.Months) bool { return m.To < population.PeriodOf(t.Today) }
