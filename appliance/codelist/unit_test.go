package codelist_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/codelist"
	"tramxa/appliance/population"
)

const someUnits = `province_code,province,commune_code,kind,name,valid_from,valid_to
75,Đồng Nai,26005,Xã,Tân An,2025-07-01,2026-04-29
75,Đồng Nai,26005,Phường,Tân An,2026-04-30,
66,Đắk Lắk,24415,Xã,M'Đrắk,2025-07-01,
56,Khánh Hoà,22366,Phường,Nha Trang,2025-07-01,
`

func mustUnits(t testing.TB, s string) *codelist.Units {
	t.Helper()
	u, bad, err := codelist.ReadUnits(strings.NewReader(s))
	if err != nil || len(bad) > 0 {
		t.Fatal(err, bad)
	}
	return u
}

func TestUnitsAreDated(t *testing.T) {
	u := mustUnits(t, someUnits)
	for _, c := range []struct {
		on   population.Date
		kind string
	}{
		{day(2025, 6, 30), ""}, {day(2025, 7, 1), "xa"}, {day(2026, 4, 29), "xa"}, {day(2026, 4, 30), "phuong"}, {population.Date{}, "phuong"},
	} {
		got, ok := u.ByCode("26005", c.on)
		if got.Kind != c.kind || ok != (c.kind != "") {
			t.Errorf("on %v it is %q, want %q", c.on, got.Kind, c.kind)
		}
	}
}

func TestOtherColumnsProveTheOrderOfAUnitsDates(t *testing.T) {
	u := mustUnits(t, "commune_code,kind,name,province_code,valid_from,Ngày ký\n00004,Phường,Ba Đình,01,7/1/2025,6/16/2025\n")
	if got, _ := u.ByCode("00004", population.Date{}); got.From != day(2025, 7, 1) {
		t.Errorf("got %v, want 2025-07-01", got.From)
	}
}

func TestReadUnitsReportsInvalidLines(t *testing.T) {
	in := "commune_code,kind,name,province_code,province\n" +
		"00004,Phường,Ba Đình,01,Hà Nội\n" +
		"0004,Phường,Ba Đình,01,Hà Nội\n" +
		"00005,Huyện,Ba Đình,01,Hà Nội\n" +
		"00006,Xã,Ba Đình,64,Gia Lai\n" +
		"00007,Xã,Ba Đình,01,Gia Lai\n" +
		"00008,Xã,,01,Hà Nội\n" +
		"00009,Xã,\"Ba\" x,01,Hà Nội\n" +
		"00004,Xã,Ba Đình,01,Hà Nội\n"
	u, bad, err := codelist.ReadUnits(strings.NewReader(in))
	if err != nil {
		t.Fatal(err)
	}
	var lines []int
	for _, b := range bad {
		lines = append(lines, b.Line)
	}
	if want := []int{3, 4, 5, 6, 7, 8, 9}; u.Len() != 1 || !slices.Equal(lines, want) {
		t.Errorf("taken %d, refused lines %v, want 1 and %v", u.Len(), lines, want)
	}
	if _, _, err := codelist.ReadUnits(strings.NewReader("a,b\n")); !errors.Is(err, codelist.ErrUnitFile) {
		t.Errorf("a file without the columns: %v", err)
	}
}

// Spreadsheets save CSV with semicolons, a byte-order mark and no leading zeros.
func TestReadUnitsSpreadsheetCSV(t *testing.T) {
	u := mustUnits(t, "\ufeffprovince_code;province;commune_code;kind;name\r\n1;Hà Nội;4;Phường;Ba Đình\r\n66;Đắk Lắk;24415;Xã;M'Đrắk\r\n")
	if got, ok := u.ByCode("00004", population.Date{}); !ok || got.ProvinceCode != "01" || u.Len() != 2 {
		t.Errorf("%d units, %+v", u.Len(), got)
	}
}

func TestReadUnitsCellFormats(t *testing.T) {
	u := mustUnits(t, "Mã,Tên,Cấp,Mã TP,Từ ngày,Đến ngày\nTỈNH GIA LAI,,,,,\n23764.0,Xã\u00a0Ia\u00a0Grai,Xã,52.0,7/1/2025,4/29/2026\n23764,Phường Ia Grai,,52,46142,-\n")
	want := []codelist.Unit{
		{Code: "23764", Kind: "xa", Name: "Ia Grai", ProvinceCode: "52", Province: "Gia Lai", From: day(2025, 7, 1), To: day(2026, 4, 29)},
		{Code: "23764", Kind: "phuong", Name: "Ia Grai", ProvinceCode: "52", Province: "Gia Lai", From: day(2026, 4, 30)},
	}
	if got := u.All(); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestReadUnitsReadsAllCommunes(t *testing.T) {
	u, bad, err := codelist.ReadUnits(shared(t, "communes_2025.csv"))
	if err != nil || len(bad) > 0 || u.Len() != 3321 {
		t.Fatal(err, bad, u.Len())
	}
}

// The number of rows per code is limited, because the overlap check is quadratic.
func TestReadUnitsLimitsRowsPerCode(t *testing.T) {
	var b strings.Builder
	b.WriteString("province_code,province,commune_code,kind,name,valid_from,valid_to\n")
	for year := 1900; year < 2000; year++ {
		fmt.Fprintf(&b, "01,Hà Nội,00004,Phường,Ba Đình,%d-01-01,%d-12-31\n", year, year)
	}
	u, bad, err := codelist.ReadUnits(strings.NewReader(b.String()))
	if err != nil || u.Len() != 64 || len(bad) != 36 || bad[0].Line != 66 {
		t.Fatalf("%d taken, %v, %v", u.Len(), bad, err)
	}
}

func FuzzReadUnits(f *testing.F) {
	f.Add([]byte(someUnits))
	f.Add([]byte("\ufeffprovince_code,province,commune_code,kind,name\n01,Hà Nội,00004,Phường,\"Ba\nĐình\"\n"))
	f.Add([]byte("province_code,province,commune_code,kind,name\n\"\n"))
	f.Fuzz(func(t *testing.T, in []byte) {
		u, _, err := codelist.ReadUnits(bytes.NewReader(in))
		if err != nil {
			return
		}
		var a, b bytes.Buffer
		if _, err := u.WriteTo(&a); err != nil {
			t.Fatal(err)
		}
		again, bad, err := codelist.ReadUnits(bytes.NewReader(a.Bytes()))
		if err != nil || len(bad) > 0 {
			t.Fatalf("canonical form refused: %v %v\n%s", err, bad, a.Bytes())
		}
		if _, err := again.WriteTo(&b); err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(a.Bytes(), b.Bytes()) {
			t.Fatalf("not canonical:\n%s\n%s", a.Bytes(), b.Bytes())
		}
	})
}

func FuzzMatch(f *testing.F) {
	f.Add("Gia-rai")
	f.Add("\xff\u0301 H’")
	f.Fuzz(func(t *testing.T, s string) {
		for _, l := range codelist.Lists() {
			codelist.Match(l, s)
		}
	})
}
