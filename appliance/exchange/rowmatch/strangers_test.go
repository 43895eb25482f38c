package rowmatch_test

import (
	"fmt"
	"slices"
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

func TestScriptsTakeResidentsByNameAndYear(t *testing.T) {
	c := synthetic.New(synthetic.Options{Seed: 1, Persons: 2000})
	b, names := newBook(t, c), make(map[string]int)
	for r := range c.Residents() {
		names[population.LooseNameKey(r.Facts.Name)]++
	}
	const residents = 20
	var rows []listed
	for _, f := range draw(t, c, residents, func(f population.Facts) bool {
		return f.Born.Year < 1960 && names[population.LooseNameKey(f.Name)] == 1
	}) {
		rows = append(rows, listed{Facts: population.Facts{Name: f.Name, Born: population.Date{Year: f.Born.Year}}})
	}
	stranger := []listed{{Facts: population.Facts{Name: "Khuất Duy Xoan", Born: population.Date{Year: 1921}}}}
	for name, read := range map[string]func([]listed) []bool{"round": b.roundTable, "import": b.imports(layout{"DANH SÁCH", "", "STT", "#"})} {
		for strangers, want := range map[int]int{0: residents, 2: residents, 10: 0} {
			if got := countTrue(read(slices.Concat(rows, slices.Repeat(stranger, strangers)))); got != want {
				t.Errorf("%s with %d strangers: got %d rows taken, want %d", name, strangers, got, want)
			}
		}

		// Being the only bearer of a name is no evidence in a list that has outsiders.
		unaged := slices.Clone(rows)
		for i := range unaged {
			unaged[i].Born = population.Date{}
		}
		if got := countTrue(read(slices.Concat(unaged, stranger))); got != 0 {
			t.Errorf("%s with names alone: got %d rows taken, want 0", name, got)
		}
	}
}

func TestRoundChecksAgeAndName(t *testing.T) {
	b := bookWithHoa(t)
	var hoa population.ID
	b.View(func(v *register.View) { hoa = population.PersonsNamed(v, "Tạ Thị Hoa")[0] })

	const byAge = "Họ và tên;Tuổi;Thôn;Ngày khám\nTạ Thị Hoa;%s;Tân Lập;15/10/2026\n"
	byID := "Mã;Họ và tên;Ngày khám\n" + hoa.String() + ";%s;15/10/2026\n"
	for _, tt := range []struct {
		layout, cell string
		rejected     int
	}{
		{byAge, "71", 0},
		{byAge, "34", 1},
		{byID, "Tạ Thị Hoa", 0},
		{byID, "TA THI HOA", 0},
		{byID, "", 0},
		{byID, "Lê Văn An", 1},
	} {
		file := fmt.Sprintf(tt.layout, tt.cell)
		got := must(roundfile.Import(t.Context(), b.actions, officer, b.round, "kham.csv", must(tablereader.Read(strings.NewReader(file)))))
		if len(got.Rejected) != tt.rejected {
			t.Errorf("%s: got %+v, want %d rows rejected", file, got.Rejected, tt.rejected)
		}
	}
}

// TestOtherRowsRevealANamesake uses a small book whose station does not know its commune's name.
func TestOtherRowsRevealANamesake(t *testing.T) {
	b := bookWithHoa(t)
	area := b.MustConfirm(2, "thử", population.AreaDefined{Number: 93, Unit: 23764, Hamlet: "Thôn 93"}).IDs[0]
	mo := appliancetest.Member("Mạc Thị Mơ", population.RelHead, population.Female, hoaBorn, population.Widowed)
	b.MustConfirm(2, "thử", population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: 1},
		Date: population.Date{Year: 2026, Month: 1, Day: 1}, Members: []population.Member{mo}})
	type row = rowmatch.Row
	const stranger, resident, hamlet, here, there = "Khuất Duy Xoan", "Tạ Thị Hoa", "Thôn 93", "xã Ia Grai", "xã Ia Hrung"
	for name, tt := range map[string]struct {
		first, others row
		sure          bool
	}{
		"among residents":       {row{}, row{Name: resident}, true},
		"among strangers":       {row{}, row{Name: stranger}, false},
		"hamlet of strangers":   {row{Hamlet: hamlet}, row{Name: stranger, Hamlet: hamlet}, false},
		"commune of residents":  {row{Hamlet: hamlet, Address: here}, row{Name: resident, Address: here}, true},
		"only row of a commune": {row{Hamlet: hamlet, Address: there}, row{Name: resident, Address: here}, false},
		"weddings of strangers": {row{Hamlet: hamlet, Address: there, Optional: true}, row{Name: stranger, Address: there, Optional: true}, false},
	} {
		tt.first.Name, tt.first.Born.Year, tt.others.Born.Year = mo.Name, hoaBorn.Year, hoaBorn.Year
		rows := append([]row{tt.first}, slices.Repeat([]row{tt.others}, 10)...)
		b.View(func(v *register.View) {
			o := rowmatch.Options{Repeats: true, Scope: rowmatch.PresumedResidents}
			got := must(rowmatch.Match(t.Context(), v, len(rows), func(i int) row { return rows[i] }, o))[0]
			if got.Person == 0 || (got.Verdict == rowmatch.Sure) != tt.sure || got.Presumed && !tt.sure {
				t.Errorf("%s: got %+v, want a person and sure=%v", name, got, tt.sure)
			}
		})
	}
}

