package paperentry

import (
	"strings"
	"testing"

	"tramxa/appliance/reporting/formtotals"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/communelist"
)

func sourceOf(file, sheet, titles string) source {
	return source{form: &formtotals.Form{Sheet: sheet, Titles: strings.Split(titles, "|"), File: file, Alone: true}}
}

func testCommunes() (list []Commune) {
	for i, name := range []string{"An Nhơn", "An Nhơn Nam", "Tân Thành", "Tân Thạnh", "Độc Lập"} {
		list = append(list, Commune{Commune: borders.Commune{Unit: borders.Unit{Code: "9900" + string(rune('1'+i)), Name: name}}})
	}
	return list
}

func TestCommuneOfFile(t *testing.T) {
	for _, tt := range []struct{ file, titles, want string }{
		{"a", "TYT PHƯỜNG AN NHƠN|Độc lập, Tự do", "99001"},
		{"AnNhonNam_T3", "", "99002"},
		{"a", "Báo cáo của xã An Nhơn năm 2026", "99001"},
		{"a", "Báo cáo của xã An Nhơn Nam năm 2026", "99002"},
		{"an nhon nam 2026", "", ""},
		{"a", "Xã An Nhơn Tây", ""},
		{"tan thanh", "XÃ TÂN THẠNH", "99004"},
		{"tan thanh", "", ""},
		{"99003", "Xa Tan Thanh", "99003"},
		{"Doc Lap", "Xã An Nhơn", ""},
		{"a", "Trung tâm Y tế An Nhơn", ""},
		{"TTYT khu vuc An Nhon T3", "", ""},
		{"An Nhon", "TRUNG TÂM Y TẾ KHU VỰC AN NHƠN", ""},
		{"a", "Đơn vị báo cáo: TTYT khu vực An Nhơn|Địa chỉ: xã Độc Lập", ""},
		{"a", "Trung tâm Y tế khu vực An Nhơn|Trạm Y tế xã An Nhơn", "99001"},
		{"a", "Trung tâm Y tế An Nhơn|Trạm Y tế xã Độc Lập", "99005"},
		{"Doc Lap", "Trung tâm Y tế khu vực An Nhơn", "99005"},
		{"An Nhon", "Nơi nhận: Trung tâm Y tế khu vực An Nhơn", "99001"},
	} {
		if got := sourceOf(tt.file, "", tt.titles).commune(newCommuneIndex(testCommunes())); got != tt.want {
			t.Errorf("%q, %q: got %q, want %q", tt.file, tt.titles, got, tt.want)
		}
	}
}

// FuzzReadForm checks that any file yields a commune of the province, or none.
func FuzzReadForm(f *testing.F) {
	f.Add("An Nhon Q1", []byte("Xã:,An Nhơn\nNăm 2026\nSTT,Chỉ tiêu,Số lượng\n1,Số hộ,12\n"))
	f.Fuzz(func(t *testing.T, name string, data []byte) {
		index := newCommuneIndex(testCommunes())
		books, _ := (&formtotals.Reader{IsCommune: index.has}).Open(File{Name: name, Data: data})
		for _, book := range books {
			for _, form := range book.Forms {
				for _, column := range form.Columns {
					if code := (source{form, column}).commune(index); code != "" && index[code] == nil {
						t.Errorf("got the commune %q, want one of the list", code)
					}
				}
			}
		}
	})
}

func TestCommuneAmongOtherWords(t *testing.T) {
	var communes []Commune
	names := make(map[string]string)
	for _, u := range communelist.Of("38") { // Thanh Hoá
		communes, names[u.Code] = append(communes, communeOf(borders.Unit{Code: u.Code, Name: u.Name})), u.Name
	}
	index := newCommuneIndex(communes)
	check := func(file, titles, want string) {
		t.Helper()
		if got := names[sourceOf(file, "", titles).commune(index)]; got != want {
			t.Errorf("%q, %q: got %q, want %q", file, titles, got, want)
		}
	}
	for _, c := range communes {
		check(c.Name+" gửi 02.01.2027", "", c.Name)
		check("Tổng hợp "+c.Name+" nộp lại", "", c.Name)
	}
	check("CamThachGui", "", "Cẩm Thạch")
	check("cam_thach_da_ky", "", "Cẩm Thạch")
	check("Cẩm Tú huyện Cẩm Thủy nộp", "", "Cẩm Tú")
	check("tong hop tien trang gui", "", "")
	check("tổng hợp tiền lương", "", "")
	check("Cẩm Thạch gửi Hà Trung", "", "")
	check("Cẩm Thạch Tây gửi", "", "")
	check("Tân Thành Bình gửi", "", "") // in Vĩnh Long
	check("bao cao", "Phạm vi: Trạm y tế Xã Cẩm Thạch", "Cẩm Thạch")
	check("Hà Trung", "Phạm vi: Trạm y tế Xã Cẩm Thạch", "")
	check("Hà Trung", "Phạm vi: Trạm y tế Xã Ia Grai", "")
}
