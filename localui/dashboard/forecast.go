package dashboard

import (
	"math"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/forecast"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/chart"
)

// series is a quantity that a forecast gives for each year.
type series struct {
	key string
	of  func(forecast.Year) int
}

var (
	everybody  = series{"atlas.persons", func(y forecast.Year) int { return y.Persons }}
	firstGrade = series{"atlas.first_grade", func(y forecast.Year) int { return y.FirstGrade }}
	born       = series{"atlas.born", func(y forecast.Year) int { return y.Births }}
	screening  = series{"atlas.screening", func(y forecast.Year) int { return int((y.Screening + 500_000) / 1_000_000) }}
	elderly    = series{"atlas.elderly", func(y forecast.Year) int { return y.Elderly }}
	oldest     = series{"atlas.oldest", func(y forecast.Year) int { return y.Oldest }}
)

// forecastCell returns the value of n in a year. The first years are close to today's persons, so the disclosure rule applies.
func (v *view) forecastCell(n series, y forecast.Year) cell {
	switch n.key {
	case screening.key: // the cost divided by the price gives the births
		births := v.disclosed("", y.Births)
		if isHidden(births) {
			return births
		}
		y.Screening = int64(births.value) * forecast.ScreeningPrice
		return v.count(n.of(y))
	case everybody.key:
		return v.persons(n.of(y))
	}
	return v.disclosed("", n.of(y))
}

func (v *view) persons(n int) cell { return v.disclosed("population", n) }

func (v *view) forecastPage() *document {
	start := v.months.To
	d := &document{Title: v.Text("atlas.forecast_title"), Period: v.period(report.Months{From: start, To: start + 12*forecast.Years})}
	f := forecast.Project(v.land.Region, v.place, start)
	if f.Years == nil {
		return d
	}
	if v.rule.Hides(f.Years[0].Persons) {
		d.Panels = []panel{{Title: v.Text("atlas.in_short"), Sentences: v.texts("atlas.forecast_hidden")}}
		return d
	}
	d.Panels = []panel{{Title: v.Text("atlas.in_short"), Sentences: append(v.outlook(f), v.explainStart(start))}, v.fan(f)}
	for _, n := range []series{firstGrade, oldest, screening, elderly} {
		d.Panels = append(d.Panels, v.seriesPanel(f, n))
	}
	if !v.exact() { // the pyramid and the backtest hold exact counts
		d.Panels = append(d.Panels, v.years(f))
		return d
	}
	first, last := f.Years[0], f.Years[forecast.Years]
	ages := []chart.Ages{agesOf(last.End, last.Ages[0][:], last.Ages[1][:]), agesOf(first.End, first.Ages[0][:], first.Ages[1][:])}
	d.Panels = append(d.Panels, v.ages(v.Text("atlas.pyramid"), ages), v.years(f), v.backtest(start))
	return d
}

// explainStart says why forecast.StartMonth chose the month start.
func (v *view) explainStart(start population.Period) string {
	if start.Month() == 12 {
		return v.Text("atlas.say_start_year", "start", start.Vi())
	}
	return v.Text("atlas.say_start_month", "start", start.Vi())
}

// outlook summarizes the fifth year of the forecast in sentences.
func (v *view) outlook(f forecast.Forecast) []string {
	now, then := f.Years[0], f.Years[5]
	said := []string{
		v.Text("atlas.say_outlook", "month", then.End.Vi(), "n", v.persons(then.Persons).Text, "low", v.persons(then.Low).Text, "high", v.persons(then.High).Text, "now", v.persons(now.Persons).Text, "start", now.End.Vi()),
		v.Text("atlas.say_needs", "grade", v.disclosed("", then.FirstGrade).Text, "money", v.forecastCell(screening, then).Text, "old", v.disclosed("", then.Oldest).Text, "now", v.disclosed("", now.Oldest).Text),
	}
	if f.MostlyNational() {
		said = append(said, v.Text("atlas.say_national"))
	}
	return said
}

