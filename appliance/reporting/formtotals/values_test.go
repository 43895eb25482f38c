package formtotals_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
)

func months(text string) report.Months {
	m, _ := report.ParseMonths(text) // zero for ""
	return m
}

// layouts returns the monthly, quarterly and yearly forms of 2026.
func layouts(t testing.TB) (list []report.Layout) {
	all, err := report.Layouts()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"01-DSX", "02-DSX", "03-DSX"} {
		l, err := report.LayoutInForce(all, name, population.MonthPeriod(2026, 6))
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, l)
	}
	return list
}

// open returns the only form of a file.
func open(t *testing.T, r formtotals.Reader, name, file string, p formtotals.Pointing) *formtotals.Form {
	t.Helper()
	r.Point = func(*formtotals.Form) formtotals.Pointing { return p }
	books, err := r.Open(formtotals.File{Name: name, Data: []byte(file)})
	if err != nil {
		t.Fatal(err)
	}
	if len(books[0].Forms) != 1 {
		t.Fatalf("%q: got %+v, want one form", file, books[0])
	}
	return books[0].Forms[0]
}

// values reads a file's only report as a station does, with the codes of the quarterly form.
func values(t *testing.T, file, period string) formtotals.Values {
	t.Helper()
	f := open(t, formtotals.Reader{}, "a", file, formtotals.Pointing{})
	if len(f.Columns) != 1 {
		t.Fatalf("%q: got the columns %v and %q, want one column", file, f.Columns, f.Question)
	}
	forms := layouts(t)
	rows := formtotals.RowsFor(formtotals.Rows(forms[0], forms[1]), months(period))
	if months(period).Form() != "01-DSX" {
		forms[0], forms[1] = forms[1], forms[0]
	}
	return f.Values(f.Columns[0], rows, forms)
}

func TestValuesOfWholeForms(t *testing.T) {
	forms := layouts(t)
	rows := formtotals.Rows(forms[0], forms[1])
	for i, form := range forms {
		period, title := months("2026-Q2"), "QUÝ II NĂM 2026"
		if i == 0 {
			period, title = months("2026-04"), "tháng 4/2026"
		}
		printed := "BÁO CÁO DÂN SỐ " + title + ";;;\nSTT;Tên chỉ tiêu;Đơn vị tính;Số lượng\n(1);(2);(3);(4)\n"
		r := &report.Report{Form: form.Form, From: period.From, To: period.To}
		want, yearlyOnly := make(map[string]string), 0
		for n, row := range form.Rows {
			var out report.Row
			out.Code, out.Vi, out.Heading, out.Value, out.Carried = row.Code, row.Vi, row.Heading, 100+n, 7
			r.Rows = append(r.Rows, out)
			if strings.Contains(row.Code, ".") {
				row.Code, row.Vi = "", "- "+row.Vi
			}
			printed += fmt.Sprintf("%s;%s;người;%s\n", row.Code, row.Vi, out.Cell())
			if k := slices.IndexFunc(rows, func(o formtotals.Row) bool { return o.Formula == row.Formula }); k >= 0 {
				want[rows[k].Key()] = out.Cell()
			} else if !row.Heading {
				yearlyOnly++
			}
		}
		var csv, xlsx strings.Builder
		if err := errors.Join(r.WriteCSV(&csv), r.WriteXLSX(&xlsx)); err != nil {
			t.Fatal(err)
		}
		for name, file := range map[string]string{"printed": printed, "csv": csv.String(), "xlsx": xlsx.String()} {
			if got := values(t, file, period.String()); !maps.Equal(got.Text, want) || len(got.Skipped) != yearlyOnly {
				t.Errorf("%s, %s: got %v and skipped %v, want %v and %d skipped", form.Form, name, got.Text, got.Skipped, want, yearlyOnly)
			}
		}
	}
}

func TestValuesOfParts(t *testing.T) {
	const listeners = "Trong đó: Số lượt người tham dự;120"
	for _, tt := range []struct {
		lines, want string
		skipped     int
	}{
		{"27;Tuyên truyền;\n-;" + listeners, "map[27.1:120]", 0},
		{"28;Lưu động;3\n28;" + listeners, "map[28:3 28.1:120]", 0},
		{"27;Tuyên truyền;3\n28.1;" + listeners, "map[27:3 28.1:120]", 0},
		{"27;Tuyên truyền;3\n77;Hội thi;1\n;" + listeners, "map[27:3]", 2},
		{";" + listeners, "map[]", 1},
		{"4;Sinh;9\n;Trong đó:;\n;Nam;5\n;Nữ;4\n5;Chết;3\n;Trong đó: Nữ;1", "map[4:9 4.1:5 4.2:4 5:3]", 1},
		{"4;Sinh;9\n4.1;Nữ;4\n4.2;Nam;5", "map[4:9 4.1:5 4.2:4]", 0},
		{"12;Đặt vòng mới;9\n;Trong đó: miễn phí;5\n;Trong đó: thay vòng;2", "map[12:9 12.1:2]", 1},
	} {
		got := values(t, "STT;Tên chỉ tiêu;Quý II\n"+tt.lines+"\n", "2026-Q2")
		if fmt.Sprint(got.Text) != tt.want || len(got.Skipped) != tt.skipped {
			t.Errorf("%q: got %v and skipped %v, want %s and %d skipped", tt.lines, got.Text, got.Skipped, tt.want, tt.skipped)
		}
	}
}

