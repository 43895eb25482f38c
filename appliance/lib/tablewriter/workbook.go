package tablewriter

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// Table is one sheet of a workbook: a title, notes, a header row and data rows. A Table
// without Heads is a page of wrapped text.
type Table struct {
	Title   string
	Notes   []string
	Heads   []string
	Rows    [][]Cell
	Plotted int  // number of columns after the first to plot in a chart; 0 for no chart
	Bars    bool // draw a bar chart instead of a line chart
}

// Cell holds Text or, if Number is set, a Value shown with up to two decimals. Starred
// appends an asterisk to the number.
type Cell struct {
	Text     string
	Number   bool
	Value    float64
	Decimals int
	Starred  bool
}

func (c Cell) numberStyle() int {
	if c.Starred {
		return styleStarred + min(c.Decimals, 2)
	}
	return styleNumber + min(c.Decimals, 2)
}

func appendCells(cells []Cell, texts []string) []Cell {
	for _, s := range texts {
		cells = append(cells, Cell{Text: s})
	}
	return cells
}

// WriteWorkbook writes tables as the sheets of one XLSX file. The charts are native
// spreadsheet charts, so they update when their cells change.
func WriteWorkbook(w io.Writer, tables []Table) error {
	var book workbook
	for i, t := range tables {
		head := len(t.Notes) + 3 // after the title, the notes and a blank row
		book.Sheets = append(book.Sheets, sheet{t, i + 1, strings.TrimSpace(sheetName(fmt.Sprintf("%d %s", i+1, t.Title))), head, head + 1, head + len(t.Rows)})
	}
	x := newXLSX(w, book)
	for _, s := range book.Sheets {
		widths, noteStyle, chart := slices.Repeat([]int{17}, 20), stylePlain, ""
		widths[0] = 38
		if len(s.Heads) == 0 {
			widths[0], noteStyle = 120, styleWrapped
		}
		if s.Plotted > 0 {
			chart = `<drawing r:id="rId1"/>`
		}
		x.beginSheet(s.N, widths, false)
		x.writeRow(styleBold, Cell{Text: s.Title})
		for _, note := range s.Notes {
			x.writeRow(noteStyle, Cell{Text: note})
		}
		x.writeRow(stylePlain)
		x.writeRow(styleHeader, appendCells(nil, s.Heads)...)
		for _, row := range s.Rows {
			x.writeRow(stylePlain, row...)
		}
		x.endSheet(chart)
	}
	return x.close()
}
