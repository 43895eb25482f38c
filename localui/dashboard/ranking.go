package dashboard

import (
	"slices"

	"tramxa/appliance/reporting/indicator"
	"tramxa/localui/chart"
)

// rankingPage ranks all parts by the selected indicator. A part whose figure is missing or cannot be
// compared is listed without a rank.
func (v *view) rankingPage() *document {
	i := v.selected
	table := panel{Title: v.heading(i), Note: v.Text("atlas.rank_note") + " " + v.Text("atlas.unranked") + " " + v.Text("atlas.reading"), Half: true,
		Heads: []string{v.Text("atlas.place"), v.Text("atlas.rank"), v.period(v.months), v.Text("atlas.interval")}}
	all := v.ranked(i, v.land.Parts)
	ranked := slices.DeleteFunc(slices.Clone(all), func(s placeFigure) bool { return !i.Comparable(s.Figure) })
	add := func(s placeFigure, rank cell) {
		figure := v.detailed(i, s.Figure)
		table.Rows = append(table.Rows, []cell{v.placeCell(s.Place), rank, figure[0], figure[2]})
	}
	add(v.ranked(i, []indicator.Place{v.named(v.land.Place)})[0], cell{})
	var bars []chart.Bar
	for _, s := range ranked {
		higher := slices.IndexFunc(ranked, func(o placeFigure) bool { return o.Value == s.Value })
		add(s, v.count(higher+1))
		bars = append(bars, chart.Bar{Name: s.Name, Text: v.figure(i, s.Figure).Text, Value: s.Value})
	}
	for _, s := range all {
		if !i.Comparable(s.Figure) {
			add(s, cell{Text: dash})
		}
	}
	panels := []panel{table}
	if len(bars) > maxBars {
		panels = append(panels, v.ranking())
	} else if bars != nil {
		panels = append(panels, panel{Title: v.Text("atlas.by_commune"), Drawing: chart.Bars(v.heading(i), "", 0, bars)})
	}
	d := v.indicatorPage(panels...)
	d.Title = v.Text("atlas.ranking") + ": " + d.Title
	return d
}

// maxBars is the number of bars that fit on a printed page.
const maxBars = 36