func TestLabelsAndCodes(t *testing.T) {
	for _, tt := range []struct{ file, period, want string }{
		{"STT;T3\n1;9\n", "2026-03", "map[4:9]"},
		{"STT;03/2026\n1;\n5;9\n9;\n", "2026-03", "map[5:9]"}, // only the quarterly form has a row 9
		{"Mã;Quý I (2026)\n4,1;9\n", "2026-Q1", "map[4.1:9]"},
		{"STT;Chỉ tiêu;ĐVT;Số lượng\n1;Hộ của xã;Hộ;1\u00a0234\n5;Qua đời;Người;chín\n", "2026-Q1", "map[1:1234 5:chín]"},
		{"Tên chỉ tiêu;;Đơn vị tính;Toàn xã\n1.;Tổng số trẻ sinh;Người;24\n2.;Có bầu;Người;40\n", "2026-03", "map[4:24 t2:40]"},
		{"TT;Nội dung;Cộng\n1;Số trẻ sinh;9\n2;Số phụ nữ đang mang thai tháng mới;5\n3;Số phụ nữ mang thai hiện còn;30\n4;Số phụ nữ tháo vòng;2\n", "2026-03", "map[13:2 4:9 t2:5]"},
		{"TT;Nội dung;Cộng\n1;Số trẻ sinh;9\n2;Số phụ nữ đang mang thai;5\n3;Số người chết;1\n4;BCS;28\n", "2026-03", "map[4:9 5:1 t2:5]"},
		{"Chỉ tiêu;Tổng\nSố trẻ sinh (người);9\nĐặt vòng mới;5\nThôi cấy;1\nSố người chết (nữ);2\n", "2026-03", "map[12:5 17:1 4:9]"},
		{"xx;yy\n4. Tổng số trẻ sinh;24\n5. Qua đời;3\n", "2026-Q1", "map[4:24 5:3]"},
		{"Tổng số trẻ sinh;24\nSố người chết;3\n", "2026-Q1", "map[4:24 5:3]"},
		{"Nội dung;;Kết quả\nSố trẻ sinh;;9\n;Số trẻ nam sinh ra;5\nSố người chết;;3\n", "2026-Q1", "map[4:9 4.1:5 5:3]"},
		{"Thôn;Số trẻ sinh;;;Số người chết;\n;Tổng số;Nam;Nữ;Tổng số;Nữ\nThôn 1;3;2;1;2;1\nThôn 2;6;3;3;1;0\nCộng;9;5;4;3;1\n", "2026-Q1", "map[4:9 4.1:5 4.2:4 5:3]"},
	} {
		if got := fmt.Sprint(values(t, tt.file, tt.period).Text); got != tt.want {
			t.Errorf("%q: got %s, want %s", tt.file, got, tt.want)
		}
	}
}

func TestDashesAndZeros(t *testing.T) {
	for _, tt := range []struct{ file, want string }{
		{"Số lượng\nDân số;-\nSố người kết hôn;250\nSố người tảo hôn;–", "ask [6.1], unknown [2], unfilled false"},
		{"Số lượng\nSố người chết;0\nSố người tảo hôn;-", "ask [], unknown [6.1], unfilled false"},
		{"Số lượng\nSố trẻ sinh;0\nTrẻ nam;-\nTrẻ nữ;-", "ask [4.1 4.2], unknown [], unfilled false"},
		{"Số lượng\nSố trẻ sinh;-", "ask [4], unknown [], unfilled false"},
		{"Số lượng\nSố trẻ sinh;0\nTrẻ nam;\nTrẻ nữ;", "ask [], unknown [], unfilled true"},
		{"Số lượng\nSố trẻ sinh;0\nTrẻ nam;0\nTrẻ nữ;0", "ask [], unknown [], unfilled false"},
		{"Số lượng\nSố trẻ sinh;0", "ask [], unknown [], unfilled false"},
		{"Thôn 1;Thôn 2;Cộng\nSố trẻ sinh;0;0;0\nTrẻ nam;;;0\nSố người chết;;;0", "ask [], unknown [], unfilled true"},
		{"Tháng 4;Tháng 5;Tháng 6;Quý II\nSố trẻ sinh;;;;0\nSố người chết;;;;0", "ask [], unknown [], unfilled true"},
	} {
		v := values(t, "Năm 2026\nChỉ tiêu;"+tt.file+"\n", "2026-Q2")
		if got := fmt.Sprintf("ask %v, unknown %v, unfilled %v", v.Dashes, v.Unknown, v.Unfilled); got != tt.want {
			t.Errorf("%q: got %s, want %s", tt.file, got, tt.want)
		}
	}
}
