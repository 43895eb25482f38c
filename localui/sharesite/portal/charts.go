package portal

import (
	"cmp"
	"html/template"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/chart"
)

// trends returns the charts over time: by month or else by quarter, and by year. Only years have figures of the parts.
func (b *builder) trends() (panels []Panel) {
	if b.code == "" {
		if panels = b.trend(month, "portal.by_month"); panels == nil {
			panels = b.trend(quarter, "portal.by_quarter")
		} else if b.filesOf(month)[0].Paper > 0 { // only a quarter's paper form has the population
			panels = append(panels[1:], b.trend(quarter, "portal.by_quarter")...)
		}
	}
	return append(panels, b.trend(year, "portal.by_year")...)
}

// trend returns a chart of the population and one of births and deaths, or nil if fewer than two periods
// are published. A period without a file is a gap.
func (b *builder) trend(s span, titleKey string) []Panel {
	files := b.filesOf(s)
	if len(files) == 0 {
		return nil
	}
	last := files[0].Months()
	first := last.Step(1 - s.limit())
	if files = slices.DeleteFunc(files, func(f *file) bool { return f.Months().From < first.From }); len(files) < 2 {
		return nil
	}
	var periods []report.Months
	var places []*place
	var extents []extent
	for m := files[len(files)-1].Months(); m.From <= last.From; m = m.Step(1) {
		here, covers := new(place), extent{}
		if i := slices.IndexFunc(files, func(f *file) bool { return f.Months() == m }); i >= 0 {
			here, _ = files[i].find(b.code)
			covers = b.extentOf(files[i])
		}
		periods, places, extents = append(periods, m), append(places, here), append(extents, covers)
	}
	panels := []Panel{
		b.lines(b.Text(titleKey, "what", b.Text(persons.name)), periods, places, extents, persons),
		b.lines(b.Text(titleKey, "what", b.Text("portal.births_deaths")), periods, places, extents, births, deaths),
	}
	if b.code != "" {
		panels[0].Note = strings.TrimSpace(b.Text("portal.borders") + " " + panels[0].Note)
	}
	return panels
}

// lines returns a line chart of one or two measures. places and extents have an element for each period.
func (b *builder) lines(title string, periods []report.Months, places []*place, extents []extent, measures ...measure) Panel {
	p := Panel{Title: title, Heads: []string{b.Text("portal.period")}}
	c := chart.Lines{Title: title, Whole: true, FromZero: len(measures) > 1, PartialName: b.Text("portal.partial_key")}
	for i, m := range measures {
		p.Heads = append(p.Heads, b.Text(m.name))
		c.Lines = append(c.Lines, chart.Line{Colour: chart.Blue})
		if i > 0 { // a single line needs no name
			c.Lines[0].Name = b.Text(measures[0].name)
			c.Lines[i] = chart.Line{Name: b.Text(m.name), Colour: chart.Vermilion, Dashed: true}
		}
	}
	for t, here := range places {
		r := Row{Name: b.period(periods[t])}
		partial := !here.complete && here.hasFigures()
		if partial {
			r.Tag = b.Text("portal.partial_tag")
		}
		for i, m := range measures {
			c.Lines[i].Values = append(c.Lines[i].Values, m.of(here).plot())
			r.Cells = append(r.Cells, b.format(m.of(here), 0))
		}
		c.Times = append(c.Times, b.tick(periods[t]))
		c.Partial = append(c.Partial, partial)
		p.Rows = append(p.Rows, r)
	}
	c.Breaks = breaks(extents)
	if c.Breaks != nil {
		p.Note = b.Text("portal.extent_changes")
	}
	if c.Breaks != nil && b.code == "" {
		p.Heads = append(p.Heads, b.Text("portal.extent"))
		for t, e := range extents {
			p.Rows[t].Cells = append(p.Rows[t].Cells, cmp.Or(e.label, "–"))
		}
	}
	slices.Reverse(p.Rows)
	p.Chart = c.Drawing(b.Decimal).SVG()
	return p
}

// tick returns a period's label on a time axis.
func (b *builder) tick(m report.Months) string {
	switch spanOf(m) {
	case month:
		return b.Period(m.To)
	case quarter:
		return "Q" + strconv.Itoa(m.To.Month()/3) + "/" + strconv.Itoa(m.To.Year())
	}
	return m.String()
}

