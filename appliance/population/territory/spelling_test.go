package territory_test

import (
	"fmt"
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
)

func TestSpellingsOfAHamlet(t *testing.T) {
	base := []population.Entry{area(1, "Hòa An", day(1, 1)), area(2, "hoà  an", day(1, 1)), area(3, "Hóa An", day(1, 1))}
	for _, tt := range []struct {
		name    string
		entries []population.Entry
		want    string
	}{
		{"as entered", nil, "Hòa An#1 Hòa An#1 Hóa An#3"},
		{"new area in NFD", []population.Entry{area(4, "Ho\u0300a An", day(2, 1))}, "Hòa An#1 Hòa An#1 Hóa An#3 Hòa An#1"},
		{"area repeats its spelling", []population.Entry{area(2, "hoà  an", day(7, 1))}, "Hòa An#1 Hòa An#1 Hóa An#3"},
		{"area joins", []population.Entry{area(3, "HÒA AN", day(7, 1))}, "Hòa An#1 Hòa An#1 Hòa An#1"},
		{"respelled", []population.Entry{hamlet("Hoà An", day(7, 1), 1, 2)}, "Hoà An#1 Hoà An#1 Hóa An#3"},
		{"respelled by the area form", []population.Entry{area(1, "Hoà An", day(7, 1))}, "Hoà An#1 Hoà An#1 Hóa An#3"},
		{"renamed", []population.Entry{hamlet("C", day(7, 1), 1, 2)}, "C#1 C#1 Hóa An#3"},
		{"renamed area by area", []population.Entry{area(1, "C", day(7, 1)), area(2, "C", day(7, 2))}, "C#1 C#1 Hóa An#3"},
	} {
		m := fold(slices.Concat(base, tt.entries)...)
		if got := hamlets(m, territory.Now); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
		if h := m.FindHamlet("HOÀ AN", territory.Now); h == nil || h.ID != 1 {
			t.Errorf("%s: FindHamlet: got %+v, want hamlet 1", tt.name, h)
		}
	}
}

func TestOrigins(t *testing.T) {
	origin := func(area uint32, former string, paper uint32) population.Entry {
		return population.AreaOriginSet{Area: ids(area)[0], Former: former, PaperNumber: paper}
	}
	m := fold(area(1, "A", day(1, 1)), area(2, "A", day(1, 1)), area(3, "B", day(1, 1)), area(4, "B", day(1, 1)),
		origin(1, "X", 9), origin(1, "hoà an", 1), origin(2, "Hòa An", 1), origin(3, "Y", 1), origin(3, "", 0), origin(4, "Z", 0), origin(5, "W", 1))
	var got []string
	for _, a := range m.Areas(territory.Now) {
		got = append(got, fmt.Sprintf("%s/%d", a.Former, a.PaperNumber))
	}
	if want := []string{"Hòa An/0", "Hòa An/1", "/0", "Z/0"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, want := m.FormerCommunes(), []string{"Hòa An", "Z"}; !slices.Equal(got, want) {
		t.Errorf("FormerCommunes: got %q, want %q", got, want)
	}
}
