package importpages

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/eventlist"
	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/sheetgrid"
)

// readingView is the form in which the user checks and corrects a reading.
type readingView struct {
	Summary  string
	Folded   bool // the user has gone on to the rows
	Kinds    []localui.OptionView
	AskKind  bool
	Mixed    bool // the list has several kinds of events
	Columns  []columnView
	Samples  []sampleView
	HasNotes bool // some of the Columns have a note or examples

	Grid    *sheetgrid.View // if set, it replaces the samples and the questions
	Problem string          // why the Grid is shown
	AskDay  string          // the meaning of the only value that is missing; the Grid is then folded
	Fills   []string

	Asks      bool     // the user has something to answer or confirm
	Left      []string // what is still open after the user has tried to continue
	Questions []questionView
	Former    *formerView // asked with the Questions; may be nil
	Defaults  []questionView
	Losses    []string
	Check     []columnView // the unread and guessed columns that wait for confirmation
	Words     []wordView   // unknown, largest first
	AskWords  bool
	Known     []wordView // explained earlier
	Blocks    []columnmap.Block
	AskBlocks bool

	Warnings         []string
	Aside            issueList
	Doubtful, Unused int // columns with unrecognized values, and filled ones that are not read
	Suspect          int // rows and sheets among Aside that may hold persons
	Complete         bool

	health bool // the page may disclose health data

	OnlyRemarks bool // Words are remarks that contradict their rows, rather than unknown words
}

type columnView struct {
	No              int
	Header, Label   string
	Means, Subjects []localui.OptionView
	Read, Guessed   bool
	Sampled         bool // a sample has a value in the column
	Examples        string
	Notes           []string
	Unread          int
}

// sampleView is a row as a sentence, with a cell for each of the columns.
type sampleView struct {
	Sentence string
	Cells    []string
}

type questionView struct {
	ID, Text string
	Answer   string               // in force
	Choices  []localui.OptionView // a single choice needs only the confirmation
	Examples string
	Rows     int
	Persons  []compareRow // whom the answer confirms
}

// wordView is a value from the file and its possible meanings.
type wordView struct {
	Name, Column, Written string
	Count                 int
	Options               []localui.OptionView
}

// maxWords bounds the unknown words of the form. Answers reveal the next ones.
const maxWords = 20

// view returns the form in which the user checks r. said holds the user's corrections so far.
func (r *reading) view(w localui.Localizer, said columnmap.Mapping) *readingView {
	if r.sheet != nil {
		return r.gridView(w, said)
	}
	b := &readingView{Kinds: kindOptions(w, r.kind), AskKind: r.askKind, Mixed: r.kind == "", Blocks: r.blocks, Fills: r.fillTexts(w, said)}
	r.addColumns(w, b)
	switch {
	case r.list != nil:
		r.addEvents(w, b)
	case r.answers != nil:
		r.addAnswers(w, b)
	default:
		r.addPersons(w, b)
	}
	r.addWords(w, b)
	for _, q := range r.questions {
		b.Questions = append(b.Questions, r.viewOfQuestion(w, q))
		b.AskWords = b.AskWords || len(q.Values) > 0
		if q.ID == "hamlet" && len(b.Blocks) == 1 {
			b.Blocks = nil // the question asks the same
		}
	}
	for _, q := range r.defaults {
		if r.list != nil { // a preselected answer would make rows clear on a guess
			q.Default = r.mapping.Answers[q.ID]
		}
		b.Defaults = append(b.Defaults, r.viewOfQuestion(w, q))
	}
	for _, l := range r.losses {
		if l.Kind == columnmap.UnreadColumn {
			b.check(l.Header)
		} else {
			b.Losses = append(b.Losses, sheetgrid.MaskNumbers(l.Text(w.Lang)))
			b.AskWords = b.AskWords || len(l.Values) > 0
		}
	}
	b.HasNotes = slices.ContainsFunc(b.Columns, func(c columnView) bool { return len(c.Notes)+c.Unread > 0 || !c.Sampled && c.Examples != "" })
	b.AskBlocks = slices.ContainsFunc(b.Blocks, func(k columnmap.Block) bool { return k.Open })
	b.Asks = r.askKind || len(r.questions)+len(r.losses) > 0 || b.AskBlocks
	b.Complete = b.Complete && !b.Asks
	return b
}

// Settled reports whether a button that writes may have the focus.
func (b *readingView) Settled() bool { return !b.Asks && len(b.Warnings) == 0 }

// unanswered names the open questions, in the order of the form.
func (b *readingView) unanswered(w localui.Localizer) (list []string) {
	if b.AskKind {
		list = append(list, w.Text("compare.which_kind"))
	}
	for _, q := range b.Questions {
		list = append(list, q.Text)
	}
	if b.AskBlocks {
		list = append(list, w.Text("intake.blocks"))
	}
	if b.Asks && list == nil {
		list = append(list, w.Text("intake.ask"))
	}
	return list
}

func (b *readingView) column(header string) int {
	return slices.IndexFunc(b.Columns, func(c columnView) bool { return c.Header == header })
}

