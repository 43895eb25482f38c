package stafflist_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/stafflist"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
)

var options = stafflist.Options{Today: population.Date{Year: 2026, Month: 12, Day: 1}, From: population.Date{Year: 2026, Month: 6, Day: 1}}

func commune() *territory.Map {
	var entries []population.Entry
	for i, name := range []string{"Làng Kép", "Làng Kép", "Thôn Tung", "Thôn 4", "Bản Mới"} {
		entries = append(entries, population.AreaDefined{ID: population.NewID(1, uint32(i+1)), Number: uint32(i + 1), Hamlet: name})
	}
	return territory.Fold(nil).WithEntries(options.Today, entries...)
}

func read(text string) (*stafflist.List, error) {
	file, err := tablereader.Read(strings.NewReader(text))
	if err != nil {
		return nil, err
	}
	return stafflist.Read(file, stafflist.Layouts{}, nil)
}

func TestPlan(t *testing.T) {
	for _, tt := range []struct {
		name, file string
		reasons    string // of each row; "-" if it is taken
		holders    string // of areas 1 to 5
		people     int
		unused     string
	}{
		{"numbers", `DANH SÁCH CỘNG TÁC VIÊN;;;;
STT;Họ và tên;Địa bàn phụ trách;Số hộ;
1;Siu Hoa;ĐB 1, 2;130;
2;Ksor Mai;3-4;90;mới
3;Lê Thị Tòng;9;;
4;;5;;
5;Rơ Lan;3;;`, "not_data - - unknown_place no_name area_taken", "Siu Hoa,Siu Hoa,Ksor Mai,Ksor Mai,", 2, "STT,Số hộ,E"},
		{"hamlets", `Họ đệm;Tên;Thôn;Y tế thôn bản
Siu;Hoa;lang kep;x
Ksor;Mai;Tung, Thôn 4;
Rơ;Lan;Bản Mới;có lẽ`, "- - bad_answer", "Siu Hoa,Siu Hoa,Ksor Mai,Ksor Mai,", 2, ""},
		{"rows by shape", `<html><table><tr><td>TT<td colspan=2>Họ và tên<td>Địa bàn
<tr><td>(1)<td>(2)<td>(3)<td>(4)
<tr><td colspan=4>Làng Kép
<tr><td>1<td>Siu<td>Hoa<td>1
<tr><td>2<td colspan=2>Tòng Thị Mai<td>3
<tr><td><td>Tổng cộng<td><td>2</table>`, "not_data not_data - - not_data", "Siu Hoa,,Tòng Thị Mai,,", 2, "TT"},
		{"two in a hamlet", "Cộng tác viên;Thôn\nSiu Hoa;Làng Kép\nKsor Mai;Làng Kép", "which_area which_area", ",,,,", 0, ""},
		{"wrong hamlet", "Tên CTV;Thôn;Địa bàn số\nSiu Hoa;Thôn Tung;1", "other_hamlet", ",,,,", 0, ""},
		{"namesakes", "Họ tên;Năm sinh;ĐB\nSiu Hoa;1980;1\nSiu Hoa;1975;2\nSiu Hoa;1980;3", "- - -", "Siu Hoa,Siu Hoa,Siu Hoa,,", 2, "Năm sinh"},
		{"numbers as decimals", "Họ tên;Địa bàn;Năm tham gia;Y tế\nSiu\u00a0Hoa;1.0;2020.0;1.0", "-", "Siu Hoa,,,,", 1, ""},
		{"marked namesakes", "Họ tên;ĐB\nSiu Hoa 1;1\nSiu Hoa 2;2\nLê Na (A);3", "- - -", "Siu Hoa,Siu Hoa,Lê Na A,,", 3, ""},
		{"history", `Họ tên;Địa bàn;Từ ngày;Đến ngày
Ksor Mai;1;01/09/2026;
Siu Hoa;1;2019;31/08/2026
Rơ Lan;3;2020;30/06/2026
Lê Na;4;31/02/2026;
Lê Ly;5;01/01/2027;`, "- - - bad_date bad_date", "Ksor Mai,,,,", 3, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			list, err := read(tt.file)
			if err != nil {
				t.Fatal(err)
			}
			plan := stafflist.NewPlan(list, commune(), options)
			var reasons, holders []string
			for _, r := range plan.Rows {
				reasons = append(reasons, string(cmp.Or(r.Reason, "-")))
			}
			m := commune().WithEntries(options.Today, plan.Entries...)
			for _, a := range m.Areas(territory.Now) {
				holders = append(holders, a.Collaborator.Name)
			}
			got := []string{strings.Join(reasons, " "), strings.Join(holders, ","), fmt.Sprint(len(m.Collaborators())), strings.Join(list.Unused, ",")}
			if want := []string{tt.reasons, tt.holders, fmt.Sprint(tt.people), tt.unused}; !slices.Equal(got, want) {
				t.Errorf("got %q\nwant %q", got, want)
			}
			if again := stafflist.NewPlan(list, m, options); len(again.Entries) > 0 {
				t.Errorf("a second import records %v", again.Entries)
			}
		})
	}
}

