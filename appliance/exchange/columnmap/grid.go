package columnmap

import (
	"slices"
	"strings"

	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/population/cellvalue"
)

// A Grid is a header and the rows below it. Unlike a Plan, it leaves the meaning of the columns to
// the caller, so a row may describe several persons.
type Grid struct {
	Sheet    string
	Hidden   bool     // the sheet is hidden
	Titles   []string // the rows between the previous grid and the header
	Headings []string // by column; the rows of the header are joined
	Rows     []GridRow
	Cut      bool // the sheet has more rows than were read

	head  *sheet
	dates dateFormat
}

// A GridRow is a row of a Grid that has at least two values and is not a total or a signature.
type GridRow struct {
	tablereader.Row
	Section string // the last row above it that has a single text, such as "II. Người chết"
}

// Grids returns the tables in t that have a column of names. It reads at most limit rows of a sheet.
func Grids(t *tablereader.Table, limit int) (grids []*Grid) {
	for _, s := range t.Sheets {
		var rows []tablereader.Row
		for r := range s.Rows() {
			if len(rows) == limit {
				break
			}
			r.Cells = slices.Clone(r.Cells)
			rows = append(rows, r)
		}
		grids = append(grids, gridsOf(s, rows)...)
	}
	for _, g := range grids {
		g.detectFormats()
	}
	return grids
}

func gridsOf(s *tablereader.Sheet, rows []tablereader.Row) (grids []*Grid) {
	var g *Grid
	var titles []string
	section := ""
	for i := 0; i < len(rows); i++ {
		texts := distinct(rows[i].Cells)
		if head := headerAt(rows[i:]); head != nil {
			i += len(head) - 1
			next := &Grid{Sheet: s.Name, Hidden: s.Hidden, Titles: titles, Cut: len(rows) < s.Len(), head: newSheet(s, head, nil)}
			for _, c := range next.head.cols {
				next.Headings = append(next.Headings, c.header)
			}
			if g == nil || len(titles) > 0 || !slices.Equal(g.Headings, next.Headings) { // not a repeated page header
				g, titles, section = next, nil, ""
				grids = append(grids, g)
			}
			continue
		}
		switch {
		case len(texts) == 0 || numbered(rows[i].Cells):
		case g == nil, len(texts) == 1, len(texts) == 2 && strings.Trim(texts[0], "IVX.") == "":
			section = mixedFonts.decode(strings.Join(texts, " "))
			titles = append(titles, section)
		case isSum(texts[0]) || isSum(texts[1]) && !slices.ContainsFunc(rows[i].Cells, isFullDate):
		default:
			g.Rows, titles = append(g.Rows, GridRow{rows[i], section}), nil
		}
	}
	return grids
}

// headerAt returns the header of one or two rows that starts at rows[0], or nil.
func headerAt(rows []tablereader.Row) []headRow {
	top := headRow{rows[0].Line, rows[0].Cells}
	texts := distinct(top.cells)
	if len(texts) < 2 || slices.ContainsFunc(texts, func(s string) bool { return s[0] >= '0' && s[0] <= '9' }) {
		return nil
	}
	named := slices.ContainsFunc(texts, headsNames)
	if len(rows) > 1 {
		below := headRow{rows[1].Line, rows[1].Cells}
		groups := slices.ContainsFunc(distinct(below.cells), headsNames) && slices.ContainsFunc(texts, func(s string) bool { return meaning(s) != "" })
		if (named || groups) && isSecond(top, below) {
			return []headRow{top, below}
		}
	}
	has := func(c Column) bool { return slices.ContainsFunc(texts, func(s string) bool { return meaning(s) == c }) }
	if named || has(ColWife) && has(ColHusband) {
		return []headRow{top}
	}
	return nil
}

// headsNames reports whether text is the heading of a column of names.
func headsNames(text string) bool {
	text = mixedFonts.decode(text)
	words := foldHeader(text)
	return meaning(text) == ColName || hasPhrase(words, "ho ten", "ho va ten", "chu dem") && !hasPhrase(words, "ky", "ghi ro")
}

func (g *Grid) detectFormats() {
	var dates cellvalue.DateVotes
	for i := range g.head.cols {
		var v fontVotes
		for _, r := range g.Rows {
			c := cellAt(r.Cells, i)
			if v.add(c.Text); isFullDate(c) || hasPhrase(foldHeader(g.Headings[i]), "ngay") {
				dates.Add(c)
			}
		}
		g.head.cols[i].font = v.font()
	}
	g.dates.DateFormat, _ = dates.Decide("") // day first, if the dates allow both
}

// Text returns the text of a cell, or "" for a placeholder such as "không rõ".
func (g *Grid) Text(r GridRow, column int) string {
	s := g.head.cellAt(r.Row, column).Text
	if none(s) {
		return ""
	}
	return strings.Join(strings.Fields(strings.ToValidUTF8(s[:min(len(s), maxCell)], "")), " ")
}

// Date parses a cell as a date. The result is zero if the cell is empty or invalid.
func (g *Grid) Date(r GridRow, column int, today population.Date) population.Date {
	c := g.head.cellAt(r.Row, column)
	if _, day, ok := strings.Cut(strings.ToLower(c.Text), "ngày"); ok { // after a time: "5 giờ 30, ngày 3/4/2026"
		c.Text = day
	}
	if d, _, _ := g.dates.read(c, today); d.Valid() {
		return d
	}
	return population.Date{}
}

// Persons parses one person from each row, with the columns at the given indexes.
func (g *Grid) Persons(columns map[Column]int, today population.Date) []Person {
	persons := make([]Person, len(g.Rows))
	if len(g.Rows) == 0 || len(columns) == 0 {
		return persons
	}
	s := *g.head
	s.cols, s.of, s.list = slices.Clone(s.cols), columns, true
	s.from, s.until = g.Rows[0].Line, g.Rows[len(g.Rows)-1].Line+1
	for i := range s.cols {
		s.cols[i].means = ""
	}
	for c, i := range columns {
		s.cols[i].means = c
	}
	p := &Plan{options: Options{Today: today}, words: make(map[Column]*values)}
	for c, list := range coded {
		p.words[c] = &values{list: list, seen: make(map[string]*CodedValue), said: func(w string) (string, bool) { return p.said(c, w) }}
	}
	s.detectFormats(nil, &p.codes)
	s.dates = g.dates
	r := reader{plan: p, sheet: &s, words: p.words}
	for i, row := range g.Rows {
		r.place = hamletOf(row.Section)
		persons[i] = *r.read(row.Row)
		persons[i].Lost = slices.Clone(persons[i].Lost)
	}
	return persons
}

// Meaning returns the column that a heading denotes, judging by its text alone, or "".
func Meaning(heading string) Column { return meaning(heading) }

// Words is a text in lower case, without diacritics and punctuation.
type Words string

// WordsOf normalizes a heading or title.
func WordsOf(text string) Words { return Words(foldHeader(text)) }

// Has reports whether w contains any of the phrases as whole words.
func (w Words) Has(phrases ...string) bool { return hasPhrase(string(w), phrases...) }

// Without returns w without the phrases.
func (w Words) Without(phrases ...string) Words { return Words(without(string(w), phrases...)) }

// HamletOf returns the hamlet that an address names, or "".
func HamletOf(address string) string { return hamletOf(address) }