func TestRoundReportsPresumedRows(t *testing.T) {
	b := bookWithHoa(t)
	const file = "Họ và tên;Ngày sinh;Thôn;Ngày khám\nTạ Thị Hoa;25/04/1955;;15/10/2026\nLê Văn An;1953;;15/10/2026\n"
	got := b.importResidents(must(tablereader.Read(strings.NewReader(file))))
	if len(got.Rejected) > 0 || len(got.Presumed) != 1 || got.Presumed[0].Line != 3 {
		t.Errorf("got %+v, want no row rejected and only line 3 presumed", got)
	}
}

func TestRoundReadsTheFullDateOfBirth(t *testing.T) {
	b := bookWithHoa(t)
	mo := appliancetest.Member("Mạc Thị Mơ", population.RelHead, population.Female, population.Date{Year: 1950, Month: 3, Day: 4}, population.Widowed)
	e := population.HouseholdOpened{Type: population.KindFamily, Number: population.HouseholdNumber{Number: 8},
		Date: population.Date{Year: 2026, Month: 1, Day: 1}, Members: []population.Member{mo}}
	b.View(func(v *register.View) { e.Area = v.AreaByNumber(90) })
	b.MustConfirm(2, "thử", e)
	const both = "Họ và tên;Năm sinh;Ngày sinh;Thôn;Ngày khám\nTạ Thị Hoa;1955;25/04/1955;;15/10/2026\n"
	for name, tt := range map[string]struct {
		file     string
		rejected int
	}{
		"year first":     {both, 0},
		"date first":     {"Họ và tên;Ngày sinh;Năm sinh;Ngày khám\nTạ Thị Hoa;25/04/1955;1955;15/10/2026\n", 0},
		"year as a date": {both + "Lê Văn An;1953;1953;Tân Lập;15/10/2026\n", 0},
		"no date":        {both + "Lê Văn An;1953;;Tân Lập;15/10/2026\n", 0},
		"another year":   {both + "Lê Văn An;1933;;Tân Lập;15/10/2026\n", 1},
		"two orders":     {"Họ và tên;Ngày sinh;Ngày khám\nMạc Thị Mơ;04/03/1950;10/15/2026\n", 0},
		"month first":    {"Họ và tên;Ngày sinh;Ngày khám\nMạc Thị Mơ;03/04/1950;10/15/2026\n", 0},
		"another day":    {"Họ và tên;Ngày sinh;Ngày khám\nMạc Thị Mơ;03/04/1950;15/10/2026\n", 1},
	} {
		got := must(roundfile.Import(t.Context(), b.actions, officer, b.round, "kham.csv", must(tablereader.Read(strings.NewReader(tt.file)))))
		if len(got.Rejected) != tt.rejected || got.Blank > 0 {
			t.Errorf("%s: got %+v, want %d rows rejected and none blank", name, got, tt.rejected)
		}
	}
}
