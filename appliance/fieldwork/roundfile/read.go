package roundfile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/sheetshape"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// A row is a row of a table that has an answer or a state.
type row struct {
	place
	subject  population.ID
	state    round.State
	day      population.Date
	sent     string // when ODK or Kobo received it, in ISO 8601
	values   []population.RoundValue
	asked    []string  // the questions that the table has columns for
	person   *person   // set until the row is matched, if it has no id
	name     string    // as written, if the row has no id
	fault    i18n.Text // why the row cannot be recorded
	presumed bool      // see rowmatch.Result.Presumed
	current  bool      // see isCurrent
	exported bool      // the row has an id, all questions and the state "answered", as in an export

	byNumber  bool // the row has a personal number alone, and name is the register's
	onlyDated bool // nothing but a day says that the person was examined
	doubtful  bool // the row is rejected because it does not show that the person came
	overtaken bool // see round.Answer.Overtaken
}

type place struct {
	sheet string
	line  int
}

// reject gives the row a fault, unless it has one.
func (r *row) reject(why i18n.Text) { r.fault = cmp.Or(r.fault, why) }

// value returns the row's answer to a question, or "".
func (r *row) value(question string) string {
	for _, x := range r.values {
		if x.Question == question {
			return x.Value
		}
	}
	return ""
}

// add gives the row a value for a question, unless it has one or value is "".
func (r *row) add(question, value string) {
	if value == "" || r.value(question) != "" {
		return
	}
	r.values = append(r.values, population.RoundValue{Question: question, Value: value})
	if !slices.Contains(r.asked, question) {
		r.asked = append(slices.Clip(r.asked), question)
	}
}

// A table reads the rows below one header.
type table struct {
	*Reading
	grid    *columnmap.AnswerGrid
	today   population.Date
	columns []columnmap.ColumnPlan
	parsers []parser         // by column; nil unless it has answers, states or days
	asked   []string         // the questions that have columns
	answers map[string][]int // the columns of each question
	days    []int            // the columns with the day of the visit, the best first
	unread  []int            // the filled columns that are neither read nor a person's details

	hasTicks     bool   // see ticksExamined
	hasStatuses  bool   // see marksExamined
	denyingTitle string // see listsUnexamined
	results      results
	sharedDays   map[int]sharedDay  // by line
	dayQuestion  columnmap.Question // about sharedDays
}

// maxCells bounds the memory for a file's cells to about 100 MB. It admits a roll of 200,000 persons with 20 columns.
const maxCells = 4_000_000

var errTooLarge = i18n.NewError("Bảng quá lớn: hơn 4 triệu ô. Hãy chia thành nhiều tệp.", "The table has more than 4 million cells. Split it into several files.")

func countCells(file *tablereader.Table) (n int) {
	for _, sheet := range file.Sheets {
		for r := range sheet.Rows() {
			n += len(r.Cells)
		}
	}
	return n
}

// readRows returns the rows of file that are not blank, and describes the rest in report.
func readRows(v *register.View, r *round.Round, file *tablereader.Table, o Options, today population.Date, report *Report) (rows []*row, rd *Reading, err error) {
	if countCells(file) > maxCells {
		return nil, nil, errTooLarge
	}
	o.Mapping, err = columnmap.Recall(file, o.Mapping, o.Saved)
	if err != nil {
		return nil, nil, err
	}
	hidden := cmp.Or(o.Mapping.Answers[columnmap.AskHidden], "skip")
	headings := &columnmap.Fields{Named: headingsOf(r.Form).of}
	if r.CheckYear != 0 {
		headings.Synonym, headings.IsUnrelated = clinicColumn, isOtherVisit
	}
	var grids []*columnmap.AnswerGrid
	grids, report.Table = columnmap.AnswerGrids(file, headings, o.Mapping, today)
	layout, shown := layoutOf(file, grids, o.Mapping)
	o.Mapping = o.Mapping.ByHeading(layout.Headings)
	if rd, err = newReading(r, grids, o); err != nil {
		return nil, nil, err
	}
	if err := rd.parseFills(today); err != nil {
		return nil, nil, err
	}
	rd.Layout = layout
	for _, g := range grids {
		t := newTable(rd, g, today)
		rows = append(rows, t.read(v, report)...)
		for i, c := range t.columns {
			if g == shown {
				rd.Layout.Means[i] = c.Means
			}
			if c.Filled == 0 {
				continue
			}
			rd.addColumn(c)
			if !c.Used() && t.hasAnswers() {
				report.Table.Unused = append(report.Table.Unused, tablereader.UnusedColumn{Sheet: g.Sheet, Column: tablereader.ColumnName(i), Heading: c.Header})
			}
		}
	}
	if len(rows) > 0 && !rd.identifies {
		report.Unidentified = sheetshape.Sketch(file.Sheets[layout.Sheet])
	}
	if hidden == "take" || slices.ContainsFunc(report.Table.Skipped, func(s tablereader.SkippedRows) bool { return s.Reason == tablereader.HiddenRow }) {
		rd.Defaults = append(rd.Defaults, columnmap.Question{ID: columnmap.AskHidden, Choices: []string{"skip", "take"}, Default: hidden})
	}
	return rows, rd, nil
}

