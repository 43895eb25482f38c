package reports

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/population/cellvalue"
	"tramxa/appliance/reporting/report"
)

// TotalRow is a line of the monthly or quarterly report whose total from before the register can be entered.
type TotalRow struct {
	report.LayoutRow
	Monthly, Quarterly string // its code in each form; "" if the form lacks it
	monthlyVi          string
}

// Key returns the identifier of the report row that is used in the names of form fields.
func (r TotalRow) Key() string { return cmp.Or(r.Quarterly, "t"+r.Monthly) }

// AppliesTo reports whether a total can be entered for this row and the month or quarter m. A month
// accepts every row that counts events, because the quarterly report needs events that the monthly one
// lacks.
func (r TotalRow) AppliesTo(m report.Months) bool {
	if m.From != m.To {
		return r.Quarterly != ""
	}
	return r.Monthly != "" || r.Measure() == report.Flow
}

// TotalRows returns the rows of the monthly and quarterly layouts, merging those with the same formula.
func TotalRows(monthly, quarterly report.Layout) (rows []TotalRow) {
	for _, r := range quarterly.Rows {
		if !r.Heading {
			rows = append(rows, TotalRow{LayoutRow: r, Quarterly: r.Code})
		}
	}
	for _, r := range monthly.Rows {
		if i := slices.IndexFunc(rows, func(t TotalRow) bool { return t.Formula == r.Formula && t.Monthly == "" }); i >= 0 {
			rows[i].Monthly, rows[i].monthlyVi = r.Code, r.Vi
		} else if !r.Heading {
			rows = append(rows, TotalRow{LayoutRow: r, Monthly: r.Code})
		}
	}
	return rows
}

// TotalCell identifies the total of one report row for one month or quarter.
type TotalCell struct {
	Months report.Months
	Key    string // TotalRow.Key
}

// Skipped is a part of a spreadsheet that ReadTotals did not use.
type Skipped struct {
	Sheet string
	Line  int
	Text  string
	Why   SkipReason
}

// SkipReason is the reason why ReadTotals skipped a part of a file.
type SkipReason int

// Reasons for skipping a part of a file.
const (
	SkipNoHeader SkipReason = iota // a sheet without a column of codes or names
	SkipColumn                     // a column that names none of the periods
	SkipRow                        // a line with values that is no row of the forms
	SkipCell                       // a row that does not apply to the period
	SkipRepeated                   // a second, different value for a cell
)

// TotalsFile specifies the rows and periods that ReadTotals looks for.
type TotalsFile struct {
	Rows    []TotalRow
	Periods []report.Months // all in one year
	Default report.Months   // period of a "Số lượng" column; if zero, the sheet's name or title must give it
}

// ReadTotals reads a table with one line for each row of a form, and either a column for each
// period or the form's own column "Số lượng". Numbers are returned as plain digits, and other values
// as written. Columns of planned figures are skipped.
func (f TotalsFile) ReadTotals(t *tablereader.Table) (values map[TotalCell]string, skipped []Skipped) {
	values = make(map[TotalCell]string)
	for _, sheet := range t.Sheets {
		s := totalsSheet{TotalsFile: f, name: sheet.Name, code: -1, label: -1}
		s.readTitle(formPrefix.ReplaceAllString(sheet.Name, ""))
		for row := range sheet.Rows() {
			texts := make([]string, len(row.Cells))
			for i, c := range row.Cells {
				if !c.Merged {
					texts[i] = cellvalue.Text(c.Text)
				}
			}
			if s.headerLine != 0 {
				s.lines = append(s.lines, totalsLine{row.Line, texts})
			} else if !s.findHeader(row.Line, texts) {
				for _, text := range texts {
					s.readTitle(text)
				}
			}
		}
		if s.headerLine == 0 && sheet.Len() > 0 {
			s.skip(1, sheet.Name, SkipNoHeader)
		}
		s.readColumns()
		s.readValues(values)
		skipped = append(skipped, s.skipped...)
	}
	return values, skipped
}

type totalsSheet struct {
	TotalsFile
	name        string
	headerLine  int
	header      []string
	code, label int // columns; -1: none
	columns     []totalsColumn
	lines       []totalsLine
	skipped     []Skipped
}

type totalsColumn struct {
	index  int
	months report.Months
}

type totalsLine struct {
	number int
	cells  []string
}

func (l totalsLine) cell(i int) string {
	if i < 0 || i >= len(l.cells) {
		return ""
	}
	return l.cells[i]
}

func (s *totalsSheet) skip(line int, text string, why SkipReason) {
	s.skipped = append(s.skipped, Skipped{s.name, line, text, why})
}

