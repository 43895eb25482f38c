package dashboard

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/chart"
	"tramxa/localui/printout/pdf"
)

const maxPoints = 41

// windows returns rolling spans of the given number of months, oldest first. The newest ends
// with the selected period; the others are fully covered by the data.
func (v *view) windows(months int) []report.Months {
	long, step := population.Period(months-1), population.Period(min(months, 3))
	list := []report.Months{{From: v.end() - long, To: v.end()}}
	for to := v.end() - step; to-long >= v.place.First && len(list) < maxPoints; to -= step {
		list = append(list, report.Months{From: to - long, To: to})
	}
	slices.Reverse(list)
	return list
}

func (v *view) line(name string, colour pdf.Colour, i indicator.Indicator, p indicator.Place, windows []report.Months) chart.Line {
	l := chart.Line{Name: name, Colour: colour, Dashed: colour != chart.Blue}
	for _, m := range windows {
		f := i.Of(v.sum(p, m))
		l.Values = append(l.Values, plottable(f.Known, f.Value))
	}
	return l
}

// events returns a line chart of two event counts, such as births and deaths, by month.
func (v *view) events(key, first, second string) panel {
	a, b, windows := named(first), named(second), v.windows(1)
	p := panel{Title: v.Text(key), Heads: []string{v.Text("atlas.period"), a.Name.In(v.Lang), b.Name.In(v.Lang)}, Links: v.viewLinks(first), plotted: 2}
	c := chart.Lines{Title: p.Title, FromZero: true, Whole: true,
		Lines: []chart.Line{v.line(p.Heads[1], chart.Blue, a, v.place, windows), v.line(p.Heads[2], chart.Vermilion, b, v.place, windows)}}
	for _, m := range windows {
		s := v.sum(v.place, m)
		c.Times, p.Rows = append(c.Times, m.To.Vi()), append(p.Rows, []cell{{Text: m.To.Vi()}, v.figure(a, a.Of(s)), v.figure(b, b.Of(s))})
	}
	p.Drawing = c.Drawing(v.number)
	return p
}

// trend charts an indicator and its confidence interval over time. Each point covers the given
// number of months.
func (v *view) trend(i indicator.Indicator, months int) panel {
	windows := v.windows(months)
	p := panel{Title: v.heading(i), Note: i.Formula.In(v.Lang) + ".", Links: v.viewLinks(i.Code), plotted: 1,
		Heads: v.texts("atlas.period", "atlas.value", "atlas.counts", "atlas.interval")}
	if months > 1 {
		p.Note += " " + v.Text("atlas.rolling", "n", months)
	}
	c := chart.Lines{Title: p.Title, Band: v.Text("atlas.interval"), Whole: i.Decimals == 0, Lines: []chart.Line{v.line(v.place.Name, chart.Blue, i, v.place, windows)}}
	if v.place.Code != "" && !c.Whole {
		c.Lines = append(c.Lines, v.line(v.named(v.land.Place).Name, chart.Grey, i, v.land.Place, windows))
	}
	if i.Goal > 0 {
		c.Lines = append(c.Lines, chart.Line{Name: v.Text("atlas.goal"), Colour: chart.Vermilion, Dashed: true, Values: slices.Repeat([]float64{i.Goal}, len(windows))})
	}
	for _, m := range windows {
		f := i.Of(v.sum(v.place, m))
		c.Times, c.Low, c.High = append(c.Times, m.To.Vi()), append(c.Low, plottable(f.High > f.Low, f.Low)), append(c.High, plottable(f.High > f.Low, f.High))
		p.Rows = append(p.Rows, append([]cell{{Text: v.period(m)}}, v.detailed(i, f)...))
	}
	p.Drawing = c.Drawing(v.number)
	return p
}
