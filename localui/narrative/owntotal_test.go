package narrative

import (
	"strings"
	"testing"

	"tramxa/appliance/reporting/report"
	"tramxa/localui/reports"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
)

// wholeProvince returns a hub with the list of its two communes, after the end of the year.
func wholeProvince(t *testing.T) *provincetest.Fixture {
	w := provincetest.Empty(t, 0, year.From)
	units := []fsm.UnitRow{{Code: "99001", Kind: "xa", Name: "Thử 1", Province: "52"}, {Code: "99002", Kind: "xa", Name: "Thử 2", Province: "52"}}
	must(t, w.Hub.AddUnits(t.Context(), units))
	w.Today = year.To.Last().AddDays(10)
	w.SetDay(w.Today)
	return w
}

func TestAgainstTotalsOf2025(t *testing.T) {
	w := wholeProvince(t)
	enter := func(code string, m report.Months, boys, girls, persons int) {
		t.Helper()
		totals := map[string]int{"births": boys + girls, "births_male": boys, "births_female": girls, "end": persons}
		must(t, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: code, From: m.From, To: m.To, Totals: totals}.Edit()))
	}
	want := func(phrases ...string) {
		t.Helper()
		text, _, _ := strings.Cut(textOf(t, w, year), "III. ")
		for _, phrase := range phrases {
			if !strings.Contains(text, phrase) {
				t.Errorf("got a draft without %q, want it in:\n%s", phrase, text)
			}
		}
	}
	lastYear := reports.YearBefore(year)

	enter(paper.Own, lastYear, 2200, 1800, 400000)
	enter("99001", year, 1100, 1000, 210000)
	want("chưa so sánh được với số tổng của cùng kỳ năm trước")

	enter("99002", year, 1210, 1100, 194000)
	enter("99001", lastYear, 1050, 950, 208000)
	want("4.410 trẻ; tăng 410 trẻ", "404.000 người; tăng 4.000 người", "do đơn vị nhập", "giảm 12,2")

	enter("99002", lastYear, 1150, 1050, 193000)
	want("4.410 trẻ; tăng 210 trẻ", "404.000 người; tăng 3.000 người")
}

// The communes' rate uses their populations of January, which the sum of the year does not have.
func TestOneRateAgainstOwnTotal(t *testing.T) {
	w := wholeProvince(t)
	enter := func(code string, m report.Months, births, persons int) {
		t.Helper()
		totals := map[string]int{"births": births, "end": persons}
		must(t, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: code, From: m.From, To: m.To, Totals: totals}.Edit()))
	}
	enter(paper.Own, reports.YearBefore(year), 5760, 400000)
	enter("99001", reports.YearBefore(year), 2900, 190000)
	enter("99001", year, 2700, 206000)
	enter("99002", year, 2700, 202000)
	// 5,400 births in a mean population of 400,000 are 13.5‰, and 5,760 in 400,000 are 14.4‰.
	const want = "13,5‰ (tính trên 2 xã, phường); giảm 0,9 điểm phần nghìn so với cùng kỳ năm trước."
	if text := textOf(t, w, year); !strings.Contains(text, want) {
		t.Errorf("got a draft without %q, want it in:\n%s", want, text)
	}
}

func TestHamletsBookLeavesCommuneIncomplete(t *testing.T) {
	w := provincetest.Empty(t, 1, year.From)
	book := w.Join(99001, year.From.First(), 60)
	quarter := report.QuarterOf(year.From)
	for month := quarter.From; month <= quarter.To; month++ {
		book.Record(month, 1, 1)
		book.Close(month)
	}
	w.Today = quarter.To.Last().AddDays(10)
	const complete = "1/1 xã, phường đủ số liệu"
	if text := textOf(t, w, quarter); !strings.Contains(text, complete) {
		t.Fatalf("before the form: got a draft without %q, want it in:\n%s", complete, text)
	}
	form := paper.Report{Commune: "99001", From: quarter.From, To: quarter.To, Totals: map[string]int{"end": 21000, "births": 70}}
	must(t, docstore.Write(t.Context(), w.Hub, form.Edit()))
	if text := textOf(t, w, quarter); strings.Contains(text, complete) || !strings.Contains(text, reports.Provisional) {
		t.Errorf("got a draft that calls a book of 60 persons complete, want a provisional one:\n%s", text)
	}
}