func TestNamesakesNeedEvidenceOrAnAnswer(t *testing.T) {
	const lan = "Nguyễn Thị Lan"
	book := commune().WithEntries(options.Today,
		population.CollaboratorDefined{Number: 10001, Name: lan},
		population.AreasAssigned{Collaborator: 10001, Areas: []population.ID{population.NewID(1, 5)}, Date: population.Date{Year: 2020, Month: 1, Day: 1}})
	for _, tt := range []struct {
		name  string
		m     *territory.Map
		areas []int // of the rows, which all name Lan
		same  map[int]bool
		want  string // the collaborators of areas 1 to 5
	}{
		{"two rows", commune(), []int{1, 3}, nil, "[10001 0 0 0 0]"},
		{"two rows of one woman", commune(), []int{1, 3}, map[int]bool{1: true}, "[10001 0 10001 0 0]"},
		{"three women", commune(), []int{1, 2, 3}, map[int]bool{1: false, 2: false}, "[10001 10002 10003 0 0]"},
		{"her own area", book, []int{5}, nil, "[0 0 0 0 10001]"},
		{"another area", book, []int{1}, nil, "[0 0 0 0 10001]"},
		{"she takes another area", book, []int{1}, map[int]bool{0: true}, "[10001 0 0 0 10001]"},
		{"a namesake takes it", book, []int{1}, map[int]bool{0: false}, "[10002 0 0 0 10001]"},
		{"a namesake above her", book, []int{1, 5}, map[int]bool{1: false}, "[10002 0 0 0 10001]"},
		{"an unanswered namesake above her", book, []int{1, 5}, nil, "[0 0 0 0 10001]"},
	} {
		file := "Họ tên;ĐB"
		for _, n := range tt.areas {
			file += fmt.Sprintf("\n%s;%d", lan, n)
		}
		list, err := read(file)
		if err != nil {
			t.Fatal(err)
		}

		o := options
		o.Same = tt.same
		var got []uint32
		for _, a := range tt.m.WithEntries(o.Today, stafflist.NewPlan(list, tt.m, o).Entries...).Areas(territory.Now) {
			got = append(got, a.Collaborator.Number)
		}
		if fmt.Sprint(got) != tt.want {
			t.Errorf("%s: got the collaborators %v, want %s", tt.name, got, tt.want)
		}
	}
}

func TestDates(t *testing.T) {
	for _, tt := range []struct {
		first, second, want string
		ask                 bool
	}{
		{"3/25/2026", "5/4/2026", "2026-03-25 2026-05-04", false},
		{"25/3/26", "5/4/2026", "2026-03-25 2026-04-05", false},
		{"46106", "04/05/2026", "2026-03-25 2026-05-04", false},
		{"46106.0", "2020.0", "2026-03-25 2020-01-01", false},
		{"46,106", "2.020", "2026-03-25 2020-01-01", false},
		{"tháng 3 năm 2026", "5/4/2026", "2026-03-01 2026-04-05", true},
	} {
		list, err := read("Họ tên;Địa bàn;Từ ngày\nSiu Hoa;1;" + tt.first + "\nKsor Mai;2;" + tt.second)
		if err != nil {
			t.Fatal(err)
		}
		rows := stafflist.NewPlan(list, commune(), options).Rows
		if got := rows[0].From.String() + " " + rows[1].From.String(); got != tt.want || list.AskOrder != tt.ask {
			t.Errorf("%s and %s: got %s, ask %t, want %s, ask %t", tt.first, tt.second, got, list.AskOrder, tt.want, tt.ask)
		}
	}
}

// Every row but a heading has an outcome, and a taken row has a name and an area.
func FuzzPlan(f *testing.F) {
	f.Add("Họ tên;Địa bàn;Thôn;Từ ngày;Y tế\nSiu Hoa;1-2;;2019;x\nKsor Mai;;Tung;;")
	f.Fuzz(func(t *testing.T, text string) {
		file, err := tablereader.Read(strings.NewReader(text))
		if err != nil {
			return
		}
		list, err := stafflist.Read(file, stafflist.Layouts{}, nil)
		if err != nil {
			return
		}
		plan := stafflist.NewPlan(list, commune(), options)
		if headings := file.RowCount() - len(plan.Rows); headings < 1 || headings > len(file.Sheets) {
			t.Errorf("%d outcomes for %d rows", len(plan.Rows), file.RowCount())
		}
		for _, r := range plan.Rows {
			if r.Reason == "" && (r.Name == "" || len(r.Areas) == 0) {
				t.Errorf("line %d is taken: %+v", r.Line, r)
			}
		}
	})
}
