//go:build e2e

package rehearsal_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"tramxa/cmd/internal/families"
)

// small reports whether a count must not leave the office.
func small(n int) bool { return 1 <= n && n <= 4 }

// revealsSmall reports whether an indicator's value would reveal a small count. The numerator of
// a net rate is a difference, which may be small.
func revealsSmall(code string, f families.Figure) bool {
	return small(f.Count) && code != "natural_increase" && code != "net_migration"
}

// checkSubtraction checks that the total minus the shown parts does not give away a hidden part.
func checkSubtraction(t *testing.T, what string, totalHidden bool, hiddenParts int) {
	t.Helper()
	if !totalHidden && hiddenParts == 1 {
		t.Errorf("%s: the only hidden commune follows from the total", what)
	}
}

type apiCounts[T any] struct {
	Cover    cover
	Total    T
	Communes []struct {
		Code   string
		Values T
	}
}

// byPlace returns the values by commune code, with the total under "".
func (c apiCounts[T]) byPlace() map[string]T {
	all := map[string]T{"": c.Total}
	for _, commune := range c.Communes {
		all[commune.Code] = commune.Values
	}
	return all
}

func (p *province) issueToken(t *testing.T, exact bool) string {
	return decode[struct{ Token string }](p.post(t, "/v1/token/issue", map[string]any{"agency": "Sở Giáo dục", "purpose": "lập kế hoạch", "exact_counts": exact})).Token
}

// compareExactAPI checks the agencies' API with a token that was issued with exact counts.
func (p *province) compareExactAPI(t *testing.T) {
	b, token := p.analyst.in(t), p.issueToken(t, true)
	indicators := slices.DeleteFunc(p.indicators(t), func(i figure) bool { return i.Health })
	for _, in := range somePeriods {
		counts := decode[apiCounts[map[string]figure]](b.download("/chia-se/api/v1/figures?period="+in.name, token))
		checkCover(t, counts.Cover, p.communes(), p.model.Whole(), in)
		ages := decode[apiCounts[struct{ Male, Female []int }]](b.download("/chia-se/api/v1/population?period="+in.name, token)).byPlace()
		for _, place := range p.allPlaces() {
			got, want := counts.byPlace()[place.Code], place.Indicators(in.Period)
			if len(got) != len(indicators) {
				t.Errorf("%s: got %d indicators, want the %d that are not about health", describe(place, in), len(got), len(indicators))
			}
			for _, i := range indicators {
				if !equalFigures(got[i.Code].Figure, want[i.Code]) {
					t.Errorf("%s: %s = %+v, want %+v", describe(place, in), i.Code, got[i.Code].Figure, want[i.Code])
				}
			}
			for age := range 100 {
				women, all := place.Population(in.To, families.Women(age, age)), place.Population(in.To, families.Aged(age, age))
				if a := ages[place.Code]; a.Female[age] != women || a.Male[age] != all-women {
					t.Errorf("%s: %d men and %d women of age %d, want %d and %d", describe(place, in), a.Male[age], a.Female[age], age, all-women, women)
				}
			}
		}
	}
}

