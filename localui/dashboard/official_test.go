//go:build e2e

package dashboard_test

import (
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/replication/docstore"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
	"tramxa/replication/province/yearplan"
)

// A commune with a book and one on paper make one total at the hub and at the nation.
func TestPagesHaveTheTotalsOfTheReport(t *testing.T) {
	w := provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 2, Persons: 50, Months: 20, Signed: -1,
		Today: population.Date{Year: 2027, Month: 1, Day: 20}}))
	w.SetDay(w.Today)
	year := must(report.ParseMonths("2026"))
	writeLateBook(w, year)
	must(0, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: w.Places[1].Code(), From: year.From, To: year.To, Received: w.Today, Revision: 1,
		Layout: must(report.LayoutInForce(must(report.Layouts()), report.Form03DSX, year.To)).ID,
		Totals: map[string]int{"end": 900, "births": 48, "deaths": 11}}.Edit()))

	hub := newFixture(t, w)
	archive := submissions.NewArchive(summaries{"99": summariesOf(t, w, "99")}, w.Now)
	nation := newTier(t, w, coverage.Nation, "Cục Dân số", func() []submissions.Scope {
		return archive.Scopes([]submissions.Province{{Code: "99", Name: "Thử"}}, nil)
	})
	for name, o := range map[string]fixture{"hub": hub, "nation": nation} {
		t.Run(name, func(t *testing.T) {
			o.get(t, "/thong-ke?ky=2026", "<b>932</b>", "<b>72</b>", "dân số 32/932, sinh 12/72", "Có 1 xã, phường báo cáo giấy", "Chỉ tính từ sổ")
			o.get(t, "/thong-ke?ky=2026", "<b>77,3</b>", "Sổ chưa có nửa dân số") // the birth rate replaces total fertility
			page := o.get(t, "/thong-ke?ky=2026", ">Biến động theo báo cáo (người)</a></h2>", "Tháp dân số (theo sổ)")
			for _, text := range []string{"dân số từ 60 tuổi<", "Sinh vượt chết", "Trừ trùng, còn"} {
				if strings.Contains(page, text) {
					t.Errorf("got %q from a book of 32 persons, want no such headline", text)
				}
			}
			o.get(t, "/thong-ke/bang?ky=2026&chi-so=birth_rate", "72 / 932")
			o.get(t, "/ban-do?ky=2026&chi-so=fertility", "⚠ Chỉ tính từ sổ, không kể báo cáo giấy")
			o.get(t, "/thong-ke?ky=2026-02..2026-12", "<b>12</b>", `compared soft">Chỉ tính từ sổ.`, "Xem số báo cáo")
			o.get(t, "/thong-ke/bang?ky=2026-02..2026-12&chi-so=births", "⚠ Chỉ tính từ sổ. Xem số báo cáo")
			o.get(t, "/thong-ke?ky=2026-01..2026-09", "<b>18</b>", "sinh 6/18") // two carried quarters and one in the book
			page = o.get(t, "/nien-giam?ky=2026", "Số trẻ sinh là 72 trẻ", "sinh 10/72", "Tỷ suất sinh thô là 77,3‰")
			_, forecast, _ := strings.Cut(page, "chỗ học lớp 1")
			forecast, _, _ = strings.Cut(forecast, "<h2")
			holds(t, forecast, "Chỉ tính từ sổ, không kể báo cáo giấy")
		})
	}
	nation.get(t, "/thong-ke?ky=2026&don-vi=99", "<b>932</b>", "<b>72</b>")
	hub.get(t, "/thong-ke?ky=2026&noi="+w.Places[0].Code(), "<b>24</b>", "sinh 12/24")
	onPaper := "?ky=2026&noi=" + w.Places[1].Code()
	hub.get(t, "/thong-ke"+onPaper, "<b>900</b>", "<b>48</b>", "báo cáo giấy")
	hub.get(t, "/nien-giam"+onPaper, "Số trẻ sinh là 50 trẻ")
	for _, page := range pages {
		for _, format := range []string{"", "pdf", "xlsx"} {
			hub.get(t, page+onPaper+"&chi-so=births&tep="+format)
		}
	}

	// A month's form has no population, so the scorecard has that of the one book.
	must(0, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: w.Places[1].Code(), From: year.To, To: year.To, Received: w.Today, Revision: 1,
		Layout: must(report.LayoutInForce(must(report.Layouts()), report.Form01DSX, year.To)).ID,
		Totals: map[string]int{"births": 4}}.Edit()))
	hub.get(t, "/thong-ke/xep-hang?ky=2026-12&chi-so=births", "Chỉ tính từ sổ")
}

// writeLateBook opens the book of station 1 on 1 July with 20 women, and closes the year with two births
// a month. The first two quarters are carried in with six births each.
func writeLateBook(w *provincetest.Fixture, year report.Months) {
	july, serial := year.From+6, uint32(0)
	id := func() population.ID {
		serial++
		return population.NewID(population.Mint(w.Stations[0].Origin.Mint), serial)
	}
	member := func(relation population.Code, born population.Date) population.Member {
		return population.Member{ID: id(), Relation: relation, Facts: population.Facts{Name: "Lê An", Sex: population.Female, Born: born, Residence: population.ResPresent}}
	}
	area := population.AreaDefined{ID: id(), Number: 1, Unit: 99001, Hamlet: "Thôn 1", Date: july.First()}
	entries := []population.Entry{area}
	for n := range 20 {
		home := population.HouseholdOpened{ID: id(), Type: population.KindFamily, Area: area.ID, Number: population.HouseholdNumber{Number: serial},
			Date: area.Date, Period: july, Members: []population.Member{member(1, (july - 12*25).First())}}
		entries = append(entries, home)
		if month := july + population.Period(n/2); month <= year.To {
			entries = append(entries, population.Birth{Household: home.ID, Order: 1, Period: month, Child: member(3, month.Last())})
		}
	}
	for q := report.QuarterOf(year.From); q.To < july; q = q.Step(1) {
		entries = append(entries, population.TotalsCarried{From: q.From, To: q.To, Totals: []population.RowTotal{{Formula: "births", Value: 6}}})
	}
	w.Write(1, append(entries, population.PeriodClosed{Period: year.To})...)
}

