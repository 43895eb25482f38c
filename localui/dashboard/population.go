package dashboard

import (
	"fmt"
	"math"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/localui/chart"
)

// pyramid charts the age structure at the end of the period against that of one year and ten
// years before, or as far back as the data go.
func (v *view) pyramid() panel {
	years := min(10, (int(v.end())-int(v.place.First))/12)
	for years > 0 && !v.sameBooksSince(v.end()-population.Period(12*years), v.end()) {
		years--
	}
	var ages []chart.Ages
	for back := 0; back <= years; back++ {
		per := v.end() - population.Period(12*back)
		if back <= 1 || back == years {
			ages = append(ages, v.disclosedAges(per))
		}
	}
	title := v.Text("atlas.pyramid")
	if v.booksArePart() {
		title = v.Text("atlas.of_books", "name", title)
	}
	p, end := v.ages(title, ages), v.place.At(v.end())
	if years < 10 {
		p.Note = v.Text("atlas.no_decade") + " "
	}
	if n := end.Total() - end.Of(population.Male, 0, indicator.OldestAge) - end.Of(population.Female, 0, indicator.OldestAge); n > 0 {
		p.Note += v.Text("atlas.unknown_ages", "n", v.disclosed("", n).Text) + " "
	}
	if !v.exact() {
		p.Note += v.Text("atlas.cross")
	}
	p.Note = strings.TrimSpace(p.Note)
	p.Finding, p.Links = v.booksFinding("atlas.find_elderly", named("elderly_share")), v.viewLinks("population")
	return p
}

func agesOf[N int32 | float64](end population.Period, men, women []N) chart.Ages {
	a := chart.Ages{Name: end.Vi()}
	for sex, persons := range [][]N{men, women} {
		a.Sexes[sex] = make([]float64, indicator.Groups)
		for age, n := range persons[:indicator.OldestAge+1] {
			a.Sexes[sex][indicator.AgeGroup(age)] += float64(n)
		}
	}
	return a
}

func (v *view) ages(title string, ages []chart.Ages) panel {
	sexes := [2]string{v.Sex(population.Male), v.Sex(population.Female)}
	p := panel{Title: title, Heads: v.texts("col.age"), plotted: 2, bars: true}
	for _, a := range ages {
		p.Heads = append(p.Heads, sexes[0]+" "+a.Name, sexes[1]+" "+a.Name)
	}
	groups := make([]string, len(ages[0].Sexes[0]))
	for g := range groups {
		groups[g] = fmt.Sprintf("%d–%d", g*5, g*5+4)
		if g == len(groups)-1 {
			groups[g] = fmt.Sprintf("%d+", g*5)
		}
		row := []cell{{Text: groups[g]}}
		for _, a := range ages {
			for _, counts := range a.Sexes {
				row = append(row, v.cell(counts[g], 0))
				if math.IsNaN(counts[g]) {
					row[len(row)-1] = cell{Text: hiddenMark}
				}
			}
		}
		p.Rows = append(p.Rows, row)
	}
	p.Drawing = chart.Pyramid(title, sexes, groups, ages, v.Decimal)
	return p
}

