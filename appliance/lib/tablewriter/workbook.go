package tablewriter

import (
	"archive/zip"
	_ "embed"
	"fmt"
	"io"
	"strings"
	"sync"
	"text/template"
)

// Table is a sheet of a workbook: a title, lines of text, and rows below heads. Without heads
// it is a page of text.
type Table struct {
	Title   string
	Notes   []string
	Heads   []string
	Rows    [][]Cell
	Plotted int  // so many columns after the first make a chart beside the rows
	Bars    bool // and not lines
}

// Cell is a text, or a number that is shown with up to two decimals, and with a star if wanted.
type Cell struct {
	Text     string
	Number   bool
	Value    float64
	Decimals int
	Starred  bool
}

//go:embed workbook.xml.tmpl
var workbookParts string

// The first of the styles for numbers in the template: by decimals, and again with a star.
const firstNumberStyle = 4

var workbookTemplate = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").Funcs(template.FuncMap{
		"text": escape,
		"add":  func(a, b int) int { return a + b },
		"col":  func(i int) string { return column(i + 1) },
		"style": func(c Cell) int {
			if c.Starred {
				return firstNumberStyle + 3 + min(c.Decimals, 2)
			}
			return firstNumberStyle + min(c.Decimals, 2)
		},
	}).Parse(workbookParts))
})

// placed is a table with its place in the workbook.
type placed struct {
	Table
	N                 int
	Name              string
	Head, First, Last int // rows
}

// WriteWorkbook writes small tables as the sheets of one XLSX file. Charts are the spreadsheet's
// own, so they follow their cells.
func WriteWorkbook(w io.Writer, tables []Table) error {
	z := zip.NewWriter(w)
	var err error
	part := func(file, name string, data any) {
		var to io.Writer
		if err == nil {
			to, err = z.Create(file)
		}
		if err == nil {
			err = workbookTemplate().ExecuteTemplate(to, name, data)
		}
	}
	var sheets []placed
	for i, t := range tables {
		head := len(t.Notes) + 3
		sheets = append(sheets, placed{t, i + 1, strings.TrimSpace(sheetName(fmt.Sprintf("%d %s", i+1, t.Title))), head, head + 1, head + len(t.Rows)})
	}
	for _, file := range []string{"[Content_Types].xml", "_rels/.rels", "xl/workbook.xml", "xl/_rels/workbook.xml.rels", "xl/styles.xml"} {
		part(file, file, sheets)
	}
	for _, s := range sheets {
		files := []string{"xl/worksheets/sheet%d.xml"}
		if s.Plotted > 0 {
			files = append(files, "xl/worksheets/_rels/sheet%d.xml.rels", "xl/drawings/drawing%d.xml", "xl/drawings/_rels/drawing%d.xml.rels", "xl/charts/chart%d.xml")
		}
		for _, file := range files {
			part(fmt.Sprintf(file, s.N), file, s)
		}
	}
	if err != nil {
		return err
	}
	return z.Close()
}