// layoutOf returns the layout of the sheet to which m's column letters refer, and its first grid or nil.
func layoutOf(file *tablereader.Table, grids []*columnmap.AnswerGrid, m columnmap.Mapping) (columnmap.Layout, *columnmap.AnswerGrid) {
	sheet := m.Sheet(file)
	for _, g := range grids {
		if g.Extent.Sheet == sheet {
			return g.Layout(), g
		}
	}
	return columnmap.LayoutOf(file, m), nil
}

func newTable(rd *Reading, g *columnmap.AnswerGrid, today population.Date) *table {
	if year := uint16(rd.Round.CheckYear); year != 0 {
		g.From, g.To = population.Date{Year: year, Month: 1, Day: 1}, population.Date{Year: year, Month: 12, Day: 31}
		if today.Year <= year+1 { // in January, "5/1" may be of either year
			g.To = today
		}
	}
	t := &table{Reading: rd, grid: g, today: today, columns: g.IdentifyAnswers(rd.Mapping, rd.Round.Households), answers: make(map[string][]int)}
	for i, c := range t.columns {
		t.parsers = append(t.parsers, t.parserOf(i))
		if f := t.fields[c.Means]; f.Item != nil {
			t.answers[f.Name] = append(t.answers[f.Name], i)
		} else if c.Means == columnmap.ColVisitDay {
			t.days = append(t.days, i)
		} else if !c.Used() && c.Filled > 0 && !g.IsPersonal(i) {
			t.unread = append(t.unread, i)
		}
	}
	// ODK's "end" changes when a form is edited on a later day.
	rank := func(i int) int { return slices.Index([]string{"today", "end"}, t.columns[i].Header) }
	slices.SortStableFunc(t.days, func(a, b int) int { return rank(a) - rank(b) })
	if i := t.index(columnmap.ColSent); i >= 0 {
		t.days = append(t.days, i)
	}
	t.asked = []string{} // nil would mean all questions
	has := func(name string) bool {
		return t.answers[name] != nil || t.fills[columnmap.AnswerColumn(name)] != "" && t.namesSubjects()
	}
	for _, it := range rd.Round.Form.Questions() {
		if has(it.Name) || rd.Round.CheckYear != 0 && it.Name == round.Examined && has(round.ExaminedOn) {
			t.asked = append(t.asked, it.Name)
		}
	}
	if rd.Round.CheckYear != 0 {
		t.prepareChecks()
	}
	return t
}

// index returns the first column with meaning c, or -1.
func (t *table) index(c columnmap.Column) int {
	return slices.IndexFunc(t.columns, func(p columnmap.ColumnPlan) bool { return p.Means == c })
}

// namesSubjects reports whether a column says whom each row is about.
func (t *table) namesSubjects() bool {
	return t.index(columnmap.ColRollID) >= 0 || slices.ContainsFunc([]columnmap.Column{columnmap.ColName, columnmap.ColGiven, columnmap.ColID}, t.grid.Has)
}

func (t *table) hasAnswers() bool {
	return len(t.asked) > 0 || t.index(columnmap.ColVisitState) >= 0 || t.fills[columnmap.ColVisitState] != ""
}

