package paperentry

import (
	"strings"
	"testing"

	"tramxa/appliance/codelist"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/replication/province/borders"
)

func TestIdentifyProvince(t *testing.T) {
	var provinces []Commune
	for _, p := range codelist.Provinces() {
		provinces = append(provinces, communeOf(borders.Unit{Code: p.Code, Name: p.Name}))
	}
	check := func(file, titles, answer, want string) {
		t.Helper()
		const usual = "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM|Biểu 01-DST|Đơn vị nhận: Cục Dân số, thành phố Hà Nội|Hà Nội, ngày 5 tháng 4 năm 2026|"
		s := source{form: &formtotals.Form{File: file, Alone: true, Titles: strings.Split(usual+titles, "|")}}
		if got := identifyProvince(s, answer, provinces); got != want {
			t.Errorf("file %q, titles %q, answer %q: got %q, want %q", file, titles, answer, got, want)
		}
	}
	for _, p := range provinces {
		check("bao cao", "Đơn vị báo cáo: Chi cục Dân số tỉnh "+p.Name, "", p.Code)
		check("bao cao", "SỞ Y TẾ "+strings.ToUpper(p.Name)+"|CHI CỤC DÂN SỐ", "", p.Code)
		check(strings.ReplaceAll(plain(p.Name), " ", "_")+"_T3", "", "", p.Code)
		check("bao cao", "Phạm vi: Toàn tỉnh "+p.Name, "", p.Code)
		check("bao cao", "", p.Name, p.Code)
	}
	for _, tt := range []struct{ file, titles, answer, want string }{
		{"a", "Sở Y tế TP. Hồ Chí Minh", "", "79"},
		{"a", "Chi cục Dân số TP.HCM", "", "79"},
		{"TPHCM 03 2026", "", "", "79"},
		{"GiaLaiT3", "Gia Lai", "", "52"},
		{"a", "Chi cục DS-KHHGĐ Thừa Thiên Huế", "", "46"},
		{"01 2026 Huệ gửi", "", "", ""},
		{"Ca Mau", "Sở Y tế Gia Lai", "", ""},
		{"a", "Tỉnh Gia Lai|Xã Ia Grai", "", ""},
		{"a", "Sở Y tế Gia Lai|Trung tâm Y tế Ia Grai", "", ""},
		{"Gia Lai", "Phạm vi: 2/135 xã, phường của Gia Lai", "", ""},
		{"Gia Lai", "Phạm vi: Cả nước", "", ""},
		{"a", "Tỉnh Gia Lai|Xã Ia Grai", "52", "52"},
	} {
		check(tt.file, tt.titles, tt.answer, tt.want)
	}
}
