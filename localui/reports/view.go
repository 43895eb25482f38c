package reports

import (
	"net/http"
	"strings"
	"unicode"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// View is the template data of a report for a commune or a province.
type View struct {
	Ky, Period    string // the period as a URL parameter and as text
	Prev, Next    string
	CSV           string
	FormName      string // such as 01-DSX; "" if the report is no official form
	Title         string
	Provisional   bool
	Rows          []monthRow
	Balance       []BalanceLine
	Hamlets       []report.Hamlet
	Ages          []ageRow
	Households    int
	Families      int
	Opens         bool // the numbers link to lists of persons
	Health        bool // health rows link to lists too
	Changed       bool // the current counts differ from the signed ones
	Compared      bool // the same months of the previous year are shown too
	BeforeIsOwn   bool // the previous year is the total that the office has entered
	NoData        bool // the months are before the book opened
	Unfolded      bool // the tables of hamlets and ages are open
	PartOfCommune bool
	Caveats       []string
	MethodLists   *localui.Link // to the areas without a family planning list; nil if the user cannot open them
}

type monthRow struct {
	Code, Name, Unit, Href string
	N                      int
	Blank, Incomplete      bool
	Carried, Unclassified  int
	MayOvercount           bool // N includes the unclassified persons
	Paper                  int
	LacksHref              string      // the list of the unclassified persons
	Before                 *report.Row // the row a year earlier
	Changed                bool        // Now is shown
	Now                    int         // the current count, for a signed report
	Sub, Provisional       bool
	Heading                bool // without a number
}

type ageRow struct {
	Label string
	report.Count
	Left, Right int // percentage of the widest bar
}

// BalanceLine is a line of the balance that leads from a period's opening to its closing population.
type BalanceLine struct {
	Label string
	Sign  int
	N     int
	Href  string
	Total bool
	Blank bool // the opening population is unknown: the book opened during the period
	report.Count
}

// IsHealthRow reports whether the list of persons behind a row reveals health data. Only users
// with access to health data may open such a list.
func IsHealthRow(r report.Row) bool {
	for _, word := range strings.FieldsFunc(r.Formula, func(c rune) bool { return !unicode.IsLetter(c) && c != '_' }) {
		kind, _ := population.ParseKind(word)
		if kind.Group() == population.Health || word == "pregnant" || word == "using" || word == "using_none" {
			return true
		}
	}
	return false
}

// Fill fills the view from a report. href is the page's own URL, or "" if the numbers should
// not link to lists of persons.
func (b *View) Fill(w localui.Localizer, rep *report.Report, href string) {
	b.Opens = href != ""
	b.PartOfCommune = rep.PartOfCommune
	b.Title = rep.Title().In(w.Lang)
	b.Provisional = rep.Provisional
	if report.IsForm(rep.Form) {
		b.FormName = rep.Form
	}
	b.Households, b.Families, b.Hamlets = rep.Households, rep.Families, rep.Hamlets
	b.NoData = rep.NoData
	for _, n := range rep.PageCaveats() {
		if w.Lang == "en" {
			n.Vi = n.En
		}
		b.Caveats = append(b.Caveats, n.Vi)
	}
	for _, row := range rep.Rows {
		m := monthRow{
			Code: row.Code, Name: RowName(w, row), Unit: row.UnitVi, N: row.Value,
			Sub: strings.Contains(row.Code, "."), Provisional: row.Provisional, Heading: row.Heading,
			Blank: row.Blank || row.Unknown, Incomplete: row.Incomplete,
			Carried: row.Carried, Unclassified: row.Unclassified, MayOvercount: row.MayOvercount(), Paper: row.Paper,
		}
		if w.Lang == "en" {
			m.Unit = row.UnitEn
		}
		if href != "" && (b.Health || !IsHealthRow(row)) {
			if row.Value > row.Carried && (report.LayoutRow{Formula: row.Formula}).Measure() != report.Figure { // a typed figure has no persons
				m.Href = href + "&so=" + row.Code + "#nguoi"
			}
			m.LacksHref = href + "&so=" + report.UnclassifiedPrefix + row.Code + "#nguoi"
		}
		b.Rows = append(b.Rows, m)
	}
	b.Balance = BalanceLines(w, rep, href)
	// The age pyramid has the oldest group first. Its bars are percentages of the longest.
	most := 1
	for _, a := range rep.Ages {
		most = max(most, a.End.Male, a.End.Female)
	}
	for i := len(rep.Ages) - 1; i >= 0; i-- {
		a := rep.Ages[i]
		if a.From < 0 && a.End.Total == 0 {
			continue
		}
		b.Ages = append(b.Ages, ageRow{a.Label(), a.End, a.End.Male * 100 / most, a.End.Female * 100 / most})
	}
}

// SetYearBefore adds the previous year's report for comparison. before may be nil.
func (b *View) SetYearBefore(before *report.Report) {
	if b.Compared = before != nil && len(before.Rows) == len(b.Rows); !b.Compared {
		return
	}
	for i := range before.Rows {
		b.Rows[i].Before = &before.Rows[i]
	}
}

// Today adds the current counts to the rows of a signed report that have changed since signing.
func (b *View) Today(changed []report.Difference) {
	for _, d := range changed {
		for i := range b.Rows {
			if b.Rows[i].Code == d.Code && !b.Rows[i].Heading {
				b.Rows[i].Now, b.Rows[i].Changed, b.Changed = d.Now, true, true
			}
		}
	}
}

// BalanceLines returns the lines that lead from a report's opening to its closing population. It omits
// zero lines, except for the totals, births, deaths, arrivals and departures.
func BalanceLines(w localui.Localizer, rep *report.Report, href string) []BalanceLine {
	always := map[string]bool{"start": true, "end": true, "births": true, "deaths": true, "arrivals": true, "departures": true}
	var out []BalanceLine
	for _, l := range rep.Balance {
		if l.Total == 0 && !always[l.Term] {
			continue
		}
		t := BalanceLine{Label: l.Vi, Sign: l.Sign, N: l.Total, Total: l.Sign == 0, Count: l.Count}
		t.Blank = l.Term == "start" && rep.OpensBook()
		if w.Lang == "en" {
			t.Label = l.En
		}
		if href != "" && l.Sign != 0 && l.Total > 0 {
			t.Href = href + "&so=balance." + l.Term
		}
		out = append(out, t)
	}
	return out
}

// RowName returns a row's name in the page's language.
func RowName(w localui.Localizer, r report.Row) string {
	if w.Lang == "en" {
		return r.En
	}
	return r.Vi
}

// SendCSV sends a report as a CSV download with the given file name.
func SendCSV(w http.ResponseWriter, rep *report.Report, name string) error {
	localui.SetAttachment(w, "text/csv; charset=utf-8", name)
	return rep.WriteCSV(w)
}