var (
	formPrefix    = regexp.MustCompile(`^0\d-DSX `)
	periodHeading = regexp.MustCompile(`^(?:(?:thuc hien|th|ket qua|kq|so luong|so lieu) (?:trong )?)?` +
		`(?:(thang|t|th|quy|q) ?(\d{1,2}|iv|i{1,3})(?: (?:nam )?(\d{4}))?|(\d{4}) (q)(\d))(?: (?:thuc hien|th|ket qua|kq|so luong))?$`)
	resultHeading = regexp.MustCompile(`^(so luong\b.*|total|thuc hien|ket qua|ket qua thuc hien)$`)
	planOrResult  = regexp.MustCompile(`\b(ke hoach|kh|thuc hien|ket qua)\b`)
	romanQuarters = map[string]string{"i": "1", "ii": "2", "iii": "3", "iv": "4"}
)

// period returns the period that a heading names: "Tháng 1", "T01", "Quý II năm 2026",
// "01/2026", "2026-Q2", or a date cell of a month's first day. ok is false if it is not wanted.
func (f TotalsFile) period(text string) (m report.Months, ok bool) {
	if d := monthOf(text); d.Month != 0 {
		text = fmt.Sprintf("thang %d %d", d.Month, d.Year)
	}
	g := periodHeading.FindStringSubmatch(population.PlainNameKey(text))
	if g == nil || len(f.Periods) == 0 {
		return m, false
	}
	n, _ := strconv.Atoi(cmp.Or(romanQuarters[g[2]], g[2], g[6]))
	year, _ := strconv.Atoi(cmp.Or(g[3], g[4], strconv.Itoa(f.Periods[0].From.Year())))
	quarter := strings.HasPrefix(g[1]+g[5], "q")
	switch {
	case n < 1 || n > 12 || quarter && n > 4 || year != f.Periods[0].From.Year():
		return m, false
	case quarter:
		m = report.QuarterOf(population.MonthPeriod(year, 3*n))
	default:
		m = report.Months{From: population.MonthPeriod(year, n), To: population.MonthPeriod(year, n)}
	}
	return m, slices.Contains(f.Periods, m)
}

// monthOf returns the month that a heading gives as a date: the month itself or its first day.
func monthOf(text string) population.Date {
	if strings.ContainsFunc(text, unicode.IsLetter) {
		return population.Date{}
	}
	for _, monthFirst := range []bool{false, true} {
		format := cellvalue.DateFormat{MonthFirst: monthFirst, Serial: true}
		if d, _, err := format.Parse(tablereader.Cell{Text: text}, population.Date{Year: 2099}); err == nil && d.Day <= 1 {
			return d
		}
	}
	return population.Date{}
}

func (s *totalsSheet) readTitle(text string) {
	if m, ok := s.period(text); ok && s.Default.From == 0 {
		s.Default = m
	}
}

// findHeader reports whether a spreadsheet line is the header, and if so stores it.
func (s *totalsSheet) findHeader(line int, cells []string) bool {
	keys := make([]string, len(cells))
	for i, c := range cells {
		keys[i] = population.PlainNameKey(c)
	}
	find := func(names ...string) int {
		return slices.IndexFunc(keys, func(k string) bool { return slices.Contains(names, k) })
	}
	s.code, s.label = find("stt", "tt", "so tt", "ma", "ma so", "muc", "code"), find("ten chi tieu", "chi tieu", "noi dung", "vi")
	if s.code < 0 && s.label < 0 {
		return false
	}
	s.headerLine, s.header = line, cells
	return true
}

// joinSubheadings adds the next line to the header if the two divide periods into plan and result.
func (s *totalsSheet) joinSubheadings() {
	if len(s.lines) == 0 {
		return
	}
	below := s.lines[0]
	if below.cell(s.code) != "" || below.cell(s.label) != "" ||
		!planOrResult.MatchString(population.PlainNameKey(strings.Join(slices.Concat(s.header, below.cells), " "))) ||
		!slices.ContainsFunc(below.cells, func(text string) bool { return strings.ContainsFunc(text, unicode.IsLetter) }) {
		return
	}
	upper, group := totalsLine{cells: s.header}, ""
	s.header, s.lines = make([]string, max(len(upper.cells), len(below.cells))), s.lines[1:]
	for i := range s.header {
		group, s.header[i] = cmp.Or(upper.cell(i), group), upper.cell(i)
		if below.cell(i) != "" {
			s.header[i] = group + " " + below.cell(i)
		}
	}
}

// readColumns finds the period of each column.
func (s *totalsSheet) readColumns() {
	s.joinSubheadings()
	for i, heading := range s.header {
		key := population.PlainNameKey(heading)
		m, ok := s.period(heading)
		switch {
		case ok:
			s.columns = append(s.columns, totalsColumn{i, m})
		case s.Default.From != 0 && resultHeading.MatchString(key) && !strings.Contains(key, "ke hoach"):
			s.columns = append(s.columns, totalsColumn{i, s.Default})
		case i != s.code && i != s.label && heading != "" && !strings.HasPrefix(key, "don vi") && key != "ghi chu":
			s.skip(s.headerLine, heading, SkipColumn)
		}
	}
}

