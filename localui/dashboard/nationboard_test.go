//go:build e2e

package dashboard_test

import (
	"path/filepath"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// The nation has one province. Of its two communes, one has a book and one reports on paper.
func TestNationsBoardAgreesWithItsSum(t *testing.T) {
	march := population.MonthPeriod(2026, 3)
	m := report.Months{From: march, To: march}
	w := provincetest.Empty(t, 2, march)
	book := w.Join(99001, march.First(), 10)
	book.Record(march, 2, 1)
	book.Close(march)
	w.SetDay(march.Next().First())

	documents := must(docstore.OpenFile(filepath.Join(t.TempDir(), "documents")))
	t.Cleanup(func() { must(0, documents.Close()) })
	file := func(store docstore.Store, sender string) {
		must(0, docstore.Write(t.Context(), store, paper.Report{Commune: sender, From: march, To: march, Totals: map[string]int{"births": 30}}.Edit()))
	}
	sign := func() {
		office := editions.Office{Store: w.Hub, Source: submissions.FromHub(w.Hub), Now: w.Now}
		must(office.Sign(t.Context(), staff.AtConsole, editions.Request{Months: m, Maker: "Lan", Head: "Nam", Reason: "đính chính", Incomplete: true}))
	}
	// check opens the pages of a nation that has the hub's present summaries. A text after "!" must be absent from the board.
	check := func(p submissions.Province, complete string, board ...string) fixture {
		t.Helper()
		p.Code, p.Name, p.Contact = "52", "Gia Lai", w.Now()
		sent := summariesOf(t, w, p.Code)
		for _, s := range sent {
			must(0, submissions.KeepEditions(t.Context(), documents, p, must(s.DecodeBody()).Issued))
		}
		provinces := []submissions.Province{p}
		archive := submissions.NewArchive(summaries{p.Code: sent}, w.Now)
		archive.Documents = documents
		o := newTier(t, w, coverage.Nation, "Cục Dân số", func() []submissions.Scope {
			return archive.Scopes(provinces, []submissions.Region{{Code: "tn", Name: "Tây Nguyên", Provinces: provinces}})
		})
		headline := complete + " tỉnh, thành phố đủ số liệu"
		o.get(t, "/tong-hop?ban=ky&ky=2026-03", headline)
		o.get(t, "/tong-hop/ky?ky=2026-03", headline)
		o.get(t, "/?don-vi=vung&ky=2026-03", complete+" vùng đủ số liệu")
		page := o.get(t, "/?ky=2026-03", headline)
		for _, want := range board {
			if text, absent := strings.CutPrefix(want, "!"); strings.Contains(page, text) == absent {
				t.Errorf("got %q on the board: %v, want %v", text, absent, !absent)
			}
		}
		return o
	}
	whole := submissions.Province{Communes: 2}
	check(whole, "0/1", "● Tỉnh chưa ký", "!● Chốt, chưa ký")

	// The edition lacks a commune that has reported since.
	before := w.Backup()
	file(w.Hub, "99002")
	o := check(whole, "1/1", "● Tỉnh chưa ký")
	o.get(t, "/tong-hop/ky?ky=2026-03", "Còn 1 tỉnh chưa ký", "Tỉnh chưa ký, số liệu tạm tính: Gia Lai.")
	w.Restore(before)
	sign()
	file(w.Hub, "99002")
	check(whole, "0/1", "Tỉnh đã ký lần 1", "chưa đủ số liệu", "!Chốt, chưa ký", "!Tỉnh chưa ký")

	sign()
	o = check(whole, "1/1", "Tỉnh đã ký lần 2", "!chưa đủ số liệu", "!Chốt, chưa ký", "Trong 2 xã, phường: 2 đủ số liệu", `!<progress value="0"`)
	o.get(t, "/thong-ke?ban=ky&don-vi=52&ky=2026-03", "<h1>Gia Lai ")
	check(submissions.Province{Communes: 2, Reason: submissions.Unavailable}, "1/1", "Tỉnh đã ký lần 2", "!không nằm trong tổng", "!Chưa tham gia")
	check(submissions.Province{Communes: 135}, "0/1", "chưa đủ số liệu", "133 xã, phường chưa có số liệu")

	file(documents, "52")
	o = check(submissions.Province{Communes: 135}, "0/1", "không dùng báo cáo giấy", "!✓ Báo cáo giấy")
	for _, period := range []string{"2020-01", "2025-12", "2026-04", "2026-Q1", "2026-Q2", "2026"} {
		o.get(t, "/?ky="+period, "0/1 tỉnh, thành phố đủ số liệu")
	}
}

func TestDashboardNamesAProvinceOnPaper(t *testing.T) {
	march := population.MonthPeriod(2026, 3)
	w := provincetest.Empty(t, 1, march)
	w.SetDay(march.Next().First())
	documents := must(docstore.OpenFile(filepath.Join(t.TempDir(), "documents")))
	t.Cleanup(func() { must(0, documents.Close()) })
	must(0, docstore.Write(t.Context(), documents, paper.Report{Commune: "24", From: march, To: march, Totals: map[string]int{"births": 30}}.Edit()))
	archive := submissions.NewArchive(summaries{}, w.Now)
	archive.Documents = documents
	provinces := []submissions.Province{{Code: "24", Name: "Bắc Ninh"}, {Code: "52", Name: "Gia Lai"}}
	o := newTier(t, w, coverage.Nation, "Cục Dân số", func() []submissions.Scope { return archive.Scopes(provinces, nil) })
	o.get(t, "/thong-ke?don-vi=24&ky=2026-03", "<h1>Bắc Ninh ", "<b>30</b>")
}

func TestNationDoesNotRankAPilot(t *testing.T) {
	march := population.MonthPeriod(2026, 3)
	sent := make(summaries)
	var w *provincetest.Fixture
	for code, persons := range map[string]int{"01": 30, "52": 20, "66": 10} {
		w = provincetest.Empty(t, 4, march)
		for c := range uint32(4) {
			if c == 0 || code != "01" {
				w.Join(99001+c, march.First(), persons).Close(march)
			}
		}
		w.SetDay(march.Next().First())
		sent[code] = summariesOf(t, w, code)
	}
	provinces := []submissions.Province{{Code: "01", Name: "Hà Nội"}, {Code: "52", Name: "Gia Lai"}, {Code: "66", Name: "Đắk Lắk"}}
	archive := submissions.NewArchive(sent, w.Now)
	o := newTier(t, w, coverage.Nation, "Cục Dân số", func() []submissions.Scope { return archive.Scopes(provinces, nil) })
	ranking := markup.ReplaceAllString(o.get(t, "/thong-ke/xep-hang?chi-so=population&ky=2026-03"), " ")
	holds(t, strings.Join(strings.Fields(ranking), " "), "Gia Lai 1 80", "Đắk Lắk 2 40", "– 30")
}