// read returns the rows that are not blank, and counts the others in report. It empties the grid's rows.
func (t *table) read(v *register.View, report *Report) (rows []*row) {
	g := t.grid
	skip := func(rows []columnmap.GridRow, why tablereader.Reason) {
		report.Table.Records -= len(rows)
		report.Table.Skipped = append(report.Table.Skipped,
			tablereader.SkippedRows{Sheet: g.Sheet, First: rows[0].Line, Last: rows[len(rows)-1].Line, Rows: len(rows), Reason: why})
	}
	if !t.hasAnswers() {
		skip(g.Rows, tablereader.NoHeadings)
		return nil
	}
	var persons []*person
	if slices.ContainsFunc(g.Rows, func(r columnmap.GridRow) bool { return t.idIn(r) == 0 }) {
		persons = personsOf(g, t.today)
	}
	second := t.secondNames()
	for n, r := range g.Rows {
		t.identifies = t.identifies || t.idIn(r) != 0 || persons[n] != nil
		if second >= 0 && g.Cell(r, second) != "" {
			report.Rejected = append(report.Rejected, Rejection{g.Sheet, r.Line, strings.Clone(g.Cell(r, second)), secondPerson})
		}
		g.Rows[n].Cells = nil // a ward's cells and answers do not fit in memory together
		if t.isStruck(r) {
			skip(g.Rows[n:n+1], tablereader.StruckRow)
			continue
		}
		one := t.row(r)
		if one.state == round.Open {
			t.checkBlank(r, one)
		}
		if one.state == round.Open && one.fault.IsZero() {
			report.Blank++
			continue
		}
		switch {
		case one.subject != 0:
			t.checkName(v, r, one)
		case persons[n] != nil:
			one.person, one.name = persons[n], persons[n].Name
		default:
			one.fault = i18n.Text{Vi: "Dòng không có mã đúng, họ tên hay số định danh.", En: "The row has no valid id, name or personal number."}
		}
		t.checkExample(r, one)
		t.checkResults(r, one)
		if len(t.Samples) < maxSamples {
			t.Samples = append(t.Samples, t.sample(v, r, one))
		}
		rows = append(rows, one)
	}
	return rows
}

var secondPerson = i18n.Text{Vi: "Dòng có hai người. Hãy chuyển người bên phải xuống dòng riêng.",
	En: "The row has two persons. Move the one on the right to a separate row."}

// secondNames returns the column of names of a second table that is printed beside the first, or -1.
func (t *table) secondNames() int {
	repeatOf := func(i int) int { return slices.Index(t.grid.Headings, t.grid.Headings[i]+" (2)") }
	name := t.index(columnmap.ColName)
	answer := slices.IndexFunc(t.columns, func(c columnmap.ColumnPlan) bool { return c.Means.IsAnswer() })
	if name < 0 || answer < 0 {
		return -1
	}
	shift := repeatOf(name) - name
	if shift < 2 || repeatOf(answer)-answer != shift { // a merged heading repeats in the next column
		return -1
	}
	return name + shift
}

// isStruck reports whether a cell that is read is struck through.
func (t *table) isStruck(r columnmap.GridRow) bool {
	for i, c := range r.Cells {
		if c.Struck && !c.Merged && t.columns[i].Used() {
			return true
		}
	}
	return false
}

// idIn returns the first of our ids in a row, or 0. In ODK, it may be the answer to a question.
func (t *table) idIn(r columnmap.GridRow) population.ID {
	for i, c := range r.Cells {
		if id, err := population.ParseID(strings.TrimSpace(c.Text)); err == nil && t.columns[i].Means != columnmap.ColSkip {
			return id
		}
	}
	return 0
}

func (t *table) row(r columnmap.GridRow) *row {
	one := &row{place: place{t.grid.Sheet, r.Line}, subject: t.idIn(r), asked: t.asked}
	t.readAnswers(r, one)
	state := t.readState(r, one)
	if state == "" && len(one.values) == 0 {
		state = t.fills[columnmap.ColVisitState]
	}
	var ok bool
	if one.state, ok = ParseState(state); !ok {
		one.reject(i18n.Sprintf("Không hiểu trạng thái “%.40s”.", "The state “%.40s” is unknown.", state))
	}
	t.fill(one)
	one.exported = one.state == round.Answered && one.subject != 0 && len(t.asked) == len(t.Round.Form.Questions())
	// Whoever fills in an exported roll leaves the state of the last visit. In other tables, "absent" contradicts answers.
	if len(one.values) > 0 && (one.state == round.Open || one.state == round.Absent && one.subject != 0) {
		one.state = round.Answered
	}
	if day := t.fills[columnmap.ColVisitDay]; day != "" {
		one.day, _ = population.ParseDate(day) // parseFills has checked it
	}
	for _, i := range t.days {
		if text := t.parse(r, i, one); text != "" {
			var err error
			if one.day, err = population.ParseDate(text); err != nil {
				one.reject(i18n.Sprintf("Không hiểu ngày hỏi “%.40s”.", "The day “%.40s” is not a date.", text))
			}
			break
		}
	}
	if i := t.index(columnmap.ColSent); i >= 0 {
		if sent := t.grid.Answer(r, i).Text; len(sent) > 10 && sent[4] == '-' {
			one.sent = sent
		}
	}
	if one.state != round.Open {
		t.checkRemarks(r, one)
	}
	return one
}