// compareAPI checks that an ordinary token gets no small count, and that what it gets is right.
func (p *province) compareAPI(t *testing.T) {
	b, token := p.analyst.in(t), p.issueToken(t, false)
	shown := make(map[string]int)
	for _, in := range somePeriods {
		all := decode[apiCounts[map[string]figure]](b.download("/chia-se/api/v1/figures?period="+in.name, token)).byPlace()
		hidden := make(map[string]int)
		for _, place := range p.allPlaces() {
			indicators := place.Indicators(in.Period)
			for code, got := range all[place.Code] {
				want := indicators[code]
				if code == "fertility" { // all its digits would reveal the births by the mothers' age
					want.Value = math.Round(want.Value*100) / 100
				}
				ok := equalFigures(got.Figure, want) && !revealsSmall(code, want)
				if got.Hidden { // a ratio of large counts may keep its rounded value
					ok = got.Count == 0 && got.Of == 0 && (!got.Known || roundsTo(want.Value, got.Value, 1) && !small(want.Count))
					if place.Code != "" {
						hidden[code]++
					}
				}
				// In every month some late or silent book hides a group of women, so fertility has only its value.
				if got.Count > 0 || code == "fertility" && got.Known {
					shown[code]++
				}
				if !ok {
					t.Errorf("%s: %s = %+v, hidden %t; the model has %+v", describe(place, in), code, got.Figure, got.Hidden, want)
				}
			}
		}
		for _, code := range []string{"population", "births", "deaths", "arrivals", "departures", "married", "divorced"} {
			checkSubtraction(t, code+" in "+in.name, all[""][code].Hidden, hidden[code])
		}
	}
	for _, code := range []string{"population", "births", "birth_rate", "fertility", "death_rate"} {
		if shown[code] == 0 {
			t.Errorf("%s is hidden everywhere", code)
		}
	}
	ages := decode[apiCounts[struct{ Female []int }]](b.download("/chia-se/api/v1/population?period="+wholeYear.name, token)).byPlace()
	for _, place := range p.allPlaces() {
		for age, got := range ages[place.Code].Female[:100] {
			if want := place.Population(time.December, families.Women(age, age)); got != -1 && (got != want || small(want)) {
				t.Errorf("%s: %d women of age %d; the model has %d", describe(place, wholeYear), got, age, want)
			}
		}
	}
}

// compareOpenData publishes the year and checks every cell of its file.
func (p *province) compareOpenData(t *testing.T) {
	p.post(t, "/v1/opendata/publish", map[string]any{"year": year, "incomplete": true})
	file := bytes.TrimPrefix(p.analyst.in(t).download(fmt.Sprintf("/chia-se/du-lieu-mo/%d.csv", year), ""), []byte("\ufeff"))
	rows := must(csv.NewReader(bytes.NewReader(file)).ReadAll())
	places := make(map[string]families.Place)
	for _, place := range p.allPlaces() {
		places[place.Code] = place
	}
	totalHidden, hiddenParts, shown := make(map[string]bool), make(map[string]int), 0
	for _, row := range rows[1:] {
		cell := func(column string) string { return row[slices.Index(rows[0], column)] }
		place, ok := places[cell("unit_code")]
		if cell("level") == "province" {
			place = p.model.Whole()
		} else if !ok || cell("complete") != strconv.FormatBool(place.State(wholeYear.Period) == "closed") {
			t.Fatalf("wrong commune or coverage: %q", row)
		}
		want, what := openDataCount(place, cell("measure"), cell("sex"), cell("age")), cell("measure")+" "+cell("sex")+" "+cell("age")
		hidden := cell("status") == "hidden"
		switch {
		case hidden && cell("value") != "", !hidden && (cell("value") != strconv.Itoa(want) || small(want)):
			t.Errorf("%q: the model has %d", row, want)
		case place.Code == "":
			totalHidden[what] = hidden
		case hidden:
			hiddenParts[what]++
		case want > 0:
			shown++
		}
	}
	for what, hidden := range totalHidden {
		checkSubtraction(t, what, hidden, hiddenParts[what])
	}
	if shown < 100 {
		t.Errorf("only %d counts of communes are shown", shown)
	}
}

// openDataCount returns the model's count for a row of the open data.
func openDataCount(place families.Place, measure, sex, ages string) (n int) {
	ofSex := func(r families.Resident) bool {
		return sex == "all" || sex == "male" && r.Male || sex == "female" && !r.Male
	}
	switch measure {
	case "population":
		first, last := 0, 200
		if ages == "unknown" {
			return 0
		}
		_, _ = fmt.Sscanf(ages, "Y%d-%d", &first, &last) // "all" and "Y80+" keep the defaults
		return place.Population(time.December, func(r families.Resident, age int) bool { return ofSex(r) && first <= age && age <= last })
	case "households":
		return place.Households(time.December)
	}
	for _, e := range place.Events(strings.TrimSuffix(measure, "s"), wholeYear.Period) {
		if ofSex(e.Who) {
			n++
		}
	}
	return n
}
