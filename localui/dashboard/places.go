package dashboard

import (
	"cmp"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/reporting/indicator"
	"tramxa/localui/chart"
)

func (v *view) indicatorPage(panels ...panel) *document {
	d := &document{Title: v.selected.Name.In(v.Lang)}
	if !v.empty() {
		d.Panels = panels
	}
	return d
}

func (v *view) selectedTrend() panel {
	p := v.trend(v.selected, int(v.end()-v.months.From)+1)
	p.Links = nil
	return p
}

func (v *view) chartPage() *document { return v.indicatorPage(v.selectedTrend(), v.ranking()) }

func (v *view) tablePage() *document {
	times := v.selectedTrend()
	times.Title, times.Finding, times.Drawing = v.Text("atlas.over_time"), "", nil
	return v.indicatorPage(append([]panel{v.parts(), times}, v.targets()...)...)
}

type placeFigure struct {
	indicator.Place
	indicator.Figure
}

// ranked sorts communes or hamlets by an indicator, highest first. Those without a value come last.
func (v *view) ranked(i indicator.Indicator, places []indicator.Place) (list []placeFigure) {
	for _, p := range places {
		list = append(list, placeFigure{p, v.of(i, p, v.months)})
	}
	smallsort.StableFunc(list, func(a, b placeFigure) int {
		return cmp.Compare(plottable(b.Known, b.Value), plottable(a.Known, a.Value))
	})
	return list
}

// ranking returns a bar chart that compares the selected place with its neighbors or, if it has none,
// shows the communes or hamlets with the highest and lowest values.
func (v *view) ranking() panel {
	const ends = 6
	p, places := panel{Title: v.either("atlas.by_commune", "atlas.by_hamlet"), Finding: v.spreadFinding(v.selected)}, v.land.Parts
	if near := v.neighbours(); near != nil {
		p.Title, p.Finding, places = v.Text("atlas.neighbours"), "", append(near, v.place)
	}
	list := v.rankableOf(v.selected, places)
	var bars []chart.Bar
	for n, s := range list {
		if n < ends || n >= len(list)-ends || s.Code == v.place.Code {
			bars = append(bars, chart.Bar{Name: s.Name, Text: v.figure(v.selected, s.Figure).Text, Value: s.Value})
		} else {
			p.Note = v.Text("atlas.ends", "n", ends)
		}
	}
	p.Drawing = chart.Bars(p.Title, "", 0, bars)
	return p
}

// parts returns a table of the selected indicator for the whole region and each commune or hamlet.
func (v *view) parts() panel {
	i := v.selected
	other := cmp.Or(v.compared, v.yearBefore())
	p := panel{Title: v.heading(i), Note: v.formula(i) + ". " + v.Text("atlas.reading"),
		Heads: []string{v.Text("atlas.place"), v.period(v.months), v.Text("atlas.counts"), v.Text("atlas.interval")}}
	var before []comparison
	for _, s := range append(v.ranked(i, []indicator.Place{v.named(v.land.Place)}), v.ranked(i, v.land.Parts)...) {
		row := append([]cell{v.placeCell(s.Place)}, v.detailed(i, s.Figure)...)
		v.markCoverage(&row[1], i, s.Place)
		if i.Code == "elderly_check" && s.Known && v.exact() {
			if unchecked := int(s.Figure.Of) - s.Count; unchecked > 0 {
				row[2].Below = v.Num(unchecked) + " " + v.Text("atlas.concern_elderly")
			}
		}
		p.Rows = append(p.Rows, row)
		before = append(before, v.compare(i, s.Place, other))
	}
	v.addComparisons(&p, v.period(other), before, func(int) indicator.Indicator { return i })
	return p
}

func (v *view) placeCell(p indicator.Place) cell {
	return cell{Text: v.named(p).Name, Below: v.stateOf(p), Href: v.href(Path, "noi", p.Code)}
}