// readState returns the state that a row's cells give, or "".
func (t *table) readState(r columnmap.GridRow, one *row) string {
	if state := t.readAbsence(r, one); state != round.Open {
		one.values = nil
		return round.StateNames[state]
	}
	isRead := t.Round.CheckYear != 0 && t.readCheck(r, one)
	if i := t.index(columnmap.ColVisitState); i >= 0 && !isRead {
		return t.parse(r, i, one)
	}
	return ""
}

// readAnswers sets the values of one.
func (t *table) readAnswers(r columnmap.GridRow, one *row) {
	var hasOthers, answered bool // about the columns that do not identify the person
	for _, name := range t.asked {
		columns := t.answers[name]
		value := t.answer(r, columns, one)
		if value != "" {
			one.values = append(one.values, population.RoundValue{Question: name, Value: value})
		}
		if len(columns) > 0 && (!slices.Contains(t.columns[columns[0]].Reading, columnmap.Identifies) || one.subject != 0 && t.isNamed(columns[0])) {
			hasOthers, answered = true, answered || value != ""
		}
	}
	if hasOthers && !answered { // a list has the names of those who were not asked, too
		one.values = nil
	}
}

// isNamed reports whether column i is headed by its question's name, as programs do, rather than by its text.
func (t *table) isNamed(i int) bool {
	heading, f := t.columns[i].Header, t.fields[t.columns[i].Means]
	heading, _, _ = strings.Cut(heading, " (") // a repeated heading has a suffix
	return heading == f.Name || strings.HasSuffix(heading, "/"+f.Name) || strings.HasSuffix(heading, "-"+f.Name)
}

// answer returns the value in the columns of one question. Ticks take precedence over a combined column, in which
// Kobo separates labels only by spaces.
func (t *table) answer(r columnmap.GridRow, columns []int, one *row) string {
	var ticks []string
	combined := -1
	for _, i := range columns {
		if t.fields[t.columns[i].Means].tick.Name == "" {
			combined = i
		} else if t.grid.Answer(r, i).Text != "" {
			ticks = append(ticks, t.parse(r, i, one))
		}
	}
	if ticks == nil && combined >= 0 {
		return t.parse(r, combined, one)
	}
	return strings.Join(slices.DeleteFunc(ticks, func(s string) bool { return s == "" }), " ")
}

// parse returns the value in column i, and notes what was not understood.
func (t *table) parse(r columnmap.GridRow, i int, one *row) string {
	c, cell := &t.columns[i], t.grid.Answer(r, i)
	cell.Text = tablewriter.UnescapeFormula(cell.Text)
	if cell.Text == "" || t.explained(c.Means, cell.Text) == leaveBlank {
		return ""
	}
	p := t.parsers[i](cell)
	switch {
	case p.ambiguous:
		one.reject(i18n.Sprintf("Ô “%.40s” ở cột “%.60s” có hai cách hiểu.", "“%.40s” under “%.60s” can be read in two ways.", cell.Text, c.Header))
	case p.unknown == nil:
		return p.value
	case strings.Trim(cell.Text, "-–— ") == "":
		return ""
	}
	c.Unread++
	for _, word := range p.unknown {
		t.addWord(c.Means, word)
	}
	if t.isFacility(c.Means, cell.Text) {
		return ""
	}
	if c.Means.IsAnswer() {
		return unreadMark + cell.Text
	}
	return cell.Text
}

// unreadMark begins an answer that was not understood. It makes the value invalid, so that the questionnaire
// rejects the row and says what it expects.
const unreadMark = "?"

func (t *table) sample(v *register.View, r columnmap.GridRow, one *row) Sample {
	s := Sample{Name: one.name, Fault: one.fault, Cells: make(map[string]string)}
	if one.subject != 0 {
		s.Name, _ = Describe(v, round.Locate(v, one.subject))
	}
	var answers []string
	for _, x := range one.values {
		text := unreadMark
		if !strings.HasPrefix(x.Value, unreadMark) {
			text = t.Round.Form.Format(t.Round.Form.Item(x.Question), x.Value)
		}
		if columns := t.answers[x.Question]; columns == nil || !slices.Contains(t.columns[columns[0]].Reading, columnmap.Identifies) {
			answers = append(answers, text)
		}
	}
	s.Answers = fmt.Sprintf("%.200s", cmp.Or(strings.Join(answers, " · "), stateWords[one.state]))
	for i, c := range t.columns {
		text := strings.Clone(t.grid.Cell(r, i))
		if text != "" && !c.Used() && (columnmap.SampleCell{Header: c.Header}).IsHealth() {
			text = "•••" // a clinic's diagnosis is not shown beside a name
		}
		s.Cells[c.Header] = text
	}
	return s
}
