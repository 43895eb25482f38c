//go:build e2e

package hubpages_test

import (
	"fmt"
	"math"
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/localui/printout/document/documenttest"
	"tramxa/replication/fsm"
)

func entriesOf(places []*synthetic.ProvinceCommune) (all []population.Entry) {
	for _, p := range places {
		for _, c := range p.Commands {
			all = append(all, c.Entries...)
		}
	}
	return all
}

// recorded counts the births and deaths that the communes wrote for the months m.
func recorded(m report.Months, places ...*synthetic.ProvinceCommune) (births, deaths int) {
	for _, e := range entriesOf(places) {
		switch e := e.(type) {
		case population.Birth:
			if m.From <= e.Counted() && e.Counted() <= m.To {
				births++
			}
		case population.Death:
			if m.From <= e.Counted() && e.Counted() <= m.To {
				deaths++
			}
		}
	}
	return births, deaths
}

// birthsCompared returns the clause that compares the communes' births with those of a year earlier.
func birthsCompared(m report.Months, places ...*synthetic.ProvinceCommune) string {
	now, _ := recorded(m, places...)
	then, _ := recorded(report.Months{From: m.From - 12, To: m.To - 12}, places...)
	const since = " so với cùng kỳ năm trước"
	if now == then {
		return "trẻ; không đổi" + since
	}
	by := math.Abs(float64(now - then))
	row := fmt.Sprintf("trẻ; %s %.0f trẻ", map[bool]string{true: "tăng", false: "giảm"}[now > then], by)
	if then > 0 {
		row += strings.Replace(fmt.Sprintf(" (%.1f%%)", math.Round(1000*by/float64(then))/10), ".", ",", 1)
	}
	return row + since
}

func monthsOf(t *testing.T, period string) report.Months {
	m, err := report.ParseMonths(period)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestWordReports(t *testing.T) {
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 3, Persons: 500, Months: 31, Signed: 2, Punctual: true, Clean: true})
	const absent = "Phường A&B <w:p/> {PAGE}"
	o.must(o.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: "99100", Kind: "phuong", Name: strings.TrimPrefix(absent, "Phường "), Province: synthetic.ProvinceCode}}))
	o.open("/tong-hop?ky=2026-Q2", nil, 200, `href="/tong-hop.docx?ky=2026-Q2"`, "?ky=2026-01..2026-06", "?ky=2025-01..2025-09")
	files, wants := make(map[string]string), make(map[string][]string)
	for period, name := range map[string]string{"2026-Q2": "quý II năm 2026", "2026-01..2026-06": "6 tháng đầu năm 2026", "2025-01..2025-09": "9 tháng đầu năm 2025", "2025": "năm 2025"} {
		m := monthsOf(t, period)
		births, deaths := recorded(m, o.Places...)
		files[period] = o.open("/tong-hop.docx?ky="+period, nil, 200)
		wants[period] = []string{"Kết quả công tác dân số " + name, "có 3/4 xã, phường đủ số liệu", "chưa có số liệu nên không nằm trong tổng: " + absent + ".",
			fmt.Sprintf("Số trẻ sinh là %d trẻ", births), fmt.Sprintf("Số người chết là %d người", deaths), "[Đơn vị ghi", "CHI CỤC TRƯỞNG", "!NaN", "!Inf", "!%!"}
		text := documenttest.Text(t, files[period])
		documenttest.Holds(t, text, append(wants[period], birthsCompared(m, o.Places...), "!"+absent+" | ")...)
		for _, p := range o.Places {
			births, deaths := recorded(m, p)
			_, row, _ := strings.Cut(text, p.Title()+" | đã chốt | ")
			row, _, _ = strings.Cut(row, "\n")
			if cells := strings.Split(row, " | "); len(cells) < 3 || cells[1] != fmt.Sprint(births) || cells[2] != fmt.Sprint(deaths) {
				t.Errorf("%s, %s: got %q, want %d births and %d deaths", period, p.Title(), row, births, deaths)
			}
		}
	}
	persons := o.Places[0].Persons + o.Places[1].Persons + o.Places[2].Persons
	documenttest.Holds(t, documenttest.Text(t, files["2026-01..2026-06"]), fmt.Sprintf("Dân số là %d.%03d người", persons/1000, persons%1000),
		"Số người kết hôn trong kỳ |", "!trong quý")

	text := func(query string) string { return documenttest.Text(t, o.open("/tong-hop.docx?"+query, nil, 200)) }
	documenttest.Holds(t, text("ky=2026"), "số liệu đã nhận đến ngày 10/07/2026", "chỉ so sánh 6 tháng đầu năm 2026",
		birthsCompared(monthsOf(t, "2026-01..2026-06"), o.Places...))
	documenttest.Holds(t, text("ky=2026-Q1&xa=99002"), "phạm vi: "+o.Places[1].Title(), birthsCompared(monthsOf(t, "2026-Q1"), o.Places[1]), "!"+absent, "!tạm tính")
	documenttest.Holds(t, text("ky=2024"), "chưa so sánh được với cùng kỳ năm trước")
	for _, query := range []string{"ky=2026-Q1&xa=99100", "ky=2022", "ky=2030-Q1"} {
		documenttest.Holds(t, text(query), "Chưa đủ số liệu về tổng tỷ suất sinh; số trẻ sinh;", "!Trong kỳ có", "!Không ghi nhận", "!Số người chết là", "!NaN")
	}
	for _, query := range []string{"xa=1", "ky=x", "tram=1"} {
		o.open("/tong-hop.docx?"+query, nil, 404)
	}

	o.open("/chat-luong/chuong-trinh", nil, 200, `href="/chat-luong/chuong-trinh.docx?nam=2026"`)
	files["programme"] = o.open("/chat-luong/chuong-trinh.docx?nam=2026", nil, 200)
	wants["programme"] = []string{"là 3/4 (75,0%).", "1 xã, phường chưa nhập tin: " + absent, "chưa tính mức tăng, giảm", "[Đơn vị ghi", "!%!"}
	documenttest.Holds(t, documenttest.Text(t, o.open("/chat-luong/chuong-trinh.docx?nam=2000", nil, 200)), "Chưa có số liệu về số xã", "!0/4")

	for name, pages := range documenttest.Open(t, files) {
		documenttest.Holds(t, strings.Join(pages, " "), wants[name]...)
	}
}