func (b *readingView) check(header string) {
	if i := b.column(header); i >= 0 {
		b.Check = append(b.Check, b.Columns[i])
	}
}

// label returns the display name of column c.
func (r *reading) label(w localui.Localizer, c columnmap.Column) string {
	if r.answers != nil {
		return r.answers.Label(c, w.Lang)
	}
	return c.Label(w.Lang)
}

// offered returns the meanings that the list's columns may have.
func (r *reading) offered() []columnmap.Column {
	switch {
	case r.answers != nil:
		return r.answers.Offered()
	case r.events:
		return columnmap.EventColumns()
	}
	return columnmap.Columns()
}

func subjectOptions(w localui.Localizer, selected columnmap.Subject) (options []localui.OptionView) {
	for _, s := range columnmap.Subjects() {
		options = append(options, localui.OptionView{Value: string(s), Label: s.Label(w.Lang), On: s == selected})
	}
	return options
}

// addColumns adds the file's columns to b, each with its meaning, the other meanings to choose from, and examples.
func (r *reading) addColumns(w localui.Localizer, b *readingView) {
	meanings := r.offered()
	for i, c := range r.columns {
		means, offered := cmp.Or(c.Means, columnmap.ColSkip), meanings
		v := columnView{No: i, Header: c.Header, Label: r.label(w, means), Read: c.Used(), Unread: c.Unread}
		if r.list != nil {
			var subject columnmap.Subject
			means, subject = means.Split()
			v.Read = v.Read && subject != columnmap.Other
			v.Guessed = slices.Contains(r.list.Guessed, c.Header)
			v.Subjects = subjectOptions(w, subject)
		}
		if offered = slices.Concat([]columnmap.Column{columnmap.ColSkip}, offered); !slices.Contains(offered, means) {
			offered = append(offered, means)
		}
		if readsRemarks(c) { // an option of its own, so that the user can choose not to read them
			means, v.Read, v.Label = "", true, columnmap.ColRemark.Label(w.Lang)
			v.Means = []localui.OptionView{{Label: v.Label, On: true}}
		}
		for _, o := range offered {
			v.Means = append(v.Means, localui.OptionView{Value: string(o), Label: r.label(w, o), On: o == means})
		}
		for _, e := range c.Examples {
			v.Examples = joinFilled(v.Examples, cellText(e.Written))
		}
		for _, n := range c.Reading {
			if n != columnmap.Unsure && n != "day-first" { // Guessed and the sentences show these
				v.Notes = append(v.Notes, n.Text(w.Lang))
			}
		}
		if c.Unread > 0 {
			b.Doubtful++
		}
		if !v.Read && c.Filled > 0 {
			b.Unused++
		}
		b.Columns = append(b.Columns, v)
	}
}

// addPersons adds the summary, the warnings and the sample rows of a list of persons to b.
func (r *reading) addPersons(w localui.Localizer, b *readingView) {
	p := r.plan
	b.Summary = w.Text("intake.lines", "n", w.Num(p.Lines))
	b.Aside = skippedRows(p)
	b.Complete = p.Complete()
	for _, x := range p.Warnings {
		b.Warnings = append(b.Warnings, x.Text(w.Lang))
	}
	if text := p.NameWarning(w.Lang); text != "" {
		b.Warnings = append(b.Warnings, text)
	}
	for _, a := range p.Aside {
		if a.Doubtful() {
			b.Suspect++
		}
	}
	for _, s := range p.Samples {
		// As in every list, health data is not shown beside a full name.
		health := s.Person.Health != nil || slices.ContainsFunc(s.Cells, columnmap.SampleCell.IsHealth)
		if health {
			if i := slices.IndexFunc(b.Blocks, func(k columnmap.Block) bool { return k.First == s.Person.Member.Name }); i >= 0 {
				b.Blocks[i].First = localui.MaskName(b.Blocks[i].First)
			}
			s.Person.Member.Name = localui.MaskName(s.Person.Member.Name)
			b.health = true
		}
		cells := make(map[string]string)
		for _, c := range s.Cells {
			if means, _ := c.Means.Split(); health && (isName(means) || means == columnmap.ColHead) {
				c.Text = localui.MaskName(c.Text)
			}
			cells[c.Header] = c.Text
		}
		b.addSample(s.Text(w.Lang), cells)
	}
}

