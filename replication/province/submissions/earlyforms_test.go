package submissions

import (
	"path/filepath"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
)

// totalsOf returns the result of Totals for a period.
func totalsOf(t *testing.T, s Source, period string) (sum *Sum) {
	t.Helper()
	m, err := report.ParseMonths(period)
	must(t, err)
	must(t, s.View(t.Context(), func(v View) (err error) {
		sum, err = Totals(t.Context(), v, Query{Months: m})
		return err
	}))
	return sum
}

// fileTotal stores a report with births and population.
func fileTotal(t *testing.T, store docstore.Store, code, period string, births, persons int) {
	t.Helper()
	m, err := report.ParseMonths(period)
	must(t, err)
	r := paper.Report{Commune: code, From: m.From, To: m.To, Totals: map[string]int{"births": births, "end": persons}, Received: in2026(1).First()}
	must(t, docstore.Write(t.Context(), store, r.Edit()))
}

// newLastYear returns a province of two communes, of which 99001 has closed 2025 with 100 persons and 12 births.
// nation publishes its summaries, and returns a nation with that province and the province 98, which has no hub.
func newLastYear(t *testing.T) (w *provincetest.Fixture, documents docstore.Store, nation func() Source) {
	january := population.MonthPeriod(2025, 1)
	w = provincetest.Empty(t, 2, january)
	b := w.Join(99001, january.First(), 100)
	for p := january; p < in2026(1); p++ {
		b.Record(p, 1, 1)
		b.Close(p)
	}
	file, err := docstore.OpenFile(filepath.Join(t.TempDir(), "documents"))
	must(t, err)
	t.Cleanup(func() { must(t, file.Close()) })
	store, publisher := newStore(), NewPublisher(w.Hub)
	archive := NewArchive(store, w.Now)
	archive.Documents = file
	return w, file, func() Source {
		store.publish(t, publisher)
		return archive.Nation("", []Province{{Code: "98", Communes: 1, Reason: Unavailable}, {Code: "99"}})
	}
}

func wantTotals(t *testing.T, s Source, period, form, cells string) {
	t.Helper()
	if sum := totalsOf(t, s, period); sum.Form != form || paperCells(sum) != cells {
		t.Errorf("%s: got %q in %s, want %q in %s", period, paperCells(sum), sum.Form, cells, form)
	}
}

func TestFormsOf2025(t *testing.T) {
	w, documents, nation := newLastYear(t)
	hub := FromHub(w.Hub)
	wantTotals(t, hub, "2025", report.Form01DSX, "12 12 - -")
	wantTotals(t, nation(), "2025", report.Form01DSX, "12+ 12+ - -")

	fileTotal(t, documents, "98", "2025", 9000, 700000)
	wantTotals(t, nation(), "2025", report.Form03DSX, "9012 12+ 700000+ -")

	fileTotal(t, w.Hub, "99002", "2025", 300, 20000)
	wantTotals(t, hub, "2025", report.Form03DSX, "312 12+ 20100 -")
	wantTotals(t, nation(), "2025", report.Form03DSX, "9312 12+ 720100 -")
	if got := totalsOf(t, nation(), "2025").Cover.Reported(); got != 2 {
		t.Errorf("got %d complete provinces, want 2", got)
	}

	fileTotal(t, w.Hub, "99002", "2025-01..2025-06", 140, 19900)
	fileTotal(t, w.Hub, "99002", "2025-Q3", 80, 19950)
	wantTotals(t, hub, "2025-01..2025-06", report.Form02DSX, "146 6+ 20000 -")
	wantTotals(t, hub, "2025-Q3", report.Form02DSX, "83 3+ 20050 -")
	wantTotals(t, hub, "2025-Q1", report.Form01DSX, "3 3 - -")
	wantTotals(t, nation(), "2025-01..2025-06", report.Form02DSX, "146+ 6+ 20000+ -")
}

func TestOwnTotalOfLastYear(t *testing.T) {
	w, documents, nation := newLastYear(t)
	hub := FromHub(w.Hub)
	wantOwn := func(s Source, period, want string) {
		t.Helper()
		m, err := report.ParseMonths(period)
		must(t, err)
		own, err := ReadOwnTotal(t.Context(), s, m)
		must(t, err)
		got := "none"
		if own != nil {
			got = paperCells(&Sum{Report: own})
		}
		if got != want {
			t.Errorf("own total of %s: got %q, want %q", period, got, want)
		}
	}
	fileTotal(t, w.Hub, paper.Own, "2025-Q1", 70, 20000)
	fileTotal(t, w.Hub, paper.Own, "2025-Q2", 80, 20050)
	wantOwn(hub, "2025-01..2025-06", "150 - 20050 -")
	wantOwn(hub, "2025", "none")
	wantTotals(t, hub, "2025-Q2", report.Form02DSX, "3 3 100 -")
	w.SetDay(in2026(5).Last())
	wantTotals(t, nation(), "2025-Q2", report.Form01DSX, "3+ 3+ - -")
	w.SetDay(in2026(6).First())
	wantTotals(t, nation(), "2025-01..2025-06", report.Form02DSX, "150+ - 20050+ -")

	fileTotal(t, documents, paper.Own, "2025-Q2", 300000, 100000000)
	wantOwn(nation(), "2025-Q2", "300000 - 100000000 -")

	fileTotal(t, w.Hub, "99002", "2025-Q2", 76, 19950)
	wantTotals(t, hub, "2025-Q2", report.Form02DSX, "79 3+ 20050 -")
	wantTotals(t, nation(), "2025-Q2", report.Form02DSX, "79+ 3+ 20050+ -")
}
