package reports_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/reports"
)

func TestReadTotals(t *testing.T) {
	layouts, err := report.Layouts()
	if err != nil {
		t.Fatal(err)
	}
	form := func(name string) report.Layout {
		l, err := report.LayoutInForce(layouts, name, population.MonthPeriod(2026, 6))
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	april := population.MonthPeriod(2026, 4)
	f := reports.TotalsFile{Rows: reports.TotalRows(form("01-DSX"), form("02-DSX")), Periods: []report.Months{report.QuarterOf(april), {From: april, To: april}}}
	const births = "\n;Số trẻ em sinh ra trong quý;"
	for _, tt := range []struct{ file, want string }{
		{"Kế hoạch quý II;Thực hiện quý II" + births + "40;28", "4-6: 28"},
		{"KH quý 2;TH quý 2" + births + "40;28", "4-6: 28"},
		{"Quý II;\n;;Kế hoạch;Thực hiện" + births + "40;28", "4-6: 28"},
		{"Kế hoạch;;Thực hiện;\n;;Tháng 4;Quý II;Tháng 4;Quý II" + births + "13;40;0;28", "4-4: 0, 4-6: 28"},
		{"Quý\u00a0II;46113" + births + "1\u00a0234;9.0", "4-4: 9, 4-6: 1234"},
		{"2026-Q2;4/1/2026" + births + "-;9", "4-4: 9"},
		{"04/2026;Quý II năm 2025" + births + "chín;28", "4-4: chín"},
	} {
		table, err := tablereader.Read(strings.NewReader("STT;Tên chỉ tiêu;" + tt.file + "\n"))
		if err != nil {
			t.Fatal(err)
		}
		values, _ := f.ReadTotals(table)
		var list []string
		for at, v := range values {
			list = append(list, fmt.Sprintf("%d-%d: %s", at.Months.From.First().Month, at.Months.To.First().Month, v))
		}
		slices.Sort(list)
		if got := strings.Join(list, ", "); got != tt.want {
			t.Errorf("%q: got %q, want %q", tt.file, got, tt.want)
		}
	}
}
