package atlas

import (
	"math"
	"slices"
	"strings"

	"tramxa/appliance/forecast"
	"tramxa/appliance/indicator"
	"tramxa/appliance/report"
)

func (v *view) yearbook() *document {
	v.months = report.YearOf(v.end())
	v.query.Set("ky", v.months.String())
	d := &document{Title: v.Text("atlas.yearbook_title")}
	if v.empty() {
		return d
	}
	d.Panels = slices.Concat(
		v.chapter("atlas.chapter_size", []string{"population", "sex_ratio", "elderly_share", "ageing_index", "dependency"}, v.pyramid(), v.spread("ageing_index")),
		v.chapter("atlas.chapter_births", []string{"births", "birth_rate", "fertility", "sex_ratio_at_birth", "third_births", "young_mothers"},
			v.trend(named("sex_ratio_at_birth"), 12), v.spread("birth_rate")),
		v.chapter("atlas.chapter_change", []string{"deaths", "death_rate", "natural_increase", "arrivals", "departures", "net_migration"},
			v.events("atlas.vital", "births", "deaths"), v.events("atlas.moves", "arrivals", "departures")),
		v.chapter("atlas.chapter_marriage", []string{"married", "marriage_rate", "early_marriage", "divorced"},
			v.events("atlas.marriages", "married", "divorced"), v.trend(named("early_marriage"), 12)),
		v.chapter("atlas.chapter_health", []string{"any_method", "modern_method", "prenatal_screening", "newborn_screening", "premarital_check", "elderly_check"},
			v.methods(), v.checks()),
	)
	if f := forecast.Of(v.land.Region, v.place, min(v.end(), forecast.Start(v.place))); f.Years != nil {
		d.Panels = append(d.Panels, panel{Title: v.Text("atlas.chapter_forecast"), Sentences: v.outlook(f)}, v.fan(f), v.needed(f, firstGrade), v.years(f))
	}
	d.Panels = append(d.Panels, v.indicators())
	return d
}

// spread shows an indicator over the parts, or over time for a part.
func (v *view) spread(code string) panel {
	if v.place.Code != "" || !v.hamlets && v.land.Shapes == nil {
		return v.trend(named(code), 12)
	}
	return v.maps(named(code), v.months)[0]
}

// chapter is sentences about some indicators, two drawings, and a table of the parts.
func (v *view) chapter(key string, codes []string, drawings ...panel) []panel {
	text := panel{Title: v.Text(key)}
	table := panel{Title: text.Title + " · " + v.either("atlas.by_commune", "atlas.by_hamlet"), Heads: v.texts("atlas.place"), Note: v.Text("atlas.star")}
	for _, code := range codes {
		table.Heads = append(table.Heads, v.heading(named(code)))
		if v.current(named(code)).Known {
			text.Sentences = append(text.Sentences, v.say(named(code)))
		}
	}
	panels := append([]panel{text}, drawings...)
	if v.place.Code != "" {
		return panels
	}
	for _, p := range append([]indicator.Place{v.land.Place}, v.land.Parts...) {
		row := []cell{v.placeCell(p)}
		for _, code := range codes {
			row = append(row, v.published(named(code), p))
		}
		table.Rows = append(table.Rows, row)
	}
	return append(panels, table)
}

// published is a figure of a table that leaves the office. One about health that rests on a
// handful of persons is left out.
func (v *view) published(i indicator.Indicator, p indicator.Place) cell {
	const handful = 5
	f := i.Of(v.sum(p, v.months))
	if i.Health && f.Of < handful {
		f.Known = false
	}
	return v.figure(i, f)
}

// say tells an indicator in plain sentences. It calls nothing a change that chance explains.
func (v *view) say(i indicator.Indicator) string {
	f := v.current(i)
	said := []string{v.Text("atlas.say_is", "name", i.Name.In(v.Lang), "value", v.amount(i, f.Value)) + v.change(i, f, v.earlier(i)) + "."}
	if f.Small && f.High > f.Low {
		said = append(said, v.Text("atlas.say_small", "low", v.number(f.Low, i.Decimals), "high", v.number(f.High, i.Decimals)))
	}
	if i.Goal > 0 {
		key := "atlas.say_goal"
		if !i.Health {
			key = "atlas.say_limit"
		}
		said = append(said, v.Text(key, "goal", v.amount(i, i.Goal)))
	}
	sound := slices.DeleteFunc(v.ranked(i, v.land.Parts), func(s standing) bool { return !s.Known })
	if n := len(sound) - 1; v.place.Code == "" && n > 0 && !sound[0].Small && !sound[n].Small && sound[0].Value > sound[1].Value && sound[n].Value < sound[n-1].Value {
		said = append(said, v.Text("atlas.say_ends", "high", v.number(sound[0].Value, i.Decimals), "low", v.number(sound[n].Value, i.Decimals), "first", sound[0].Name, "last", sound[n].Name))
	}
	return strings.Join(said, " ")
}

func (v *view) change(i indicator.Indicator, now, before indicator.Figure) string {
	key := "atlas.say_more"
	switch {
	case !before.Known || v.booksBegun():
		return ""
	case v.number(now.Value, i.Decimals) == v.number(before.Value, i.Decimals):
		key = "atlas.say_same"
	case math.Abs(now.Value-before.Value) < math.Hypot(now.High-now.Low, before.High-before.Low)/2:
		key = "atlas.say_unclear"
	case now.Value < before.Value:
		key = "atlas.say_less"
	}
	return v.Text(key, "before", v.number(before.Value, i.Decimals))
}

// booksBegun reports whether so many were first written down since last year's months began
// that a comparison would show the books' growth and not the people's.
func (v *view) booksBegun() bool {
	return v.sum(v.place, report.Months{From: v.yearBefore().From + 1, To: v.end()}).BooksBegun()
}
