package dashboard

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/population"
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

// Commune A has a few persons and B is its cover. Moving some persons from B to A must change nothing that an agency sees.
func TestDocumentsDoNotDependOnAHiddenPopulation(t *testing.T) {
	lastDigits := regexp.MustCompile(`(\.\d{8})\d+`) // they depend on the order of a sum
	pages := map[string]func(*view) *document{
		Path: (*view).dashboard, chartPath: (*view).chartPage, tablePath: (*view).tablePage, rankingPath: (*view).scorecardPage,
		MapPath: (*view).mapPage, ForecastPath: (*view).forecastPage, YearbookPath: (*view).yearbook,
	}
	for name, a := range map[string]testBook{
		"complete": {}, "late": {opened: december - 1}, "silent": {last: january + 3}, "with a gap": {gaps: []population.Period{december - 2}},
	} {
		lines := func(path, query string, few int32) []string {
			a, b := a, testBook{persons: 18000, before: 20, now: 30, deaths: 9}
			a.change = func(_ population.Period, m *indicator.Month) {
				m.Stock = indicator.Stock{}
				m.Persons[population.Female][30], m.Events[indicator.Backlog] = few, few
			}
			b.change = func(per population.Period, m *indicator.Month) {
				if per >= a.opened {
					m.Persons[population.Female][30] -= few
				}
			}
			d := showTo(t, true, path, query, pages[path], a, b, testBook{persons: 22000, before: 25, now: 28, deaths: 11})
			list := append(d.Notes, fmt.Sprintf("%+v %+v", d.Tiles, d.Concerns))
			for _, p := range d.Panels {
				if !strings.Contains(query, "noi") && len(p.Heads) > 0 && p.Heads[0] == "Cuối tháng" {
					continue // the province's forecast, whose rates leave out the months that a book has not reported
				}
				if p.Drawing != nil {
					list = append(list, strings.SplitAfter(string(p.Drawing.SVG()), ">")...)
				}
				p.Drawing, p.Wide = nil, nil
				list = append(list, lastDigits.ReplaceAllString(fmt.Sprintf("%+v", p), "$1"))
			}
			return list
		}
		for path := range pages {
			for _, query := range []string{"", "noi=A", "noi=B", "ky=2026-11", "ky=2026-Q4&noi=B"} {
				got, want := lines(path, query, 4), lines(path, query, 1)
				for i := range max(len(got), len(want)) {
					if g, w := got[min(i, len(got)-1)], want[min(i, len(want)-1)]; g != w {
						t.Errorf("%s, %s?%s: got %s with 4 persons, want %s as with 1", name, path, query, g, w)
						break
					}
				}
			}
		}
	}
}

func TestPyramidMarksHiddenMales(t *testing.T) {
	book := testBook{change: func(_ population.Period, m *indicator.Month) { m.Persons[population.SexUnknown][70] = 8 }}
	d := showTo(t, true, Path, "", func(v *view) *document { return &document{Panels: []panel{v.pyramid()}} }, book)
	svg := string(d.Panels[0].Drawing.SVG())
	if got := strings.Count(svg, ">"+hiddenMark+"<"); got != 1 || strings.Contains(svg, "NaN") {
		t.Errorf("got %d crosses in %s, want 1 and no NaN", got, svg)
	}
}

// The forecast counts the males and females of 80 and over, and the API counts everybody of that age.
func TestForecastRevealsNoOldPersonsOfUnknownSex(t *testing.T) {
	for unknown, want := range []bool{true, false} {
		book := testBook{before: 20, now: 20, change: func(_ population.Period, m *indicator.Month) {
			m.Persons[population.Male][82], m.Persons[population.SexUnknown][82] = 500, int32(unknown)
			for age := range 30 {
				m.Persons[population.Male][age], m.Persons[population.Female][age] = 100, 100
			}
		}}
		text := strings.Join(showTo(t, true, ForecastPath, "", (*view).forecastPage, book).Panels[0].Sentences, " ")
		if got := strings.Contains(text, " 500 "); got != want {
			t.Errorf("%d of unknown sex: got %q, want the 500 in it: %t", unknown, text, want)
		}
	}
}

func TestForecastSaysThatItIsHidden(t *testing.T) {
	const want = "Không công bố dự báo"
	d := showTo(t, true, ForecastPath, "noi=B", (*view).forecastPage, testBook{persons: 4}, testBook{before: 20, now: 20})
	if got := fmt.Sprint(d.Panels); !strings.Contains(got, want) {
		t.Errorf("got %s, want %q", got, want)
	}
}
