package bookpages

import "testing"

func TestStreetOf(t *testing.T) {
	for address, want := range map[string][4]string{
		"":               {},
		"Tổ 1, Thôn 1":   {"Thôn 1", "Tổ 1"},
		"Số 221, Thôn 6": {"Thôn 6"},
		"Số nhà 12a/3 ngõ 371, Phố Kim Mã":     {"Phố Kim Mã", "ngõ 371"},
		"Hẻm 10, Ngách 2, Ngõ 371, Phố Kim Mã": {"Phố Kim Mã", "Ngõ 371", "Ngách 2", "Hẻm 10"},
		"Ngô Quyền":              {"Ngô Quyền"},
		"gần nhà rông, Làng Kép": {"gần nhà rông, Làng Kép"},
	} {
		if got := streetOf(address); got != want {
			t.Errorf("%q: %q", address, got)
		}
	}
}
