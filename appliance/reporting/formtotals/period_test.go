package formtotals_test

import (
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
)

func TestPeriodOfFile(t *testing.T) {
	for _, tt := range []struct{ file, sheet, titles, fallback, want string }{
		{"a", "T1", "Báo cáo tháng 03 năm 2026|Ia Grai, ngày 2 tháng 4 năm 2026", "", "2026-03"},
		{"a", "01-DSX 2026-03", "", "", "2026-03"},
		{"01-dsx-2026-03", "", "", "", "2026-03"},
		{"02-DSX 2026-Q4", "", "", "", "2026-Q4"},
		{"03-DSX 2026", "", "", "", "2026"},
		{"a", "", "Báo cáo dân số|Năm 2026|Ngày 05/01/2027", "", "2026"},
		{"a", "", "Tháng: 12|Năm 2026|Số: 05/BC-TYT", "", "2026-12"},
		{"a", "", "Kỳ báo cáo: 03/2026", "", "2026-03"},
		{"a", "", "Quý I/2026|(Từ 01/01/2026 đến 31/03/2026)", "", "2026-Q1"},
		{"gui 05.04.2026", "", "Tháng 3/2026", "", "2026-03"},
		{"T4 2026", "", "Tháng 3 năm 2026", "2026-04", ""},
		{"a", "", "Báo cáo 6 tháng đầu năm 2026", "2026-06", "2026-06 since 1"},
		{"a", "", "Lũy kế đến tháng 6 năm 2026", "", "2026-06 since 1"},
		{"a", "", "Báo cáo tháng ... năm 2026", "", ""},
		{"a", "", "Tháng 13 năm 2026", "", ""},
		{"T3", "", "", "", ""},
		{"T3", "", "", "2026-03", "2026-03"},
		{"T3", "", "", "2026-04", ""},
		{"Ân Thi 2026", "", "Xã Ân Thi|Tháng 5", "", "2026-05"},
		{"Ân Thi 2026", "", "", "", ""},
		{"Phường 5 tháng 3 2026", "", "", "", "2026-03"},
		{"a", "", "TỪ THÁNG 01 ĐẾN THÁNG 01 NĂM 2026", "", "2026-01"},
		{"a", "", "Từ tháng 1 đến tháng 5 năm 2026", "", "2026-05 since 1"},
		{"a", "", "Từ tháng 04/2026 đến hết tháng 05/2026", "", "2026-05 since 4"},
		{"T4", "", "Từ tháng 1 đến tháng 5 năm 2026", "", ""},
		{"T5", "", "Từ tháng 01 đến tháng ... năm 2026", "", "2026-05 since 1"},
		{"a", "", "Biểu 01-DSX|Từ tháng 1 đến tháng 3 năm 2026", "", "2026-03 since 1"},
		{"a", "", "Biểu 02-DSX|Từ tháng 1 đến tháng 3 năm 2026", "", "2026-Q1"},
		{"a", "", "Biểu 02-DSX|Từ tháng 4 đến tháng 6 năm 2026", "", "2026-Q2"},
		{"a", "", "Biểu 02-DSX|Báo cáo 9 tháng năm 2026", "", "2026-Q3 since 1"},
		{"a", "", "Biểu 02-DSX|6 tháng cuối năm 2026", "", "2026-Q4 since 7"},
		{"a", "", "Biểu 03-DSX|Từ tháng 1 đến tháng 12 năm 2026", "", "2026"},
		{"a", "", "Biểu 01-DSX|Từ tháng 1 đến tháng 12 năm 2026", "", "2026-12 since 1"},
		{"a", "", "Từ tháng 1 đến tháng 3 năm 2026", "", ""},
		{"a", "", "5 tháng đầu năm 2026", "", "2026-05 since 1"},
		{"Ia Grai 5 tháng 2026", "", "", "2026-05", "2026-05 since 1"},
		{"a", "", "Tháng 1-5/2026", "", "2026-05 since 1"},
		{"a", "", "Tháng 5/2026|(01/01/2026 - 31/05/2026)", "", "2026-05 since 1"},
		{"a", "", "Từ ngày 01 tháng 01 đến ngày 31 tháng 5 năm 2026", "", "2026-05 since 1"},
		{"a", "", "Tháng 1/2026|Từ 21/12/2025 đến 20/01/2026", "", "2026-01"},
		{"a", "", "Quý I/2026|Từ 16/12/2025 đến 15/03/2026", "", "2026-Q1"},
		{"a", "", "Quý I/2026|Từ 06/12/2025 đến 05/03/2026", "", "2026-Q1"},
		{"a", "", "Tháng 3/2026|Từ 01/03/2026 đến 05/03/2026", "", "2026-03"},
		{"a", "", "Báo cáo năm 2026|Từ 01/12/2025 đến 30/11/2026", "", "2026"},
		{"a", "Lũy kế", "Tháng 5/2026", "", "2026-05 since 1"},
		{"a", "", "Từ tháng 11/2025 đến tháng 2/2026", "", ""},
	} {
		f := formtotals.Form{File: tt.file, Sheet: tt.sheet, Titles: strings.Split(tt.titles, "|"), Alone: true}
		if got := periodText(f.Period(formtotals.Column{}, months(tt.fallback))); got != tt.want {
			t.Errorf("%q: got %q, want %q", tt, got, tt.want)
		}
	}
}

