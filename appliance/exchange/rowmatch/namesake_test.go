package rowmatch_test

import (
	"strings"
	"testing"

	"tramxa/appliance/exchange/rowmatch"
	"tramxa/appliance/fieldwork/roundfile"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic"
	"tramxa/appliance/synthetic/appliancetest"
)

var hoaBorn = population.Date{Year: 1955, Month: 4, Day: 25}

// bookWithHoa returns a small book in which Tạ Thị Hoa heads household 7 of Thôn Tân Lập.
func bookWithHoa(t *testing.T) *book {
	b := newBook(t, synthetic.New(synthetic.Options{Seed: 1, Persons: 50}))
	hoa := appliancetest.Member("Tạ Thị Hoa", population.RelHead, population.Female, hoaBorn, population.Married)
	hoa.Insurance = "6420000002"
	an := appliancetest.Member("Lê Văn An", population.RelSpouse, population.Male, population.Date{Year: 1953}, population.Married)
	an.Number = "064053000101"
	area := b.MustConfirm(2, "thử", population.AreaDefined{Number: 90, Unit: 23764, Hamlet: "Thôn Tân Lập"}).IDs[0]
	b.MustConfirm(2, "thử", population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: 7},
		Date: population.Date{Year: 2026, Month: 1, Day: 1}, Members: []population.Member{hoa, an}})
	return b
}

func TestDoubts(t *testing.T) {
	b, year, house := bookWithHoa(t), population.Date{Year: 1955}, population.HouseholdNumber{Number: 7}
	for _, tt := range []struct {
		row   rowmatch.Row
		scope rowmatch.Scope
		want  rowmatch.Doubt
	}{
		{row: rowmatch.Row{Born: hoaBorn}},
		{row: rowmatch.Row{Born: year, Hamlet: "Tân Lập"}},
		{row: rowmatch.Row{Born: year, Spouse: "Lê Văn An"}},
		{row: rowmatch.Row{Born: year, House: house}},
		{row: rowmatch.Row{Insurance: "6420000002", Address: "xã Ia Hrung"}},
		{row: rowmatch.Row{Born: year}, scope: rowmatch.OnlyResidents},
		{row: rowmatch.Row{Born: year}, want: rowmatch.NameOnly},
		{row: rowmatch.Row{Born: year, Hamlet: "Tân Lập", WeakHamlet: true}, want: rowmatch.NameOnly},
		{row: rowmatch.Row{House: house}, want: rowmatch.NameOnly}, // another area has a household 7 too
		{row: rowmatch.Row{Born: population.Date{Year: 1955, Month: 1, Day: 1}}, want: rowmatch.NameOnly},
		{row: rowmatch.Row{Born: year, Head: "Tạ Thị Hoa"}, want: rowmatch.NameOnly},
		{row: rowmatch.Row{Born: year, Spouse: "An"}, want: rowmatch.NameOnly},
		{row: rowmatch.Row{Born: year, Hamlet: "Làng Lạ", House: house}, want: rowmatch.NameOnly},
		{row: rowmatch.Row{Born: hoaBorn, Insurance: "6420000777"}, want: rowmatch.OtherNumber},
		{row: rowmatch.Row{Born: hoaBorn, Hamlet: "Tân Lập", Address: "xã Ia Hrung"}, scope: rowmatch.OnlyResidents, want: rowmatch.OtherCommune},
	} {
		tt.row.Name = "Tạ Thị Hoa"
		b.View(func(v *register.View) {
			o := rowmatch.Options{Scope: tt.scope, Commune: rowmatch.CommuneOf(v, b.actions.Station)}
			got := must(rowmatch.Match(t.Context(), v, 1, func(int) rowmatch.Row { return tt.row }, o))[0]
			if got.Doubt != tt.want || (got.Verdict == rowmatch.Sure) != (tt.want == 0) {
				t.Errorf("%+v: got %+v, want doubt %d", tt.row, got, tt.want)
			}
		})
	}
}

func TestHamletWithoutACommune(t *testing.T) {
	b := bookWithHoa(t)
	area := b.MustConfirm(2, "thử", population.AreaDefined{Number: 92, Unit: 23764, Hamlet: "Thôn 92"}).IDs[0]
	mo := appliancetest.Member("Mạc Thị Mơ", population.RelHead, population.Female, hoaBorn, population.Widowed)
	b.MustConfirm(2, "thử", population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: 1},
		Date: population.Date{Year: 2026, Month: 1, Day: 1}, Members: []population.Member{mo}})
	const strangers = 100
	for _, tt := range []struct {
		row   rowmatch.Row
		found int // the number of rows like it
		want  rowmatch.Doubt
	}{
		{rowmatch.Row{Name: mo.Name, Hamlet: "Thôn 92"}, 1, rowmatch.NameOnly},
		{rowmatch.Row{Name: mo.Name, Hamlet: "Thôn 92"}, 2 * strangers, rowmatch.NameOnly},
		{rowmatch.Row{Name: mo.Name, Hamlet: "Thôn 92", Address: "xã Ia Grai"}, 1, 0},
		{rowmatch.Row{Name: "Tạ Thị Hoa", Hamlet: "Tân Lập"}, 1, rowmatch.NameOnly},
		{rowmatch.Row{Name: "Tạ Thị Hoa", Hamlet: "Tân Lập"}, 2 * strangers, rowmatch.NameOnly},
		{rowmatch.Row{Name: "Tạ Thị Hoa", Hamlet: "Tân Lập"}, 20 * strangers, 0},
	} {
		tt.row.Born.Year = hoaBorn.Year
		row := func(i int) rowmatch.Row {
			if i < tt.found {
				return tt.row
			}
			return rowmatch.Row{Name: "Khuất Duy Xoan", Born: population.Date{Year: 1921}, Hamlet: tt.row.Hamlet}
		}
		b.View(func(v *register.View) {
			o := rowmatch.Options{Repeats: true, Commune: rowmatch.CommuneOf(v, b.actions.Station)}
			if got := must(rowmatch.Match(t.Context(), v, tt.found+strangers, row, o))[0]; got.Person == 0 || got.Doubt != tt.want {
				t.Errorf("%d times %+v: got %+v, want a person and doubt %d", tt.found, tt.row, got, tt.want)
			}
		})
	}
}

func TestNamesakeOfAnotherCommuneIsNotExamined(t *testing.T) {
	for place, file := range map[string]string{
		"Trạm y tế 23764": "Họ và tên;Năm sinh;Địa chỉ;Số CCCD;Ngày khám\nLê Văn An;1953;Thôn Tân Lập, xã Ia Grai;064053000101;15/10/2026\n" +
			"Tạ Thị Hoa;1955;Thôn 55, xã Ia Hrung;064155009999;15/10/2026\nTạ Thị Hoa;;Làng Mới, xã Ia Krái;;15/10/2026\n",
		"Xã Ia Grai": "Họ và tên;Ngày sinh;Thôn;Xã;Ngày khám\nLê Văn An;1953;Tân Lập;Ia Grai;202610150830\n" +
			"Tạ Thị Hoa;25/04/1955;;Ia Hrung;202610150830\nTạ Thị Hoa;1955;Tân Lập;Xã Ia Krái;202610150830\n",
	} {
		b := bookWithHoa(t)
		b.actions.Place = place
		got := must(roundfile.Import(t.Context(), b.actions, officer, b.round, "kham.csv", must(tablereader.Read(strings.NewReader(file)))))
		if got.Recorded != 1 || len(got.Rejected) != 2 || got.Rejected[0].Line != 3 {
			t.Errorf("%s: got %+v, want only the first row recorded", place, got)
		}
	}
}
