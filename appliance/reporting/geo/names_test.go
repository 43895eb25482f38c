package geo

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// features returns a GeoJSON file with one square for each set of properties.
func features(properties ...string) string {
	var list []string
	for _, p := range properties {
		list = append(list, `{"type":"Feature","properties":{`+p+`},"geometry":{"type":"Polygon","coordinates":[[[105,21],[106,21],[106,22],[105,21]]]}}`)
	}
	return `{"type":"FeatureCollection","features":[` + strings.Join(list, ",") + `]}`
}

func TestMatchNames(t *testing.T) {
	titles := map[string]string{"00712": "Xã Tân Lập", "00724": "Phường Hà Giang 1", "00730": "Xã Bình Xa", "00742": "Xã Thanh An", "00751": "Xã Thạnh An", "23767": "Xã Ia Hrung"}
	type files = map[string]string
	for _, tt := range []struct {
		name          string
		files         files
		coded, byName string
	}{
		{"a row number equals a code", files{"4_tan_lap_xa.geojson": features(`"ma1":724,"matinhxa":"8.724"`)}, "", "00712"},
		{"a row number and no name", files{"a.json": features(`"ma1":724`), "b.json": features(`"maxa":712,"matinhxa":"8.712"`)}, "", ""},
		{"the code of a province", files{"province.json": features(`"matinh":712`)}, "", ""},
		{"consecutive numbers", files{"a.json": features(`"maxa":711`, `"maxa":712`, `"maxa":713`)}, "", ""},
		{"codes without zeros", files{"a.json": features(`"n":712`, `"n":724`, `"n":730`)}, "00712 00724 00730", ""},
		{"a short code agrees with the name", files{"a.json": features(`"n":712,"ten":"Tân Lập"`)}, "00712", ""},
		{"a short code contradicts the name", files{"a.json": features(`"ma_xa":724,"ten":"Tân Lập"`)}, "", "00712"},
		{"a population equals a code", files{"a.json": features(`"a08_ds":"23767"`), "b.json": features(`"n":23767,"ten":"Tân Lập"`)}, "", "00712"},
		{"a full code wins", files{"tan_lap.json": features(`"ma_xa":"00724"`)}, "00724", ""},
		{"the code of another province", files{"tan_lap.json": features(`"ma_xa":"23764"`)}, "", ""},
		{"file names", files{"26_ha_giang_1_phuong.json": features(``), "13_binh_xa.json": features(``), "province.json": features(``)}, "", "00724 00730"},
		{"another kind", files{"a.json": features(`"ten":"Xã Hà Giang 1"`)}, "", "00724"},
		{"diacritics decide", files{"a.json": features(`"ten":"Xã Thạnh An"`, `"ten":"Xã Thanh An"`)}, "", "00742 00751"},
		{"no diacritics", files{"thanh_an_xa.json": features(``), "tan_lap.json": features(``)}, "", "00712"},
		{"two files for one commune", files{"1_tan_lap.json": features(``), "2_tan_lap.json": features(``)}, "", ""},
		{"a former name", files{"a.json": features(`"ten":"Xã Khác","truocsn":"Xã Tân Lập"`)}, "", ""},
		{"the map of another province", files{"a.json": features(`"ten":"Tân Lập"`, `"ten":"Ia Mây"`, `"ten":"Ia Gió"`)}, "", ""},
		{"a national map", files{"a.json": features(`"ten":"Tân Lập","tentinh":"Tỉnh Tuyên Quang"`, `"ten":"Bình Xa","tentinh":"Gia Lai"`, `"ten":"Ia Mây","tentinh":"Gia Lai"`,
			`"ten":"Ia Gió","tentinh":"Gia Lai"`)}, "", "00712"},
	} {
		c := NewCollection(slices.Collect(maps.Keys(titles)))
		c.AddNames(titles)
		for name, file := range tt.files {
			if err := c.Add(name, strings.NewReader(file)); err != nil {
				t.Fatal(err)
			}
		}
		var byName []string
		for _, m := range c.MatchNames("08", titles) {
			byName = append(byName, m.Code)
		}
		if got, want := fmt.Sprint(c.Codes(), byName), fmt.Sprint(strings.Fields(tt.coded), strings.Fields(tt.byName)); got != want {
			t.Errorf("%s: got %s by code and by name, want %s", tt.name, got, want)
		}
	}
}