// methods charts the contraceptive methods in use at the end of the period.
func (v *view) methods() panel {
	s := v.sum(v.place, v.months)
	couples := v.disclosed("", int(named("any_method").Of(s).Of))
	p := panel{Title: v.Text("atlas.methods"), Note: v.Text("atlas.methods_note", "n", couples.Text), Links: v.viewLinks("modern_method"),
		Heads: append(v.texts("atlas.methods", "atlas.couples"), "%"), plotted: 1, bars: true}
	noCouples := couples.number && couples.value == 0
	switch f := v.current(named("any_method")); {
	case f.Known && v.rate(named("any_method"), v.place, v.months).ExceedsBooks && (noCouples || v.fewBooks(v.place)):
		return panel{Title: p.Title, Sentences: v.sayRates("any_method", "modern_method")}
	case noCouples && v.booksArePart(), !f.Known && f.Unrecorded > 0:
		return panel{Title: p.Title, Sentences: v.texts("atlas.methods_unrecorded")}
	case !f.Known && f.Unknown > 0:
		return panel{Title: p.Title, Sentences: v.texts("atlas.methods_unlisted")}
	case f.Unrecorded > 0:
		p.Note += " " + v.Text("atlas.methods_left_out", "n", f.Unrecorded)
	}
	if unknown := v.current(named("any_method")).Unknown; unknown > 0 {
		p.Note += " " + v.Text("atlas.methods_unknown", "n", v.disclosed("", unknown).Text)
	}
	if v.booksArePart() {
		p.Note += " " + v.Text("atlas.trend_books_only")
	}
	var bars []chart.Bar
	for n := range indicator.Methods {
		method := (n + 1) % indicator.Methods // 0, no method, comes last
		name := v.Text("atlas.no_method")
		if method != 0 {
			name = v.Code("contraception", population.Code(method))
		}
		users := v.disclosed("", int(s.Couples[method]))
		if isHidden(users) {
			bars = append(bars, chart.Bar{Name: name, Text: hiddenMark})
			p.Rows = append(p.Rows, []cell{{Text: name}, {Text: hiddenMark}, {Text: hiddenMark}})
			continue
		}
		share := v.cell(100*users.value/max(couples.value, 1), 1)
		bars = append(bars, chart.Bar{Name: name, Text: share.Text + "%", Value: share.value})
		p.Rows = append(p.Rows, []cell{{Text: name}, users, share})
	}
	p.Drawing = chart.Bars(p.Title, "", 100, bars)
	p.Finding = v.booksFinding("atlas.find_methods", named("modern_method"))
	return p
}

// sayRates returns a sentence on each of the indicators that the report gives for the selected place.
func (v *view) sayRates(codes ...string) (sentences []string) {
	for _, code := range codes {
		i := named(code)
		f := v.current(i)
		if !f.Known || v.minor(i, v.place) {
			continue
		}
		text := v.Text("atlas.say_is", "name", i.Name.In(v.Lang), "value", v.amount(i, f.Value)) + "."
		if note := v.coverageOf(i, v.place); note != "" {
			text += " " + note + "."
		}
		sentences = append(sentences, text)
	}
	return sentences
}

// checks returns a chart of screening rates against national goals, and this year's counts against targets.
func (v *view) checks() panel {
	p := panel{Title: v.Text("atlas.checks"), Note: v.Text("atlas.no_targets", "year", v.end().Year()), Links: v.viewLinks("prenatal_screening"),
		Heads: v.texts("atlas.indicator", "atlas.reached", "atlas.target", "atlas.counts"), plotted: 2, bars: true}
	var bars []chart.Bar
	add := func(name string, value cell, goal float64, counts cell) {
		var target cell
		if goal > 0 {
			target = v.cell(goal, decimalsOf(goal))
		}
		bars = append(bars, chart.Bar{Name: name, Text: value.Text, Value: value.value, Goal: goal})
		p.Rows = append(p.Rows, []cell{{Text: name}, value, target, counts})
	}
	for _, code := range checkCodes {
		i := named(code)
		row := v.detailed(i, v.current(i))
		name, goal := i.Name.In(v.Lang), v.goal(i)
		if row[0].number && v.booksOnly(i, v.place) {
			name = v.Text("atlas.of_books", "name", name)
		}
		add(name, row[0], goal.value, row[1])
		if goal.planned {
			p.Note = v.Text("atlas.plan_note", "year", v.end().Year())
		}
	}
	for check := range checkCodes {
		t := v.progress(v.place, check)
		if t.target <= 0 {
			continue
		}
		reached := v.disclosed("", t.reached)
		share := reached
		t.reached = int(reached.value) // compute the percentage from the disclosed count
		if !isHidden(reached) {
			share = v.cell(t.percent(), 1)
		}
		add(v.targetName(check), share, 100, cell{Text: reached.Text + " / " + v.Num(t.target)})
		p.Note = v.Text("atlas.targets_note", "month", v.end().Vi())
	}
	p.Drawing = chart.Bars(p.Title, v.Text("atlas.goal_or_target"), 100, bars)
	p.Finding = v.goalsFinding("prenatal_screening", "newborn_screening", "premarital_check")
	return p
}
