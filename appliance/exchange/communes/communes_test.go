package communes_test

import (
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/communes"
)

// The communes are synthetic, except for a few names that are also those of districts and provinces.
const units = `province_code,province,commune_code,kind,name
52,Gia Lai,90001,Xã,Ia Mây
52,Gia Lai,90002,Xã,Tân Thành
52,Gia Lai,90003,Xã,Tân Thạnh
52,Gia Lai,90004,Phường,Pleiku
66,Đắk Lắk,90005,Xã,Tân Thành
66,Đắk Lắk,90006,Xã,Ea H'Mây
79,Hồ Chí Minh,90007,Phường,Sài Gòn
79,Hồ Chí Minh,90008,Phường,Hoà Mây
`

const conversion = `old_province_code,old_province,old_district_code,old_district,old_commune_code,old_commune,divided,new_province_code,new_commune_code,new_commune
64,Tỉnh Gia Lai,622,Thành phố Pleiku,80001,Phường Đồi Thông,False,52,90004,Phường Pleiku
64,Tỉnh Gia Lai,628,Huyện Sông Mây,80002,Xã Ia Gió,True,52,90001,Xã Ia Mây
64,Tỉnh Gia Lai,628,Huyện Sông Mây,80002,Xã Ia Gió,True,52,90003,Xã Tân Thạnh
64,Tỉnh Gia Lai,628,Huyện Sông Mây,80003,Xã Tân Thành,False,52,90001,Xã Ia Mây
52,Tỉnh Bình Định,540,Huyện Quan Mây,80004,Thị trấn Cát Trắng,False,52,90002,Xã Tân Thành
79,Thành phố Hồ Chí Minh,770,Quận 3,80005,Phường 01,False,79,90009,Phường Hòa Mây
`

func read(t testing.TB, text string) *communes.List {
	t.Helper()
	f, err := communes.Read(strings.NewReader(text))
	if err != nil || len(f.Invalid) > 0 {
		t.Fatal(err, f.Invalid)
	}
	return f.List
}