// monthlyCodes reports whether the sheet numbers its lines as the monthly report does. It decides by
// the lines' names or, failing that, by whether the sheet has only month columns and only that report's
// codes.
func (s *totalsSheet) monthlyCodes() bool {
	votes, fits := 0, !slices.ContainsFunc(s.columns, func(c totalsColumn) bool { return c.months.From != c.months.To })
	for _, l := range s.lines {
		code, named := s.codeOf(l), s.named(l)
		switch {
		case code == "":
		case named != nil && named.Monthly == code && named.Quarterly != code:
			votes++
		case named != nil && named.Quarterly == code && named.Monthly != code:
			votes--
		case !slices.ContainsFunc(s.Rows, func(r TotalRow) bool { return r.Monthly == code }):
			fits = false
		}
	}
	return votes > 0 || votes == 0 && fits
}

// ownNumbering reports whether most lines with a known name have a number that is not that row's
// code. The numbers then only count the lines, and identify no row.
func (s *totalsSheet) ownNumbering() bool {
	votes := 0
	for _, l := range s.lines {
		switch code, named := s.codeOf(l), s.named(l); {
		case code == "" || named == nil:
		case code == named.Monthly || code == named.Quarterly:
			votes--
		default:
			votes++
		}
	}
	return votes > 0
}

func (s *totalsSheet) codeOf(l totalsLine) string {
	return strings.TrimSuffix(strings.ReplaceAll(cellvalue.TrimDecimals(l.cell(s.code)), ",", "."), ".")
}

// rowNameFiller matches the filler words in a report row's name, written in lower case without diacritics.
var rowNameFiller = regexp.MustCompile(`^(trong do |trong tong so )?(tong )?(so )?(luong )?(nguoi )?| (trong|(tinh )?den cuoi|cuoi) (quy|thang|ky)$`)

// shortName reduces a row name to its distinctive words: "Tổng số trẻ em sinh ra trong quý" to "tre sinh ra".
func shortName(name string) string {
	name = population.PlainNameKey(strings.NewReplacer(":", " ", "(", " ", ")", " ", ",", " ", "+", " ").Replace(name))
	return strings.ReplaceAll(rowNameFiller.ReplaceAllString(name, ""), "tre em", "tre")
}

// usualNames maps a report row's formula to the short names that clerks use for that row.
var usualNames = map[string][]string{
	"households":     {"ho"},
	"end":            {"dan", "dan so", "nhan khau", "khau", "nhan khau thuong tru", "nhan khau thuc te thuong tru"},
	"births":         {"sinh", "tre sinh", "tre moi sinh", "tre duoc sinh ra"},
	"births_male":    {"tre nam", "tre trai", "be trai", "tre sinh nam", "tre sinh ra nam", "tre sinh ra la nam"},
	"births_female":  {"tre nu", "tre gai", "be gai", "tre sinh nu", "tre sinh ra nu", "tre sinh ra la nu"},
	"births_order_2": {"con thu 2", "sinh con thu 2", "tre la con thu 2"},
	"births_order_3": {"con thu 3", "con thu 3 tro len", "sinh con thu 3", "sinh con thu 3 tro len", "tre la con thu 3 tro len"},
	"deaths":         {"tu", "tu vong"},
	"arrivals":       {"den", "chuyen den"},
	"departures":     {"di", "chuyen di"},

	"persons(pregnancy_noticed, once)": {"mang thai", "phu nu co thai", "ba me mang thai"},
}

// named returns the only report row whose name matches a spreadsheet line, or nil.
func (s *totalsSheet) named(l totalsLine) (found *TotalRow) {
	name := shortName(l.cell(s.label))
	for i, r := range s.Rows {
		if name != "" && (name == shortName(r.Vi) || name == shortName(r.monthlyVi) || slices.Contains(usualNames[r.Formula], name)) {
			if found != nil {
				return nil
			}
			found = &s.Rows[i]
		}
	}
	return found
}

func (s *totalsSheet) readValues(values map[TotalCell]string) {
	monthly, own := s.monthlyCodes(), s.ownNumbering()
	for _, l := range s.lines {
		row, code := s.named(l), s.codeOf(l)
		i := slices.IndexFunc(s.Rows, func(r TotalRow) bool { return monthly && r.Monthly == code || !monthly && r.Quarterly == code })
		if row == nil && code != "" && i >= 0 && !own {
			row = &s.Rows[i]
		}
		text := strings.TrimSpace(code + " " + l.cell(s.label))
		for _, c := range s.columns {
			value := l.cell(c.index)
			if n, ok := cellvalue.Number(value); ok {
				value = strconv.Itoa(n)
			} else if cellvalue.IsBlank(value) {
				continue
			}
			if row == nil {
				s.skip(l.number, text, SkipRow)
				break
			}
			at := TotalCell{c.months, row.Key()}
			switch was, repeated := values[at]; {
			case !row.AppliesTo(c.months):
				s.skip(l.number, text, SkipCell)
			case repeated && was != value:
				s.skip(l.number, text, SkipRepeated)
			default:
				values[at] = value
			}
		}
	}
}
