package narrative

import (
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/localui/printout/document/documenttest"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
	"tramxa/replication/province/yearplan"
)

var year = report.YearOf(population.MonthPeriod(2026, 1))

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// twentyCouples returns a province of one commune that has closed the year. Its book began as a list of 20 couples
// that said nothing about contraception, and has one birth in each month.
func twentyCouples(t *testing.T) *provincetest.Fixture {
	p := synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 1, Persons: 50, Months: 12, Today: year.To.Last().AddDays(10)})
	p.Places[0].Commands = nil
	w := provincetest.Open(t, p)
	w.SetDay(p.Today)
	var serial uint32
	next := func() population.ID {
		serial++
		return population.NewID(1, serial)
	}
	adult := func(relation population.Code, sex population.Sex) population.Member {
		return population.Member{ID: next(), Relation: relation,
			Facts: population.Facts{Name: "Lê An", Sex: sex, Born: population.Date{Year: 1999, Month: 1, Day: 1}, Residence: 1, Marital: population.Married}}
	}
	area := population.AreaDefined{ID: next(), Number: 1, Unit: 99001, Hamlet: "Làng Kép", Date: year.From.First()}
	entries := []population.Entry{area}
	var homes []population.HouseholdOpened
	var number population.HouseholdNumber
	for range 20 {
		number.Number++
		home := population.HouseholdOpened{ID: next(), Type: population.KindFamily, Area: area.ID, Number: number, Date: area.Date, Period: year.From,
			Members: []population.Member{adult(population.RelHead, population.Male), adult(population.RelSpouse, population.Female)}}
		entries, homes = append(entries, home), append(homes, home)
	}
	for month := year.From; month <= year.To; month++ {
		home := homes[month-year.From]
		child := population.Member{ID: next(), Relation: population.RelChild,
			Facts: population.Facts{Name: "Lê Bảo", Sex: population.Sex(1 + month%2), Born: month.First().AddDays(9), Residence: 1, Mother: home.Members[1].ID}}
		entries = append(entries, population.Birth{Household: home.ID, Child: child, Order: 1, Period: month}, population.PeriodClosed{Period: month})
	}
	w.Write(1, entries...)
	return w
}

func textOf(t *testing.T, w *provincetest.Fixture, m report.Months, communes ...string) string {
	t.Helper()
	d, err := Period(t.Context(), submissions.FromHub(w.Hub), submissions.Query{Months: m, Communes: communes}, submissions.SenderName, w.Today)
	must(t, err)
	var file strings.Builder
	must(t, d.WriteDOCX(&file))
	return documenttest.Text(t, file.String())
}

// Twenty women of one age group with 12 births have a total fertility of 5 × 12 ÷ 20.
func TestYearOfABookWithoutMethods(t *testing.T) {
	w := twentyCouples(t)
	documenttest.Holds(t, textOf(t, w, year), "1. Mức sinh\n- Tổng tỷ suất sinh là 3,00 con/phụ nữ", "Số trẻ sinh là 12 trẻ.", "20 hộ",
		"số cặp vợ chồng chưa dùng biện pháp tránh thai.", "!20 cặp", "chưa sử dụng BPTT tính đến cuối năm | cặp | –", "!có ít nhất", "!tối thiểu",
		"Chưa có kế hoạch năm 2026 để so sánh: nhập ở Báo cáo → Kế hoạch năm,")

	must(t, yearplan.Set(t.Context(), w.Hub, staff.AtConsole, 2026, map[string]string{"births": "15", "fertility": "2", "modern_method": "70"}))
	documenttest.Holds(t, textOf(t, w, year), "12 trẻ; bằng 80,0% kế hoạch năm (15 trẻ).", "bằng 150,0% kế hoạch năm (2 con/phụ nữ)",
		"biện pháp hiện đại (kế hoạch năm: 70%)", "!Chưa có kế hoạch")
	documenttest.Holds(t, textOf(t, w, report.QuarterOf(year.From+3)), "Số trẻ sinh là 3 trẻ; tính từ đầu năm là 6 trẻ, bằng 40,0% kế hoạch năm (15 trẻ).")
}

