package formtotals_test

import (
	"fmt"
	"testing"

	"tramxa/appliance/reporting/formtotals"
)

func TestPointAtLines(t *testing.T) {
	type lines = map[string]string
	stored := make(map[string]formtotals.Memory)
	r := formtotals.Reader{Recall: func(key string) (formtotals.Memory, error) { return stored[key], nil }}
	const own = "Số ca đẻ;9\nTrai;5\nQua đời;3\nTrai;1\n"
	for _, tt := range []struct {
		body    string
		lines   lines
		want    string
		unclear int
	}{
		{own, nil, "map[]", 4},
		{own, lines{"Số ca đẻ": "Tổng số trẻ sinh", "3": "row:births_male"}, "map[4:9 4.1:5]", 4},
		{"Số người kết hôn;8\nSố người tảo tôn;1\n", lines{"tảo tôn": "Số người tảo hôn"}, "map[6:8 6.1:1]", 1},
		{"Hội thi;2\n" + own, nil, "map[4:9 4.1:5]", 5},
		{"Số người chết;3\nTrai;1\n", nil, "map[5:3]", 1},
		{own, lines{"3": "ignore"}, "map[4:9]", 4},
		{own, lines{"Trai": "row:births_male"}, "map[4:9]", 4},
		{"Số trẻ sinh;90\nSố trẻ sinh;9\n", lines{"2": "ignore"}, "map[4:9]", 1},
		{"Số trẻ sinh;7\n", nil, "map[4:7]", 0},
		{own, lines{"2": "không có"}, "ask", 0},
	} {
		f := open(t, r, "Quý 2 2026", "Chỉ tiêu;Số lượng\n"+tt.body, formtotals.Pointing{Lines: tt.lines})
		if f.Memory != nil {
			stored[f.Key] = f.Memory
		}
		got := "ask"
		if f.Columns != nil {
			got = fmt.Sprint(f.Values(f.Columns[0], layouts(t)[1].Rows, layouts(t)).Text)
		}
		if unclear := f.UnclearLines(); got != tt.want || len(unclear) != tt.unclear {
			t.Errorf("%q, %v: got %s and the unclear lines %v, want %s and %d", tt.body, tt.lines, got, unclear, tt.want, tt.unclear)
		}
	}
}

func TestAskAboutARowByCodeAlone(t *testing.T) {
	for line, want := range map[string]bool{"2;Sảy thai": true, "1.1;Dân tộc thiểu số": true, "1.1;Nam": false, "2;": false, "2;PN đang mang thai": false} {
		v := values(t, "STT;Chỉ tiêu;Số lượng\n1;Số trẻ sinh;20\n"+line+";3\n", "2026-05")
		if got := !v.Guess.IsZero(); got != want {
			t.Errorf("%q: got a question %v, want %v", line, got, want)
		}
	}
}
