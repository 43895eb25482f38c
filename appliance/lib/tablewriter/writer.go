// Package tablewriter writes tables as CSV and XLSX files.
//
// Rows are streamed to the output, so personal data never reaches a temporary file.
// User input stays text: no cell becomes a formula or a date, and a cell is a number
// only if the caller asks for it.
//
// The package does not use github.com/xuri/excelize. Version 2.11.0 adds 1.71 MB to the
// binary and spills sheets over 16 MiB to unencrypted temporary files.
package tablewriter

import (
	"encoding/csv"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"tramxa/appliance/lib/hint"
)

// Writer writes one table. The first row is the header.
type Writer interface {
	Row(cells ...string) error // does not retain cells
	Close() error              // flushes the table; it does not close the underlying writer
}

// NumberWriter is implemented by Writers whose format has numeric cells. Its method takes
// zero-based column indexes; integers in those columns are written as numbers, except
// in the header. Call it before the first row.
type NumberWriter interface{ SetNumericColumns(columns ...int) }

// Formats lists the file extensions that [New] accepts, the preferred one first.
var Formats = []string{"xlsx", "csv"}

// New returns a Writer for one of [Formats]. name is the sheet name; CSV ignores it.
func New(format string, w io.Writer, name string) (Writer, error) {
	switch format {
	case "xlsx":
		return &listWriter{w: w, name: name}, nil
	case "csv":
		return newCSV(w)
	}
	return nil, hint.Wrap(fmt.Errorf("unknown table format %q", format), fmt.Sprintf("use one of %s", strings.Join(Formats, ", ")))
}

// ContentType returns the media type of one of [Formats].
func ContentType(format string) string {
	if format == "xlsx" {
		return "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	}
	return "text/csv; charset=utf-8"
}

// csvWriter writes comma-separated UTF-8. It starts with a byte order mark, without
// which Excel assumes a legacy encoding.
type csvWriter struct{ *csv.Writer }

func newCSV(w io.Writer) (Writer, error) {
	if _, err := io.WriteString(w, "\ufeff"); err != nil {
		return nil, err
	}
	c := csv.NewWriter(w)
	c.UseCRLF = true
	return csvWriter{c}, nil
}

func (c csvWriter) Row(cells ...string) error {
	row := make([]string, len(cells))
	for i, s := range cells {
		row[i] = EscapeFormula(s)
	}
	return c.Write(row)
}

func (c csvWriter) Close() error {
	c.Flush()
	return c.Error()
}

// EscapeFormula prefixes s with an apostrophe if a spreadsheet would evaluate it as a formula
// when it opens a CSV file. [UnescapeFormula] reverses it.
func EscapeFormula(s string) string {
	if isFormula(strings.TrimLeft(s, "'")) {
		return "'" + s
	}
	return s
}

// UnescapeFormula removes the apostrophe that [EscapeFormula] adds. It returns any other text unchanged.
func UnescapeFormula(s string) string {
	if rest, guarded := strings.CutPrefix(s, "'"); guarded && isFormula(strings.TrimLeft(rest, "'")) {
		return rest
	}
	return s
}

// isFormula reports whether a spreadsheet would treat s as a formula.
func isFormula(s string) bool {
	switch first, _ := utf8.DecodeRuneInString(s); first {
	case '=', '+', '-', '@', '\t', '\r', '\n', '＝', '＋', '－', '＠':
		return true
	}
	return false
}
