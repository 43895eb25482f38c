package columnmap

import (
	"crypto/sha256"
	"encoding/hex"
	"iter"
	"slices"
	"strings"

	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

// lineBits are the bits of Person.At that hold the line; the sheet stands above.
const lineBits = 21

// Options say what is known beside the file.
type Options struct {
	Today population.Date // nobody is born after it; zero: not checked
	Date  population.Date // the day the list states; zero: not stated
	House bool            // households are wanted: their numbers, heads and hamlets
	Book  bool            // there is a book already, whose persons a list of mục II may be about

	// Unattended answers the questions that have a safe default and lists them in Plan.Defaults.
	Unattended bool
}

// Plan is how a list is read.
type Plan struct {
	Columns   []ColumnPlan          // of all sheets, as they stand
	Questions []Question            // what the list does not tell
	Defaults  []Question            // what it does not tell either, but can be read without
	Skipped   []string              // sheets without a list
	Aside     []Aside               // with Lines, every row of the file that is not empty
	Warnings  []tablereader.Warning // what was lost in reading the file
	LastBorn  population.Date       // the latest birth among the households
	TitleDate population.Date       // the date that a title says the file describes; zero if none does
	Lines     int                   // lines of persons
	Shape     string                // the same for files with the same header: what a mapping is remembered by

	table   *tablereader.Table
	options Options
	mapping Mapping
	values  map[string]string // of the mapping, by Key1
	sheets  []*sheet
	words   map[Column]*values
	codes   codeVotes
	hidden  bool            // a hidden sheet has a list
	bare    map[Column]bool // screenings that do not name their diseases
	marked  map[Reason]*Question
}

// ErrNoList is returned for a table in which no header of a list of persons is
// found.
var ErrNoList error = noList{}

type noList struct{}

func (e noList) Error() string { return e.Text("en") }

// Text words the error in a language ("en", otherwise Vietnamese).
func (noList) Text(lang string) string {
	text, _ := say("no_list", lang)
	return text
}

// Understand looks at a table and decides how it is read. The mapping may be
// empty.
func Understand(t *tablereader.Table, m Mapping, o Options) (*Plan, error) {
	if err := m.checkAnswers(); err != nil {
		return nil, err
	}
	p := &Plan{Warnings: t.Warnings, table: t, options: o, mapping: m, values: make(map[string]string), words: make(map[Column]*values),
		bare: make(map[Column]bool), marked: make(map[Reason]*Question)}
	for written, meant := range m.Values {
		c, text, ok := strings.Cut(written, ":")
		if ok && slices.Contains(Columns(), Column(c)) {
			p.values[c+":"+population.Key1(text)] = meant
			continue
		}
		p.values[population.Key1(written)] = meant
	}
	if p.findSheets(); len(p.sheets) == 0 {
		return nil, ErrNoList
	}
	shape := sha256.Sum256([]byte(p.sheets[0].shape))
	p.Shape = hex.EncodeToString(shape[:16])
	for _, s := range p.sheets {
		s.judge(m.Answers, &p.codes)
	}
	p.findLists()
	for c, list := range coded {
		p.words[c] = &values{list: list, seen: make(map[string]*Value), said: func(w string) (string, bool) { return p.said(c, w) }}
	}
	p.describe()
	p.ask()
	return p, nil
}

// findSheets finds the sheets with persons. Where no header tells the column of
// the names, the longest sheet is taken, for a person to say what it holds.
func (p *Plan) findSheets() {
	var longest *sheet
	for i, s := range p.table.Sheets {
		why := NoListHere
		if found := findHeader(s, p.mapping); found != nil {
			found.index = i
			parts := found.split()
			for _, part := range parts {
				part.identify(p.options)
			}
			named := slices.ContainsFunc(parts, (*sheet).hasName)
			if p.hidden = p.hidden || named && s.Hidden; named && (!s.Hidden || p.mapping.Answers[AskHiddenSheets] == "take") {
				p.sheets = append(p.sheets, parts...)
				continue
			}
			if named {
				why = HiddenSheet
			}
			if found.until = 0; longest == nil || s.Len() > longest.Len() {
				longest = found
			}
		}
		if s.Len() > 0 {
			p.Aside = append(p.Aside, Aside{At: i << lineBits, Rows: s.Len(), Reason: why})
		}
	}
	if len(p.sheets) == 0 && longest != nil {
		p.sheets = append(p.sheets, longest)
		p.Aside = slices.DeleteFunc(p.Aside, func(a Aside) bool { return a.At == longest.index<<lineBits })
	}
	for _, a := range p.Aside {
		p.Skipped = append(p.Skipped, p.table.Sheets[a.At>>lineBits].Name)
	}
}

// findLists tells the lists of mục II from the sheets that hold households. A list has no
// households with heads, and there is a book, here or in the station, for it to be about.
func (p *Plan) findLists() {
	if !p.options.House {
		return
	}
	book := p.options.Book
	for _, s := range p.sheets {
		s.list = (s.hasHealth || s.topic != "") && !s.hasHouseholds()
		book = book || !s.list
	}
	if !slices.ContainsFunc(p.sheets, func(s *sheet) bool { return s.hasHealth || s.list }) {
		return
	}
	q := Question{ID: AskKind, Choices: []string{"book", "list"}, Default: "book"}
	if book && !slices.ContainsFunc(p.sheets, func(s *sheet) bool { return !s.list }) {
		q.Default = "list"
	}
	answer := p.mapping.Answers[AskKind]
	for _, s := range p.sheets {
		if s.list = s.list && book; answer != "" && answer != q.Default {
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

// hasHouseholds reports whether the sheet has the relation to the head, and a head for most
// of its household numbers.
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

// said is what the mapping says of a value.
func (p *Plan) said(c Column, written string) (meant string, ok bool) {
	if len(p.values) == 0 {
		return "", false
	}
	k := population.Key1(written)
	if meant, ok = p.values[string(c)+":"+k]; !ok {
		meant, ok = p.values[k]
	}
	return meant, ok
}

// Has reports whether a sheet that is no list of mục II has the column.
func (p *Plan) Has(c Column) bool {
	return slices.ContainsFunc(p.sheets, func(s *sheet) bool { return s.has(c) && !s.list })
}

// OnlyLists reports whether the file holds lists of mục II and no households.
func (p *Plan) OnlyLists() bool {
	return !slices.ContainsFunc(p.sheets, func(s *sheet) bool { return !s.list })
}

// Unused returns the columns that have values and are not read.
func (p *Plan) Unused() []ColumnPlan {
	return slices.DeleteFunc(slices.Clone(p.Columns), func(c ColumnPlan) bool { return c.Used() || c.Filled == 0 })
}

// Complete reports whether nothing in the file is left unread or in doubt.
func (p *Plan) Complete() bool {
	return len(p.Questions)+len(p.Warnings)+len(p.Unused()) == 0 && !slices.ContainsFunc(p.Aside, Aside.Doubtful) &&
		!slices.ContainsFunc(p.Columns, func(c ColumnPlan) bool { return c.Unread > 0 })
}

// Mapping is what the plan was made with.
func (p *Plan) Mapping() Mapping { return p.mapping }

// Digest is of the file's bytes.
func (p *Plan) Digest() [sha256.Size]byte { return p.table.Digest }

// Lines says where the lines of a file stand. It holds nothing of the file.
type Lines struct {
	sheets []string // their names; nil where the file has one
}

// Where says which sheet and line Person.At means; the sheet is "" where the
// file has only one.
func (l Lines) Where(at int) (sheet string, line int) {
	if i := at >> lineBits; i < len(l.sheets) {
		sheet = l.sheets[i]
	}
	return sheet, at & (1<<lineBits - 1)
}

// Where says which sheet and line Person.At means.
func (p *Plan) Where(at int) (sheet string, line int) { return p.Places().Where(at) }

// Places is Where without the plan.
func (p *Plan) Places() Lines {
	var l Lines
	if len(p.table.Sheets) > 1 {
		for _, s := range p.table.Sheets {
			l.sheets = append(l.sheets, s.Name)
		}
	}
	return l
}

// People gives the persons in the order of the file. A person is valid until the
// next; its texts stay.
func (p *Plan) People() iter.Seq[*Person] {
	return func(yield func(*Person) bool) {
		p.read(func(x *Person, _ *sheet, _ tablereader.Row, _ Reason) bool { return x == nil || yield(x) })
	}
}

// read gives every line: a person, or nil and the reason why it is none.
func (p *Plan) read(yield func(*Person, *sheet, tablereader.Row, Reason) bool) {
	for _, s := range p.sheets {
		r := reader{plan: p, sheet: s, words: p.words, place: p.hamletOfSheet(s)}
		for row := range s.rows() {
			var x *Person
			why := s.classify(row)
			switch why {
			case "":
				x = r.read(row)
			case Heading:
				r.place = heading(row)
			}
			if !yield(x, s, row, why) {
				return
			}
		}
	}
}

// heading is the hamlet that a line between the persons names.
func heading(row tablereader.Row) string {
	texts := distinct(row.Cells)
	if len(texts) != 1 {
		return ""
	}
	return hamletOf(strings.TrimRight(texts[0], ":"))
}

// hamletOfSheet is what is said once for all lines of a sheet: by the mapping,
// by the title, or by the name of the sheet where each hamlet has one.
func (p *Plan) hamletOfSheet(s *sheet) string {
	if h := p.mapping.Answers["hamlet"]; h != "" {
		return h
	}
	for i := len(s.titles) - 1; i >= 0; i-- {
		if h := hamletOf(s.titles[i]); h != "" {
			return h
		}
	}
	if (s.list || !slices.ContainsFunc(p.sheets, func(o *sheet) bool { return !o.list && o.index != s.index })) && hamletOf(s.Name) == "" {
		return ""
	}
	switch k := population.Key2(s.Name); {
	case strings.HasPrefix(k, "sheet"), strings.HasPrefix(k, "trang tinh"), strings.HasPrefix(k, "table"):
		return ""
	}
	return s.Name
}
