package narrative

import (
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/document/documenttest"
	"tramxa/replication/docstore"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// smallBook returns a province of two communes. The first has a book of 300 persons, with a birth and a death in each month.
func smallBook(t *testing.T) *provincetest.Fixture {
	w := provincetest.Empty(t, 2, year.From)
	book := w.Join(99001, year.From.First(), 300)
	for month := year.From; month <= year.To; month++ {
		book.Record(month, 1, 1)
		book.Close(month)
	}
	w.Today = year.To.Last().AddDays(10)
	return w
}

func enterForm(t *testing.T, w *provincetest.Fixture, commune, period string, totals map[string]int) {
	t.Helper()
	m, err := report.ParseMonths(period)
	must(t, err)
	must(t, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: commune, From: m.From, To: m.To, Layout: m.Form() + "/2026", Totals: totals}.Edit()))
}

func enterYear(t *testing.T, w *provincetest.Fixture, commune string, births int) {
	t.Helper()
	enterForm(t, w, commune, "2026", map[string]int{"end": 30000, "births": births, "deaths": 160})
}

// 402 births among 30,300 persons are 13.3 per thousand. The book alone has 40.
func TestBirthRateCountsReportedBirths(t *testing.T) {
	w := smallBook(t)
	enterYear(t, w, "99002", 390)
	documenttest.Holds(t, textOf(t, w, year), "Số trẻ sinh là 402 trẻ", "Tỷ suất sinh thô là 13,3‰ (tính trên 2 xã, phường)", "!40,0‰")
}

func TestDraftOfAnEdition(t *testing.T) {
	w := smallBook(t)
	enterYear(t, w, "99002", 390)
	office := editions.Office{Store: w.Hub, Source: submissions.FromHub(w.Hub), Now: w.Now}
	_, err := office.Sign(t.Context(), staff.AtConsole, editions.Request{Months: year, Maker: "Trần Thị Lan", Head: "Lê Văn Nam"})
	must(t, err)
	enterYear(t, w, "99002", 450)
	d, err := Period(t.Context(), office.Select(year, 1), submissions.Query{Months: year}, submissions.SenderName, w.Today)
	must(t, err)
	var file strings.Builder
	must(t, d.WriteDOCX(&file))
	documenttest.Holds(t, documenttest.Text(t, file.String()), "Theo bản đã ký lần 1", "Tỷ suất sinh thô là 13,3‰", "theo sổ lúc ký", "!sổ hiện nay")
}

func TestDraftNamesDoubtedBook(t *testing.T) {
	w := smallBook(t)
	enterYear(t, w, "99001", 390)
	enterYear(t, w, "99002", 390)
	documenttest.Holds(t, textOf(t, w, year), "có 1/2 xã, phường đủ số liệu", "đang chờ chọn sổ hay giấy: Xã Thử 1.", "Xã Thử 1 | chờ chọn sổ hay giấy |")
}

func TestAnnexSaysWhetherProvinceHasSigned(t *testing.T) {
	cover := &report.Cover{ByCommune: map[string]coverage.State{"": coverage.Closed}}
	p := &period{sum: &submissions.Sum{Report: &report.Report{Cover: cover}}}
	for want, l := range map[string]submissions.Line{"đã chốt; tỉnh chưa ký, tạm tính": {Provisional: true}, "đã chốt; bản ký lần 2": {Edition: 2}} {
		if got := p.stateOf(l); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// January and the second quarter have no form, but that of the first quarter says how small the book is.
func TestFewBooksBeforeThePaperArrives(t *testing.T) {
	w, first := smallBook(t), report.QuarterOf(year.From)
	enterForm(t, w, "99002", "2026-Q1", map[string]int{"end": 30000, "births": 97})
	for _, m := range []report.Months{{From: first.From, To: first.From}, first.Step(1)} {
		documenttest.Holds(t, textOf(t, w, m), "!Tỷ suất sinh thô là", "(300 người, chưa đại diện cho số chung)")
	}
}

// The first commune has a book of one hamlet, with 300 persons and a birth in each month from July or January.
func TestPaperBirthsAreNotDividedByAHamlet(t *testing.T) {
	type forms map[string]map[string]int // of the first commune, by period
	quarter := map[string]int{"end": 36500, "births": 90}
	for _, c := range []struct {
		name         string
		opens, until population.Period
		forms        forms
		period, want string
	}{
		{"the quarter before is in doubt", year.From, year.From + 2, forms{"2026-Q1": quarter, "2026-04": {"births": 2}}, "2026-04", "!sinh thô là"},
		{"no form has a population", year.From, year.From + 2, forms{"2026-04": {"births": 33}}, "2026-04", "!sinh thô là"},
		// 2 births in 30 days.
		{"the book is the whole commune", year.From, year.From + 2, forms{"2026-04": {"births": 2}}, "2026-04", "Tỷ suất sinh thô là 81,1‰"},
		// 186 births in 36,500 × 181 + 300 × 184 person-days.
		{"the book follows the paper", year.From + 6, year.To, forms{"2026-Q1": quarter, "2026-Q2": quarter}, "2026", "Tỷ suất sinh thô là 10,2‰"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := provincetest.Empty(t, 1, year.From)
			book := w.Join(99001, c.opens.First(), 300)
			for month := c.opens; month <= c.until; month++ {
				book.Record(month, 1, 1)
				book.Close(month)
			}
			w.Today = c.until.Last().AddDays(40)
			for period, totals := range c.forms {
				enterForm(t, w, "99001", period, totals)
			}
			m, err := report.ParseMonths(c.period)
			must(t, err)
			documenttest.Holds(t, textOf(t, w, m), c.want)
		})
	}
}
