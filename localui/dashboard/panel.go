package dashboard

import (
	"html/template"
	"math"
	"strings"

	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/chart"
)

// document is the content of a page, PDF or workbook.
type document struct {
	Title, Place, Period          string
	Notes                         []string // on the completeness of the data
	PageNotes                     []string // Notes, with long lists of places shortened
	Partial                       bool
	Warning                       string // a note that must not stay folded; the overview has it in a tile
	CoverLabel                    string // stands for the notes until the user opens them
	Compared                      string // says what the changes of Tiles compare with
	Leading                       int    // the number of Panels on the first screen
	Source                        string
	Concerns                      []Concern // on the page only
	Publisher, Internal, Contents string    // of a yearbook; the last two are headings
	Tiles                         []tile
	Panels                        []panel
}

// tile is a headline figure.
type tile struct {
	link
	Value, Unit, Note string
	Hint              string // the full name and unit
	Change            delta
	Trend             template.HTML
	Distinct          string // the population without known duplicates
}

// panel is one section of a document. A panel with a Drawing takes half the width, and its
// table holds the plotted values.
type panel struct {
	Title            string
	Finding          string // if set, the heading, with Title below it
	Sentences        []string
	Drawing          *chart.Drawing
	Wide             *chart.Drawing // replaces Drawing on a large screen
	Heads            []string
	Sorts            []string // if set, a link or "" for each head
	Rows             [][]cell
	Note             string
	Links            []link
	ID               string // the target of links within the page
	Heading          bool   // of a chapter
	Half             bool   // a table that takes half the width of a screen
	Folded           bool   // a table that opens on request
	Scorecard, Prose bool   // the style of a table

	plotted int  // number of columns after the first that a workbook charts
	bars    bool // a bar chart instead of a line chart
}

// cell is a table cell: text or a formatted number.
type cell struct {
	Text, Below, Href string
	Pale              bool   // the value is based on few cases
	Mark              string // see goalMark

	number   bool
	value    float64
	decimals int
}

// TableBody returns the rows as HTML. A template is ten times slower, and a ward's yearbook has 6,000 cells.
func (p panel) TableBody() template.HTML {
	var b strings.Builder
	b.Grow(len(p.Rows) * (100 + 25*len(p.Heads))) // a place's link and some numbers
	write := func(before, text, after string) {
		b.WriteString(before)
		b.WriteString(template.HTMLEscapeString(text))
		b.WriteString(after)
	}
	for _, row := range p.Rows {
		b.WriteString("<tr>")
		for _, c := range row {
			switch {
			case c.Mark != "":
				write(`<td class="`, c.Mark, `">`)
			case c.Pale:
				b.WriteString(`<td class="soft">`)
			default:
				b.WriteString("<td>")
			}
			if c.Href != "" { // always a result of view.href
				write(`<a href="`, c.Href, `">`)
				write("", c.Text, "</a>")
			} else {
				write("", c.Text, "")
			}
			if c.Below != "" {
				write(`<div class="small soft">`, c.Below, "</div>")
			}
			b.WriteString("</td>")
		}
		b.WriteString("</tr>\n")
	}
	return template.HTML(b.String())
}

const dash = "–"

func (v *view) cell(value float64, decimals int) cell {
	return cell{Text: v.Decimal(value, decimals), number: true, value: value, decimals: decimals}
}

func (v *view) count(n int) cell { return v.cell(float64(n), 0) }

// figure formats a value, with an asterisk if it is based on few cases.
func (v *view) figure(i indicator.Indicator, f indicator.Figure) cell {
	if f.Hidden {
		return cell{Text: hiddenMark}
	}
	if !f.Known {
		return cell{Text: dash}
	}
	c := v.cell(f.Value, i.Decimals)
	if c.Pale = f.Small; c.Pale {
		c.Text += "*"
	}
	return c
}

// detailed returns table cells for an indicator's value, its counts and, if wide, its confidence interval.
func (v *view) detailed(i indicator.Indicator, f indicator.Figure) []cell {
	row := []cell{v.figure(i, f), {}, {}}
	if f.Of > 0 {
		row[1].Text = v.Num(f.Count) + " / " + v.Decimal(f.Of, 0)
	}
	var left []string
	if f.Unknown > 0 {
		left = append(left, v.Text("atlas.unknown_cases", "n", v.Num(f.Unknown)))
	}
	if f.Unrecorded > 0 && (v.hamlets || !f.Known && f.Unrecorded == 1) {
		left = append(left, v.Text("atlas.unrecorded"))
	} else if f.Unrecorded > 0 {
		left = append(left, v.Text("atlas.unrecorded_books", "n", f.Unrecorded))
	}
	if left != nil {
		row[1].Text = strings.TrimSpace(row[1].Text + " (" + strings.Join(left, ", ") + ")")
	}
	if f.HasWideInterval() {
		row[2].Text = v.Decimal(f.Low, i.Decimals) + " … " + v.Decimal(f.High, i.Decimals)
	}
	return row
}

func (v *view) texts(keys ...string) (list []string) {
	for _, key := range keys {
		list = append(list, v.Text(key))
	}
	return list
}

// either returns the text for the first locale key on a hub, and for the second on a station.
func (v *view) either(communes, hamlets string) string {
	if v.hamlets {
		return v.Text(hamlets)
	}
	return v.Text(communes)
}

func named(code string) indicator.Indicator {
	i, _ := indicator.ByCode(code)
	return i
}

func (v *view) heading(i indicator.Indicator) string {
	return i.Name.In(v.Lang) + " (" + i.Unit.In(v.Lang) + ")"
}

func (v *view) amount(i indicator.Indicator, value float64) string {
	unit := i.Unit.In(v.Lang)
	if !strings.ContainsAny(unit, "%‰") {
		unit = " " + unit
	}
	return v.Decimal(value, i.Decimals) + unit
}

func (v *view) period(m report.Months) string {
	switch m.Form() {
	case report.Form01DSX:
		return v.Text("atlas.month", "month", m.From.Vi())
	case report.Form02DSX:
		return v.Text("atlas.quarter", "n", m.To.Month()/3, "year", m.To.Year())
	case report.Form03DSX:
		return v.Text("atlas.year", "year", m.To.Year())
	}
	return m.From.Vi() + " – " + m.To.Vi()
}

func plottable(known bool, value float64) float64 {
	if !known {
		return math.NaN()
	}
	return value
}
