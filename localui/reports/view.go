package reports

import (
	"net/http"
	"strings"
	"unicode"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// View is how a report looks, of whatever place.
type View struct {
	Ky, Period  string // as in the address, and in words
	Prev, Next  string
	CSV         string
	Title       string
	Provisional bool
	Rows        []monthRow
	Balance     []Term
	Hamlets     []report.Hamlet
	Ages        []ageRow
	Households  int
	Families    int
	Opens       bool // its numbers lead to the persons behind them
	Health      bool // those about health too
	Changed     bool // the book counts other numbers now than were signed
	Compared    bool // the same months of the year before stand beside
	NoData      bool // the months are before the book opened
	Caveats     []string
}

type monthRow struct {
	Code, Name, Unit, Href string
	N                      int
	Blank, Incomplete      bool
	Carried, Unclassified  int
	LacksHref              string      // the list of the unclassified persons
	Before                 *report.Row // of the year before
	Changed                bool        // Now is to be shown
	Now                    int         // of a signed report: what the book counts today
	Sub, Provisional       bool
	Heading                bool // without a number
}

type ageRow struct {
	Label string
	report.Count
	Left, Right int // of the widest bar, per cent
}

// Term is a line of the balance.
type Term struct {
	Label string
	Sign  int
	N     int
	Href  string
	Total bool
	Blank bool // the start of months in which the book opened
	report.Count
}

// OfHealth reports whether who stands behind a row tells of somebody's health: such a row
// opens only for who may know that.
func OfHealth(r report.Row) bool {
	for _, word := range strings.FieldsFunc(r.Formula, func(c rune) bool { return !unicode.IsLetter(c) && c != '_' }) {
		kind, _ := population.ParseKind(word)
		if kind.Group() == population.Health || word == "pregnant" || word == "using" || word == "using_none" {
			return true
		}
	}
	return false
}

// Fill puts a report on the page; href is the page itself, "" when its numbers
// do not open.
func (b *View) Fill(w localui.Words, rep *report.Report, href string) {
	b.Opens = href != ""
	b.Title, b.Provisional = rep.TitleVi, rep.Provisional
	if w.Lang == "en" {
		b.Title = rep.TitleEn
	}
	b.Households, b.Families, b.Hamlets = rep.Households, rep.Families, rep.Hamlets
	b.NoData = rep.NoData
	for _, n := range rep.Caveats() {
		if w.Lang == "en" {
			n.Vi = n.En
		}
		b.Caveats = append(b.Caveats, n.Vi)
	}
	for _, row := range rep.Rows {
		m := monthRow{Code: row.Code, Name: RowName(w, row), Unit: row.UnitVi, N: row.Value, Sub: strings.Contains(row.Code, "."), Provisional: row.Provisional, Heading: row.Heading}
		if w.Lang == "en" {
			m.Unit = row.UnitEn
		}
		m.Blank, m.Incomplete, m.Carried, m.Unclassified = row.Blank, row.Incomplete, row.Carried, row.Unclassified
		if href != "" && (b.Health || !OfHealth(row)) {
			if row.Value > row.Carried {
				m.Href = href + "&so=" + row.Code + "#nguoi"
			}
			m.LacksHref = href + "&so=" + report.UnclassifiedPrefix + row.Code + "#nguoi"
		}
		b.Rows = append(b.Rows, m)
	}
	b.Balance = Terms(w, rep, href)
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

// Beside puts the numbers of the year before beside those of the report; nil is none.
func (b *View) Beside(before *report.Report) {
	if b.Compared = before != nil && len(before.Rows) == len(b.Rows); !b.Compared {
		return
	}
	for i := range before.Rows {
		b.Rows[i].Before = &before.Rows[i]
	}
}

// Today puts what the book counts now beside the numbers of a signed report.
func (b *View) Today(changed []report.Difference) {
	for _, d := range changed {
		for i := range b.Rows {
			if b.Rows[i].Code == d.Code && !b.Rows[i].Heading {
				b.Rows[i].Now, b.Rows[i].Changed, b.Changed = d.Now, true, true
			}
		}
	}
}

// Terms are the lines of the balance; those of nobody are left out, but for the
// common ones.
func Terms(w localui.Words, rep *report.Report, href string) []Term {
	always := map[string]bool{"start": true, "end": true, "births": true, "deaths": true, "arrivals": true, "departures": true}
	var out []Term
	for _, l := range rep.Balance {
		if l.Total == 0 && !always[l.Term] {
			continue
		}
		t := Term{Label: l.Vi, Sign: l.Sign, N: l.Total, Total: l.Sign == 0, Count: l.Count}
		t.Blank = l.Term == "start" && l.Total == 0 && rep.Line("registered").Total > 0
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

// RowName is what a row counts, in the language of the page.
func RowName(w localui.Words, r report.Row) string {
	if w.Lang == "en" {
		return r.En
	}
	return r.Vi
}

// SendCSV answers a report as a file for spreadsheets.
func SendCSV(w http.ResponseWriter, rep *report.Report, name string) error {
	w.Header().Set("Content-Type", "text/csv; charset=utf-8")
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
	return rep.WriteCSV(w)
}