// fan returns a chart of the past population and of the forecast with its low and high variants.
func (v *view) fan(f forecast.Forecast) panel {
	p := panel{Title: v.Text(everybody.key), Heads: v.texts("atlas.end_of", "atlas.forecast", "atlas.low", "atlas.high"), plotted: 3}
	c := chart.Lines{Title: p.Title, Whole: true, Band: v.Text("atlas.variants"),
		Lines: []chart.Line{{Name: v.Text("atlas.counted"), Colour: chart.Ink}, {Name: v.Text("atlas.forecast"), Colour: chart.Blue, Dashed: true}}}
	add := func(end population.Period, y forecast.Year) {
		ahead := y.End != 0
		c.Lines[0].Values = append(c.Lines[0].Values, plottable(end <= f.Years[0].End, v.persons(v.place.At(end).Total()).plotted()))
		c.Lines[1].Values = append(c.Lines[1].Values, plottable(ahead, v.persons(y.Persons).plotted()))
		c.Times, c.Low, c.High = append(c.Times, end.Vi()), append(c.Low, plottable(ahead, v.persons(y.Low).plotted())), append(c.High, plottable(ahead, v.persons(y.High).plotted()))
	}
	for end := f.Years[0].End - 12*forecast.RateYears; end < f.Years[0].End; end += 12 {
		if v.sameBooksSince(end, f.Years[0].End) {
			add(end, forecast.Year{})
		}
	}
	for _, y := range f.Years {
		add(y.End, y)
		p.Rows = append(p.Rows, []cell{{Text: y.End.Vi()}, v.persons(y.Persons), v.persons(y.Low), v.persons(y.High)})
	}
	p.Drawing = c.Drawing(v.Decimal)
	return p
}

func (v *view) seriesPanel(f forecast.Forecast, n series) panel {
	p := panel{Title: v.Text(n.key), Heads: v.texts("atlas.end_of", n.key), plotted: 1}
	c := chart.Lines{Title: p.Title, Whole: true, FromZero: true, Lines: []chart.Line{{Colour: chart.Blue}}}
	for _, y := range f.Years[1:] {
		c.Times, c.Lines[0].Values = append(c.Times, y.End.Vi()), append(c.Lines[0].Values, v.forecastCell(n, y).plotted())
		p.Rows = append(p.Rows, []cell{{Text: y.End.Vi()}, v.forecastCell(n, y)})
	}
	p.Drawing = c.Drawing(v.Decimal)
	return p
}

// years returns a table of the forecast's values by year, with a note on its assumptions.
func (v *view) years(f forecast.Forecast) panel {
	men, women := f.Rates.Life()
	start := f.Years[0].End
	prior := v.Text("atlas.nation")
	if v.place.Code != "" {
		prior = v.named(v.land.Place).Name
	}
	p := panel{Title: v.Text("atlas.by_year"), Heads: v.texts("atlas.end_of"), Rows: make([][]cell, forecast.Years),
		Note: v.Text("atlas.assumed", "months", f.Months, "from", max(start+1-12*forecast.RateYears, v.place.First).Vi(), "to", start.Vi(),
			"children", v.Decimal(f.Rates.Children(), 2), "men", v.Decimal(men, 1), "women", v.Decimal(women, 1),
			"by", v.Decimal(100*forecast.Variation, 0), "price", v.Num(forecast.ScreeningPrice), "prior", prior,
			"improvement", v.Decimal(100*forecast.Improvement, 0))}
	for i, y := range f.Years[1:] {
		p.Rows[i] = []cell{{Text: y.End.Vi()}}
	}
	for _, n := range []series{everybody, born, firstGrade, screening, elderly, oldest} {
		p.Heads = append(p.Heads, v.Text(n.key))
		for i, y := range f.Years[1:] {
			p.Rows[i] = append(p.Rows[i], v.forecastCell(n, y))
		}
	}
	return p
}

// backtest shows the error that the forecast would have had if it had been made some years ago.
func (v *view) backtest(end population.Period) panel {
	p := panel{Title: v.Text("atlas.trial"), Sentences: v.texts("atlas.no_trial")}
	t, ok := forecast.Backtest(v.land.Region, v.place, end)
	if !ok {
		return p
	}
	p.Sentences = []string{v.Text("atlas.say_trial", "start", t.Naive.End.Vi(), "end", end.Vi())}
	if all := v.sum(v.place, report.Months{From: end, To: end}).Extent.Books; t.Books < all {
		p.Note = v.Text("atlas.trend_books", "n", t.Books, "of", all, "from", t.Naive.End.Vi(), "to", end.Vi())
	}
	p.Heads = v.texts("atlas.indicator", "atlas.counted", "atlas.forecast", "atlas.error", "atlas.naive", "atlas.error")
	for _, n := range []series{everybody, born, firstGrade, elderly, oldest} {
		counted := n.of(t.Counted)
		row := []cell{{Text: v.Text(n.key)}, v.count(counted)}
		for _, guess := range []int{n.of(t.Forecast), n.of(t.Naive)} {
			off := indicator.Figure{Known: counted > 0, Value: 100 * math.Abs(float64(guess-counted)) / float64(counted)}
			row = append(row, v.count(guess), v.figure(indicator.Indicator{Decimals: 1}, off))
		}
		p.Rows = append(p.Rows, row)
	}
	return p
}
