package tablewriter

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"unicode/utf8"
)

// sampleRows is the number of rows that are buffered to choose the column widths.
const sampleRows = 200

// listWriter is the Writer for XLSX: one sheet with a frozen header row and a filter.
type listWriter struct {
	w       io.Writer
	name    string
	numbers []int // indexes of the numeric columns

	sample  [][]string
	x       *xlsxWriter // nil until the sample is complete
	columns int         // length of the longest row
	cells   []Cell      // reused by writeRow
}

func (l *listWriter) SetNumericColumns(columns ...int) { l.numbers = columns }

func (l *listWriter) Row(cells ...string) error {
	l.columns = max(l.columns, len(cells))
	if l.x != nil {
		l.writeRow(cells)
	} else if l.sample = append(l.sample, slices.Clone(cells)); len(l.sample) == sampleRows {
		l.flushSample()
	} else {
		return nil
	}
	return l.x.err
}

func (l *listWriter) flushSample() {
	widths := slices.Repeat([]int{6}, max(1, l.columns))
	for _, row := range l.sample {
		for i, s := range row {
			widths[i] = max(widths[i], min(50, utf8.RuneCountInString(s)+2))
		}
	}
	l.x = newXLSX(l.w, workbook{Sheets: []sheet{{N: 1, Name: sheetName(l.name)}}, TextFormat: true})
	l.x.beginSheet(1, widths, true)
	for _, row := range l.sample {
		l.writeRow(row)
	}
	l.sample = nil
}

func (l *listWriter) writeRow(texts []string) {
	l.cells = appendCells(l.cells[:0], texts)
	cells := l.cells
	if l.x.rows == 0 {
		l.x.writeRow(styleBold, cells...)
		return
	}
	for i, s := range texts {
		if slices.Contains(l.numbers, i) {
			n, err := strconv.Atoi(s)
			cells[i].Number, cells[i].Value = err == nil, float64(n)
		}
	}
	l.x.writeRow(stylePlain, cells...)
}

func (l *listWriter) Close() error {
	if l.x == nil {
		l.flushSample()
	}
	filter := ""
	if l.x.rows > 1 && l.columns > 0 {
		filter = fmt.Sprintf(`<autoFilter ref="A1:%s%d"/>`, column(l.columns), l.x.rows)
		l.x.book.Filter = fmt.Sprintf("$A$1:$%s$%d", column(l.columns), l.x.rows)
	}
	l.x.endSheet(filter)
	return l.x.close()
}
