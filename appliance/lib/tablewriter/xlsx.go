package tablewriter

import (
	"archive/zip"
	"bufio"
	"encoding/xml"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// The parts of a workbook with one sheet. Style 1 is the line of the heads; all
// cells have the format "text", so that a number typed into one later keeps its
// first zero. Style 2 is for the columns of Numbers.
const (
	xlsxHead  = `<?xml version="1.0" encoding="UTF-8" standalone="yes"?>` + "\n"
	xlsxMain  = `xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`
	xlsxTypes = xlsxHead + `<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">` +
		`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/><Default Extension="xml" ContentType="application/xml"/>` +
		`<Override PartName="/xl/workbook.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/>` +
		`<Override PartName="/xl/styles.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.styles+xml"/>` +
		`<Override PartName="/xl/worksheets/sheet1.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.worksheet+xml"/></Types>`
	xlsxRels = xlsxHead + `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">` +
		`<Relationship Id="rId1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument" Target="xl/workbook.xml"/></Relationships>`
	xlsxBookRels = xlsxHead + `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">` +
		`<Relationship Id="rId1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/worksheet" Target="worksheets/sheet1.xml"/>` +
		`<Relationship Id="rId2" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/styles" Target="styles.xml"/></Relationships>`
	xlsxBook = xlsxHead + `<workbook ` + xlsxMain + ` xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships">` +
		`<sheets><sheet name="%s" sheetId="1" r:id="rId1"/></sheets></workbook>`
	xlsxStyles = xlsxHead + `<styleSheet ` + xlsxMain + `><fonts count="2"><font><sz val="11"/><name val="Calibri"/></font><font><b/><sz val="11"/><name val="Calibri"/></font></fonts>` +
		`<fills count="2"><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills>` +
		`<borders count="1"><border><left/><right/><top/><bottom/><diagonal/></border></borders>` +
		`<cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>` +
		`<cellXfs count="3"><xf numFmtId="49" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>` +
		`<xf numFmtId="49" fontId="1" fillId="0" borderId="0" xfId="0" applyNumberFormat="1" applyFont="1"/>` +
		`<xf numFmtId="3" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/></cellXfs></styleSheet>`
	// The heads stay in sight when the list is moved.
	xlsxTop = xlsxHead + `<worksheet ` + xlsxMain + `><sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews><cols>`
)

// measured is how many rows say how wide the columns are.
const measured = 200

// maxName bounds the name of a sheet, in letters.
const maxName = 31

// xlsxWriter writes a workbook with one sheet.
type xlsxWriter struct {
	zip   *zip.Writer
	out   *bufio.Writer // the sheet; nil until the widths are known
	name  string
	first [][]string
	rows  int
	width int // the most cells of a row

	numbers []int // columns; see Numbers
}

func newXLSX(w io.Writer, name string) *xlsxWriter {
	return &xlsxWriter{zip: zip.NewWriter(w), name: name}
}

func (x *xlsxWriter) Numbers(columns ...int) { x.numbers = columns }

func (x *xlsxWriter) Row(cells ...string) error {
	x.width = max(x.width, len(cells))
	if x.out != nil {
		return x.write(cells)
	}
	if x.first = append(x.first, append([]string(nil), cells...)); len(x.first) < measured {
		return nil
	}
	return x.begin()
}

// begin writes all before the rows, and those that were held back.
func (x *xlsxWriter) begin() error {
	parts := [][2]string{{"[Content_Types].xml", xlsxTypes}, {"_rels/.rels", xlsxRels}, {"xl/workbook.xml", fmt.Sprintf(xlsxBook, escape(sheetName(x.name)))},
		{"xl/_rels/workbook.xml.rels", xlsxBookRels}, {"xl/styles.xml", xlsxStyles}}
	for _, p := range parts {
		w, err := x.zip.Create(p[0])
		if err != nil {
			return err
		}
		if _, err := io.WriteString(w, p[1]); err != nil {
			return err
		}
	}
	w, err := x.zip.Create("xl/worksheets/sheet1.xml")
	if err != nil {
		return err
	}
	x.out = bufio.NewWriterSize(w, 32<<10)
	_, _ = x.out.WriteString(xlsxTop) // a bufio.Writer keeps its error for the next write
	for i := range max(1, x.width) {
		widest := 6
		for _, row := range x.first {
			if i < len(row) {
				widest = max(widest, min(50, utf8.RuneCountInString(row[i])+2))
			}
		}
		fmt.Fprintf(x.out, `<col min="%d" max="%d" width="%d" style="0" customWidth="1"/>`, i+1, i+1, widest)
	}
	_, _ = x.out.WriteString("</cols><sheetData>")
	for _, row := range x.first {
		if err := x.write(row); err != nil {
			return err
		}
	}
	x.first = nil
	return nil
}

func (x *xlsxWriter) write(cells []string) error {
	x.rows++
	style := ""
	if x.rows == 1 {
		style = ` s="1"`
	}
	row := strconv.Itoa(x.rows)
	_, _ = x.out.WriteString(`<row r="` + row + `">`)
	for i, s := range cells {
		if n, err := strconv.Atoi(s); err == nil && x.rows > 1 && slices.Contains(x.numbers, i) {
			fmt.Fprintf(x.out, `<c r="%s%s" s="2"><v>%d</v></c>`, column(i+1), row, n)
		} else if s != "" {
			_, _ = x.out.WriteString(`<c r="` + column(i+1) + row + `"` + style + ` t="inlineStr"><is><t xml:space="preserve">` + escape(s) + "</t></is></c>")
		}
	}
	_, err := x.out.WriteString("</row>")
	return err
}

func (x *xlsxWriter) Close() error {
	if x.out == nil {
		if err := x.begin(); err != nil {
			return err
		}
	}
	_, _ = x.out.WriteString("</sheetData>")
	if x.rows > 1 && x.width > 0 {
		fmt.Fprintf(x.out, `<autoFilter ref="A1:%s%d"/>`, column(x.width), x.rows)
	}
	_, _ = x.out.WriteString("</worksheet>")
	if err := x.out.Flush(); err != nil {
		return err
	}
	return x.zip.Close()
}

// column is the letters of the n-th column, from 1.
func column(n int) string {
	s := ""
	for ; n > 0; n = (n - 1) / 26 {
		s = string(rune('A'+(n-1)%26)) + s
	}
	return s
}

// sheetName makes a name that a spreadsheet takes.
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

// coded is how a workbook writes what XML cannot hold: _x000B_. A text that looks
// so has its own underscore coded.
var coded = regexp.MustCompile(`_x[0-9A-Fa-f]{4}_`)

func escape(s string) string {
	if strings.Contains(s, "_x") {
		s = coded.ReplaceAllStringFunc(s, func(m string) string { return "_x005F" + m })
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
	_ = xml.EscapeText(&out, []byte(b.String())) // a Builder takes all
	return out.String()
}
