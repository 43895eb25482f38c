package columnmap

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"iter"
	"slices"

	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

// lineBits is the number of low bits of Person.At that hold the row number. The rest is the sheet index.
const lineBits = 21

// Options configures Analyze.
type Options struct {
	Today population.Date // later birth dates are dropped; zero disables the check
	Date  population.Date // the date that the file describes; zero if unknown
	House bool            // read households: their numbers, heads and hamlets
	Book  bool            // the register has persons to whom a health list can refer

	// Events locates the tables that list events. They are not read, except as health lists or if the
	// answer to AskEvents is "take".
	Events []Extent

	// Unattended answers the questions that have a safe default and lists them in Plan.Defaults.
	Unattended bool
}

// Plan is the result of Analyze. It describes how each column and row of a file is read, and
// lists the open questions.
type Plan struct {
	Columns   []ColumnPlan          // of all sheets, in file order
	Questions []Question            // ambiguities that the user must resolve
	Defaults  []Question            // ambiguities that have a default answer
	Blocks    []Block               // the parts of the file that columns do not place, in file order
	Losses    []Loss                // largest first
	Samples   []Sample              // the first persons
	Skipped   []string              // names of the sheets that are not read
	Aside     []SkippedRow          // the non-empty rows not counted in Lines
	Warnings  []tablereader.Warning // problems in decoding the file
	LastBorn  population.Date       // the latest birth among the households
	TitleDate population.Date       // the date that a title says the file describes; zero if none does
	Lines     int                   // number of person rows
	Shape     string                // hash of the header; the key under which a mapping is saved
	Layout    Layout

	table      *tablereader.Table
	options    Options
	mapping    Mapping
	values     map[string]string // of the mapping, by Key1
	sheets     []*sheet
	words      map[Column]*values
	codes      codeVotes
	hidden     bool            // a hidden sheet has a list
	unplaced   bool            // a sheet lacks a hamlet, so the answer to "hamlet" is not about the others
	events     bool            // a table of events would be read as residents
	couples    bool            // AskMarried applies
	unnumbered bool            // a person has no household number
	fewNumbers bool            // most heads have a blank household number; see numberCounts.areFew
	bare       map[Column]bool // screenings that do not name their diseases
	marked     map[Reason]*Question

	oneWordNames int // persons whose name has one word
}

// ErrNoList is returned for a table that contains no list of persons.
var ErrNoList error = noList{}

type noList struct{}

func (e noList) Error() string { return e.Text("en") }

func (noList) Text(lang string) string {
	text, _ := translate("no_list", lang)
	return text
}

// Analyze detects the header, columns and value formats of a table and returns the plan for
// reading it. The mapping may be empty.
func Analyze(t *tablereader.Table, m Mapping, o Options) (*Plan, error) {
	if err := m.checkAnswers(); err != nil {
		return nil, err
	}
	m, err := Recall(t, m, nil)
	if err != nil {
		return nil, err
	}
	if len(m.Columns) > 0 {
		m = m.ByHeading(LayoutOf(t, m).Headings)
	}
	p := &Plan{Warnings: t.Warnings, table: t, options: o, mapping: m, values: m.valuesByKey(), words: make(map[Column]*values),
		bare: make(map[Column]bool), marked: make(map[Reason]*Question)}
	p.findSheets()
	if len(p.sheets) == 0 {
		return nil, ErrNoList
	}
	// A sheet that the user pointed at may be read only with the mapping that Shape finds.
	pointed, _ := pointedTable(t.Sheets[m.Sheet(t)], m, nil)
	shape := sha256.Sum256([]byte(cmp.Or(pointed, p.sheets[0]).shape))
	p.Shape = hex.EncodeToString(shape[:16])
	p.Layout = p.layout()
	p.applyFills()
	if err := p.skipEvents(func(s *sheet) bool { return s.hasHealth || s.topic != "" }); err != nil {
		return nil, err
	}
	for _, s := range p.sheets {
		s.detectFormats(m.Answers, &p.codes)
	}
	p.findLists()
	if err := p.skipEvents(func(s *sheet) bool { return s.list && !s.roster }); err != nil {
		return nil, err
	}
	for c, list := range coded {
		p.words[c] = &values{list: list, seen: make(map[string]*CodedValue), said: func(w string) (string, bool) { return p.said(c, w) }}
	}
	p.unplaced = !o.Unattended && p.hasUnplacedSheet() // scripts rely on --hamlet for all sheets
	p.describe()
	p.ask()
	return p, nil
}

