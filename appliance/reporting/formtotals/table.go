package formtotals

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"tramxa/appliance/population/cellvalue"
)

// A table is the part of a sheet that holds the totals. It always has a line for each row of a form: a sheet with a
// column for each row is transposed.
type table struct {
	above, header, body grid // of the sheet

	label, code int  // columns of the sheet, or -1
	across      bool // the sheet is transposed, and label is the column of the communes

	// In a transposed sheet, the kinds of the headings of the columns that the user pointed at, and of the others.
	pointedKinds, otherKinds kind

	lines    []tableLine
	headings [][]string // of each column, from the top
}

type tableLine struct {
	line
	code, label string
	name        string // see shortName
	formula     string // of a row with this name, or ""; Values decides between rows of the same name
	isStock     bool   // the formula counts a population
	pointed     bool   // the user gave the formula
	column      int    // of the sheet, if it is transposed
}

const (
	maxTitleLines  = 40
	maxTitles      = 200
	maxHeaderLines = 4
)

var (
	codeHeadings  = []string{"stt", "tt", "so tt", "ma", "ma so", "muc", "code"}
	labelHeadings = []string{"ten chi tieu", "chi tieu", "noi dung", "vi"}

	rowCode     = regexp.MustCompile(`^\d\d?([.,]\d\d?)?[.)]?$`)
	leadingCode = regexp.MustCompile(`^(\d\d?(?:\.\d\d?)?)[.)/ ] *(\D.*)$`)
	titleWords  = regexp.MustCompile(`\b(don vi bao cao|bao cao (thong ke|dan so)|ds[xt]|cong hoa xa hoi|doc lap tu do)\b`)
)

// find returns the first column whose own text is one of the plain names, or -1.
func (l line) find(names []string) int {
	return slices.IndexFunc(l.cells, func(c cell) bool { return !c.merged && slices.Contains(names, plain(c.text)) })
}

func (l line) hasUsualHeadings() bool { return l.find(codeHeadings) >= 0 || l.find(labelHeadings) >= 0 }

// formulaOf returns the formula of a row that text names, or "".
func (r *Reader) formulaOf(text string) string {
	if !hasLetters(text) {
		return ""
	}
	return r.names[shortName(leadingCode.ReplaceAllString(text, "$2"))]
}

// rowNames tells where a sheet names rows of the forms.
type rowNames struct {
	column, down int // the column with the most names, or -1, and their number
	line, across int // the index of the first line with a name above numbers, and the number of such names
}

// findRowNames finds the column that has the most names of a form's rows. It counts separately
// the names that head a column of numbers, as in a transposed table.
func (r *Reader) findRowNames(g grid) rowNames {
	found := rowNames{column: -1, line: len(g)}
	across := make(map[string]bool)
	for column := range g.width() {
		down := make(map[string]bool)
		for i, l := range g {
			formula := r.formulaOf(l.own(column))
			if formula == "" {
				continue
			}
			besideNumbers := slices.ContainsFunc(l.cells, func(c cell) bool { return c.isNumber })
			if len(down) == 0 && !besideNumbers && g[i:].hasNumbers(column) {
				across[formula] = true
				found.line = min(found.line, i)
			} else {
				down[formula] = true
			}
		}
		if len(down) > found.down {
			found.column, found.down = column, len(down)
		}
	}
	found.across = len(across)
	return found
}