func (r *reading) addEvents(w localui.Localizer, b *readingView) {
	l := r.list
	b.Summary = w.Text("intake.rows", "n", w.Num(len(l.Rows)))
	for _, a := range l.Aside {
		b.Aside.add(issueLine{Sheet: a.Sheet, Line: a.Line, Why: storedText{Vi: a.Reason.Text("vi"), En: a.Reason.Text("en")}})
	}
	for _, row := range l.Samples() {
		cells := make(map[string]string)
		for _, c := range row.Cells {
			// The rows below have full names, so health data is hidden instead of the name.
			if i := b.column(c.Header); i >= 0 && !b.Columns[i].Read && (columnmap.SampleCell{Header: c.Header}).IsHealth() {
				c.Text, b.health = "•••", true // the column's examples remain
			}
			cells[c.Header] = c.Text
		}
		if r.askKind && l.Content != eventlist.Events { // the kind is only that of the last file
			row.Kind = ""
		}
		b.addSample(row.Sentence().In(w.Lang), cells)
	}
	if r.askKind {
		return // the rest depends on the answer
	}
	for _, text := range slices.Concat(l.Warnings, l.Losses) {
		b.Warnings = append(b.Warnings, sheetgrid.MaskNumbers(text.In(w.Lang)))
	}
	if !slices.ContainsFunc(l.Rows, func(row eventlist.Row) bool { return !row.Date.IsZero() }) {
		b.Warnings = append(b.Warnings, w.Text("intake.undated", "button", w.Text("intake.point")))
	}
	for _, header := range slices.Concat(l.Guessed, l.Unread) {
		b.check(header)
	}
	b.AskWords = true // an unknown word keeps its row from being clear
}

// addSample adds a row whose cells are given by heading.
func (b *readingView) addSample(sentence string, cells map[string]string) {
	s := sampleView{Sentence: sheetgrid.MaskNumbers(sentence)}
	for i, c := range b.Columns {
		s.Cells, b.Columns[i].Sampled = append(s.Cells, cellText(cells[c.Header])), c.Sampled || cells[c.Header] != ""
	}
	b.Samples = append(b.Samples, s)
}

// cellText returns the masked start of a cell's text.
func cellText(text string) string {
	const most = 30
	letters := []rune(sheetgrid.MaskNumbers(text))
	if len(letters) > most {
		letters = append(letters[:most], '…')
	}
	return string(letters)
}

func (r *reading) viewOfQuestion(w localui.Localizer, q columnmap.Question) questionView {
	v := questionView{ID: q.ID, Answer: q.Default, Rows: q.Rows, Text: q.Text(w.Lang), Examples: strings.Join(q.Examples, " · ")}
	for _, c := range q.Choices {
		v.Choices = append(v.Choices, localui.OptionView{Value: c, Label: q.Choice(c, w.Lang), On: c == q.Default})
	}
	return v
}

// addWords adds the unknown words, and the explained ones so that a wrong answer can be corrected.
func (r *reading) addWords(w localui.Localizer, b *readingView) {
	add := func(to *[]wordView, c columnmap.Column, written, meant string, count int) {
		name := "tu." + string(c) + "." + written
		options := wordOptions(w, c, meant)
		if r.answers != nil {
			options = r.answers.wordOptions(w, c, meant)
		}
		if options != nil && !slices.ContainsFunc(b.Words, func(v wordView) bool { return v.Name == name }) {
			*to = append(*to, wordView{Name: name, Column: r.label(w, c), Written: sheetgrid.MaskNumbers(written), Count: count, Options: options})
		}
	}
	unknown := func(c columnmap.Column, values []columnmap.CodedValue) {
		c, _ = c.Split()
		for _, v := range values[:min(len(values), maxWords)] {
			add(&b.Words, c, v.Written, "", v.Count)
		}
	}
	for _, c := range r.columns {
		if r.list != nil && eventlist.IsUnread(c.Means) {
			c.Means = columnmap.ColRemark
		}
		unknown(c.Means, c.Values)
	}
	for _, l := range r.losses {
		unknown(l.Column, l.Values)
	}
	if r.answers != nil {
		for _, word := range r.answers.Words {
			add(&b.Words, word.Column, word.Written, "", word.Count)
		}
	}
	slices.SortStableFunc(b.Words, func(x, y wordView) int { return y.Count - x.Count })
	b.Words = b.Words[:min(len(b.Words), maxWords)]
	for _, key := range slices.Sorted(maps.Keys(r.mapping.Values)) {
		if c, written, ok := strings.Cut(key, ":"); ok {
			add(&b.Known, columnmap.Column(c), written, r.mapping.Values[key], 0)
		}
	}
}

// wordOptions returns what a word of column c may mean, or nil if the column has no codes.
func wordOptions(w localui.Localizer, c columnmap.Column, meant string) (options []localui.OptionView) {
	add := func(value, label string) {
		options = append(options, localui.OptionView{Value: value, Label: label, On: value == meant})
	}
	switch c {
	case columnmap.ColRemark:
		add(columnmap.RemarkOK, w.Text("intake.remark_ok"))
		add("check", w.Text("intake.remark_check"))
		return options
	case columnmap.ColEventKind:
		for _, k := range eventlist.Kinds {
			add(string(k), k.Label().In(w.Lang))
		}
		return options
	case columnmap.ColSex:
		add("Nam", w.Text("sex.male"))
		add("Nữ", w.Text("sex.female"))
	}
	for _, it := range codelist.Items(c.List(), population.Date{}) {
		add(it.Vi, codelist.Label(c.List(), it.Code, w.Lang))
	}
	if options != nil {
		add("-", w.Text("intake.leave"))
	}
	return options
}
