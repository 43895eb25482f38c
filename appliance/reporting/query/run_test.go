package query_test

import (
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/query"
)

// smallCommune returns a register that opens in March 2026 with two hamlets, and reports until May.
func smallCommune() []population.Entry {
	id := func(n uint32) population.ID { return population.NewID(1, n) }
	opened, march := day("2026-03-01"), month("2026-03")
	member := func(n uint32, relation population.Code, sex population.Sex, born string, marital population.Code) population.Member {
		return population.Member{ID: id(n), Relation: relation,
			Facts: population.Facts{Name: "Lê An", Sex: sex, Born: day(born), Marital: marital, Residence: population.ResPresent}}
	}
	home := func(n, area uint32, members ...population.Member) population.Entry {
		return population.HouseholdOpened{ID: id(n), Type: population.KindFamily, Area: id(area), Number: population.HouseholdNumber{Number: n},
			Date: opened, Period: march, Members: members}
	}
	children := func(mother uint32, total, sons, daughters uint8) population.Entry {
		return population.ChildrenReported{Person: id(mother), Date: opened, Period: march, Total: total, Sons: sons, Daughters: daughters}
	}
	const woman, married = population.Female, population.Married
	return []population.Entry{
		population.AreaDefined{ID: id(1), Number: 1, Unit: 23764, Hamlet: "Thôn 3", Date: opened},
		population.AreaDefined{ID: id(2), Number: 2, Unit: 23764, Hamlet: "Làng Kép", Date: opened},
		home(10, 1, member(11, population.RelHead, woman, "1990-05-05", married)),
		home(20, 1, member(21, population.RelHead, woman, "1980", married), member(22, population.RelOther, population.Male, "", 0)),
		home(30, 2, member(31, population.RelHead, woman, "1976-04-30", married), member(32, population.RelOther, population.Male, "1940-01-01", 0)),
		children(11, 2, 0, 2),
		children(21, 4, 1, 2), // two or three daughters
		population.Death{Person: id(32), Date: day("2026-05-02"), Period: month("2026-05")},
		population.HamletDefined{Name: "Làng Mới", Areas: []population.ID{id(2)}, Date: day("2026-05-01")},
	}
}

// format returns a table as "row=count/count …; total", with "+n?" for undecided rows.
func format(t *query.Table) string {
	var b strings.Builder
	for _, row := range t.Sheet("vi", "").Rows {
		for i, cell := range row {
			if cell.Number {
				cell.Text = fmt.Sprint(cell.Value)
			}
			b.WriteString(map[bool]string{true: "|", false: "; "}[i > 0] + cell.Text)
		}
	}
	if t.Undecided > 0 {
		fmt.Fprintf(&b, " +%d?", t.Undecided)
	}
	return b.String()[2:]
}

func check(t *testing.T, src query.Source, tables map[string]string) {
	t.Helper()
	for question, want := range tables {
		if got := format(ask(t, src, question)); got != want {
			t.Errorf("%s:\n got %s\nwant %s", question, got, want)
		}
	}
}

func TestUnknownIsNotZero(t *testing.T) {
	v := newRegister(t, smallCommune())
	src := stationOf(v, day("2026-08-10"))
	check(t, src, map[string]string{
		"daughters=2":                                     "1 +2?",
		"daughters=2-3":                                   "2 +1?",
		"daughters=1":                                     "0 +1?",
		"daughters=unknown":                               "2",
		"rows=daughters:0/2":                              "0–1|0; 2 trở lên|2; Chưa rõ|1; Không áp dụng|1; Tổng số|4",
		"age=15-49&when=2026-03":                          "3 +1?",
		"age=15-49&when=2026-04":                          "2 +1?",
		"age=33-47&rows=age":                              "35–39|1; 40–44|0; 45–47|1; Tổng số|2 +1?",
		"subject=households&older-members=1-":             "0 +1?",
		"sex=female&method=none":                          "0 +3?",
		"when=2026-02":                                    "–",
		"subject=events&event=method-start":               "–",
		"subject=events&event=birth":                      "0",
		"when=2026-04&rows=hamlet":                        "Thôn 3|3; Làng Kép|2; Tổng số|5",
		"when=2026-05&rows=hamlet":                        "Thôn 3|3; Làng Mới|1; Tổng số|4",
		"when=2026-05&hamlet=lang kep&rows=area":          "Địa bàn 2|1; Tổng số|1",
		"subject=events&when=2026-02..2026-06&rows=month": "02/2026 (chưa mở sổ)|–; 03/2026 (thiếu một phần)|–; 04/2026 (thiếu một phần)|–; 05/2026|1; 06/2026 (thiếu một phần)|–; Tổng số|1",
	})
	src = query.StationSource(v.Within([]population.ID{population.NewID(1, 2)}), src.Today, "23764", "Xã Ia Grai")
	check(t, src, map[string]string{"rows=hamlet": "Làng Mới|1; Tổng số|1"})
	if _, err := query.Run(t.Context(), src, must(query.ParseQuery("hamlet=Thôn 3"))); err == nil {
		t.Error("a collaborator can select a hamlet outside her areas")
	}
}