func periodText(p formtotals.Period) string {
	switch {
	case p.Months.To == 0:
		return ""
	case p.Unsure:
		return fmt.Sprint(p.Months, " perhaps since ", p.Since.Month())
	case p.Since == 0:
		return p.Months.String()
	}
	return fmt.Sprint(p.Months, " since ", p.Since.Month())
}

func TestChosenPeriodKeepsARunningTotal(t *testing.T) {
	for _, tt := range []struct{ title, answer, want string }{
		{"Từ tháng 1 đến tháng 3", "2026-03", "2026-03 since 1"},
		{"Từ tháng 1 đến tháng 3", "2026-04", "2026-04 since 1"},
		{"Từ tháng 1 đến tháng 3", "2026-Q1", "2026-Q1"},
		{"Từ 01/03/2026 đến 31/03/2026", "2026-04", "2026-04"},
		{"Số lũy kế", "2026-Q2", "2026-Q2 since 1"},
	} {
		f := formtotals.Form{Titles: []string{tt.title}}
		if got := periodText(f.PeriodAs(formtotals.Column{}, months(tt.answer))); got != tt.want {
			t.Errorf("%q: got %q, want %q", tt, got, tt.want)
		}
	}
}

func TestSubtract(t *testing.T) {
	type totals = map[string]int
	quarter := totals{"births": 60, "deaths": 9, "end": 7000}
	for _, tt := range []struct {
		earlier map[string]totals
		want    string
	}{
		{map[string]totals{"2026-Q1": quarter, "2026-02": {"births": 20}, "2026-04": {"births": 20, "deaths": 1}}, "map[births:20 deaths:2 end:8000] [] [] []"},
		{map[string]totals{"2026-01": quarter, "2026-03": quarter}, "map[] [2026-02 2026-04] [] []"},
		{map[string]totals{"2026-Q1": quarter, "2026-04": {"births": 41}}, "map[end:8000] [] [4] [5]"},
	} {
		p := formtotals.Period{Months: months("2026-05"), Since: months("2026-01").From}
		d := formtotals.Subtract(layouts(t)[1], p, totals{"births": 100, "deaths": 12, "end": 8000},
			func(m report.Months) totals { return tt.earlier[m.String()] })
		if got := fmt.Sprint(d.Totals, d.Missing, d.Negative, d.Unknown); got != tt.want {
			t.Errorf("%v: got %s, want %s", tt.earlier, got, tt.want)
		}
	}
}
