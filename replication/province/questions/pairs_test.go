package questions

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/query"
)

func TestTableMinusPublishedTableIsNotSmall(t *testing.T) {
	src := oddProvince(1)
	region, _ := src.Load(t.Context(), 0, 0)
	f := region.Books[0].Facts
	spell := f.Residents[0]
	f.Residents = nil
	add := func(n int, sex population.Sex, born uint16) {
		spell.Sex, spell.Born = sex, population.Date{Year: born, Month: 1, Day: 1}
		for range n {
			f.Residents = append(f.Residents, spell)
		}
	}
	add(50, population.Male, 1990)
	add(2, population.Male, 1930)
	add(53, population.Female, 1990)
	add(20, population.Female, 1940)
	add(10, 0, 2020)
	f.Events = f.Events[:len(f.Events)-4] // December 2025 has 2 births

	run := func(encoded string) *query.Table {
		q, err := query.ParseQuery(encoded)
		if err != nil {
			t.Fatal(err)
		}
		table, err := query.Run(t.Context(), src, q)
		if err != nil {
			t.Fatal(err)
		}
		return table
	}
	const births = "subject=events&event=birth&when="
	for _, c := range []struct {
		first, second string
		row           int // of the second table
		count         query.Count
		hidden        bool
	}{
		{"when=2025&rows=sex", "when=2025&rows=sex&age=0-89", 0, 50, true},
		{"when=2025&rows=sex&age=0-89", "when=2025&rows=sex", 0, 52, true},
		{"when=2025&columns=sex&age=0-89", "when=2025&sex=male&age=0-99", query.All, 52, true},
		{"when=2025&rows=age:30/60&age=0-89", "when=2025&age=60-99", query.All, 22, true},
		{"when=2025&birth-year=1935-2025", "when=2025&birth-year=1900-2025", query.All, 135, true},
		{births + "2025-01..2025-11", births + "2025", query.All, 68, true},
		{births + "2024..2025&rows=year", births + "2025-01..2025-11", query.All, 66, true},
		{"when=2025&age=0-89", "when=2025&birth-year=1900-2025", query.All, 135, true},
		{"when=2025&age=0-59,60-99", "when=2025&age=0-89", query.All, 133, true},
		{"when=2025&rows=commune&age=0-89", "when=2025", query.All, 135, true},
		{"when=2025", "when=2025&rows=commune&age=0-89", 0, 133, true},
		// The first table shows the 103, so hiding that count would not conceal the 22.
		{"when=2025&rows=age:15/60&age=20-89", "when=2025&rows=age:15/60", 0, 10, true},
		// Neither count includes the other, or they differ by 0 or by more than 4.
		{"when=2025&sex=male", "when=2025&sex=female&age=0-59", query.All, 53, false},
		{"when=2024&rows=sex", "when=2025&sex=male&age=0-89", query.All, 50, false},
		{"when=2025&rows=sex", "when=2025&sex=female&age=0-89", query.All, 73, false},
		{"when=2025&rows=sex", "when=2025&sex=female&age=0-59", query.All, 53, false},
		{births + "2024", births + "2025", query.All, 68, false},
	} {
		first, second := &Published{Table: run(c.first)}, &Published{Table: run(c.second)}
		second.Hidden = hiddenCells(second.Table, nil, []*Published{first})
		if count, hidden := second.Table.At(c.row, query.All), second.IsHidden(c.row, query.All); count != c.count || hidden != c.hidden {
			t.Errorf("%s after %s: got %d, hidden %t, want %d, hidden %t", c.second, c.first, count, hidden, c.count, c.hidden)
		}
	}
}