func TestAnswer(t *testing.T) {
	src := stationOf(newRegister(t, smallCommune()), day("2026-08-10"))
	for question, want := range map[string]string{
		"daughters=2-3":                            "Có 2 người. Thêm 1 người chưa xác định được vì chưa rõ số con gái.",
		"daughters=2":                              "Có ít nhất 1 người. Thêm 2 người chưa xác định được vì chưa rõ số con gái.",
		"sex=female&method=none":                   "Chưa xác định được: 3 người chưa rõ biện pháp tránh thai.",
		"sex=male&children=2":                      "Không đếm được: sổ chỉ tính số con của phụ nữ.",
		"subject=events&event=death&birth-order=3": "Không đếm được: sổ chỉ ghi “Con thứ” cho trẻ sinh ra.",
		"subject=events&event=birth":               "Có 0 trẻ.",
		"subject=events&event=death":               "Có 1 người.",
	} {
		if got := ask(t, src, question).Answer.Vi; got != want {
			t.Errorf("%s: %q, want %q", question, got, want)
		}
	}
}

func TestProvince(t *testing.T) {
	today := day("2026-06-10")
	book := bookOf(newRegister(t, smallCommune()), today)
	in := func(station uint32, from, to population.Period, communes ...string) query.Book {
		b := book
		b.Station, b.From, b.To, b.Span, b.Communes = station, from, to, b.Span.Clip(from, to), communes
		return b
	}
	divided := in(3, 0, 0, "2", "3")
	divided.CommuneOf = func(household, area population.ID) string {
		return map[bool]string{true: "3", false: "2"}[area.Serial() == 2 || household.Serial() == 10]
	}
	src := sourceOf(today, query.Region{AtHub: true, Province: "Gia Lai",
		Communes: []query.Commune{{"1", "Xã A", "xa", coverage.Open}, {"2", "Xã B", "xa", coverage.Open}, {"3", "Phường C", "phuong", coverage.Open}, {"4", "Xã D", "xa", coverage.NotJoined}},
		Books:    []query.Book{in(1, 0, month("2026-04"), "1"), in(2, month("2026-05"), 0, "1"), divided, in(4, 0, 0, "3")}})
	check(t, src, map[string]string{
		"when=2026-04&rows=commune":                   "Xã A|5; Xã B|2; Phường C|8; Xã D (chưa tham gia)|–; Tổng số|15",
		"rows=urban":                                  "Thành thị|6; Nông thôn|6; Tổng số|12",
		"commune=d":                                   "–",
		"commune=3&rows=hamlet":                       "Thôn 3 (trạm 3), Phường C|1; Làng Mới (trạm 3), Phường C|1; Thôn 3 (trạm 4), Phường C|3; Làng Mới (trạm 4), Phường C|1; Tổng số|6",
		"hamlet=Thôn 3&rows=commune":                  "Xã A|3; Xã B|2; Phường C|4; Tổng số|9",
		"subject=events&rows=commune&columns=quarter": "Xã A|–|1|1; Xã B|–|0|0; Phường C|–|2|2; Xã D (chưa tham gia)|–|–|–; Tổng số|–|3|3",
	})
	if got := ask(t, src, ""); got.Coverage != (coverage.Counts{Open: 3, NotJoined: 1}) || !strings.HasPrefix(got.Notes[0].Vi, "3/4 xã, phường của Gia Lai, số liệu theo sổ hiện nay.") {
		t.Errorf("the coverage is %+v, and the first note %q", got.Coverage, got.Notes[0].Vi)
	}
}
