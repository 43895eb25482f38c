package narrative

import (
	"slices"
	"testing"

	"tramxa/appliance/reporting/indicator"
	"tramxa/replication/province/yearplan"
)

func TestClauses(t *testing.T) {
	newborn, ratio := itemOf("newborn_screening"), itemOf("sex_ratio_at_birth")
	p := &period{plan: yearplan.Plan{Targets: map[string]float64{"births": 2000, "fertility": 2, "sex_ratio_at_birth": 110}}}
	for _, c := range [][2]string{
		{goalClause(newborn, indicator.Figure{Value: 89.96}), "đã đạt mục tiêu quốc gia năm 2030 (90%)"},
		{goalClause(newborn, indicator.Figure{Value: 87.5}), "chưa đạt mục tiêu quốc gia năm 2030 (90%)"},
		{goalClause(newborn, indicator.Figure{Value: 95, Small: true}), "mục tiêu quốc gia năm 2030 là 90%"},
		{goalClause(ratio, indicator.Figure{Value: 105}), "đã đạt mục tiêu quốc gia năm 2030 (dưới 109)"},
		{goalClause(ratio, indicator.Figure{Value: 109}), "chưa đạt mục tiêu quốc gia năm 2030 (dưới 109)"},
		{p.planShare(newborn, 50, 50, ""), ""},
		{p.planShare(itemOf("fertility"), 1.904, 1.904, ""), "bằng 95,0% kế hoạch năm (2 con/phụ nữ)"},
		{p.planShare(itemOf("births"), 500, 1500, ""), "tính từ đầu năm là 1.500 trẻ, bằng 75,0% kế hoạch năm (2.000 trẻ)"},
		{p.planShare(ratio, 121, 121, ""), "cao hơn giới hạn, bằng 110,0% kế hoạch năm (không quá 110 trai/100 gái)"},
		{difference(itemOf("fertility"), 1.904, 2.046), "giảm 0,15 con/phụ nữ"},
		{difference(newborn, 61, 58.5), "tăng 2,5 điểm phần trăm"},
		{difference(ratio, 108.04, 107.96), "không đổi"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}

func TestEveryTargetHasOnePlace(t *testing.T) {
	var got, want []string
	for _, s := range sections {
		got = append(got, s.main...)
	}
	for _, i := range yearplan.Items {
		want = append(want, i.Code)
		if _, ok := indicator.ByCode(i.Code); !ok && i.Row == "" {
			t.Errorf("got no indicator %s, want one", i.Code)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
