package dashboard

import (
	"cmp"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/chart"
)

// The size of the outlines on a desktop screen, in pixels at 1366×768.
const screenMapWidth, screenMapHeight = 800, 560

func (v *view) mapPage() *document {
	maps := v.chartMaps(v.selected, v.months, v.compared)
	var panels []panel
	for _, m := range maps {
		panels = append(panels, v.mapPanel(m))
	}
	panels[0].Links = v.borderLinks()
	if len(maps) > 1 {
		return v.indicatorPage(append(panels, v.parts())...)
	}
	panels[0].Finding = v.spreadFinding(v.selected)
	wide := maps[0]
	wide.Width, wide.Height = screenMapWidth, screenMapHeight
	drawing, unnamed := wide.Layout(v.Decimal)
	panels[0].Wide, panels[0].Note = drawing, v.mapNote(wide, unnamed)
	panels[0].Drawing.DropTips() // it is shown on touch screens only
	ranking := v.ranking()
	ranking.Finding = ""
	return v.indicatorPage(append(panels, ranking, v.parts())...)
}

// overviewMap returns the dashboard's map. ok is false if no part has an outline or a location. Among outlines it labels
// only the selected part, or else the one that its finding names.
func (v *view) overviewMap() (_ panel, ok bool) {
	m := v.chartMaps(v.selected, v.months)[0]
	if !slices.ContainsFunc(m.Areas, func(a chart.Area) bool { return a.Rings != nil || a.Point[0] != 0 }) {
		return panel{}, false
	}
	m.None, m.Absent, m.Small, m.Height = v.greyKey(m.Areas, "atlas.key_none"), v.Text("atlas.key_absent"), v.Text("atlas.key_small"), leadHeight
	if !v.hamlets { // the map's own page lists the parts without an outline
		m.Areas = slices.DeleteFunc(m.Areas, func(a chart.Area) bool { return a.Rings == nil })
	}
	labeled := v.place.Code
	if top, ok := v.highest(v.selected); ok && labeled == "" {
		labeled = top.Code
	}
	for n, a := range m.Areas {
		if a.Code != labeled && a.Rings != nil {
			m.Areas[n].Name, m.Areas[n].Text = "", ""
		}
	}
	return panel{Title: v.heading(v.selected), Finding: v.spreadFinding(v.selected), Drawing: m.Drawing(v.Decimal), Links: []link{v.link("atlas.map", MapPath)}}, true
}

// borderLinks returns links to the same map in other borders: those at the end of the period if they
// differ, or else those before the last change, and today's.
func (v *view) borderLinks() (links []link) {
	if !v.datedBorders() {
		return nil
	}
	in := func(label string, day population.Date) {
		text := ""
		if !day.IsZero() {
			text = day.Vi()
		}
		links = append(links, link{Label: label, Href: v.href(MapPath, "so-voi", v.param("so-voi"), "dia-gioi", text)})
	}
	done := func(day population.Date) int {
		return len(slices.DeleteFunc(slices.Clone(v.land.BorderChanges), func(d population.Date) bool { return d.Days() > day.Days() }))
	}
	shown, today := done(cmp.Or(v.borders, v.land.Today)), done(v.land.Today)
	if end := v.end().Last(); done(end) != shown && done(end) < today {
		in(v.Text("atlas.own_borders"), end)
	} else if shown > 0 {
		day := v.land.BorderChanges[shown-1]
		in(v.Text("atlas.borders_before", "day", v.Date(day)), day.AddDays(-1))
	}
	if shown != today {
		in(v.Text("atlas.borders_today"), population.Date{})
	}
	return links
}

// maps draws a map of the indicator for each nonzero period.
func (v *view) maps(i indicator.Indicator, periods ...report.Months) (panels []panel) {
	for _, m := range v.chartMaps(i, periods...) {
		panels = append(panels, v.mapPanel(m))
	}
	return panels
}

func (v *view) mapPanel(m chart.Map) panel {
	drawing, unnamed := m.Layout(v.Decimal)
	return panel{Title: m.Title, Drawing: drawing, Note: v.mapNote(m, unnamed)}
}

