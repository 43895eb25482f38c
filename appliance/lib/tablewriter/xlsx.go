package tablewriter

import (
	"archive/zip"
	"bufio"
	_ "embed"
	"encoding/xml"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"text/template"
)

//go:embed workbook.xml.tmpl
var partsText string

// parts has a template for every file in an XLSX archive except the worksheets.
var parts = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").Funcs(template.FuncMap{
		"text": escape,
		"add":  func(a, b int) int { return a + b },
		"col":  column,
	}).Parse(partsText))
})

// Cell styles, as indexes into the cellXfs list of the XLSX style sheet.
const (
	stylePlain   = 0
	styleBold    = 1
	styleNumber  = 2 // plus the number of decimals, 0 to 2
	styleStarred = 5 // like styleNumber, followed by an asterisk
	styleHeader  = 8
	styleWrapped = 9
)

// maxName is the maximum length of a sheet name, in characters.
const maxName = 31

// A workbook is the data for the templates that generate an XLSX file's XML.
type workbook struct {
	Sheets []sheet
	// TextFormat gives cells the format "Text", so that an ID typed in later keeps its leading zero.
	TextFormat bool
}

// sheet describes a worksheet and its chart, if Plotted > 0.
type sheet struct {
	Table
	N                 int // position in the workbook, from 1
	Name              string
	Head, First, Last int // numbers of the header row and of the first and last data rows
}

// xlsxWriter streams a workbook one row at a time. After the first error
// it writes nothing more, and close returns that error.
type xlsxWriter struct {
	zip  *zip.Writer
	buf  *bufio.Writer // the current part
	rows int           // rows written to the current sheet
	err  error
}

// newXLSX writes every part of book except the worksheets. The caller then writes each
// sheet with beginSheet, writeRow and endSheet.
func newXLSX(w io.Writer, book workbook) *xlsxWriter {
	x := &xlsxWriter{zip: zip.NewWriter(w), buf: bufio.NewWriterSize(io.Discard, 32<<10)}
	for _, name := range []string{"[Content_Types].xml", "_rels/.rels", "xl/workbook.xml", "xl/_rels/workbook.xml.rels", "xl/styles.xml"} {
		x.writePart(name, name, book)
	}
	for _, s := range book.Sheets {
		if s.Plotted == 0 {
			continue
		}
		for _, name := range []string{"xl/worksheets/_rels/sheet%d.xml.rels", "xl/drawings/drawing%d.xml", "xl/drawings/_rels/drawing%d.xml.rels", "xl/charts/chart%d.xml"} {
			x.writePart(fmt.Sprintf(name, s.N), name, s)
		}
	}
	return x
}

// writePart adds the named file to the XLSX archive and writes the output of a template to it.
func (x *xlsxWriter) writePart(file, templateName string, data any) {
	var w io.Writer
	if x.err == nil {
		x.err = x.buf.Flush()
	}
	if x.err == nil {
		w, x.err = x.zip.Create(file)
	}
	if x.err == nil {
		x.buf.Reset(w)
		x.err = parts().ExecuteTemplate(x.buf, templateName, data)
	}
}

func (x *xlsxWriter) write(s string) {
	if x.err == nil {
		_, x.err = x.buf.WriteString(s)
	}
}

// beginSheet starts sheet n. Column widths are in characters. If freeze is set,
// the first row stays visible while the sheet scrolls.
func (x *xlsxWriter) beginSheet(n int, widths []int, freeze bool) {
	x.rows = 0
	x.writePart(fmt.Sprintf("xl/worksheets/sheet%d.xml", n), "sheetStart", map[string]any{"Widths": widths, "Freeze": freeze})
}

// writeRow appends a row whose text cells have the given style. It omits empty cells.
func (x *xlsxWriter) writeRow(textStyle int, cells ...Cell) {
	x.rows++
	row, style := strconv.Itoa(x.rows), ""
	if textStyle != stylePlain {
		style = ` s="` + strconv.Itoa(textStyle) + `"`
	}
	x.write(`<row r="` + row + `">`)
	for i, c := range cells {
		if c.Number {
			x.write(fmt.Sprintf(`<c r="%s%s" s="%d"><v>%s</v></c>`, column(i+1), row, c.numberStyle(), strconv.FormatFloat(c.Value, 'f', -1, 64)))
		} else if c.Text != "" {
			x.write(`<c r="` + column(i+1) + row + `"` + style + ` t="inlineStr"><is><t xml:space="preserve">` + escape(c.Text) + "</t></is></c>")
		}
	}
	x.write("</row>")
}

// endSheet ends the current sheet. trailer holds the XML elements that follow the rows.
func (x *xlsxWriter) endSheet(trailer string) { x.write("</sheetData>" + trailer + "</worksheet>") }

func (x *xlsxWriter) close() error {
	if x.err != nil {
		return x.err
	}
	if err := x.buf.Flush(); err != nil {
		return err
	}
	return x.zip.Close()
}

// column returns the name of the nth column: A for 1, AA for 27.
func column(n int) string {
	s := ""
	for ; n > 0; n = (n - 1) / 26 {
		s = string(rune('A'+(n-1)%26)) + s
	}
	return s
}

func sheetName(s string) string {
	s = strings.Map(func(r rune) rune {
		if strings.ContainsRune(`[]:*?/\'`, r) {
			return ' '
		}
		return r
	}, s)
	if r := []rune(strings.TrimSpace(s)); len(r) > maxName {
		return string(r[:maxName])
	} else if len(r) > 0 {
		return string(r)
	}
	return "1"
}

// escapeSequence matches the notation _x000B_, which XLSX uses for characters that XML
// cannot hold. Text that looks like it must have its first underscore escaped.
var escapeSequence = regexp.MustCompile(`_x[0-9A-Fa-f]{4}_`)

func escape(s string) string {
	if strings.Contains(s, "_x") {
		s = escapeSequence.ReplaceAllStringFunc(s, func(m string) string { return "_x005F" + m })
	}
	var b strings.Builder
	for _, r := range s {
		if r < ' ' && r != '\n' && r != '\t' {
			b.WriteString("_x" + strings.ToUpper(strconv.FormatInt(0x10000+int64(r), 16)[1:]) + "_")
			continue
		}
		b.WriteRune(r)
	}
	var out strings.Builder
	_ = xml.EscapeText(&out, []byte(b.String())) // a strings.Builder never fails
	return out.String()
}
