package dashboard

import (
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
)

// rowOf returns the first table row of d that starts with label.
func rowOf(d *document, title, label string) (texts []string) {
	for _, p := range d.Panels {
		for _, row := range p.Rows {
			if strings.Contains(p.Title, title) && strings.HasPrefix(row[0].Text, label) {
				for _, c := range row[1:] {
					texts = append(texts, c.Text)
				}
				return texts
			}
		}
	}
	return nil
}

func TestYearbookHidesOnlySmallCounts(t *testing.T) {
	// A has 6 births in 2025 and 252 in 2026. It has 21 births and 2 deaths a month. B is a trial book.
	a := testBook{persons: 12004, now: 21, deaths: 2, change: func(per population.Period, m *indicator.Month) {
		if per == january-1 {
			m.Events[indicator.Births] = 6
		}
	}}
	for _, c := range []struct{ query, title, label, want string }{
		{"", "Quy mô", "Xã A", "12.004"},
		{"", "Quy mô", "Xã B", hiddenMark},
		{"", "", "Dân số (", "12.008"},
		{"", "", "Số trẻ sinh (", "252   " + hiddenMark},
		{"noi=A", "", "Số trẻ sinh (", "250   " + hiddenMark},
		{"noi=A", "", "Tỷ suất sinh thô", "20,8 250 / 12.004"},
		{"noi=A", "", "12/2026", "20 " + hiddenMark},
		{"noi=A", "Tháp", "70–74", "3.000 0"},
		{"noi=A&so-nho=1", "", "Số trẻ sinh (", "252   6"},
	} {
		d := show(t, YearbookPath, c.query, (*view).yearbook, a, testBook{persons: 4})
		if got := strings.Join(rowOf(d, c.title, c.label), " "); !strings.HasPrefix(got, c.want) {
			t.Errorf("?%s, %s: got %q, want it to start with %q", c.query, c.label, got, c.want)
		}
	}
}

func TestYearbookHasNoHealthBelowACommune(t *testing.T) {
	book := testBook{before: 20, now: 20, change: func(_ population.Period, m *indicator.Month) { m.Couples[0], m.Couples[1] = 101, 302 }}
	for _, c := range []struct {
		query            string
		partOfCommune    bool
		whole, byHamlets bool
	}{
		{"", false, true, false},
		{"noi=A", false, false, false},
		{"", true, false, false},
		{"so-nho=1", true, true, true},
	} {
		d := show(t, YearbookPath, c.query, func(v *view) *document {
			v.hamlets, v.land.PartOfCommune = true, c.partOfCommune
			return v.yearbook()
		}, book, book)
		byHamlets := false
		for _, p := range d.Panels {
			byHamlets = byHamlets || strings.Contains(fmt.Sprint(p.Heads), "Tỷ lệ dùng biện pháp")
		}
		if whole := strings.Contains(fmt.Sprint(d.Panels), "tránh thai"); whole != c.whole || byHamlets != c.byHamlets {
			t.Errorf("%+v: got health %t, and by hamlets %t, want %t and %t", c, whole, byHamlets, c.whole, c.byHamlets)
		}
	}
}

func TestPyramidMarksHiddenCounts(t *testing.T) {
	book := testBook{change: func(_ population.Period, m *indicator.Month) { m.Persons[population.Male][20] = 7 }}
	d := showTo(t, true, Path, "", func(v *view) *document { return &document{Panels: []panel{v.pyramid()}} }, book)
	svg := string(d.Panels[0].Drawing.SVG())
	if got := strings.Count(svg, ">"+hiddenMark+"<"); got != 1 || strings.Contains(svg, "NaN") {
		t.Errorf("got %d crosses in %s, want 1 and no NaN", got, svg)
	}
}

func TestForecastSaysThatItIsHidden(t *testing.T) {
	const want = "Không công bố dự báo"
	d := showTo(t, true, ForecastPath, "noi=B", (*view).forecastPage, testBook{before: 20, now: 20}, testBook{persons: 4})
	if got := fmt.Sprint(d.Panels); !strings.Contains(got, want) {
		t.Errorf("got %s, want %q", got, want)
	}
}
