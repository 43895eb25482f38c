package formtotals

import (
	"maps"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablereader"
)

// A Pointing is what the user says about a sheet. The reader finds out what it leaves open.
type Pointing struct {
	HeaderRow int               `json:"header_row,omitempty"` // a line, or NoHeader
	Columns   map[string]string `json:"columns,omitempty"`    // a Meaning.ID by heading or column letter
	Lines     map[string]string `json:"lines,omitempty"`      // a Meaning.ID or a row's name, by label or line number
}

// IsZero reports whether p says nothing.
func (p Pointing) IsZero() bool { return p.HeaderRow == 0 && p.Columns == nil && len(p.Lines) == 0 }

// NoHeader is the HeaderRow of a sheet without headings.
const NoHeader = -1

// PointAt returns the Pointing for meanings by column, from 0.
func PointAt(headerRow int, columns map[int]string) Pointing {
	p := Pointing{HeaderRow: headerRow, Columns: make(map[string]string)}
	for i, meaning := range columns {
		p.Columns[tablereader.ColumnName(i)] = meaning
	}
	// The reader would take the numbers before the labels for codes, even after the user has cleared that column.
	if before := meanings(columns).column(meansLabel) - 1; before >= 0 && columns[before] == "" {
		p.Columns[tablereader.ColumnName(before)] = meansIgnore
	}
	return p
}

// A Meaning is what a column can hold.
type Meaning struct {
	ID   string
	Name i18n.Text
}

const (
	meansLabel   = "label"
	meansCode    = "code"
	meansValue   = "value"
	meansIgnore  = "ignore"
	meansCommune = "commune"
	meansRow     = "row:" // before a formula
)

var basicMeanings = []Meaning{
	{meansLabel, i18n.Text{Vi: "Tên chỉ tiêu", En: "Row's name"}},
	{meansCode, i18n.Text{Vi: "Mã chỉ tiêu (STT)", En: "Row's code"}},
	{meansValue, i18n.Text{Vi: "Số cần lấy", En: "Values"}},
	{meansCommune, i18n.Text{Vi: "Tên xã (mỗi xã một hàng)", En: "Commune (one on each line)"}},
}

// Meanings returns the meanings to offer for f's columns. They include the forms' rows once f has a column of communes.
func (f *Form) Meanings() []Meaning {
	if f.table.across {
		return f.AllMeanings()
	}
	return slices.Clone(basicMeanings)
}

// AllMeanings returns the meanings that f's columns can have, however the user points at it.
func (f *Form) AllMeanings() []Meaning { return slices.Concat(basicMeanings, f.reader.rowMeanings()) }

func (r *Reader) rowMeanings() (list []Meaning) {
	seen := make(map[string]bool)
	for _, l := range r.layouts {
		var parent i18n.Text
		for _, row := range l.Rows {
			if row.Heading {
				continue
			}
			name := i18n.Text{Vi: row.Vi, En: row.En}
			if strings.Contains(row.Code, ".") {
				name = i18n.Sprintf("%s (%.70s)", "%s (%.70s)", name, parent)
			} else {
				parent = name
			}
			if !seen[row.Formula] {
				list = append(list, Meaning{meansRow + row.Formula, name})
			}
			seen[row.Formula] = true
		}
	}
	return list
}

// ColumnMeanings returns the Meaning.ID of each column that was read, from 0.
func (f *Form) ColumnMeanings() map[int]string {
	t := f.table
	m := make(meanings)
	if t.across {
		if f.Columns != nil || f.pointed {
			m[t.label] = meansCommune
		}
		for i, formula := range t.formulas(linesOf(f.reader.layouts), "") {
			if formula != "" {
				m[t.lines[i].column] = meansRow + formula
			}
		}
	} else {
		m[t.label] = meansLabel
		m[t.code] = meansCode
		for _, c := range f.Columns {
			m[c.Index] = meansValue
		}
	}
	delete(m, -1)
	return m
}

// meanings holds a Meaning.ID by column.
type meanings map[int]string

// column returns the first column with the meaning, or -1.
func (m meanings) column(meaning string) int {
	for _, i := range slices.Sorted(maps.Keys(m)) {
		if m[i] == meaning {
			return i
		}
	}
	return -1
}

// open reads g as the user has pointed, now or for an earlier file, or else by its contents.
func (f Form) open(g grid, p Pointing) *Form {
	lines, fault := f.resolveLines(p.Lines)
	f.lineMeanings = lines
	unaided := f.read(g, p.HeaderRow, nil)
	if !fault.IsZero() {
		return unaided.refuse(fault)
	}
	if p.HeaderRow == 0 && len(p.Columns) == 0 {
		read := f.recall(g, unaided)
		read.Memory = read.withLines(nil)
		return read
	}
	pointed, fault := unaided.resolve(g, p)
	if !fault.IsZero() {
		return unaided.refuse(fault)
	}
	f.pointed = true
	read := f.read(g, p.HeaderRow, pointed)
	read.Memory = read.withLines(read.memory(pointed, unaided))
	return read
}

// refuse replaces f's reports with the fault of a Pointing, and returns f.
func (f *Form) refuse(fault i18n.Text) *Form {
	f.Columns = nil
	f.Comparisons = nil
	f.Question = fault
	return f
}

// resolve checks p, and returns its meanings by column.
func (f *Form) resolve(g grid, p Pointing) (_ meanings, fault i18n.Text) {
	if p.HeaderRow > 0 && !slices.ContainsFunc(g, func(l line) bool { return l.number == p.HeaderRow }) {
		return nil, i18n.Sprintf("Hàng %d trống. Hàng nào ghi tên cột?", "Line %d is empty. Which line has the headings?", p.HeaderRow)
	}
	known := append(f.AllMeanings(), Meaning{ID: meansIgnore})
	pointed := make(meanings)
	hasRows := false
	for _, name := range slices.Sorted(maps.Keys(p.Columns)) {
		meaning := p.Columns[name]
		if !slices.ContainsFunc(known, func(m Meaning) bool { return m.ID == meaning }) {
			return nil, i18n.Sprintf("Không có loại cột “%.40s”. Hãy dùng: %s.", "There is no meaning “%.40s”. Use one of: %s.",
				meaning, "label, code, value, ignore, commune, row:births")
		}
		columns := f.columnsNamed(g, name)
		if len(columns) != 1 {
			return nil, i18n.Sprintf("Có %d cột tên “%.40s”. Hãy chỉ cột bằng chữ cái.", "%d columns are named “%.40s”. Give the column's letter.", len(columns), name)
		}
		pointed[columns[0]] = meaning
		hasRows = hasRows || strings.HasPrefix(meaning, meansRow)
	}
	// As with values, the rows that the user points at are the only ones.
	for i := range g.width() {
		if hasRows && pointed[i] == "" {
			pointed[i] = meansIgnore
		}
	}
	return pointed, i18n.Text{}
}

// columnsNamed returns the column with the letter name, or else those with that heading.
func (f *Form) columnsNamed(g grid, name string) (columns []int) {
	header := f.table.header
	if len(header) == 0 {
		header = g[:min(len(g), maxTitleLines)]
	}
	for i, headings := range headingsOf(f.table.header, g.width()) {
		if tablereader.ColumnName(i) == name {
			return []int{i}
		}
		inOneLine := slices.ContainsFunc(header, func(l line) bool { return plain(l.own(i)) == plain(name) })
		if inOneLine || len(headings) > 1 && plain(strings.Join(headings, " ")) == plain(name) {
			columns = append(columns, i)
		}
	}
	return columns
}
