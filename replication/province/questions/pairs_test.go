package questions

import (
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/report"
)

func count(t testing.TB, src query.Source, encoded string) *query.Table {
	t.Helper()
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

func TestTableMinusPublishedTableIsNotSmall(t *testing.T) {
	src := oddProvince(1)
	region, _ := src.Load(t.Context(), 0, 0)
	f := region.Books[0].Facts
	spell := f.Residents[0]
	f.Residents = nil
	add := func(n int, sex population.Sex, born uint16, ethnicity population.Code) {
		spell.Sex, spell.Ethnicity, spell.Born = sex, ethnicity, population.Date{Year: born, Month: 1, Day: 1}
		for range n {
			spell.Person++
			f.Residents = append(f.Residents, spell)
		}
	}
	add(50, population.Male, 1990, 2)
	add(2, population.Male, 1930, 3)
	add(53, population.Female, 1990, 1)
	add(20, population.Female, 1940, 1)
	add(10, 0, 2020, 1)
	f.Events = f.Events[:len(f.Events)-4]            // December 2025 has 2 births
	f.Events[len(f.Events)-80].Marks = facts.Backlog // of 2024
	for i := range 72 {                              // 2022 has six pairs of twins; one pair are second children
		e := &f.Events[6*72+i]
		if e.Mother, e.Detail = uint32(1+i), uint32(i%3); i < 12 {
			e.Mother, e.Detail = uint32(1+i/2), uint32(1-min(i/2, 1))
		}
	}
	marry := func(n int, sex population.Sex, age uint16) {
		m := population.MonthPeriod(2025, 12)
		e := facts.Event{Kind: facts.Marriage, Period: m, Date: m.Last(), Person: 1}
		e.Sex, e.Born = sex, population.Date{Year: 2025 - age, Month: 1, Day: 1}
		f.Events = append(f.Events, slices.Repeat([]facts.Event{e}, n)...)
	}
	marry(9, population.Female, 17)
	marry(2, population.Male, 19)
	marry(20, population.Female, 19)
	marry(40, population.Male, 30)

	const births, marriages = "subject=events&event=birth&when=", "subject=events&event=marriage&when=2025&"
	for _, c := range []struct {
		first, second string // first may list several tables
		row           int    // of the second table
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
		{"when=2025-12&age=0-89", "when=2025&age=0-99", query.All, 135, true},
		{"when=2025&commune=Xã 99001&age=0-89", "when=2025&commune=99001&age=0-99", query.All, 135, true},
		{"when=2025&urban=rural&age=0-99", "when=2025&rows=commune&age=0-89", 0, 133, true},
		{"when=2025&ethnicity=minority", "when=2025&ethnicity=2", query.All, 50, true},
		{"when=2025&ethnicity=2", "when=2025&ethnicity=minority", query.All, 52, true},
		// Sums of cells and of tables.
		{"when=2025&rows=age:15/60&age=0-89", "when=2025&age=15-99", query.All, 125, true},
		{"when=2025&age=0-59; when=2025&age=60-89", "when=2025&age=0-99", query.All, 135, true},
		{"when=2025&age=0-99; when=2025&age=60-89", "when=2025&age=0-59", query.All, 113, true},
		{births + "2025; " + births + "2025-01..2025-06; " + births + "2025-Q3", births + "2025-10..2025-11", query.All, 12, true},
		// The API has the 11 under-age marriages and the 60 others.
		{"", marriages + "age=0-17", query.All, 9, true},
		{"", marriages + "age=18%2B", query.All, 62, true},
		{"", marriages + "age=20%2B", query.All, 40, false},
		// The API omits an event from before the book opened, and counts twins as one delivery.
		{"", births + "2024", query.All, 72, true},
		{"", births + "2023", query.All, 72, false},
		{"", births + "2023&birth-order=2", query.All, 14, true},
		{"", births + "2022&birth-order=2", query.All, 22, true},
		// The first table shows the 103, so hiding that count would not conceal the 22.
		{"when=2025&rows=age:15/60&age=20-89", "when=2025&rows=age:15/60", 0, 10, true},
		// Neither count includes the other, or they differ by 0 or by more than 4.
		{"when=2025&sex=male", "when=2025&sex=female&age=0-59", query.All, 53, false},
		{"when=2024&rows=sex", "when=2025&sex=male&age=0-89", query.All, 50, false},
		{"when=2025&rows=sex", "when=2025&sex=female&age=0-89", query.All, 73, false},
		{"when=2025&rows=sex", "when=2025&sex=female&age=0-59", query.All, 53, false},
		{births + "2024", births + "2025", query.All, 68, false},
	} {
		var first []*Published
		for q := range strings.SplitSeq(c.first, "; ") {
			if q != "" {
				first = append(first, &Published{Audited: true, Table: count(t, src, q)})
			}
		}
		second := &Published{Audited: true, Table: count(t, src, c.second)}
		if err := hideCombinations(t.Context(), src, second, first, yearTotals{none: c.first != ""}); err != nil {
			t.Fatal(err)
		}
		if count, hidden := second.Table.At(c.row, query.All), second.IsHidden(c.row, query.All); count != c.count || hidden != c.hidden {
			t.Errorf("%s after %s: got %d, hidden %t, want %d, hidden %t", c.second, c.first, count, hidden, c.count, c.hidden)
		}
	}
}

// sexTotals is like yearTotals, but also shows the counts of each sex.
type sexTotals struct{ yearTotals }

func (sexTotals) Shows(k disclosure.Key, m report.Months) bool { return m == report.YearOf(m.From) }

// The API has 6 girls and 5 third children. A table that tells that no boy is among those reveals the other girl.
func TestZeroOfTableRevealsNoSmallCount(t *testing.T) {
	for _, thirdBoys := range []int{0, 7} {
		src := oddProvince(1)
		region, _ := src.Load(t.Context(), 0, 0)
		f, m := region.Books[0].Facts, population.MonthPeriod(2025, 6)
		f.Events = nil
		add := func(n int, sex population.Sex, order uint32) {
			for range n {
				f.Events = append(f.Events, facts.Event{Kind: facts.Birth, Period: m, Date: m.First(), Person: 1, Mother: uint32(1 + len(f.Events)),
					Detail: order - 1, MotherBorn: population.Date{Year: 1995}, Traits: facts.Traits{Sex: sex, Born: m.First()}})
			}
		}
		add(5, population.Female, 3)
		add(1+thirdBoys, population.Female, 1)
		add(thirdBoys, population.Male, 3)
		add(20, population.Male, 1)
		add(10, population.Male, 2)
		for i := range f.Details {
			f.Details[i].Place = 1
		}
		byPlace := []*Published{{Audited: true, Table: count(t, src, "subject=events&event=birth&when=2025&rows=birth-place")}}
		for _, filter := range []string{"birth-order=3%2B", "birth-order=1-2"} {
			p := &Published{Audited: true, Table: count(t, src, "subject=events&event=birth&when=2025&sex=male&"+filter)}
			if err := hideCombinations(t.Context(), src, p, byPlace, sexTotals{}); err != nil {
				t.Fatal(err)
			}
			if got, want := p.IsHidden(query.All, query.All), thirdBoys == 0; got != want {
				t.Errorf("boys with %s, %d of them third children: got hidden %t, want %t", filter, thirdBoys, got, want)
			}
		}
	}
}
