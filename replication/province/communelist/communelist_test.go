package communelist

import (
	"maps"
	"testing"

	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

func TestListHasTheWholeCountry(t *testing.T) {
	kinds, seen := make(map[string]int), make(map[string]bool)
	for _, p := range codelist.Provinces() {
		for _, u := range Of(p.Code) {
			if seen[u.Code] || communes.ProvinceOf(communes.ParseCode(u.Code)) != p.Code {
				t.Errorf("got %v, want a unique code of province %s", u, p.Code)
			}
			seen[u.Code] = true
			kinds[u.Kind]++
		}
	}
	if want := map[string]int{"xa": 2599, "phuong": 709, "dac-khu": 13}; !maps.Equal(kinds, want) {
		t.Errorf("got %v, want %v", kinds, want)
	}
}

func TestFileReplacesTheList(t *testing.T) {
	h := provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Seed: 1, Communes: 1, Persons: 20, Months: 1})).Hub
	check := func(step string, err error, want int) {
		t.Helper()
		var land *borders.Map
		if err == nil {
			err = h.View(func(v *fsm.View) (err error) {
				land, err = borders.MapOf(h, v, population.MonthPeriod(2026, 9).Last(), "52")
				return err
			})
		}
		if err != nil {
			t.Fatalf("%s: %v", step, err)
		}
		if got := len(land.Communes) - 1; got != want { // the fixture's station has a commune of its own
			t.Errorf("%s: got %d communes, want %d", step, got, want)
		}
	}
	operator := staff.Actor{Login: "lan", Role: staff.Operator}
	check("adopting", Adopt(t.Context(), h, operator, "52"), 135)
	if err := Adopt(t.Context(), h, operator, "52"); err == nil {
		t.Error("adopting again: got no error, want one")
	}
	var file []codelist.Unit
	for _, u := range Of("52") {
		file = append(file, codelist.Unit{Code: u.Code, ProvinceCode: "52"})
	}
	replace := func(file []codelist.Unit, want int) error {
		t.Helper()
		got, err := Replace(t.Context(), h, file)
		if got != want {
			t.Errorf("a file of %d: got %d ended communes, want %d", len(file), got, want)
		}
		return err
	}
	check("a correction", replace(file[:1], 0), 135)
	march := population.MonthPeriod(2026, 3)
	form := paper.Report{Commune: file[134].Code, From: march, To: march}
	check("a paper report", docstore.Write(t.Context(), h, form.Edit()), 135)
	form.Commune = paper.PartCode(file[133].Code, "An")
	check("the report of a part", docstore.Write(t.Context(), h, form.Edit()), 135)
	check("a list of 130 that lacks both communes on paper", replace(file[:130], 3), 132)
	check("the same list again", replace(file[:130], 0), 132)
}
