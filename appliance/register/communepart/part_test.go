package communepart

import (
	"testing"

	"tramxa/appliance/population"
)

func TestWithin(t *testing.T) {
	from := population.Date{Year: 2026, Month: 7, Day: 1}
	names := Names{{Code: 23767, Title: "Xã Hòa Phú", Province: "Gia Lai", From: from, Until: from.AddDays(10)}}
	for _, c := range []struct {
		code    uint32
		address string
		days    int
		want    bool
	}{
		{23767, "", 0, true},
		{23767, "", 9, true},
		{23767, "", -1, false},
		{23767, "", 10, false},
		{23764, "Xã Hòa Phú", 0, false},
		{0, "Xã Hòa Phú, Gia Lai", 0, true},
		{0, "thôn 2 xã Hoà Phú tỉnh Gia Lai", 0, true},
		{0, "Làng Mới, hoa phu - gia lai", 0, true},
		{0, "Hòa Phú", 0, true},
		{0, "Xã Hòa Phú, Đắk Lắk", 0, false},
		{0, "Xã Hóa Phú", 0, false},
		{0, "Xã Tân Hòa Phú", 0, false},
		{0, "thôn Hòa Phú, xã Ia Grai", 0, false},
		{0, "Gia Lai", 0, false},
		{0, "", 0, false},
	} {
		if got := names.Within(population.Departure{ToUnit: c.code, To: c.address, Date: from.AddDays(c.days)}); got != c.want {
			t.Errorf("%d %q on day %d: got %t, want %t", c.code, c.address, c.days, got, c.want)
		}
	}
}