// findTable finds the table in g. top is the index of the heading row that the user pointed at, or -1.
func (r *Reader) findTable(g grid, top int, noHeader bool, pointed meanings) *table {
	names := r.findRowNames(g)
	t := &table{label: pointed.column(meansLabel), code: pointed.column(meansCode)}
	undecided := t.label < 0 && t.code < 0
	if pointed.column(meansCommune) >= 0 || undecided && names.across > names.down {
		if top < 0 {
			top = names.line % len(g)
		}
		return r.transpose(g, top, pointed)
	}
	if t.label < 0 && pointed[names.column] == "" {
		t.label = names.column
	}
	first := slices.IndexFunc(g, func(l line) bool { return r.formulaOf(l.at(t.label).text) != "" })
	if top < 0 && !noHeader {
		top = t.findHeader(g, first)
	}
	if top < 0 {
		if i := t.firstNumbers(g); first < 0 || i >= 0 && i < first {
			first = max(0, i)
		}
		t.above, t.body = g[:first], g[first:]
	} else {
		t.findByHeadings(g[top], pointed)
		t.divide(g, top)
	}
	t.findCodes(pointed)
	t.headings = headingsOf(t.header, g.width())
	r.readLines(t)
	return t
}

// firstNumbers returns the index of the first line with a label or code and a number after it, or -1.
func (t *table) firstNumbers(g grid) int {
	last := max(t.label, t.code, 0)
	return slices.IndexFunc(g, func(l line) bool {
		return l.at(last).text != "" && slices.ContainsFunc(l.cells[last+1:], func(c cell) bool { return c.isNumber })
	})
}

// findHeader returns the index of a line of headings, or -1. first is the index of the first known row, or -1.
func (t *table) findHeader(g grid, first int) int {
	before := g
	if first >= 0 {
		before = g[:first]
	}
	if i := slices.IndexFunc(before, line.hasUsualHeadings); i >= 0 {
		return i
	}
	if first < 0 {
		first = max(0, t.firstNumbers(g))
	}
	var numeric []int
	for column := max(t.label, t.code) + 1; column < g.width(); column++ {
		if g[first:].hasNumbers(column) {
			numeric = append(numeric, column)
		}
	}
	top := -1
	for i := first - 1; i >= 0; i-- {
		l := g[i]
		heads := slices.ContainsFunc(numeric, func(column int) bool { return isHeadingText(l.own(column)) })
		switch {
		case titleWords.MatchString(plain(strings.Join(l.texts(), " "))):
			return top
		case heads && cmp.Or(l.own(t.label), l.own(t.code), l.own(0)) != "" && !numbersColumns(l):
			return i
		case heads && top < 0:
			top = i // unless these are the subheadings of a line above
		case !heads && top >= 0:
			return top
		}
	}
	return top
}

func isHeadingText(text string) bool { return hasLetters(text) || monthOf(text).Month != 0 }

// numbersColumns reports whether l only numbers the columns, as in "A, B, 1, 2, 3=1+2".
func numbersColumns(l line) bool {
	texts := l.texts()
	isWord := func(text string) bool { return hasLetters(text) && len(plain(text)) > 1 }
	return len(texts) > 2 && len(plain(texts[0])) == 1 && !slices.ContainsFunc(texts, isWord)
}

// findByHeadings finds the columns of codes and labels that the contents did not show.
func (t *table) findByHeadings(header line, pointed meanings) {
	if i := header.find(codeHeadings); t.code < 0 && i != t.label && pointed[i] == "" {
		t.code = i
	}
	i := header.find(labelHeadings)
	if i >= 0 && header.at(i+1).merged { // over the codes and the labels
		i++
	}
	// A single name in another column is a unit such as "Hộ".
	misplaced := t.label < 0 || t.label > i+1 || kindOf(header.at(t.label).text) == remark
	if i >= 0 && pointed[i] == "" && pointed[t.label] == "" && misplaced {
		t.label = i
	}
}

// findCodes takes the column before the labels for their codes, if it holds some.
func (t *table) findCodes(pointed meanings) {
	before := t.label - 1
	hasCodes := slices.ContainsFunc(t.body, func(l line) bool { return rowCode.MatchString(l.own(before)) })
	if t.code < 0 && pointed[before] == "" && hasCodes {
		t.code = before
	}
}

// divide divides g into titles, header and body. g[at] is one of the lines of the header.
func (t *table) divide(g grid, at int) {
	top, end := at, at+1
	for top > 0 && end-top < maxHeaderLines && t.isGroupLine(g[top-1], g[top]) {
		top--
	}
	for end < len(g) && end-top < maxHeaderLines && t.isSubheading(g[end-1], g[end]) {
		end++
	}
	t.above, t.header, t.body = g[:top], g[top:end], g[end:]
}