func encode(t testing.TB, l *communes.List) []byte {
	t.Helper()
	b, err := json.Marshal(l)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestResolve(t *testing.T) {
	l := read(t, units).With(read(t, conversion))
	for text, want := range map[string]uint32{
		"Xã Ia Mây, Gia Lai": 90001, "ia may": 90001, "IA MÂY - GIA LAI": 90001, norm.NFD.String("x. Ia Mây"): 90001,
		"thôn 3 xã Ia Mây tỉnh Gia Lai, Việt Nam": 90001, "Ia Mây, huyện Sông Mây, Gia Lai": 90001,
		"Tân Thành, Gia Lai": 90002, "Tân Thạnh": 90003, "tan thanh dac lac": 90005, "ea hmay": 90006, "Ea H’Mây": 90006,
		"phường Pleiku": 90004, "Phường Sài Gòn, Hồ Chí Minh": 90007, "Hòa Mây, TP.HCM": 90008,
		// Former names.
		"doi thong": 90004, "Tân Thành, Sông Mây": 90001, "xã Tân Thành (cũ), Gia Lai": 90001, "TT Cát Trắng, Quan Mây, Bình Định": 90002,
		"P1 Q3 tphcm": 90008, // the table has another code for this commune
		// Several communes, or none.
		"Tân Thành": 0, "tan thanh, gia lai": 0, "Ia Gió": 0, "Pleiku": 0, "Pleiku, Gia Lai": 0, "Sài Gòn": 0, "Ia Mây, Nghệ An": 0, "Ia Máy": 0,
		"xã Khác, Ia Mây": 0, "thị xã Ia Mây": 0, "1": 0, "Hàn Quốc": 0, "không rõ": 0, "": 0, "xã": 0,
	} {
		if got := l.Code(text); got != want {
			t.Errorf("Code(%q) = %d, want %d", text, got, want)
		}
	}
	if got := read(t, strings.Join(strings.Split(units, "\n")[:2], "\n")).Code("Ia Mây"); got != 0 {
		t.Errorf("the list of one province resolved a name without a province to %d", got)
	}
}

func TestSearch(t *testing.T) {
	l := read(t, conversion).With(read(t, units))
	for text, want := range map[string][]uint32{
		"ia gio": {90001, 90003}, "xã Tân Thà": {90005, 90002, 90003, 90001}, "song may": {90001, 90003}, "tan thanh dak": {90005}, "Lào": nil, "": nil,
	} {
		var got []uint32
		for _, m := range l.Search(text, "66", 8) {
			got = append(got, m.Code)
		}
		if !slices.Equal(got, want) {
			t.Errorf("Search(%q) = %v, want %v", text, got, want)
		}
	}
	if m := l.Search("ia gio", "", 1); len(m) != 1 || !m[0].Divided || m[0].Former.Title() != "Xã Ia Gió, Huyện Sông Mây, Tỉnh Gia Lai" {
		t.Errorf("a divided commune: %+v", m)
	}
	if a, b := encode(t, l), encode(t, read(t, units).With(read(t, conversion))); string(a) != string(b) {
		t.Error("the order of the imports changed the list")
	}
}

func TestReadMessyConversionTable(t *testing.T) {
	f, err := communes.Read(strings.NewReader("\ufeffBẢNG CHUYỂN ĐỔI ĐƠN VỊ HÀNH CHÍNH;;;;;;;\r\n\r\n" +
		"STT;Tỉnh, thành phố;Tên Xã mới;Mã Xã mới;Tên Xã cũ;Ghi chú;Quận/huyện;Tỉnh cũ\r\n" +
		"1;Thành phố Hà Nội (01);Phường  Mây Hồng;97; " + norm.NFD.String("Phường Gió Bấc") + ";Nhập toàn bộ;Quận Ba Mây (001);Thành phố Hà Nội (01)\r\n" +
		"2;Tỉnh Gia Lai;Xã Ia Mây;90001;Xã Ia Gió;;Huyện Sông Mây;Gia Lai\r\n" +
		"3;Tỉnh Gia Lai;Xã Khác;90001;Xã Ia Nắng;;;\r\n" +
		"4;Tỉnh Bình Định;Xã Ba;90003;Xã Bốn;;;\r\n" +
		"5;Tỉnh Gia Lai;Xã Năm;năm;Xã Sáu;;;\r\n"))
	if err != nil {
		t.Fatal(err)
	}
	var lines []int
	for _, e := range f.Invalid {
		lines = append(lines, e.Line)
	}
	m, _ := f.List.Resolve("gio bac, ba may")
	if f.Valid != 2 || !slices.Equal(lines, []int{6, 7, 8}) || m.Code != 97 || m.Title() != "Phường Mây Hồng, Hà Nội" {
		t.Errorf("%d valid rows, invalid %v, match %+v", f.Valid, f.Invalid, m)
	}
	if _, err := communes.Read(strings.NewReader("họ tên,ngày sinh\nAn,2001\n")); !errors.Is(err, codelist.ErrUnitFile) {
		t.Errorf("a list of persons: %v", err)
	}
}

// The headings and the kinds of rows are those of the published tables.
func TestReadPublishedConversionTables(t *testing.T) {
	for source, file := range map[string]string{
		"statistics office": `Đơn vị mới,,,Đơn vị cũ,,,,
"Tỉnh, thành phố",Tên Xã mới,Mã Xã mới,Tên Xã cũ,Mã Xã cũ,Ghi chú,Quận/huyện,Tỉnh cũ
THÀNH PHỐ HÀ NỘI,,,,,,,
Thành phố Hà Nội (01),Phường Mây Hồng,00097,Phường Gió Bấc,00001,Nhập toàn bộ,Quận Ba Mây (001),Thành phố Hà Nội (01)
Tỉnh Bắc Ninh (24),,,,,,,
GIA LAI,,,,,, (), ()
Tỉnh Gia Lai (52),Đặc khu Đảo Mây,90001,,,,Huyện Đảo Mây (628),Tỉnh Bình Định (52)
`,
		"vietnamadminunits": `provinceCode,isMergedProvince,districtCode,districtType,wardCode,wardType,isMergedWard,isDividedWard,province,district,ward,newProvince,newWard,newWardShort,newProvinceCode,newProvinceLat,newWardCode,newWardType,newWardAreaKm2
1,False,1,Quận,1.0,Phường,True,False,Thành phố Hà Nội,Quận Ba Mây,Phường Gió Bấc,Thành phố Hà Nội,Phường Mây Hồng,Mây Hồng,01,21.0001,00097,Phường,15.09
52,True,628,Huyện,,,True,False,Tỉnh Bình Định,Huyện Đảo Mây,,Tỉnh Gia Lai,Đặc khu Đảo Mây,Đảo Mây,52,13.9,90001.0,Đặc khu,3.07
`,
	} {
		f, err := communes.Read(strings.NewReader(file))
		if err != nil {
			t.Fatalf("%s: %v", source, err)
		}
		if got, want := f.List.Size(), (communes.Size{Communes: 2, Provinces: 2, Former: 2}); got != want || len(f.Invalid) > 0 {
			t.Errorf("%s: got %+v and errors %v, want %+v", source, got, f.Invalid, want)
		}
		if m, _ := f.List.Resolve("gio bac, ba may"); m.Code != 97 {
			t.Errorf("%s: got successor %d, want 97", source, m.Code)
		}
	}
}

func TestGoldenEncoding(t *testing.T) {
	b, err := os.ReadFile("testdata/v1.json")
	if err != nil {
		t.Fatal(err)
	}
	var l communes.List
	if err := json.Unmarshal(b, &l); err != nil {
		t.Fatal(err)
	}
	if string(encode(t, &l)) != string(encode(t, read(t, units).With(read(t, conversion)))) {
		t.Error("the golden file decodes to another list")
	}
}

func FuzzList(f *testing.F) {
	l := read(f, units).With(read(f, conversion))
	f.Add(string(encode(f, l)))
	f.Add(conversion)
	f.Add("thôn 0, p.01 (cũ) q3 \xff")
	f.Fuzz(func(t *testing.T, s string) {
		if m, ok := l.Resolve(s); ok && l.Search(s, "52", 3)[0].Code != m.Code {
			t.Error("Search does not start with the resolved commune")
		}
		var decoded communes.List
		if json.Unmarshal([]byte(s), &decoded) == nil {
			decoded.Search("ia", "52", 3)
		}
		if file, err := communes.Read(strings.NewReader(s)); err == nil {
			if err := json.Unmarshal(encode(t, file.List), new(communes.List)); err != nil {
				t.Error(err)
			}
		}
	})
}

func TestAmbiguousNameShowsFormerDistrict(t *testing.T) {
	l := communes.New([]communes.Commune{{Code: 1, Name: "Xã Ia Sương", Province: "52"}, {Code: 2, Name: "Xã Ia Mây", Province: "52"}}, []communes.Former{
		{Name: "Xã Ia Sương", District: "Huyện Cát Vàng", Province: "Tỉnh Gia Lai", Successor: 1},
		{Name: "Xã Ia Sương", District: "Huyện Sông Mây", Province: "Tỉnh Gia Lai", Successor: 2},
	})
	if m := l.Search("ia suong", "52", 5); len(m) != 2 || m[0].Districts != "Huyện Cát Vàng" || m[1].Former == nil {
		t.Errorf("an ambiguous name: %+v", m)
	}
	if m := l.Search("ia may", "52", 1); len(m) != 1 || m[0].Districts != "" {
		t.Errorf("a unique name: %+v", m)
	}
}
