package formtotals

import (
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablereader"
)

// A Form is a sheet whose commune and period the caller must find out before it reads the values.
type Form struct {
	Source *tablereader.Sheet
	Book   BookID
	Index  int    // of the sheet in its workbook
	File   string // the workbook's name, without folders and extension
	Folder string // the names of its archive and folders
	Sheet  string
	Alone  bool     // the workbook has no other Form
	Titles []string // the texts above the table, and the notes on place and period below it

	Columns     []Column  // one for each report
	Question    i18n.Text // why there are no Columns
	Comparisons []Column  // other periods beside the form's own column, or the total of a table of communes
	Unused      []string  // the headings of the columns with numbers that are not in Columns
	Notes       []i18n.Text

	Pointing Pointing // what the user has said about the sheet
	Read     Pointing // how the sheet was read, by column letter
	Key      string   // identifies the layout; "" if the sheet has no headings
	Memory   Memory   // if not nil, the caller stores it under Key

	reader     *Reader
	table      *table
	all        []Column
	months     int // the length of the period of the form whose rows the sheet has, or 0
	pointed    bool
	hasRunning bool // some columns hold running totals

	lineMeanings map[string]string // Pointing.Lines, resolved
	learned      Memory            // the same, by the lines' keys
}

// PlaceNote begins the footnote in which an exported report names its place.
const PlaceNote = "Phạm vi:"

// A Column holds the totals of one report. In a sheet with a line for each commune, it is a line.
type Column struct {
	Index   int
	Heading string
	Place   string // in a table of communes, the heading that names this one

	kinds    kind
	name     string // the last heading with unknown words
	when     string // the headings that name a period
	months   [2]int // the first and last of the month or quarter in when, or zeros
	filled   bool
	positive bool // it has a number other than 0
}

// Evidence returns the name that must agree with the titles, and those that count only if the others are silent.
// Clerks copy last month's file, or a neighbor's, and forget either its title or its name; few rename a single sheet.
func (f *Form) Evidence() (strong, weak string) {
	strong, weak = f.names()
	if f.Folder != "" {
		weak += "; " + f.Folder
	}
	return strong, weak
}

func (f *Form) names() (strong, weak string) {
	if f.Alone {
		return f.File, f.Sheet
	}
	return f.Sheet, f.File
}

// hasTotals reports whether the sheet is a filled report, even if its columns are in question.
func (f *Form) hasTotals() bool {
	filled := slices.ContainsFunc(f.all, func(c Column) bool { return c.filled && !c.is(remark|comparison) })
	return f.Columns != nil || f.pointed || filled && f.table.hasKnownRows() && !f.table.across
}

// read returns a copy of f with the contents of g. If it cannot choose the columns of values, the copy has a Question.
func (f Form) read(g grid, headerRow int, pointed meanings) *Form {
	top := slices.IndexFunc(g, func(l line) bool { return l.number == headerRow })
	t := f.reader.findTable(g, top, headerRow == NoHeader, pointed)
	f.table = t
	if len(t.header) > 0 {
		f.Key = keyOf(t.header[0])
	}
	f.pointLines()
	for i, l := range t.lines {
		t.lines[i].isStock = isStock(l.formula)
	}
	f.Titles = t.titles()
	f.all = t.columns()
	f.hasRunning = t.otherKinds&running != 0 || slices.ContainsFunc(f.all, func(c Column) bool { return c.is(running) && c.filled })
	f.months = t.formMonths(f.reader.layouts)
	f.findCommunes(pointed.column(meansCommune) >= 0)
	hasRows := t.hasKnownRows() || !t.across && (t.label >= 0 || t.code >= 0)
	mixed := f.mixesPlaces()
	switch {
	case !hasRows, mixed: // the user must choose
	case t.across:
		f.Columns = f.choose(f.all)
	case pointed.column(meansValue) >= 0:
		f.Columns = filter(f.all, func(c Column) bool { return pointed[c.Index] == meansValue && c.filled })
	default:
		f.Columns = f.choose(filter(f.all, func(c Column) bool { return pointed[c.Index] == "" }))
	}
	f.placePointedColumns()
	f.offerTotal()
	for _, c := range f.all {
		if c.filled && !f.uses(c.Index) {
			f.Unused = append(f.Unused, f.describe(c))
		}
	}
	switch {
	case mixed:
		f.Question = i18n.Text{Vi: "Bảng có nhiều xã hoặc thôn. Nếu mỗi cột là một chỉ tiêu, hãy chọn cột tên xã. Nếu không, hãy nhập từng báo cáo.",
			En: "The table has several communes or hamlets. If each column is a row of the form, choose the column of communes. Otherwise enter each report separately."}
	case !hasRows && pointed.column(meansCommune) >= 0:
		f.Question = i18n.Text{Vi: "Hãy chọn chỉ tiêu của từng cột số.", En: "Choose the form's row for each column of numbers."}
	case !hasRows:
		f.Question = i18n.Text{Vi: "Không thấy số của biểu. Cột nào ghi tên hoặc mã chỉ tiêu, cột nào ghi số?",
			En: "The file has no totals that can be recognized. Which column has the rows' names or codes, and which the values?"}
	case f.Columns == nil && f.Unused == nil:
		f.Question = i18n.Text{Vi: "Báo cáo chưa có số nào.", En: "The report has no values."}
	case f.Columns == nil && t.across:
		f.Question = i18n.Text{Vi: "Cột nào ghi tên xã?", En: "Which column names the communes?"}
	case f.Columns == nil:
		f.Question = i18n.Sprintf("Cột nào là số của toàn xã trong kỳ? Các cột có số: %.200s.",
			"Which column has the whole commune's values for the period? These have numbers: %.200s.", strings.Join(f.Unused, "; "))
	}
	f.Read = PointAt(min(headerRow, 0), f.ColumnMeanings())
	if len(t.header) > 0 {
		f.Read.HeaderRow = t.header[0].number
	}
	return &f
}

// placePointedColumns sets the Place of chosen columns that name different communes, whatever the titles say.
func (f *Form) placePointedColumns() {
	if len(f.Columns) < 2 || f.reader.IsCommune == nil {
		return
	}
	for i, c := range f.Columns {
		if c.name != "" && c.Place == "" && f.reader.IsCommune(c.name) {
			f.Columns[i].Place = c.name
		}
	}
}

// offerTotal adds the total of a table of communes to f.Comparisons, because they may be the former communes of one.
func (f *Form) offerTotal() {
	if f.Columns == nil || f.Columns[0].Place == "" {
		return
	}
	for _, c := range filter(f.all, Column.isTotalOfPlaces) {
		c.Place = c.Heading
		f.Comparisons = append(f.Comparisons, c)
	}
}

// isWorksheet reports whether f has a line for each hamlet or month of one commune.
func (f *Form) isWorksheet() bool {
	return f.table.across && !f.pointed && f.Columns != nil && f.Columns[0].Place == ""
}

func (f *Form) uses(column int) bool {
	return slices.ContainsFunc(f.Columns, func(c Column) bool { return c.Index == column })
}

// describe returns the heading of c, after its letter if the heading is unknown.
func (f *Form) describe(c Column) string {
	if f.table.across || c.Heading != "" && !c.is(named) {
		return c.Heading
	}
	return strings.TrimSpace(tablereader.ColumnName(c.Index) + " " + c.Heading)
}