// isGroupLine reports whether upper belongs to the header that lower is a line of.
func (t *table) isGroupLine(upper, lower line) bool {
	key := max(t.label, t.code)
	switch {
	case upper.number+1 != lower.number:
		return false
	case lower.at(key).text != "" && lower.at(key).text == upper.at(key).text, upper.hasUsualHeadings():
		return true
	}
	groups := upper.texts()
	if t.across && lower.own(key) == "" && upper.own(key) != "" && len(groups) > 1 {
		return !titleWords.MatchString(plain(strings.Join(groups, " ")))
	}
	isName := func(text string) bool { return kindOf(text) == named }
	return upper.at(key).text == "" && len(groups) > 1 && !slices.ContainsFunc(groups, isName)
}

// isSubheading reports whether lower continues the header below upper.
func (t *table) isSubheading(upper, lower line) bool {
	if lower.own(t.label) != "" || lower.own(t.code) != "" || lower.own(0) != "" {
		return false
	}
	for i := max(t.label, t.code) + 1; i < len(lower.cells); i++ {
		if text := lower.own(i); hasLetters(text) || text != "" && upper.own(i) == "" && !t.across {
			return true
		}
	}
	return false
}

// headingsOf returns the headings of each column. Text files do not record merged cells, so a group's heading also
// extends over empty cells that have subheadings.
func headingsOf(header grid, width int) [][]string {
	headings := make([][]string, width)
	for i, l := range header {
		group := ""
		for column := range width {
			text := l.at(column).text
			divided := slices.ContainsFunc(header[i+1:], func(below line) bool { return below.own(column) != "" })
			startsGroup := i > 0 && header[i-1].own(column) != ""
			if divided && !startsGroup {
				text = cmp.Or(text, group)
			}
			group = ""
			if divided {
				group = text
			}
			if text != "" && !slices.Contains(headings[column], text) {
				headings[column] = append(headings[column], text)
			}
		}
	}
	return headings
}

// exported reports whether the sheet was written by Report.WriteCSV, whose other blocks repeat the rows' codes.
func (t *table) exported() bool { return len(t.header) > 0 && t.header[0].own(0) == "block" }

func (r *Reader) readLines(t *table) {
	for _, l := range t.body {
		code, label := l.own(t.code), l.at(t.label).text
		isNumbering := len(t.lines) == 0 && len(plain(label)) == 1
		if isNumbering || t.exported() && l.own(0) != "row" {
			continue
		}
		// Parts may be indented by a column. A single word there is a unit.
		for _, beside := range []string{l.own(t.label - 1), l.own(t.label + 1)} {
			if t.label >= 0 && shortName(label) == "" && strings.Contains(beside, " ") && r.formulaOf(beside) != "" {
				label = beside
			}
		}
		if code == label {
			code = ""
		}
		t.lines = append(t.lines, r.tableLine(l, code, label))
	}
}

func (r *Reader) tableLine(l line, code, label string) tableLine {
	if g := leadingCode.FindStringSubmatch(label); g != nil {
		code, label = cmp.Or(code, g[1]), g[2]
	}
	code = strings.TrimRight(strings.ReplaceAll(cellvalue.TrimDecimals(code), ",", "."), ".)")
	name := shortName(label)
	return tableLine{line: l, code: code, label: label, name: name, formula: r.names[name]}
}

// titles returns the texts above the table, and the notes on place and period below it.
func (t *table) titles() (list []string) {
	for _, l := range t.above {
		list = append(list, l.texts()...)
	}
	for _, l := range t.body {
		if text := l.own(t.label); strings.HasPrefix(text, PlaceNote) || periodNote.MatchString(text) {
			list = append(list, text)
		}
	}
	return list[:min(len(list), maxTitles)]
}
