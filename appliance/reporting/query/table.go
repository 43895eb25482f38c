package query

import (
	"strconv"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
)

// A Count is a number of persons, households or events, or NoData.
type Count int

// NoData is the Count of a place or month that no register covers. Its JSON form is null.
const NoData Count = -1

func (n Count) MarshalJSON() ([]byte, error) {
	if n == NoData {
		return []byte("null"), nil
	}
	return strconv.AppendInt(nil, int64(n), 10), nil
}

func (n *Count) UnmarshalJSON(data []byte) error {
	if string(data) == "null" {
		*n = NoData
		return nil
	}
	i, err := strconv.Atoi(string(data))
	*n = Count(i)
	return err
}

// A Table is the answer to a Question. It has no Rows if the question has no row group, and no
// Columns if it has no column group.
type Table struct {
	Question Question          `json:"question"` // normalized
	Sentence i18n.Text         `json:"sentence"` // the question in words
	Answer   i18n.Text         `json:"answer"`   // Total and Undecided in words
	From     population.Period `json:"from"`
	To       population.Period `json:"to"`

	Total   Count     `json:"total"`
	Rows    []Row     `json:"rows"`
	Columns []Heading `json:"columns"`

	// Undecided counts the rows that fail no filter but lack the data to pass one. They are in no cell.
	Undecided   int       `json:"undecided"`
	UndecidedBy []Missing `json:"undecided_by,omitempty"` // a row may count under several fields
	// AtLeast is set if the undecided rows outnumber the counted. The counts are then only lower bounds.
	AtLeast bool `json:"at_least,omitempty"`

	Place    i18n.Text       `json:"place"` // the commune, or the part of the province that has data
	Coverage coverage.Counts `json:"coverage"`
	Basis    coverage.Basis  `json:"basis"`
	Notes    []i18n.Text     `json:"notes"` // to print under the table; the first gives place, basis and coverage
}

// A Row is one combination of the values of the row groups.
type Row struct {
	Values []Value `json:"values"`           // one for each row group
	Counts []Count `json:"counts,omitempty"` // one for each column
	Total  Count   `json:"total"`
}

// A Heading is a column of a Table with its total.
type Heading struct {
	Value
	Total Count `json:"total"`
}

// Missing is the number of rows that the filter on a field could not decide.
type Missing struct {
	Field string `json:"field"`
	Count int    `json:"count"`
}

// All stands for the totals in place of a row or column index.
const All = -1

// At returns the count in a row and column, either of which may be All.
func (t *Table) At(row, column int) Count {
	switch {
	case row == All && column == All:
		return t.Total
	case row == All:
		return t.Columns[column].Total
	case column == All:
		return t.Rows[row].Total
	}
	return t.Rows[row].Counts[column]
}

// A Cell selects the rows behind one count of a Table. The zero Cell is the total.
type Cell struct {
	Row       []string `json:"row,omitempty"`       // keys of the first row groups
	Column    string   `json:"column,omitempty"`    // key of the column
	Undecided bool     `json:"undecided,omitempty"` // the rows behind Table.Undecided instead
	// MaybeOfAge adds the persons of the cell who are undecided only about an age on a day.
	MaybeOfAge bool `json:"-"`
}

// Cell returns the Cell for a row and column, either of which may be All.
func (t *Table) Cell(row, column int) (c Cell) {
	if row != All {
		for _, v := range t.Rows[row].Values {
			c.Row = append(c.Row, v.Key)
		}
	}
	if column != All {
		c.Column = t.Columns[column].Key
	}
	return c
}

// Base is the total that a share refers to.
type Base string

// The values of Base. The empty Base asks for counts instead of shares.
const (
	OfTotal  Base = "total"
	OfRow    Base = "row"
	OfColumn Base = "column"
)

// Percent returns a cell's share of a total that includes the unknown group. It returns false if
// the cell has no data or the total is zero.
func (t *Table) Percent(base Base, row, column int) (float64, bool) {
	n, total := t.At(row, column), t.Total
	switch {
	case base == OfRow && len(t.Columns) > 0:
		total = t.At(row, All)
	case base == OfColumn && len(t.Rows) > 0:
		total = t.At(All, column)
	}
	if n == NoData || total <= 0 {
		return 0, false
	}
	return 100 * float64(n) / float64(total), true
}

// Sheet returns t as a spreadsheet in the language lang, with the totals in the last row and column.
func (t *Table) Sheet(lang string, base Base) tablewriter.Table {
	sheet := tablewriter.Table{Title: t.Sentence.In(lang), Notes: []string{t.Answer.In(lang)}}
	for _, note := range t.Notes {
		sheet.Notes = append(sheet.Notes, note.In(lang))
	}
	total, unit := text("Tổng số", "Total").In(lang), ""
	if base != "" {
		unit = " (%)"
	}
	if t.AtLeast && base == "" {
		unit = text(" (ít nhất)", " (at least)").In(lang)
	}
	for _, g := range t.Question.Rows {
		sheet.Heads = append(sheet.Heads, FieldOf(t.Question.Subject, g.Field()).Label.In(lang))
	}
	for _, c := range t.Columns {
		sheet.Heads = append(sheet.Heads, c.Title().In(lang)+unit)
	}
	sheet.Heads = append(sheet.Heads, total+unit)
	cell := func(row, column int) tablewriter.Cell {
		if n := t.At(row, column); base == "" && n != NoData {
			return tablewriter.Cell{Number: true, Value: float64(n)}
		}
		if share, ok := t.Percent(base, row, column); ok {
			return tablewriter.Cell{Number: true, Value: share, Decimals: 1}
		}
		return tablewriter.Cell{Text: "–"}
	}
	add := func(row int, cells []tablewriter.Cell) {
		for column := range t.Columns {
			cells = append(cells, cell(row, column))
		}
		sheet.Rows = append(sheet.Rows, append(cells, cell(row, All)))
	}
	for i, r := range t.Rows {
		var labels []tablewriter.Cell
		for _, v := range r.Values {
			labels = append(labels, tablewriter.Cell{Text: v.Title().In(lang)})
		}
		add(i, labels)
	}
	labels := make([]tablewriter.Cell, len(t.Question.Rows))
	if len(labels) > 0 {
		labels[0].Text = total
	}
	add(All, labels)
	return sheet
}

// Title returns the label of v, followed by its coverage state if data is missing.
func (v Value) Title() i18n.Text {
	if v.Unopened {
		return i18n.Sprintf("%s (chưa mở sổ)", "%s (before the book opened)", v.Label)
	}
	if v.Coverage == coverage.Partial || v.Coverage == coverage.NotJoined {
		return i18n.Sprintf("%s (%s)", "%s (%s)", v.Label, v.Coverage.Label())
	}
	return v.Label
}