// A commune that has taken more hamlets into its book is not compared with its smaller self.
func TestWordReportComparesTheSamePlaces(t *testing.T) {
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 3, Persons: 150, Months: 19, Signed: -1, Punctual: true, Clean: true})
	home := population.HouseholdOpened{Type: population.KindFamily, Number: population.HouseholdNumber{Number: 900}, Date: population.MonthPeriod(2025, 10).First()}
	o.must(o.Hub.Register(1, func(book *register.View) error {
		home.Area = book.AreaByNumber(1)
		return book.Err()
	}))
	home.ID = population.NewID(1, 1<<20)
	for i := range uint32(30) {
		home.Members = append(home.Members, population.Member{ID: population.NewID(1, 1<<20+1+i), Relation: 3,
			Facts: population.Facts{Name: "Lê Văn Mới", Sex: population.Male, Born: population.Date{Year: 1990, Month: 1, Day: 1}, Residence: 1}})
	}
	o.Write(1, home)
	documenttest.Holds(t, documenttest.Text(t, o.open("/tong-hop.docx?ky=2026-Q2", nil, 200)),
		birthsCompared(monthsOf(t, "2026-Q2"), o.Places[1:]...)+" ở 2 xã, phường")
}

// The fifth commune has been silent for two months.
func TestWordReportMarksUnreportedMonths(t *testing.T) {
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 5, Persons: 200, Months: 19, Signed: -1, Clean: true})
	births, _ := recorded(monthsOf(t, "2026"), o.Places...)
	documenttest.Holds(t, documenttest.Text(t, o.open("/tong-hop.docx?ky=2026", nil, 200)), fmt.Sprintf("Số trẻ sinh là %d trẻ", births),
		"chỉ tính phần đã có: "+o.Places[4].Title(), "số liệu tạm tính", "Các tỷ suất chỉ tính những tháng đã chốt sổ")
}

// Books that opened after the start of last year's period must not look like growth.
func TestWordReportDuringRollOut(t *testing.T) {
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 5, Persons: 120, Months: 19, Signed: -1, Punctual: true, Clean: true, RollOut: true})
	m := monthsOf(t, "2026-Q1")
	text := documenttest.Text(t, o.open("/tong-hop.docx?ky=2026-Q1", nil, 200))
	early := slices.DeleteFunc(slices.Clone(o.Places), func(p *synthetic.ProvinceCommune) bool { return p.Since > m.From-12 })
	if len(early) == 0 || len(early) == len(o.Places) {
		t.Fatalf("got %d early books of %d, want some", len(early), len(o.Places))
	}
	documenttest.Holds(t, text, birthsCompared(m, early...)+fmt.Sprintf(" ở %d xã, phường", len(early)))
}

func TestYearPlanPage(t *testing.T) {
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 1, Persons: 100, Months: 7, Signed: -1})
	const page = "/ke-hoach?nam=2026"
	o.open("/tong-hop?ky=2026-Q2", nil, 200, `href="`+page+`"`)
	o.open(page, url.Values{"fertility": {"21"}, "births": {"77"}}, 422, `value="21" aria-invalid`, `value="77"`, "từ 0,5 đến 8")
	o.open(page, nil, 200, `!value="77"`)
	o.open(page, url.Values{"fertility": {"2.1"}, "population": {"1.000"}}, 200, "Đã lưu", `value="2,1"`, `value="1000"`)
	o.open("/ke-hoach?nam=2025", nil, 200, `!value="2,1"`)
	o.open(page, url.Values{"fertility": {""}}, 200, `!value="2,1"`, `value="1000"`)
	o.open("/ke-hoach?nam=x", nil, 404)
	persons := o.Places[0].Persons
	documenttest.Holds(t, documenttest.Text(t, o.open("/tong-hop.docx?ky=2026-Q2", nil, 200)), fmt.Sprintf("bằng %d,%d%% kế hoạch năm (1.000 người)", persons/10, persons%10))
}
