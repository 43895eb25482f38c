//go:build e2e

package dashboard_test

import (
	"strings"
	"testing"

	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
)

// The year has 5,400 births in 400,000 persons, or 13.5‰. The total of the year before has 6,000, or 15.0‰.
func TestAgainstOwnTotal(t *testing.T) {
	year, before := must(report.ParseMonths("2026")), must(report.ParseMonths("2025"))
	w := provincetest.Empty(t, 0, year.From)
	units := []fsm.UnitRow{{Code: "99001", Kind: "xa", Name: "Thử 1", Province: "52"}, {Code: "99002", Kind: "xa", Name: "Thử 2", Province: "52"}}
	must(0, w.Hub.AddUnits(t.Context(), units))
	w.Today = year.To.Last().AddDays(10)
	w.SetDay(w.Today)
	enter := func(code string, m report.Months, births, persons int) {
		totals := map[string]int{"births": births, "end": persons}
		must(0, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: code, From: m.From, To: m.To, Totals: totals}.Edit()))
	}
	o := newFixture(t, w)
	const path, note = "/thong-ke?ky=2026", "số tổng năm trước do đơn vị nhập"
	wantNoTotal := func(when, page string) {
		t.Helper()
		if strings.Contains(page, note) {
			t.Errorf("%s: got a comparison with the total, want none", when)
		}
	}

	enter(paper.Own, before, 6000, 400000)
	enter("99001", year, 2700, 200000)
	wantNoTotal("a commune is missing", o.get(t, path))

	enter("99002", year, 2700, 200000)
	o.get(t, path, note, "▼ 10,0%", "▼ 1,5")
	wantNoTotal("one commune", o.get(t, path+"&noi=99001"))

	enter("99001", before, 2500, 200000)
	enter("99002", before, 2500, 200000)
	wantNoTotal("the year before is complete", o.get(t, path, "▲ 8,0%"))
}
