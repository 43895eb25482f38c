package slipentry_test

import (
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

// approve types rows of the form "table|column=value|…" into the slip of a month and
// approves it. A row may use only columns that its table has.
func (o *office) approve(month population.Period, rows ...string) {
	o.T.Helper()
	o.key.Month = month
	for i, typed := range rows {
		var no int
		head, cells, _ := strings.Cut(typed, "|")
		if _, err := fmt.Sscan(head, &no); err != nil {
			o.T.Fatal(err)
		}
		r := row(fmt.Sprint(i), no, cells)
		table, _ := slipentry.TableByNumber(no)
		for name := range r.Values {
			if _, ok := table.Column(name); !ok {
				o.T.Fatalf("table %d has no column %s", no, name)
			}
		}
		o.put(slipentry.MarkSheetNumbering(r))
	}
	if _, err := o.desk.Slips.SetState(o.key, 2, slip.HandedIn, ""); err != nil {
		o.T.Fatal(err)
	}
	now, err := o.desk.Approve(o.T.Context(), 1, o.key, "đã hỏi")
	if err != nil || now.State() != slip.Approved {
		judged := o.preview(now, now.Rows)
		for _, r := range now.Rows {
			if j, open := judged[r.Seen]; open {
				o.T.Errorf("%v: %+v %+v", r.Values, j.Faults, j.Findings)
			}
		}
		o.T.Fatalf("%s: %s, %v", month, now.State(), err)
	}
}

// TestEveryReportRowCanBeFedFromSlips fills an empty register from slips alone and checks that
// every row of every layout is nonzero, except the figures that the office types. The phone and
// the printed slip have the same columns (phonesite's TestForms).
func TestEveryReportRowCanBeFedFromSlips(t *testing.T) {
	o := emptyOffice(t)
	o.AddUsers()
	o.key.Area = o.AddArea()

	var rows []string
	add := func(format string, args ...any) { rows = append(rows, fmt.Sprintf(format, args...)) }
	arrive := func(home int, name string, relation int, sex string, born, marital int, more string) {
		add("4|ho=%d|member.name=%s|member.relation=%d|member.sex=%s|member.born=2/3/%d|member.marital=%d|date=1%s", home, name, relation, sex, born, marital, more)
	}
	for i, name := range strings.Fields("An Bảo Cát Dung Đức Giang Hà Khang Linh Minh Ngọc Oanh Phúc Quân Sơn Tâm") {
		arrive(i+1, "Lê Văn "+name, 1, "male", 1985, 2, "")
		arrive(i+1, "Võ Thị "+name, 2, "female", 1988, 2, "")
	}
	arrive(20, "Siu Già", 1, "female", 1940, 4, "|type=collective")
	arrive(20, "Siu Lan", 8, "female", 1990, 1, "")
	arrive(20, "Siu Khách", 8, "male", 1990, 1, "|member.residence=3")
	arrive(21, "Ksor Blin", 1, "male", 2000, 1, "")
	arrive(22, "Nay Hoa", 1, "female", 2001, 1, "")
	arrive(23, "Rơ Mah Tú", 1, "male", 2003, 1, "")
	arrive(24, "Puih Nụ", 1, "female", 2009, 1, "")
	arrive(25, "Kpă Chết", 1, "male", 1950, 1, "")
	arrive(26, "Kpă Đi", 1, "male", 1970, 1, "")
	add("6|ho=21|nguoi=1|what=ket-hon|value=22/1|date=20")
	add("1|ho=11|nguoi=2|child.name=Lê Một|child.sex=male|child.born=20|order=1")
	add("1|ho=12|nguoi=2|child.name=Lê Hai|child.sex=male|child.born=20|order=1")
	add("1|ho=12|nguoi=2|child.name=Lê Ba|child.sex=female|child.born=20|order=2")
	o.approve(population.MonthPeriod(2025, 6), rows...)

	rows = nil
	for method := 1; method <= 8; method++ {
		add("7|ho=%d|nguoi=2|date=3|method=%d|how=1", method, method)
	}
	add("7|ho=9|nguoi=2|date=3|method=1|how=2")
	add("7|ho=10|nguoi=2|date=3|method=7|how=2")
	add("8|ho=9|nguoi=2|date=20|method=1")
	add("8|ho=10|nguoi=2|date=20|method=7")
	add("7|ho=15|nguoi=2|date=3|method=1|how=3")
	add("1|ho=11|nguoi=2|child.name=Lê Tư|child.sex=male|child.born=5|order=2")
	add("1|ho=12|nguoi=2|child.name=Lê Năm|child.sex=female|child.born=5|order=3")
	add("1|ho=24|nguoi=1|child.name=Puih Sáu|child.sex=female|child.born=25|order=1")
	add("2|ho=11|nguoi=4|date=7|results.all=normal|follow_up=1")
	add("9|ho=13|nguoi=2|date=3|outcome=mang-thai|due=15/7")
	add("10|ho=13|nguoi=2|date=9|results.all=normal|follow_up=1")
	add("12|ho=23|nguoi=1|date=2|follow_up=1")
	add("6|ho=23|nguoi=1|what=ket-hon|value=24/1|date=10|kin=1|counselled=1")
	add("6|ho=14|nguoi=1|what=ly-hon|date=10")
	add("6|ho=20|nguoi=1|what=insurance|value=6412345678|date=10")
	add("11|ho=20|nguoi=1|date=12")
	add("3|ho=25|nguoi=1|date=12")
	add("5|ho=26|persons=*|date=12")
	arrive(16, "Lê Tới", 8, "male", 1999, 1, "")
	december := population.MonthPeriod(2026, 12)
	o.approve(december, rows...)

	exact := map[string]int{ // of 02-DSX
		"2": 32 + 8 + 6 + 1 - 2, "1": 21, "1.1": 20, "6": 2, "6.1": 1, "6.2": 2, "7": 1, "12": 2, "12.1": 1, "20": 1, "20.1": 1,
	}
	layouts, err := report.Layouts()
	if err != nil {
		t.Fatal(err)
	}
	fed := make(map[string]bool) // by formula; an earlier layout is no longer computed
	o.View(func(v *register.View) {
		for _, l := range layouts {
			if current, err := report.LayoutInForce(layouts, l.Form, december); err != nil || current.ID != l.ID {
				continue
			}
			r, err := report.Compute(v, report.Options{From: december, Layout: l.Form})
			if err != nil {
				t.Fatal(err)
			}
			for i, row := range r.Rows {
				fed[l.Rows[i].Formula] = fed[l.Rows[i].Formula] || row.Value > 0
				if want, ok := exact[row.Code]; ok && l.Form == report.Form02DSX && row.Value != want {
					t.Errorf("02-DSX row %s is %d, want %d", row.Code, row.Value, want)
				}
			}
		}
	})
	for _, l := range layouts {
		for _, row := range l.Rows {
			if !row.Heading && !strings.HasPrefix(row.Formula, "figure(") && !fed[row.Formula] {
				t.Errorf("no slip feeds row %s of %s: %s", row.Code, l.ID, row.Formula)
			}
		}
	}
}
