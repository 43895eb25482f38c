package dashboard

import (
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/chart"
	"tramxa/localui/printout/pdf"
)

const maxPoints = 41

// A course is the part of the selected place that a trend follows, and the periods of its points.
type course struct {
	indicator.Place
	months  report.Months   // zero if no book has reported a full month
	windows []report.Months // oldest first
	note    string          // says which books these are, unless they are all
	books   string          // likewise, such as "9/12"
}

// recent reports whether c reaches the last quarter of the selected months, so that its end can stand for them.
func (v *view) recent(c course) bool { return c.months.To+3 >= v.end() }

// course returns rolling spans of the given number of months over which the same books have data for i.
func (v *view) course(i indicator.Indicator, months int) course {
	long, step := population.Period(months-1), population.Period(min(months, 3))
	steady, from, end := v.place.For(i).Steady(v.end())
	if from == 0 {
		return course{Place: v.place, windows: []report.Months{{From: v.end() - long, To: v.end()}}}
	}
	points := maxPoints
	// A yearbook charts the last twelve months, and whole years if there are enough.
	if v.path == YearbookPath && months == 1 {
		points = 12
	} else if v.path == YearbookPath && end+1-from >= 3*12 {
		step = 12
	}
	c := course{Place: steady, months: report.Months{From: from, To: end}, windows: []report.Months{{From: max(from, end-long), To: end}}}
	for to := end - step; to-long >= from && len(c.windows) < points; to -= step {
		c.windows = append(c.windows, report.Months{From: to - long, To: to})
	}
	slices.Reverse(c.windows)
	if all := v.sum(v.place, report.Months{From: v.end(), To: v.end()}).Extent.Books; steady.NumBooks() < all {
		c.Name, c.books = v.Text("atlas.other_books", "n", steady.NumBooks()), v.Num(steady.NumBooks())+"/"+v.Num(all)
		c.note = v.Text("atlas.trend_books", "n", steady.NumBooks(), "of", all, "from", from.Vi(), "to", end.Vi())
	} else if v.booksArePart() {
		c.Name, c.books = v.Text("atlas.key_books_only"), v.Num(all)
		c.note = v.Text("atlas.trend_books_only")
	}
	return c
}

func (v *view) line(name string, colour pdf.Colour, i indicator.Indicator, p indicator.Place, windows []report.Months) chart.Line {
	l := chart.Line{Name: name, Colour: colour, Dashed: colour != chart.Blue}
	for _, m := range windows {
		f := v.of(i, p, m)
		l.Values = append(l.Values, plottable(f.Known, f.Value))
	}
	return l
}

// events returns a line chart of two event counts, such as births and deaths, by month. A height of 0 is the default.
func (v *view) events(key, first, second string, height float64) panel {
	a, b := named(first), named(second)
	course := v.course(a, 1)
	windows := course.windows
	p := panel{
		Title: v.Text(key), Note: course.note,
		Heads: []string{v.Text("atlas.period"), a.Name.In(v.Lang), b.Name.In(v.Lang)},
		Links: v.viewLinks(first), plotted: 2,
	}
	c := chart.Lines{Title: p.Title, FromZero: true, Whole: true, Height: height, Lines: []chart.Line{
		v.line(v.shortLabel(a), chart.Blue, a, course.Place, windows),
		v.line(v.shortLabel(b), chart.Vermilion, b, course.Place, windows),
	}}
	for _, m := range windows {
		c.Times = append(c.Times, m.To.Vi())
		p.Rows = append(p.Rows, []cell{{Text: m.To.Vi()}, v.figure(a, v.of(a, course.Place, m)), v.figure(b, v.of(b, course.Place, m))})
	}
	p.Drawing = c.Drawing(v.Decimal)
	if !v.fewBooks(v.place) {
		p.Finding = v.qualify(v.monthsFinding(a, b, c.Lines[0].Values, c.Lines[1].Values), course)
	}
	return p
}

// reportedEvents charts the events in the report of the selected months.
func (v *view) reportedEvents() panel {
	p := panel{Title: v.Text("atlas.reported_events"), Heads: v.texts("atlas.indicator", "atlas.value"), Links: v.viewLinks("births"), plotted: 1, bars: true}
	var bars []chart.Bar
	for _, code := range []string{"births", "deaths", "arrivals", "departures", "married", "divorced"} {
		i := named(code)
		if v.booksOnly(i, v.place) {
			continue
		}
		c := v.figure(i, v.current(i))
		bars = append(bars, chart.Bar{Name: v.shortLabel(i), Text: c.Text, Value: c.value})
		p.Rows = append(p.Rows, []cell{{Text: i.Name.In(v.Lang)}, c})
	}
	p.Drawing = chart.Bars(p.Title, "", 0, bars)
	return p
}

// trend charts an indicator and its confidence interval over time. Each point covers the given
// number of months.
func (v *view) trend(i indicator.Indicator, months int) panel {
	course := v.course(i, months)
	windows := course.windows
	p := panel{Title: v.heading(i), Finding: v.qualify(v.trendFinding(i, course), course), Links: v.viewLinks(i.Code), plotted: 1,
		Heads: v.texts("atlas.period", "atlas.value", "atlas.counts", "atlas.interval")}
	if !v.onScreen() {
		p.Note = i.Formula.In(v.Lang) + "."
	}
	last := windows[len(windows)-1] // a window is short only if it is the only one
	if n := v.sum(course.Place, last).Months; months > 1 && n >= months {
		p.Note += " " + v.Text("atlas.rolling", "n", months)
	} else if months > 1 && n > 0 {
		p.Note += " " + v.Text("atlas.rolling_short", "n", n, "from", max(last.From, course.First).Vi(), "to", last.To.Vi())
	}
	p.Note = strings.TrimSpace(p.Note + " " + course.note)
	c := chart.Lines{Title: p.Title, Band: v.Text("atlas.interval"), Whole: i.Decimals == 0, Lines: []chart.Line{v.line(course.Name, chart.Blue, i, course.Place, windows)}}
	if whole := v.land.For(i).Throughout(course.months.From, course.months.To); v.place.Code != "" && !c.Whole && whole.NumBooks() > 0 {
		name := v.named(v.land.Place).Name
		if whole.NumBooks() < v.land.NumBooks() || v.cover.States.Paper > 0 {
			name = v.Text("atlas.other_books", "n", whole.NumBooks())
		}
		c.Lines = append(c.Lines, v.line(name, chart.Grey, i, whole, windows))
	}
	level := func(name string, value float64) {
		c.Lines = append(c.Lines, chart.Line{Name: name, Colour: chart.Vermilion, Dashed: true, Values: slices.Repeat([]float64{value}, len(windows))})
	}
	if target := v.planned(i); target > 0 {
		level(v.Text("atlas.plan", "year", v.end().Year()), target)
	} else if i.Goal > 0 {
		level(v.Text("atlas.goal"), i.Goal)
	}
	for _, m := range windows {
		f := v.of(i, course.Place, m)
		c.Times, c.Low, c.High = append(c.Times, m.To.Vi()), append(c.Low, plottable(f.High > f.Low, f.Low)), append(c.High, plottable(f.High > f.Low, f.High))
		p.Rows = append(p.Rows, append([]cell{{Text: v.period(m)}}, v.detailed(i, f)...))
	}
	p.Drawing = c.Drawing(v.Decimal)
	return p
}