// pyramid returns the population pyramid of the selected year, or nil if no age group is known.
func (b *builder) pyramid() *Panel {
	here, _ := b.year.find(b.code)
	if !slices.ContainsFunc(slices.Concat(here.persons[male][:ageGroups], here.persons[female][:ageGroups]), func(f figure) bool { return f.plot() > 0 }) {
		return nil
	}
	sexes := [2]string{b.Text("portal.male"), b.Text("portal.female")}
	p := &Panel{Title: b.Text("portal.pyramid", "year", b.year.Key()), Heads: []string{b.Text("portal.age"), sexes[0], sexes[1], b.Text("portal.both")}}
	var groups []string
	var ages chart.Ages
	for g := range ageGroups {
		groups = append(groups, strings.NewReplacer("Y", "", "-", "–").Replace(ageLabels[g]))
		r := Row{Name: groups[g]}
		for i, sex := range []int{male, female} {
			ages.Sexes[i], r.Cells = append(ages.Sexes[i], here.persons[sex][g].plot()), append(r.Cells, b.format(here.persons[sex][g], 0))
		}
		r.Cells = append(r.Cells, b.format(here.persons[bothSexes][g], 0))
		p.Rows = append(p.Rows, r)
	}
	if unknown := here.persons[bothSexes][unknownAge]; !unknown.known() || unknown.value > 0 {
		p.Note = cmp.Or(b.ageCoverage(b.year, here), b.Text("portal.unknown_age"))
	}
	p.Chart = chart.Pyramid(p.Title, sexes, groups, []chart.Ages{ages}, b.Decimal).SVG()
	return p
}

// stages returns a bar chart of the shares of broad age groups in the selected year.
func (b *builder) stages() *Panel {
	here, _ := b.year.find(b.code)
	p := &Panel{Title: b.Text("portal.stages", "year", b.year.Key())}
	ages := []int{0, 5, 15, 25, 45, 60, 80, 5 * ageGroups} // bounds of the stages; the data has five-year groups
	p.Note = b.ageCoverage(b.year, here)
	var bars []chart.Bar
	for i, from := range ages[:len(ages)-1] {
		to := ages[i+1]
		share := here.ageShare(from/5, to/5)
		name := b.Text("portal.ages_between", "from", from, "to", to-1)
		if to == 5*ageGroups {
			name = b.Text("portal.ages_from", "from", from)
		}
		bar := chart.Bar{Name: name, Text: b.format(share, 1)}
		p.Rows = append(p.Rows, Row{Name: name, Cells: []string{b.format(sum(here.persons[bothSexes][from/5:to/5]), 0), bar.Text}})
		if share.known() {
			bar.Value, bar.Text = share.value, bar.Text+"%"
		}
		bars = append(bars, bar)
	}
	p.Heads = []string{b.Text("portal.age"), b.Text("portal.both"), "%"}
	p.Chart = chart.Bars(p.Title, "", 50, bars).SVG()
	return p
}

// ranking returns a bar chart of the places with the highest values, or nil if no value is known.
func (b *builder) ranking(places []*place, m measure) *Panel {
	const most = 16
	known := slices.DeleteFunc(slices.Clone(places), func(p *place) bool { return !m.of(p).known() })
	if len(known) == 0 {
		return nil
	}
	slices.SortStableFunc(known, func(x, y *place) int { return cmp.Compare(m.of(y).value, m.of(x).value) })
	p := &Panel{Title: b.Text("portal.highest", "what", b.heading(m))}
	if n := len(places) - len(known); n > 0 {
		p.Note = b.Text("portal.unranked", "n", n)
	}
	var bars []chart.Bar
	for _, here := range known[:min(most, len(known))] {
		bar := chart.Bar{Name: cmp.Or(here.shortName(), here.name), Text: b.format(m.of(here), m.decimals), Value: m.of(here).value}
		if !here.complete {
			bar.Name += " (" + b.Text("portal.partial_tag") + ")"
		}
		bars = append(bars, bar)
	}
	p.Chart = chart.Bars(p.Title, "", 0, bars).SVG()
	return p
}

// A mapKey holds all that a map depends on, except the outlines.
type mapKey struct {
	file                      *file
	home, code, measure, lang string
}

