package dashboard

import (
	"cmp"
	"slices"
	"strings"

	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/forecast"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

func (v *view) yearbook() *document {
	d := &document{Title: v.Text("atlas.yearbook_title"), Publisher: v.publisher()}
	if v.exact() {
		d.Internal = v.Text("atlas.internal")
	}
	if v.empty() {
		return d
	}
	var places []cell // the first column of each chapter's table
	if v.place.Code == "" {
		for _, p := range append([]indicator.Place{v.land.Place}, v.land.Parts...) {
			places = append(places, v.placeCell(p))
		}
	}
	v.bind(d,
		v.chapter("atlas.chapter_size", places, []string{"population", "sex_ratio", "elderly_share", "ageing_index", "dependency"}, v.pyramid(), v.spread("ageing_index")),
		v.chapter("atlas.chapter_births", places, []string{"births", "birth_rate", "fertility", "sex_ratio_at_birth", "sex_ratio_at_birth_fall", "second_births", "third_births", "young_mothers"},
			v.trend(named("sex_ratio_at_birth"), 12), v.spread("birth_rate")),
		v.chapter("atlas.chapter_change", places, []string{"deaths", "death_rate", "natural_increase", "arrivals", "departures", "net_migration"},
			v.events("atlas.vital", "births", "deaths", 0), v.events("atlas.moves", "arrivals", "departures", 0)),
		v.chapter("atlas.chapter_marriage", places, []string{"married", "marriage_rate", "early_marriage", "divorced"},
			v.events("atlas.marriages", "married", "divorced", 0), v.trend(named("early_marriage"), 12)),
		v.chapter("atlas.chapter_health", places, []string{"any_method", "modern_method", "prenatal_screening", "newborn_screening", "premarital_check", "premarital_couples", "elderly_check"},
			v.health()...),
		v.forecastChapter(),
		[]panel{{Title: v.Text("atlas.chapter_indicators")}, v.indicators()},
	)
	return d
}

func (v *view) forecastChapter() []panel {
	f := forecast.Project(v.land.Region, v.place, min(v.end(), forecast.StartMonth(v.place)))
	if f.Years == nil || v.rule.Hides(f.Years[0].Persons) {
		return nil
	}
	said := v.outlook(f)
	if v.booksArePart() {
		said = append(said, v.Text("atlas.trend_books_only"))
	}
	return []panel{{Title: v.Text("atlas.chapter_forecast"), Sentences: said}, v.fan(f), v.seriesPanel(f, firstGrade), v.years(f)}
}

// health returns the contraception and screening panels. It leaves out the methods if the share of users is unknown.
func (v *view) health() []panel {
	if f := v.current(named("any_method")); !f.Known && !f.Hidden {
		return []panel{v.checks()}
	}
	return []panel{v.methods(), v.checks()}
}

// spread returns a map of an indicator by commune or hamlet. If only one of them is selected, or the
// map has no outlines, it returns a chart of the trend instead.
func (v *view) spread(code string) panel {
	if v.place.Code != "" || !v.hamlets && v.land.Shapes == nil {
		return v.trend(named(code), 12)
	}
	if !slices.ContainsFunc(v.land.Parts, func(p indicator.Place) bool { return v.of(named(code), p, v.months).Known }) {
		return panel{}
	}
	return v.maps(named(code), v.months)[0]
}

// chapter returns the panels of a yearbook chapter: sentences on the indicators, the drawings,
// and a table of the subdivisions.
func (v *view) chapter(key string, places []cell, codes []string, drawings ...panel) []panel {
	if v.hidden(named(codes[0])) {
		return nil
	}
	text := panel{Title: v.Text(key)}
	table := panel{Title: text.Title + " · " + v.either("atlas.by_commune", "atlas.by_hamlet"), Heads: v.texts("atlas.place"), Note: v.legend()}
	var hidden []string
	var columns [][]indicator.Figure // those of the subdivisions
	for n, code := range codes {
		columns = append(columns, v.ofParts(named(code)))
		table.Heads = append(table.Heads, v.heading(named(code)))
		if f := v.current(named(code)); f.Known {
			text.Sentences = append(text.Sentences, v.describe(named(code), columns[n]))
			if code == "population" && v.land.Surplus != nil && v.place.Code == "" {
				text.Sentences = append(text.Sentences, v.distinctText("atlas.say_distinct"))
			}
		} else if f.Hidden {
			hidden = append(hidden, strings.ToLower(named(code).Name.In(v.Lang)))
		}
	}
	if share := v.booksShare(); share != "" && text.Sentences != nil && v.booksArePart() {
		text.Sentences = append(text.Sentences, share)
	}
	if hidden != nil {
		text.Sentences = append(text.Sentences, v.Text("atlas.say_hidden", "names", strings.Join(hidden, ", ")))
	}
	panels := append([]panel{text}, drawings...)
	if v.place.Code != "" { // only the whole region has subdivisions
		return panels
	}
	if named(codes[0]).Health && v.hamlets && !v.rule.AllowsSensitive(disclosure.BelowCommune) {
		return panels
	}
	for _, place := range places {
		table.Rows = append(table.Rows, append(make([]cell, 0, 1+len(codes)), place))
	}
	for n, code := range codes {
		i := named(code)
		for row, f := range append([]indicator.Figure{v.of(i, v.land.Place, v.months)}, columns[n]...) {
			c, place := v.figure(i, f), v.land.Place
			if row > 0 {
				place = v.land.Parts[row-1]
			}
			if v.minor(i, place) {
				v.markCoverage(&c, i, place)
			}
			table.Rows[row] = append(table.Rows[row], c)
		}
	}
	return append(panels, table)
}

// ofParts returns an indicator for each subdivision, or nil if one of them is selected.
func (v *view) ofParts(i indicator.Indicator) []indicator.Figure {
	if v.place.Code != "" {
		return nil
	}
	list := make([]indicator.Figure, len(v.land.Parts))
	for n, p := range v.land.Parts {
		list[n] = v.of(i, p, v.months)
	}
	return list
}

// describe describes an indicator in sentences. It does not report a change that chance can explain.
// parts is the result of ofParts.
func (v *view) describe(i indicator.Indicator, parts []indicator.Figure) string {
	f := v.current(i)
	if v.minor(i, v.place) {
		return v.Text("atlas.say_books", "name", v.inSentence(i), "value", v.amount(i, f.Value))
	}
	said := []string{v.Text("atlas.say_is", "name", i.Name.In(v.Lang), "value", v.amount(i, f.Value)) + v.change(i, f, v.earlier(i, v.place)) + "."}
	if note := v.coverageOf(i, v.place); note != "" {
		said = append(said, note+".")
	}
	if c := v.compare(i, v.place, v.yearBefore()); c.narrowed && c.now.Known {
		said = append(said, v.Text("atlas.say_same_books", "value", v.amount(i, c.now.Value))+v.change(i, c.now, c.then)+".")
	}
	if f.Unknown > 0 && i.Health {
		said = append(said, v.Text("atlas.say_unknown", "n", v.Num(f.Unknown)))
	}
	if f.Unrecorded > 0 {
		said = append(said, v.Text("atlas.say_unrecorded", "n", f.Unrecorded))
	}
	if f.Small && f.High > f.Low {
		said = append(said, v.Text("atlas.say_small", "low", v.Decimal(f.Low, i.Decimals), "high", v.Decimal(f.High, i.Decimals)))
	}
	if target := v.planned(i); target > 0 {
		said = append(said, v.Text("atlas.say_plan", "year", v.end().Year(), "goal", v.amount(i, target)))
	}
	if i.Goal > 0 {
		key := "atlas.say_goal"
		if !i.Health {
			key = "atlas.say_limit"
		}
		said = append(said, v.Text(key, "goal", v.amount(i, i.Goal)))
	}
	return strings.TrimSpace(strings.Join(append(said, v.extremes(i, parts)), " "))
}

// extremes returns a sentence that names the communes or hamlets with the highest and lowest value. It
// returns "" if the data are incomplete, or either value is tied or based on few cases.
func (v *view) extremes(i indicator.Indicator, parts []indicator.Figure) string {
	if v.place.Code != "" || v.partial {
		return ""
	}
	rate := v.rate(i, v.place, v.months)
	lacksData := v.booksArePart() && report.TotalLines[i.Code] == "" && (!rate.ExceedsBooks || rate.Partial)
	if lacksData || slices.ContainsFunc(parts, func(f indicator.Figure) bool { return f.Hidden }) {
		return ""
	}
	var order []int
	for n, f := range parts {
		if f.Known {
			order = append(order, n)
		}
	}
	if len(order) < 2 {
		return ""
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(parts[b].Value, parts[a].Value) })
	first, last := order[0], order[len(order)-1]
	high, low := parts[first], parts[last]
	tied := high.Value == parts[order[1]].Value || low.Value == parts[order[len(order)-2]].Value
	if high.Small || low.Small || tied {
		return ""
	}
	return v.Text("atlas.say_ends", "high", v.Decimal(high.Value, i.Decimals), "low", v.Decimal(low.Value, i.Decimals),
		"first", v.land.Parts[first].Name, "last", v.land.Parts[last].Name)
}

func (v *view) change(i indicator.Indicator, now, before indicator.Figure) string {
	key := "atlas.say_more"
	switch {
	case !before.Known:
		return ""
	case v.Decimal(now.Value, i.Decimals) == v.Decimal(before.Value, i.Decimals):
		key = "atlas.say_same"
	case !beyondChance(now, before):
		key = "atlas.say_unclear"
	case now.Value < before.Value:
		key = "atlas.say_less"
	}
	return v.Text(key, "before", v.Decimal(before.Value, i.Decimals))
}