func TestYearWithCommunesOnPaper(t *testing.T) {
	w := twentyCouples(t)
	for n, totals := range []map[string]int{{"births": 30, "end": 2000, "deaths": 9}, {"births": 8, "end": 1000}} {
		code := fmt.Sprint(99002 + n)
		must(t, w.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: code, Kind: "xa", Name: fmt.Sprint("Giấy ", n), Province: synthetic.ProvinceCode}}))
		must(t, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: code, From: year.From, To: year.To, Layout: "03-DSX/2026", Totals: totals}.Edit()))
	}
	for month := year.From - 12; month < year.From; month++ {
		must(t, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: "99002", From: month, To: month, Layout: "01-DSX/2022-03", Totals: map[string]int{"births": 2}}.Edit()))
	}
	must(t, yearplan.Set(t.Context(), w.Hub, staff.AtConsole, 2026, map[string]string{"births": "100"}))
	documenttest.Holds(t, textOf(t, w, year), "có 3/3 xã, phường đủ số liệu; tổng số đã gồm 2 xã, phường báo cáo giấy.", "!tạm tính", "!chưa tham gia",
		"Số trẻ sinh là 50 trẻ; tăng 6 trẻ (25,0%) so với cùng kỳ năm trước ở 1 xã, phường so sánh được (30 trẻ so với 24 trẻ); bằng 50,0% kế hoạch năm",
		"Dân số là 3.052 người.", "Số người chết là 9 người trở lên (chưa đủ ở 1/3 xã, phường).", "2 xã, phường để trống một số chỉ tiêu",
		"!Tổng tỷ suất sinh là", "(52 người, chưa đại diện cho số chung), tổng tỷ suất sinh là 3,00 con/phụ nữ (ít trường hợp).",
		"Tỷ suất sinh thô là 16,4‰ (tính trên 3 xã, phường)", // 50 ÷ (46 + 2,000 + 1,000)

		"Xã Giấy 1 | báo cáo giấy | 1.000 | 8 | – |")
	documenttest.Holds(t, textOf(t, w, year, "99002"), "Số trẻ sinh là 30 trẻ; tăng 6 trẻ (25,0%) so với cùng kỳ năm trước.", "!kế hoạch năm", "!Tổng tỷ suất sinh là")
}

// The communes on paper have sent the second quarter only. Giấy 2 left the details blank, which is not zero.
func TestQuarterOnPaper(t *testing.T) {
	const screened = "persons(health_checked, what 2, tested 5-9)"
	w, quarter := twentyCouples(t), report.QuarterOf(year.From+3)
	for n, totals := range []map[string]int{
		{"births": 100, "births_order_3": 5, screened: 104},
		{"births": 100, "births_order_3": 45, screened: 20},
		{"births": 100},
	} {
		code := fmt.Sprint(99002 + n)
		must(t, w.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: code, Kind: "xa", Name: fmt.Sprint("Giấy ", n), Province: synthetic.ProvinceCode}}))
		must(t, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: code, From: quarter.From, To: quarter.To, Layout: "02-DSX/2026", Totals: totals}.Edit()))
	}
	must(t, yearplan.Set(t.Context(), w.Hub, staff.AtConsole, 2026, map[string]string{"births": "1000"}))
	documenttest.Holds(t, textOf(t, w, quarter),
		"thứ ba trở lên là 24,6% (tính trên 3 xã, phường). Cao hơn rõ rệt so với mức chung: Xã Giấy 1 (45,0%).", // 50 ÷ 203
		"sàng lọc sơ sinh là 62,0% (tính trên 2 xã, phường", "Thấp hơn rõ rệt so với mức chung: Xã Giấy 1 (20,0%).",
		"tính từ đầu năm là ít nhất 306 trẻ, bằng ít nhất 30,6% kế hoạch năm (1.000 trẻ), nhưng số liệu từ đầu năm còn thiếu.")
}