// A drawnMap is a map for a phone and for a large screen. It is empty if no place has an outline.
type drawnMap struct {
	narrow, wide template.HTML
	undrawn      int // places without an outline
}

// mapPanel returns the map of m, or nil if no place has an outline. On a place's page it marks that place.
func (b *builder) mapPanel(places []*place, m measure) (*Panel, error) {
	if b.code != "" && !slices.ContainsFunc(places, func(p *place) bool { return p.code == b.code }) {
		return nil, nil
	}
	p := &Panel{Title: b.heading(m) + ", " + b.year.Key()}
	for _, here := range places { // a cached map does not call format
		b.shown[m.of(here).status] = true
	}
	drawn, err := b.portal.maps.get(mapKey{b.year, b.href("", b.year, ""), b.code, m.id, b.Lang}, b.portal.o.Now(), func() (drawnMap, error) {
		shapes, err := b.portal.o.Outlines(b.year.Months().To.Last())
		return b.drawMap(p.Title, places, shapes, m), err
	})
	if drawn.narrow == "" || err != nil {
		return nil, err
	}
	p.Chart, p.Wide = drawn.narrow, drawn.wide
	if drawn.undrawn > 0 {
		p.Note = b.Text("portal.undrawn", "n", drawn.undrawn)
	}
	p.Note = strings.TrimSpace(p.Note + " " + b.booksOnly(b.year, m))
	return p, nil
}

// drawMap colors the places' shapes by the measure m. Only the home page has a wide version.
func (b *builder) drawMap(title string, places []*place, shapes []geo.Shape, m measure) (d drawnMap) {
	c := chart.Map{
		Title:  title,
		None:   b.Text("portal.key_hidden"),
		Absent: b.Text("portal.missing"),
		Small:  b.Text("portal.partial_key"),
		Stale:  b.Text("portal.key_stale"),
	}
	var values []float64
	d.undrawn = len(places)
	for _, s := range shapes {
		a := chart.Area{Code: s.Code, Value: figure{}.plot(), Absent: true, Rings: s.Polygons(), Merged: s.Merged, Stale: s.Stale}
		if i := slices.IndexFunc(places, func(p *place) bool { return p.code == s.Code }); i >= 0 {
			here := places[i]
			f := m.of(here)
			a.Name = withoutKind(here.shortName())
			a.Text, a.Value = b.format(f, m.decimals), f.plot()
			a.Size = persons.of(here).value
			a.Tip = here.shortName() + ": " + a.Text
			a.Href = b.href(here.code, b.year, "")
			a.Absent = f.status == missing
			a.Small = f.known() && !here.complete
			a.Marked = here.code == b.code
			d.undrawn--
		}
		c.Areas = append(c.Areas, a)
		values = append(values, a.Value)
	}
	if d.undrawn == len(places) {
		return drawnMap{}
	}
	c.Classes = chart.NewColorScale(values, m.decimals)
	if b.code == "" {
		wide := c
		wide.Width, wide.Height = 680, 560
		wide.Areas = fewLabels(c.Areas, 40, 12)
		d.wide = wide.Drawing(b.Decimal).SVG()
	}
	maxLabels := 16
	if b.code != "" {
		maxLabels = 0
	}
	c.Areas = fewLabels(c.Areas, maxLabels, 0)
	d.narrow = c.Drawing(b.Decimal).SVG()
	return d
}

// fewLabels returns areas unchanged if there are at most room. Otherwise their labels would cover the map,
// so it keeps only those of the marked area and of the top highest values.
func fewLabels(areas []chart.Area, room, top int) []chart.Area {
	if len(areas) <= room {
		return areas
	}
	areas = slices.Clone(areas)
	slices.SortStableFunc(areas, func(x, y chart.Area) int { return cmp.Compare(y.Value, x.Value) })
	for i, a := range areas {
		if i >= top && !a.Marked {
			areas[i].Name, areas[i].Text = "", ""
		}
	}
	return areas
}

// withoutKind returns the name of a commune or province without a prefix such as "Xã".
func withoutKind(name string) string {
	for _, kind := range []string{"Xã ", "Phường ", "Đặc khu ", "Tỉnh ", "Thành phố "} {
		name = strings.TrimPrefix(name, kind)
	}
	return name
}