// findSheets finds the sheets that list persons. If no sheet has a name column, it selects the
// main sheet so that the user can map its columns.
func (p *Plan) findSheets() {
	var fallback *sheet
	main := p.mapping.Sheet(p.table)
	for i, s := range p.table.Sheets {
		why := NoListHere
		if found := firstTable(s, p.mapping); found != nil {
			found.index = i
			parts := found.split()
			for _, part := range parts {
				part.identify(p.options)
			}
			named := slices.ContainsFunc(parts, (*sheet).hasName)
			p.hidden = p.hidden || named && s.Hidden
			if named && (!s.Hidden || p.mapping.Answers[AskHiddenSheets] == "take") {
				p.sheets = append(p.sheets, parts...)
				continue
			}
			if named {
				why = HiddenSheet
			}
			found.until = 0
			if fallback == nil || i == main {
				fallback = found
			}
		}
		if s.Len() > 0 {
			p.Aside = append(p.Aside, SkippedRow{At: i << lineBits, Rows: s.Len(), Reason: why})
		}
	}
	if len(p.sheets) == 0 && fallback != nil {
		p.sheets = append(p.sheets, fallback)
		p.Aside = slices.DeleteFunc(p.Aside, func(a SkippedRow) bool { return a.At == fallback.index<<lineBits })
	}
	for _, a := range p.Aside {
		p.Skipped = append(p.Skipped, p.table.Sheets[a.At>>lineBits].Name)
	}
}

// findLists marks the sheets that are health lists: they have health data but no households, and refer
// to persons who are listed elsewhere in the file or in the register.
func (p *Plan) findLists() {
	if !p.options.House {
		return
	}
	book, answer := p.options.Book, p.mapping.Answers[AskKind]
	for _, s := range p.sheets {
		s.list = (s.hasHealth || s.topic != "") && !s.hasHouseholds()
		book = book || !s.list
	}
	if !slices.ContainsFunc(p.sheets, func(s *sheet) bool { return s.hasHealth || s.list }) {
		households := !p.options.Book || p.HasColumn(ColRelation) || p.HasColumn(ColHead)
		if households && answer != "list" {
			return
		}
		// A list of the elderly has no households, and an insurer's has its own.
		loose := !households && (!p.HasColumn(ColNumber) || p.HasColumn(ColInsurance) && p.sheets[0].ordinals) && p.mapping.Answers["first-head"] == ""
		for _, s := range p.sheets {
			s.list, s.roster = loose, true
		}
	}
	q := Question{ID: AskKind, Choices: []string{"book", "list"}, Default: "book"}
	if book && !slices.ContainsFunc(p.sheets, func(s *sheet) bool { return !s.list }) {
		q.Default = "list"
	}
	for _, s := range p.sheets {
		s.list = s.list && book
		if answer != "" && answer != q.Default {
			s.list = answer == "list"
		}
		s.hasHealth = s.hasHealth || s.list
		for _, c := range []Column{ColType, ColEthnicity, ColEducation, ColMarital, ColResidence} {
			if i, ok := s.of[c]; ok && s.list {
				s.cols[i].means = ""
				delete(s.of, c)
			}
		}
	}
	if p.options.Book {
		p.Defaults = append(p.Defaults, q)
	}
}

// hasHouseholds reports whether the sheet has a relation column and most of its households have a head.
func (s *sheet) hasHouseholds() bool {
	if !s.has(ColRelation) {
		return false
	}
	heads, houses := 0, make(map[[3]string]bool)
	for r := range s.rows() {
		if len(houses) > sampleSize {
			break
		}
		if s.classify(r) != "" {
			continue
		}
		if relationOf(s.cell(r, ColRelation).Text) == population.RelHead {
			heads++
		}
		if n := s.cell(r, ColNumber).Text; n != "" {
			houses[[3]string{s.cell(r, ColArea).Text, s.cell(r, ColHamlet).Text, n}] = true
		}
	}
	return heads > 0 && heads*4 >= len(houses)*3
}

