package dashboard

import (
	"strings"

	"tramxa/appliance/reporting/demography"
	"tramxa/appliance/reporting/indicator"
	"tramxa/localui/chart"
)

// measuresPage shows the measures of package demography. It is for the office's own staff, because
// no count is hidden.
func (v *view) measuresPage() *document {
	d := &document{Title: v.Text("atlas.measures_title")}
	if v.noPersons() {
		return d
	}
	books, err := v.land.Registers(v.place.Code)
	v.err = err
	if err != nil {
		return d
	}
	for _, t := range demography.Tables(books, v.months, v.sum(v.place, v.months)) {
		p := v.measure(t)
		if !v.fewBooks(v.place) {
			d.Tiles = append(d.Tiles, v.headlines(t)...)
		}
		if t.Code == "fertility_by_age" && p.Rows != nil {
			d.Panels = append(d.Panels, barsOf(p))
		}
		// The life tables of each sex would only repeat why they cannot be computed.
		if !t.Supplement || p.Rows != nil {
			d.Panels = append(d.Panels, p)
		}
	}
	d.Panels = append(d.Panels, panel{Title: v.Text("atlas.how_to_read"), Sentences: v.texts("atlas.measures_reading")})
	return d
}

// measure returns a table in which each figure has its interval and its number of cases below it.
func (v *view) measure(t demography.Table) panel {
	p := panel{ID: t.Code, Title: t.Title.In(v.Lang), Note: t.Formula.In(v.Lang), Heads: []string{t.Heading.In(v.Lang)}, Half: len(t.Columns) <= 2}
	for _, r := range t.Rows {
		p.Rows = append(p.Rows, []cell{{Text: r.Name.In(v.Lang)}})
	}
	unknown := 0
	for column, c := range t.Columns {
		known := false
		for _, r := range t.Rows {
			known, unknown = known || r.Figures[column].Known, max(unknown, r.Figures[column].Unknown)
		}
		if !known {
			continue
		}
		p.Heads = append(p.Heads, c.Name.In(v.Lang))
		for i, r := range t.Rows {
			p.Rows[i] = append(p.Rows[i], v.estimate(r.Figures[column], c))
		}
	}
	if unknown > 0 {
		p.Note += " " + v.Text("atlas.say_unknown", "n", v.Num(unknown))
	}
	// Without the other columns, the death rates of a life table rest on a handful of persons.
	if len(p.Heads) == 1 || len(p.Heads) == 2 && t.Columns[0].Code == "m" {
		p.Heads, p.Rows, p.Sentences = nil, nil, v.texts("atlas.no_cases")
	}
	return p
}

func (v *view) estimate(f indicator.Figure, column demography.Column) cell {
	c := v.figure(indicator.Indicator{Decimals: column.Decimals}, f)
	if f.High > f.Low {
		c.Below = v.Decimal(f.Low, column.Decimals) + " … " + v.Decimal(f.High, column.Decimals)
		if column.Code != "net" && column.Code != "e" { // their counts are not their cases
			c.Below += " · " + v.Text("atlas.cases", "n", v.Num(f.Count))
		}
	}
	return c
}

// headlineCells lists the figures that open the page, by table, row and column.
var headlineCells = []struct {
	table       string
	row, column int
	key         string
}{
	{"first_events", 1, 0, "atlas.head_marriage_men"}, {"first_events", 1, 1, "atlas.head_marriage_women"}, {"first_events", 2, 1, "atlas.head_first_birth"},
	{"birth_intervals", 0, 0, "atlas.head_interval"}, {"child_mortality", 0, 0, "atlas.head_infant"}, {"life_table", 0, 3, "atlas.head_life"},
}

func (v *view) headlines(t demography.Table) (tiles []tile) {
	for _, h := range headlineCells {
		if h.table == t.Code {
			c := v.estimate(t.Rows[h.row].Figures[h.column], t.Columns[h.column])
			interval, _, _ := strings.Cut(c.Below, " · ")
			tiles = append(tiles, tile{link: link{Label: v.Text(h.key), Href: "#" + t.Code}, Value: c.Text, Note: interval})
		}
	}
	return tiles
}

// barsOf returns a bar chart of the first column of a table.
func barsOf(table panel) panel {
	var bars []chart.Bar
	for _, row := range table.Rows {
		bars = append(bars, chart.Bar{Name: row[0].Text, Text: row[1].Text, Value: row[1].value})
	}
	title := table.Title + " (‰)"
	return panel{Title: title, Drawing: chart.Bars(title, "", 0, bars)}
}