func TestHubWithOnlyPaper(t *testing.T) {
	w := provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 2, Persons: 50, Months: 20, Signed: -1,
		Today: population.Date{Year: 2027, Month: 1, Day: 20}}))
	w.SetDay(w.Today)
	year := must(report.ParseMonths("2026"))
	for n, totals := range []map[string]int{
		{"births": 1052, "births_male": 552, "births_female": 500, "end": 50000, "stock(age 60-)": 6150},
		{"births": 10, "end": 9000},
	} {
		must(0, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: w.Places[n].Code(), From: year.From, To: year.To, Layout: "03-DSX/2026", Totals: totals}.Edit()))
	}
	o := newFixture(t, w)
	page := o.get(t, "/thong-ke?ky=2026", "<b>110,4</b>", "12,3", "Tính trên 1/2 nơi") // the second form lacks boys and girls
	for _, text := range []string{"Trừ trùng, còn", "Đã báo cáo <b>"} {
		if strings.Contains(page, text) {
			t.Errorf("got %q, want no such line", text)
		}
	}
	o.get(t, "/nien-giam?ky=2026", "110,0") // the public edition rounds the boys to 550
}

// The signed year has 5 boys and 7 girls. A sixth boy is found afterwards.
func TestRatioFollowsTheSignedReport(t *testing.T) {
	w := provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 1, Persons: 50, Months: 20, Signed: -1,
		Today: population.Date{Year: 2027, Month: 1, Day: 20}}))
	w.SetDay(w.Today)
	year := must(report.ParseMonths("2026"))
	writeLateBook(w, year)
	w.AddSigners(1)
	for n := range uint32(6) {
		if n == 5 {
			w.Sign(1, year)
		}
		child := population.NewID(population.Mint(w.Stations[0].Origin.Mint), 4+3*n) // each follows its household and its mother
		w.Write(1, population.InformationChanged{Person: child, Changed: []population.Field{population.FieldSex},
			To: population.Facts{Sex: population.Male}, Date: w.Today, Period: year.To.Next()})
	}
	o := newFixture(t, w)
	for _, place := range []string{"", w.Places[0].Code()} {
		o.get(t, "/thong-ke/bang?ky=2026&chi-so=sex_ratio_at_birth&noi="+place, "5 / 7")
	}
}

// January has 240 boys to 200 girls in 2026, and 213 to 200 in 2027. February 2026 lacks a commune.
func TestFallFollowsTheReports(t *testing.T) {
	w := provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 2, Persons: 50, Months: 20, Signed: -1,
		Today: population.Date{Year: 2027, Month: 3, Day: 20}}))
	w.SetDay(w.Today)
	for month, counts := range map[string][]int{"2026-01": {120, 120}, "2027-01": {103, 110}, "2026-02": {120}, "2027-02": {103, 110}} {
		m := must(report.ParseMonths(month))
		for n, boys := range counts {
			must(0, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: w.Places[n].Code(), From: m.From, To: m.To, Layout: "01-DSX/2026",
				Totals: map[string]int{"births": boys + 100, "births_male": boys, "births_female": 100}}.Edit()))
		}
	}
	o := newFixture(t, w)
	const table = "/thong-ke/bang?chi-so=sex_ratio_at_birth_fall&ky="
	o.get(t, table+"2027-01", "13,5", "17,0")
	if page := o.get(t, table+"2027-02", "17,0"); strings.Contains(page, ">13,5") {
		t.Error("February: got a fall of 13.5 from one commune to two, want none")
	}
}

// Two communes on paper have 500 births each, and screen 350 and 250 newborns. Both miss the goal of 90%.
func TestPagesUseTheYearlyPlan(t *testing.T) {
	year := must(report.ParseMonths("2026"))
	w := provincetest.Empty(t, 2, year.To.Next())
	for code, screened := range map[string]int{"99001": 350, "99002": 250} {
		must(0, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: code, From: year.From, To: year.To, Layout: "03-DSX/2026",
			Totals: map[string]int{"births": 500, "end": 40000, "persons(health_checked, what 2, tested 5-9)": screened}}.Edit()))
	}
	o := newFixture(t, w)
	const scorecard = "/thong-ke/xep-hang?ky=2026&chi-so=newborn_screening"
	o.get(t, scorecard, `"missed">70,0`, `"missed">50,0`)
	must(0, yearplan.Set(t.Context(), w.Hub, staff.AtConsole, 2026, map[string]string{"births": "1250", "birth_rate": "12,5", "newborn_screening": "62,5"}))
	o.get(t, scorecard, `"met">70,0`, `"missed">50,0`, "kế hoạch năm 2026")
	o.get(t, "/thong-ke?ky=2026", "kế hoạch 62,5%", "<td>1.000</td><td>1.250</td><td>80,0</td>", "<td>12,5</td><td>12,5</td><td>100,0</td>",
		"<td>60,0</td><td>62,5</td><td>96,0</td>")
	o.get(t, "/nien-giam?ky=2026", "Kế hoạch năm 2026 của tỉnh là 62,5%.")
}
