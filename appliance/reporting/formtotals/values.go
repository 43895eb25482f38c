package formtotals

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population/cellvalue"
	"tramxa/appliance/reporting/report"
)

// Values holds the contents of a column, by row code.
type Values struct {
	Text      map[string]string // numbers as plain digits, and other values but dashes as written
	Dashes    []string          // the rows whose dash may mean zero
	Unknown   []string          // the rows whose dash cannot
	Unfilled  bool              // the only values are the zeros of formulas
	Numbering string            // the form whose codes the sheet uses, or ""
	Skipped   []Skipped
	Guess     i18n.Text // asks about the first line that was read by its code, although its label is unlike the row's
}

// Skipped is a line with a value that was not used.
type Skipped struct {
	Sheet string
	Line  int
	Text  string
	Why   SkipReason
}

// SkipReason is the reason why a line was not used.
type SkipReason int

// Reasons for skipping a line.
const (
	SkipRow      SkipReason = iota // no row of the forms
	SkipCell                       // a row that does not apply to the period
	SkipRepeated                   // a second, different value for a row
)

// Values reads the given rows from c. The sheet may use the names and codes of any of forms; on equal evidence, it
// uses those of the first.
func (f *Form) Values(c Column, rows []report.LayoutRow, forms []report.Layout) Values {
	t, known := f.table, linesOf(forms)
	hasQuarters := len(f.Columns) > 1 && slices.ContainsFunc(f.Columns, func(c Column) bool { return strings.HasPrefix(plain(c.when), "q") })
	v := Values{Text: make(map[string]string), Numbering: t.numbering(forms, known, hasQuarters)}
	var dashes []report.LayoutRow
	formulas := t.formulas(known, v.Numbering)
	for i, formula := range formulas {
		l := t.lines[i]
		value, isNumber := l.own(c.Index), l.at(c.Index).isNumber
		if isNumber {
			value = strconv.Itoa(int(l.at(c.Index).n))
		}
		skip := func(why SkipReason) {
			v.Skipped = append(v.Skipped, Skipped{f.Sheet, l.number, cmp.Or(strings.TrimSpace(l.code+" "+l.label), value), why})
		}
		at := slices.IndexFunc(rows, func(r report.LayoutRow) bool { return r.Formula == formula && !r.Heading })
		switch {
		case isDash(value) && at >= 0:
			dashes = append(dashes, rows[at])
		case !isNumber && (cellvalue.IsBlank(value) || formula == ""): // the signatures are below this column
		case formula == "":
			skip(SkipRow)
		case at < 0:
			skip(SkipCell)
		case cmp.Or(v.Text[rows[at].Code], value) != value:
			skip(SkipRepeated)
		default:
			v.Text[rows[at].Code] = value
			if v.Guess.IsZero() && t.isGuess(l, rows[at]) {
				v.Guess = i18n.Sprintf("Hàng %d “%.80s” được lấy theo số thứ tự làm “%s”. Có đúng không?",
					"Line %d, “%.80s”, is read by its code as “%s”. Is that right?", l.number, l.label, i18n.Text{Vi: rows[at].Vi, En: rows[at].En})
			}
		}
	}
	typedZero := f.hasTypedZero(c, formulas)
	for _, row := range dashes {
		switch {
		case v.Text[row.Code] != "":
		case typedZero || row.Measure() == report.Stock:
			v.Unknown = append(v.Unknown, row.Code)
		default:
			v.Dashes = append(v.Dashes, row.Code)
		}
	}
	v.Unfilled = len(v.Text) > 0 && !typedZero && dashes == nil
	for _, text := range v.Text {
		v.Unfilled = v.Unfilled && text == "0"
	}
	return v
}

// isGuess reports whether l may be an office's own row with the code of row, among rows that have their usual names.
func (t *table) isGuess(l tableLine, row report.LayoutRow) bool {
	if l.formula != "" || l.code == "" || !t.hasKnownRows() {
		return false
	}
	words := strings.Fields(l.name)
	own := strings.Fields(shortName(row.Vi))
	foreign := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return slices.Contains(own, word) })
	return len(words) > 0 && 2*len(foreign) >= len(words)
}

// summedRows maps the rows that templates compute to their first term.
var summedRows = map[string]string{
	"births":     "births_male",
	"households": "families",
	"stock(women, age 15-49, married, using 1-8)": "stock(women, age 15-49, married, using 1)",
	"stock(women, age 15-49, married)":            "stock(women, age 15-49, married, using_none)",
	"figure(21) + figure(22) + figure(23)":        "figure(21)",
}

// hasTypedZero reports whether c has a 0 that is not the sum of empty cells below or beside it. A file that was saved
// as text no longer tells which cells are formulas. formulas has the row of each line.
func (f *Form) hasTypedZero(c Column, formulas []string) bool {
	lines := f.table.lines
	parts := filter(f.all, func(p Column) bool {
		isOtherNamed := p.Index != c.Index && p.name != ""
		return isOtherNamed && p.when == c.when && p.Place == ""
	})
	if c.is(dated) && len(parts) == 0 && !c.positive {
		// The parts of a quarter are its months.
		own := f.ownPeriod(c)
		parts = filter(f.all, func(p Column) bool {
			isOtherPeriod := p.Index != c.Index && p.is(dated)
			return isOtherPeriod && own.From != own.To && report.QuarterOf(f.ownPeriod(p).To) == own
		})
	}
	isEmptySum := func(l tableLine) bool {
		return len(parts) > 1 && !slices.ContainsFunc(parts, func(p Column) bool { return l.at(p.Index).isNumber || isDash(l.own(p.Index)) })
	}
	for i, l := range lines {
		if at := l.at(c.Index); !at.isNumber || at.n != 0 || formulas[i] == "" {
			continue
		}
		term, isSum := summedRows[formulas[i]]
		sumsRows := isSum && slices.Contains(formulas, term)
		if !sumsRows && !isEmptySum(l) {
			return true
		}
	}
	return false
}