// chartMaps returns a map of the indicator for each nonzero period. All maps share one color scale.
func (v *view) chartMaps(i indicator.Indicator, periods ...report.Months) (maps []chart.Map) {
	var values []float64
	for _, months := range periods {
		if months.From == 0 {
			continue
		}
		var cover report.Cover
		if !v.hamlets {
			var err error
			cover, err = v.coverOf(months, "")
			v.err = cmp.Or(v.err, err)
		}
		m := chart.Map{Title: v.heading(i) + " · " + v.period(months),
			Absent: v.Text("atlas.not_joined"), Small: v.Text("atlas.map_small"), Stale: v.Text("atlas.map_stale")}
		for _, p := range v.land.Parts {
			a := v.area(i, p, months, cover.ByCommune[p.Code])
			if cover.IsUnconfirmed(p.Code) {
				a.Tip += " (" + v.Text("atlas.unconfirmed") + ")"
			}
			m.Areas, values = append(m.Areas, a), append(values, a.Value)
		}
		m.None = v.greyKey(m.Areas, "atlas.no_value")
		maps = append(maps, m)
	}
	for n := range maps {
		maps[n].Classes = chart.NewColorScale(values, i.Decimals)
	}
	return maps
}

// greyKey returns the legend of the areas without a value. If none is hidden, it is the text for the locale key unknown.
func (v *view) greyKey(areas []chart.Area, unknown string) string {
	switch {
	case !slices.ContainsFunc(areas, func(a chart.Area) bool { return a.Text == hiddenMark }):
		return v.Text(unknown)
	case slices.ContainsFunc(areas, func(a chart.Area) bool { return a.Text == dash && !a.Absent }):
		return v.Text("atlas.map_hidden")
	}
	return v.Text("atlas.key_hidden")
}

func (v *view) area(i indicator.Indicator, p indicator.Place, m report.Months, state coverage.State) chart.Area {
	f, shape := v.of(i, p, m), v.shape(p.Code)
	if v.minorIn(i, p, m) { // a color would rank it
		f = indicator.Figure{}
	}
	a := chart.Area{Code: p.Code, Name: shortName(p.Name), Text: v.figure(i, f).Text, Href: v.href(Path, "noi", p.Code),
		Value: plottable(f.Known, f.Value), Small: f.Known && f.Small, Absent: state == coverage.NotJoined && !f.Known && !f.Hidden, Marked: p.Code == v.place.Code,
		Point: v.land.Points[p.Code], Rings: shape.Polygons(), Merged: shape.Merged, Stale: shape.Stale}
	a.Size = float64(v.rule.Total("population", v.levelOf(p.Code), v.sum(p, m).End.Total()).N)
	a.Tip = p.Name + ": " + a.Text
	if m == v.months && v.cover.OnPaper(p.Code) {
		a.Tip += " (" + v.stateOf(p) + ")"
	} else if state != "" && state != coverage.Closed {
		a.Tip += " (" + v.land.Level.Label(state).In(v.Lang) + ")"
	}
	return a
}

// shortName returns the name of a commune or province without its kind.
func shortName(name string) string {
	for _, kind := range []string{"Xã ", "Phường ", "Đặc khu ", "Tỉnh ", "Thành phố "} {
		name = strings.TrimPrefix(name, kind)
	}
	return name
}

// mapNote says what the map cannot show.
func (v *view) mapNote(m chart.Map, unnamed int) string {
	const maxNames = 6
	var notes, stale []string
	for _, a := range m.Areas {
		if a.Stale {
			stale = append(stale, a.Name)
		}
	}
	if len(stale) > maxNames {
		stale = append(stale[:maxNames], "…")
	}
	if stale != nil {
		notes = append(notes, v.Text("atlas.stale_outlines", "names", strings.Join(stale, ", ")))
	}
	if slices.ContainsFunc(m.Areas, func(a chart.Area) bool { return a.Rings == nil && a.Point[0] == 0 && !a.Absent }) {
		notes = append(notes, v.either("atlas.no_outline", "atlas.no_point"))
	}
	if unnamed > 0 {
		notes = append(notes, v.Text("atlas.unnamed"))
	}
	return strings.Join(notes, " ")
}
