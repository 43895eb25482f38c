package reports

import (
	"strings"
	"testing"

	"tramxa/appliance/reporting/report"
)

func TestWording(t *testing.T) {
	const none = "stock.age_15-49.married.using_none.women"
	target := func(r report.Row, goal int) string {
		r.UnitVi = "người"
		return Target{"Khám", r, goal}.Sentence()
	}
	carried := &report.Report{Rows: []report.Row{{ID: "births", Value: 9, Carried: 7}}, Balance: []report.Line{{Term: "deaths", Count: report.Count{Total: 2}}}}
	for _, c := range [][2]string{
		{Decimal(1234.56), "1.234,6"},
		{Decimal(-0.04), "0,0"},
		{Decimal(-2.96), "−3,0"},
		{Change(3, 0, "trẻ"), "tăng 3 trẻ"},
		{Change(0, 0, "trẻ"), "không đổi"},
		{Change(6000, 8000, "người"), "giảm 2.000 người (25,0%)"},
		{Amount(report.Row{}), "0"},
		{Amount(report.Row{Incomplete: true}), Unknown},
		{Amount(report.Row{Value: 4, Unclassified: 1}), "ít nhất 4"},
		{Amount(report.Row{ID: UsingID, Value: 4, Unclassified: 16, Lacks: "health"}), "ít nhất 4"},
		{Amount(report.Row{ID: none, Value: 20, Unclassified: 20, Lacks: "health"}), Unknown},
		{Amount(report.Row{ID: none, Value: 20, Unclassified: 15, Lacks: "born,health"}), "ít nhất 5"},
		{Amount(report.Row{ID: none, Value: 20, Unclassified: 15, Lacks: "marital"}), "ít nhất 20"},
		{Amount(RowOf(nil, "deaths")), Unknown},
		{Amount(RowOf(carried, "deaths")), "ít nhất 2"},
		{target(report.Row{Value: 1}, 3), "Khám: 1/3 người, đạt 33,3% chỉ tiêu năm."},
		{target(report.Row{Value: 1}, 0), "Khám: 1 người; chỉ tiêu năm là 0."},
		{target(report.Row{Blank: true}, 3), "Khám: chưa có số liệu; chỉ tiêu năm là 3 người."},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}

func TestLetterConnectsItsLowerBoundWithTheForm(t *testing.T) {
	now := &report.Report{Rows: []report.Row{
		{ID: UsingID, Code: "18", Vi: "Đang dùng", UnitVi: "cặp", Value: 44, Unclassified: 113, Lacks: "health"},
		{ID: "stock.age_15-49.married.using_none.women", Code: "19", Vi: "Chưa dùng", UnitVi: "cặp", Value: 126, Unclassified: 113, Lacks: "health", SaysIncluded: true},
	}}

	const want = "- Đang dùng: ít nhất 44 cặp (chưa rõ 113).\n- Chưa dùng: ít nhất 13 cặp (biểu ghi 126, trong đó chưa rõ 113).\n"
	if got := rows(now, nil, nil).Text; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want it to begin with %q", got, want)
	}
}