func (s *sheet) hasName() bool {
	_, name := s.of[ColName]
	_, given := s.of[ColGiven]
	return name || given
}

// said returns the text that the user's Mapping substitutes for a cell value of column c.
func (p *Plan) said(c Column, written string) (meant string, ok bool) {
	if len(p.values) == 0 {
		return "", false
	}
	k := population.StrictNameKey(written)
	if meant, ok = p.values[string(c)+":"+k]; !ok {
		meant, ok = p.values[k]
	}
	return meant, ok
}

// HasColumn reports whether any sheet that lists households has column c.
func (p *Plan) HasColumn(c Column) bool {
	return slices.ContainsFunc(p.sheets, func(s *sheet) bool { return s.has(c) && !s.list })
}

// OnlyHealthLists reports whether all sheets hold health data for existing persons, and no households.
func (p *Plan) OnlyHealthLists() bool {
	return !slices.ContainsFunc(p.sheets, func(s *sheet) bool { return !s.list })
}

// UnusedColumns returns the columns that have values and are not read.
func (p *Plan) UnusedColumns() []ColumnPlan {
	return slices.DeleteFunc(slices.Clone(p.Columns), func(c ColumnPlan) bool { return c.Used() || c.Filled == 0 })
}

// Complete reports whether the whole file was read, with no open questions, warnings or doubtful rows.
func (p *Plan) Complete() bool {
	if p.hasOneWordNames() {
		return false
	}
	return len(p.Questions)+len(p.Warnings)+len(p.UnusedColumns()) == 0 && !slices.ContainsFunc(p.Aside, SkippedRow.Doubtful) &&
		!slices.ContainsFunc(p.Columns, func(c ColumnPlan) bool { return c.Unread > 0 })
}

// Mapping returns the mapping that was passed to Analyze.
func (p *Plan) Mapping() Mapping { return p.mapping }

// Digest returns the SHA-256 hash of the file.
func (p *Plan) Digest() [sha256.Size]byte { return p.table.Digest }

// Lines maps a row position (Person.At) to a sheet name and row number. It does not retain the file.
type Lines struct {
	sheets []string // sheet names; nil if the file has one sheet
}

// Locate returns the sheet name and line number for a Person.At value. The name is "" if the
// file has only one sheet.
func (l Lines) Locate(at int) (sheet string, line int) {
	if i := at >> lineBits; i < len(l.sheets) {
		sheet = l.sheets[i]
	}
	return sheet, at & (1<<lineBits - 1)
}

// Locate returns the sheet name and line number for a Person.At value.
func (p *Plan) Locate(at int) (sheet string, line int) { return p.Locator().Locate(at) }

// Locator returns a value that maps row positions to sheet names and row numbers without retaining p.
func (p *Plan) Locator() Lines {
	var l Lines
	if len(p.table.Sheets) > 1 {
		for _, s := range p.table.Sheets {
			l.sheets = append(l.sheets, s.Name)
		}
	}
	return l
}

// People returns an iterator over the persons in file order. Each Person is valid only until
// the next iteration, but its strings may be retained.
func (p *Plan) People() iter.Seq[*Person] {
	return func(yield func(*Person) bool) {
		p.read(func(x *Person, _ *sheet, _ tablereader.Row, _ Reason) bool { return x == nil || yield(x) })
	}
}

// read calls yield for every row, with a person or with nil and the reason why the row has none. It returns
// the file's blocks.
func (p *Plan) read(yield func(*Person, *sheet, tablereader.Row, Reason) bool) []*Block {
	blocks := p.newBlockReader(p.sheets[0], nil)
	for _, s := range p.sheets {
		if s.index != blocks.sheet.index {
			blocks = p.newBlockReader(s, blocks)
		}
		blocks.hasHamlet, blocks.hasArea = false, false
		r := reader{plan: p, sheet: s, words: p.words}
		for row := range s.rows() {
			var x *Person
			why := s.classify(row)
			if why == "" {
				x = r.read(row)
				blocks.place(x, s, row)
			} else {
				blocks.skip(row, why)
				r.readBanner(row, why)
			}
			if !yield(x, s, row, why) {
				return nil
			}
		}
	}
	return blocks.blocks
}
