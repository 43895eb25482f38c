package dashboard

import (
	"html/template"
	"math"
	"strings"

	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/chart"
)

// shortLabels holds the locale keys of the short names that tiles, legends and findings use.
var shortLabels = map[string]string{
	"births": "atlas.short_births", "deaths": "atlas.short_deaths", "arrivals": "atlas.short_arrivals", "departures": "atlas.short_departures",
	"married": "atlas.short_married", "divorced": "atlas.short_divorced", "fertility": "atlas.short_fertility",
	"sex_ratio_at_birth": "atlas.short_sex_ratio", "ageing_index": "atlas.short_ageing", "elderly_share": "atlas.short_elderly",
	"prenatal_screening": "atlas.short_prenatal", "newborn_screening": "atlas.short_newborn", "premarital_check": "atlas.short_premarital",
}

func (v *view) shortLabel(i indicator.Indicator) string {
	if key, ok := shortLabels[i.Code]; ok {
		return v.Text(key)
	}
	return i.Name.In(v.Lang)
}

// A delta is a headline figure's change from the same months a year before.
type delta struct {
	Text, Detail string
	Clear        bool // chance cannot explain it
}

// addTiles adds the dashboard's headline figures to d.
func (v *view) addTiles(d *document) {
	narrowed := false
	for _, code := range []string{"population", "births", "deaths", "fertility", "sex_ratio_at_birth", "ageing_index"} {
		i := v.headline(code)
		f := v.current(i)
		t := tile{link: link{Label: v.shortLabel(i), Href: v.href(chartPath, "chi-so", i.Code)}, Value: v.figure(i, f).Text, Hint: v.heading(i)}
		if v.minor(i, v.place) {
			t.Value, t.Note = dash, v.Text("atlas.key_few_books")
			d.Tiles = append(d.Tiles, t)
			continue
		}
		if !v.fewBooks(v.place) {
			t.Trend = v.sparkline(i)
		}
		if f.Known && (code == "fertility" || code == "ageing_index") {
			t.Unit = i.Unit.In(v.Lang)
		}
		if i.PerYear && v.noneClosed(v.months) {
			t.Note = v.Text("atlas.key_none_closed")
		} else if c, ok := v.yearChange(i); ok {
			t.Change, narrowed = v.delta(i, c), narrowed || c.narrowed
			d.Compared = v.Text("atlas.compared")
		} else if t.Value == hiddenMark {
			t.Note = v.Text("atlas.key_hidden")
		} else if f.Known && f.Small {
			t.Note = "* " + v.Text("atlas.key_small")
		}
		if note := v.coverageOf(i, v.place); f.Known && note != "" {
			t.Note = strings.TrimSpace(note + " " + t.Note)
		} else if f.Known && v.lacksRow(i) {
			t.Note = strings.TrimSpace(v.Text("atlas.key_incomplete") + " " + t.Note)
		}
		d.Tiles = append(d.Tiles, t)
	}
	if narrowed {
		d.Compared = v.Text("atlas.compared_same")
	}
	if v.booksArePart() {
		d.Compared = strings.TrimSpace(v.booksShare() + " " + d.Compared)
	} else if v.rangeNote() != "" { // the first screen has no room for the whole note
		d.Compared = strings.TrimSpace(v.Text("atlas.key_books_only") + ". " + d.Compared)
	}
}

// substitutes holds, for the tiles that need persons, an indicator that the rows of a report allow.
var substitutes = map[string]string{"fertility": "birth_rate", "ageing_index": "elderly_share"}

// headline returns the indicator for the tile of code.
func (v *view) headline(code string) indicator.Indicator {
	other, ok := substitutes[code]
	if ok && v.minor(named(code), v.place) && !v.minor(named(other), v.place) {
		return named(other)
	}
	return named(code)
}

// yearChange compares i with the year before, and reports whether the change may stand beside the value. Both
// periods need enough cases, and the books and months that they share must hold four fifths of this period's.
func (v *view) yearChange(i indicator.Indicator) (c comparison, ok bool) {
	c = v.compare(i, v.place, v.yearBefore())
	all := v.current(i)
	share := float64(c.now.Count) / float64(all.Count)
	if all.Of > 0 {
		share = c.now.Of / all.Of
	}
	bothSolid := solid(i, c.now) && solid(i, c.then)
	representative := !all.Hidden && share >= .8
	return c, bothSolid && representative && !v.tooOpen(i, v.place, v.months)
}

// tooOpen reports whether m is so short that the events which an open month still lacks would look like a fall
// in i. A figure of the population at the end has no confidence interval, and is hardly affected.
func (v *view) tooOpen(i indicator.Indicator, p indicator.Place, m report.Months) bool {
	s := v.sum(p, m)
	return !i.PerYear && s.Extent.Open && s.Months <= 3 && counted(i, i.Of(s)).High > 0
}

// delta gives the change of a count in percent, and that of a rate in its own unit.
func (v *view) delta(i indicator.Indicator, c comparison) delta {
	scale := math.Pow10(i.Decimals)
	by, decimals, unit := (math.Round(c.now.Value*scale)-math.Round(c.then.Value*scale))/scale, i.Decimals, ""
	if c.now.Of == 0 {
		by, decimals, unit = 100*by/c.then.Value, 1, "%"
	}
	sign := "="
	if by > 0 {
		sign = "▲"
	} else if by < 0 {
		sign = "▼"
	}
	now, then := counted(i, c.now), counted(i, c.then)
	d := delta{Text: sign + " " + v.Decimal(math.Abs(by), decimals) + unit, Clear: by != 0 && beyondChance(now, then),
		Detail: v.amount(i, now.Value) + v.change(i, now, then)}
	if c.narrowed {
		d.Detail = v.Text("atlas.say_same_books", "value", d.Detail)
	}
	return d
}

// sparkline draws the last three years of i, over rolling years or, if the books are younger, over months.
func (v *view) sparkline(i indicator.Indicator) template.HTML {
	const points = 13
	c := v.course(i, 12)
	if len(c.windows) < 3 {
		c = v.course(i, 1)
	}
	if !v.recent(c) {
		return ""
	}
	var values []float64
	for _, m := range c.windows[max(0, len(c.windows)-points):] {
		f := v.of(i, c.Place, m)
		values = append(values, plottable(f.Known && (f.Of == 0 || !fewCases(i, f)), f.Value))
	}
	return chart.Sparkline(values)
}
