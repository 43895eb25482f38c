package dashboard

import (
	"fmt"
	"slices"

	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/indicator"
)

func (v *view) dashboard() *document {
	d := &document{Title: v.Text("atlas.dashboard_title")}
	if v.empty() {
		return d
	}
	v.addTiles(d)
	d.Tiles[0].Distinct = v.distinctText("atlas.distinct")
	if v.noPersons() {
		d.Panels = append(v.planTable(), v.indicators())
		return d
	}
	vital := v.events("atlas.vital", "births", "deaths", leadHeight)
	if m, ok := v.overviewMap(); ok && !v.mapIsEmpty() {
		d.Panels = []panel{m}
	}
	var results []panel
	if !v.external {
		results = []panel{v.checks(), v.methods()}
	}
	results = append(results, v.planTable()...)
	second := vital
	if v.fewBooks(v.place) && v.booksArePart() { // the charts of a few books must not lead
		second = v.reportedEvents()
		d.Panels = slices.Concat(d.Panels, results, []panel{v.pyramid(), vital})
	} else {
		d.Panels = slices.Concat(d.Panels, []panel{v.pyramid()}, results)
	}
	d.Panels, d.Leading = slices.Insert(d.Panels, 1, second), 2
	d.Panels = append(d.Panels, v.trend(named("fertility"), 12), v.trend(named("sex_ratio_at_birth"), 12), v.trend(named("third_births"), 12),
		v.trend(named("ageing_index"), 1), v.events("atlas.moves", "arrivals", "departures", 0), v.events("atlas.marriages", "married", "divorced", 0), v.indicators())
	if v.onScreen() || v.param("tep") == "pdf" {
		for n := range d.Panels {
			v.explainHidden(&d.Panels[n])
		}
	}
	if v.onScreen() {
		second.Folded = true // the first screen has no room for the chart's numbers
		d.Panels = append(d.Panels, second)
	}
	return d
}

// leadHeight is the height of the plot on the first screen.
const leadHeight = 290

// onScreen reports whether the document is the dashboard's page, which leaves the formulas to the page of definitions.
func (v *view) onScreen() bool { return v.path == Path && v.param("tep") == "" }

// noPersons reports whether the place had no registered population in the selected months.
func (v *view) noPersons() bool { return !named("population").Of(v.sum(v.place, v.months)).Known }

// empty reports whether the place has neither persons nor reported totals in the selected months.
func (v *view) empty() bool {
	return v.noPersons() && !v.booksArePart() && !v.cover.OnPaper(v.place.Code)
}

func (v *view) current(i indicator.Indicator) indicator.Figure { return v.of(i, v.place, v.months) }

// indicators returns a table of all indicators with their formulas, counts, confidence intervals and ranks.
func (v *view) indicators() panel {
	p := panel{Title: v.Text("atlas.indicators"), Note: v.Text("atlas.reading"),
		Heads: v.texts("atlas.indicator", "atlas.value", "atlas.counts", "atlas.interval")}
	if v.onScreen() {
		p.Title, p.Folded = v.Text("atlas.all_indicators"), true
	}
	shown := v.shown()
	var before []comparison
	for _, i := range shown {
		name := cell{Text: v.heading(i), Href: v.href(chartPath, "chi-so", i.Code)}
		if !v.onScreen() {
			name.Below = v.formula(i)
		}
		row := append([]cell{name}, v.detailed(i, v.current(i))...)
		v.markCoverage(&row[1], i, v.place)
		p.Rows = append(p.Rows, row)
		before = append(before, v.compare(i, v.place, v.yearBefore()))
	}
	v.addComparisons(&p, v.yearBeforeLabel(), before, func(row int) indicator.Indicator { return shown[row] })
	var circles [][]indicator.Place
	if v.place.Code != "" {
		circles, p.Heads = append(circles, v.land.Parts), append(p.Heads, v.either("atlas.rank_province", "atlas.rank_commune"))
		p.Note += " " + v.Text("atlas.rank_note")
	}
	if near := v.neighbours(); near != nil {
		circles, p.Heads = append(circles, near), append(p.Heads, v.Text("atlas.rank_neighbours"))
	}
	for row, i := range shown {
		for _, circle := range circles {
			p.Rows[row] = append(p.Rows[row], v.rank(i, circle))
		}
	}
	return p
}

func (v *view) neighbours() (list []indicator.Place) {
	for _, code := range v.shape(v.place.Code).Neighbours {
		if p, ok := v.land.Find(code); ok {
			list = append(list, p)
		}
	}
	return list
}

func (v *view) shape(code string) geo.Shape {
	if i := slices.IndexFunc(v.land.Shapes, func(s geo.Shape) bool { return s.Code == code }); i >= 0 {
		return v.land.Shapes[i]
	}
	return geo.Shape{}
}

func (v *view) rank(i indicator.Indicator, among []indicator.Place) cell {
	var others []indicator.Figure
	for _, p := range among {
		if f := v.of(i, p, v.months); p.Code != v.place.Code && v.rankable(i, p, f) {
			others = append(others, f)
		}
	}
	place, of := indicator.Rank(v.current(i), others)
	if of < 2 || !v.rankable(i, v.place, v.current(i)) {
		return cell{Text: dash}
	}
	return cell{Text: fmt.Sprintf("%d/%d", place, of), Pale: v.current(i).Small}
}
