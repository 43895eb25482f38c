// Package tablewriter writes tables for spreadsheets: CSV and XLSX, row by row,
// straight to the reader. Nothing is kept in a file on the way, and what a person
// typed stays text: no cell is ever a formula or a date, and a number only in the
// columns that were said to have some.
package tablewriter

import (
	"encoding/csv"
	"fmt"
	"io"
	"strings"

	"tramxa/appliance/lib/hint"
)

// Writer takes the rows of one table, the heads first.
type Writer interface {
	Row(cells ...string) error
	Close() error // writes what is left; it does not close what it writes to
}

// Numbers is a Writer that knows numbers: in the columns given, from 0, whole numbers
// below the heads are some. It is called before the first row.
type Numbers interface{ Numbers(columns ...int) }

// Formats are the endings New knows, the better one first.
var Formats = []string{"xlsx", "csv"}

// New returns the writer of a format of Formats; name is what the sheet is called.
func New(format string, w io.Writer, name string) (Writer, error) {
	switch format {
	case "xlsx":
		return &listWriter{w: w, name: name}, nil
	case "csv":
		return newCSV(w)
	}
	return nil, hint.Wrap(fmt.Errorf("%q is no format of tables", format), fmt.Sprintf("one of %s", strings.Join(Formats, ", ")))
}

// Type is the media type of a format.
func Type(format string) string {
	if format == "xlsx" {
		return "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	}
	return "text/csv; charset=utf-8"
}

// csvWriter writes UTF-8 with a byte order mark, without which Excel takes the
// letters for others, and commas.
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
		row[i] = Guard(s)
	}
	return c.Write(row)
}

func (c csvWriter) Close() error {
	c.Flush()
	return c.Error()
}

// Guard returns a text as a cell of a CSV file: what a spreadsheet would run as a
// formula gets an apostrophe before it. Plain takes it off again.
func Guard(s string) string {
	if runs(strings.TrimLeft(s, "'")) {
		return "'" + s
	}
	return s
}

// Plain returns the text of a cell that Guard wrote; any other is left as it is.
func Plain(s string) string {
	if rest, guarded := strings.CutPrefix(s, "'"); guarded && runs(strings.TrimLeft(rest, "'")) {
		return rest
	}
	return s
}

// runs reports whether spreadsheets take s for a formula.
func runs(s string) bool {
	for _, sign := range []string{"=", "+", "-", "@", "\t", "\r", "\n", "＝", "＋", "－", "＠"} {
		if strings.HasPrefix(s, sign) {
			return true
		}
	}
	return false
}
