package dashboard

import (
	"testing"

	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// TestYearbookShowsOnlySumsOfWholePlaces asks for the births of 2026 in the books that have reported since 2025.
func TestYearbookShowsOnlySumsOfWholePlaces(t *testing.T) {
	old, late := testBook{before: 20, now: 30}, testBook{now: 10, opened: january}
	for _, c := range []struct {
		name  string
		parts [][]testBook
		want  int // 0 if hidden
	}{
		{"all books", [][]testBook{{old}, {old, old}}, 3 * 360},
		{"some whole parts", [][]testBook{{old}, {old}, {late}}, 2 * 360},
		{"a piece of one part", [][]testBook{{old}, {old, late}, {late}}, 0},
		{"a piece of every part", [][]testBook{{old, late}, {old, late}}, 0},
		{"a piece of every part that has joined", [][]testBook{{old, late}, {old}, nil}, 0},
	} {
		r := new(indicator.Region)
		for n, list := range c.parts {
			var books []indicator.Book
			for _, b := range list {
				books = append(books, b.book())
			}
			r.Parts = append(r.Parts, indicator.NewPlace(string(rune('A'+n)), "", testToday, books...))
		}
		r.Place = indicator.Merge(r.Parts...)
		v := &view{path: YearbookPath, land: Data{Region: r}, place: r.Place, sums: make(map[sumKey]*indicator.Sum)}
		v.applyDisclosure()
		got := v.of(named("births"), r.Throughout(january-12, december), report.YearOf(december))
		if got.Count != c.want || got.Hidden != (c.want == 0) {
			t.Errorf("%s: got %d births and hidden %v, want %d and %v", c.name, got.Count, got.Hidden, c.want, c.want == 0)
		}
	}
}