// The book has 6 boys, 6 girls, 52 persons, no elderly and no record of methods. Giấy 2 gives no numerators.
func TestRatiosIncludePaper(t *testing.T) {
	w := twentyCouples(t)
	const couples = "stock(women, age 15-49, married"
	for n, totals := range []map[string]int{
		{"births": 1040, "births_male": 546, "births_female": 494, "end": 49948, "stock(age 60-)": 6000,
			couples + ")": 8000, couples + ", using 1-8)": 6000, couples + ", using 8)": 400},
		{"births": 0, "end": 1000, couples + ")": 200},
	} {
		code := fmt.Sprint(99002 + n)
		must(t, w.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: code, Kind: "xa", Name: fmt.Sprint("Giấy ", n+1), Province: synthetic.ProvinceCode}}))
		must(t, docstore.Write(t.Context(), w.Hub, paper.Report{Commune: code, From: year.From, To: year.To, Layout: "03-DSX/2026", Totals: totals}.Edit()))
	}
	must(t, yearplan.Set(t.Context(), w.Hub, staff.AtConsole, 2026, map[string]string{"sex_ratio_at_birth": "110"}))
	documenttest.Holds(t, textOf(t, w, year), "khi sinh là 110,4 trai/100 gái", "cao hơn giới hạn, bằng 100,4% kế hoạch",
		"ít nhất 552 trẻ nam (chưa đủ ở 1/3 xã, phường); ít nhất 500 trẻ nữ",
		"Tỷ lệ người cao tuổi là 12,0% (tính trên 2 xã, phường)", "hiện đại là 70,0% (tính trên 1 xã, phường)", "ít nhất 6.000 người từ 60 tuổi trở lên (chưa đủ ở 1/3 xã, phường)")
	documenttest.Holds(t, textOf(t, w, year, "99002"), "khi sinh là 110,5 trai/100 gái; chưa đạt mục tiêu")
}

// Of four communes, three have sent the year's form without the new IUDs, and November's with 5. The last has sent nothing.
func TestRowOfOneMonthIsALowerBound(t *testing.T) {
	w := provincetest.Empty(t, 4, year.To.Next())
	w.Today = year.To.Next().First()
	for _, code := range []string{"99001", "99002", "99003"} {
		enterYear(t, w, code, 390)
		enterForm(t, w, code, "2026-11", map[string]int{"births": 30, "persons(contraception_started, method 1, how 1-2)": 5})
	}
	must(t, yearplan.Set(t.Context(), w.Hub, staff.AtConsole, 2026, map[string]string{"new_coils": "200"}))
	documenttest.Holds(t, textOf(t, w, year), "- 3 xã, phường để trống một số chỉ tiêu", "Số trẻ sinh là 1.170 trẻ.",
		"mới đặt vòng là 15 người trở lên (chưa đủ ở 4/4 xã, phường); bằng ít nhất 7,5% kế hoạch năm (200 người).")
}

// The signed year has 6 boys and 6 girls. One boy then turns out to be a girl.
func TestRatioFollowsTheSignedReport(t *testing.T) {
	w := twentyCouples(t)
	w.AddSigners(1)
	w.Sign(1, year)
	boy := population.NewID(1, 62+uint32(year.From%2)) // the area and the households have the first 61 serials
	w.Write(1, population.InformationChanged{Person: boy, Changed: []population.Field{population.FieldSex},
		To: population.Facts{Sex: population.Female}, Date: w.Today, Period: year.To.Next()})
	documenttest.Holds(t, textOf(t, w, year), "khi sinh là 100,0 trai/100 gái", "6 trẻ nam; 6 trẻ nữ")
	w.Sign(1, year)
	documenttest.Holds(t, textOf(t, w, year), "khi sinh là 71,4 trai/100 gái", "5 trẻ nam; 7 trẻ nữ")
}
