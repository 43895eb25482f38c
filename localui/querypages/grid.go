package querypages

import (
	"tramxa/appliance/reporting/query"
	"tramxa/localui"
)

// maxGridCells limits the size of a page. A download has all rows.
const maxGridCells = 6000

// Grid is the data of the template "query-grid": a table with its totals.
type Grid struct {
	Title   string
	Labels  []string // headings of the row groups
	Across  string   // the name of the column group; "" if there is none
	Span    int      // the number of its columns
	Columns []string // the last is the total
	Rows    []GridRow
	Total   GridRow
	Omitted int // rows
}

// GridRow is a row of a Grid.
type GridRow struct {
	Labels []string
	Cells  []GridCell
}

// GridCell is a count, or a share with its count.
type GridCell struct {
	Text, Count, Href string
	Pale              bool // zero or without data
}

// NewGrid formats t as counts, or as shares of base. It calls edit for each cell, totals included.
func NewGrid(w localui.Localizer, t *query.Table, base query.Base, edit func(row, column int, c *GridCell)) *Grid {
	g := &Grid{Title: t.Sentence.In(w.Lang), Across: columnLabel(w, t.Question), Span: len(t.Columns)}
	for _, group := range t.Question.Rows {
		g.Labels = append(g.Labels, query.FieldOf(t.Question.Subject, group.Field()).Label.In(w.Lang))
	}
	for _, c := range t.Columns {
		g.Columns = append(g.Columns, c.Title().In(w.Lang))
	}
	g.Columns = append(g.Columns, w.Text("col.total"))
	cells := func(row int) []GridCell {
		list := make([]GridCell, len(g.Columns))
		for i := range list {
			column := i
			if i == len(t.Columns) {
				column = query.All
			}
			n := t.At(row, column)
			list[i] = GridCell{Text: formatCount(w, n), Pale: n <= 0}
			if share, ok := t.Percent(base, row, column); ok && base != "" {
				list[i].Text, list[i].Count = w.Decimal(share, 1)+"%", list[i].Text
			}
			edit(row, column, &list[i])
		}
		return list
	}
	shown := min(len(t.Rows), max(1, maxGridCells/len(g.Columns)))
	for i, r := range t.Rows[:shown] {
		row := GridRow{Cells: cells(i)}
		for _, v := range r.Values {
			row.Labels = append(row.Labels, v.Title().In(w.Lang))
		}
		g.Rows = append(g.Rows, row)
	}
	g.Total, g.Omitted = GridRow{Cells: cells(query.All)}, len(t.Rows)-shown
	return g
}

// columnLabel returns the name of the field that q's columns are grouped by, or "".
func columnLabel(w localui.Localizer, q query.Question) string {
	if f := query.FieldOf(q.Subject, q.Column.Field()); f != nil {
		return f.Label.In(w.Lang)
	}
	return ""
}

func formatCount(w localui.Localizer, n query.Count) string {
	if n == query.NoData {
		return "–"
	}
	return w.Num(int(n))
}
