package movers

import (
	"testing"
	"unique"

	"tramxa/appliance/population"
	"tramxa/replication/province/borders"
)

func someGazetteer() *gazetteer {
	m := &borders.Map{Day: population.Date{Year: 2026, Month: 7, Day: 1}, Province: borders.Province{Code: "52"}}
	for i, name := range []string{"Ia Grai", "Hòa Bình", "An Nhơn", "An Nhơn Bắc", "Ia Pa", "Ia Pá", "Xa Lon", "Pleiku"} {
		m.Communes = append(m.Communes, borders.Commune{Unit: borders.Unit{Code: "0000" + string(rune('1'+i)), Name: name}})
	}
	return newGazetteer(m, []borders.Change{{Kind: borders.Merge, Day: m.Day, From: []borders.Unit{{Code: "00077", Name: "Ia Kha"}}, To: m.Communes[0].Unit}})
}

func TestParseFreeTextPlaces(t *testing.T) {
	g := someGazetteer()
	for want, texts := range map[string][]string{
		"00001": {"Ia Grai", "xa ia grai", "X. Ia Grai", "Thôn 3 xã Ia Grai tỉnh Gia Lai", "Làng Kép, Ia Grai - Gia Lai", "Ia Grai Gia Lai", "thị trấn Ia Kha, huyện Ia Grai",
			"thôn An Nhơn, xã Ia Grai"},
		"00002": {"xã Hoà Bình"},
		"00003": {"Phường An Nhơn, Bình Định"},
		"00004": {"P. An Nhơn Bắc"},
		"00006": {"xã Ia Pá"},
		"00007": {"Xa Lon", "xã Xa Lon"},
		"": {"", "xã bên", "xã", "Hòa Bình", "Gia Lai", "xã Hòa Bình, Cà Mau", "Phường An Nhơn, TP. Hồ Chí Minh", "An Nhơn TPHCM", "An Nhơn, quận Gò Vấp", "xã An Nhơn Tây",
			"xã Ia Tô, huyện Ia Grai", "huyện Ia Grai", "thôn An Nhơn", "xã Ia Pã", "Hàn Quốc", "xã Ia Grai, tỉnh khác"},
	} {
		for _, text := range texts {
			if got := g.parse(text); got != want {
				t.Errorf("%q names %q, want %q", text, got, want)
			}
		}
	}
	for unit, want := range map[uint32]string{77: "00001", 8: "00008", 25195: ""} {
		if got := g.commune(unique.Make(place{unit, "An Nhơn"})); got != want {
			t.Errorf("unit %d is %q, want %q", unit, got, want)
		}
	}
}

func FuzzPlace(f *testing.F) {
	g := someGazetteer()
	f.Add("Thôn 3 xã Ia Grai, tỉnh Gia Lai")
	f.Fuzz(func(t *testing.T, text string) {
		if code := g.parse(text); code != g.codes[code] {
			t.Errorf("%q names %q, which is no commune", text, code)
		}
		if code := g.parse(text + ", tỉnh Cà Mau"); code != "" {
			t.Errorf("%q in another province names %q", text, code)
		}
	})
}
