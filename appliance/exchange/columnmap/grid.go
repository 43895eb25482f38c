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
	Extent   Extent

	head  *sheet
	dates []gridDates // by column
}

// gridDates is the format of the dates in a column of a Grid.
type gridDates struct {
	dateFormat
	unsure bool // the file leaves the order of day and month open
}

// A GridRow is a row of a Grid that has at least two values and is not a total or a signature.
type GridRow struct {
	tablereader.Row
	Section string // the last row above it that has a single text, such as "II. Người chết"
}

// Grids returns the tables in t that have a column of names. It reads at most limit rows from the
// top of a sheet, and from each header further down that differs from the earlier ones.
func Grids(t *tablereader.Table, limit int) (grids []*Grid) {
	for i, s := range t.Sheets {
		found := gridsOf(s, topRows(s, limit))
		for k, g := range found {
			if g.Extent.Sheet = i; k > 0 {
				found[k-1].Extent.Until = g.Extent.From
			}
		}
		grids = append(grids, found...)
	}
	var file cellvalue.DateVotes
	for _, g := range grids {
		for i := range g.head.cols {
			g.detectFont(i)
			g.voteDates(&file, i)
		}
	}
	for _, g := range grids {
		g.detectDates(&file)
	}
	return grids
}

// topRows returns the rows of s that Grids reads.
func topRows(s *tablereader.Sheet, limit int) (rows []tablereader.Row) {
	const maxTitles = 4
	var titles []tablereader.Row // skipped rows that may be the titles of the next table
	headers, left := make(map[string]bool), limit
	for r := range s.Rows() {
		if slices.ContainsFunc(r.Cells, func(c tablereader.Cell) bool { return c.Text != "" && c.Text[0] >= '0' && c.Text[0] <= '9' }) && left == 0 {
			titles = nil
			continue
		}
		r.Cells = slices.Clone(r.Cells)
		texts := distinct(r.Cells)
		if key := strings.Join(texts, "\t"); len(headers) < maxParts && !headers[key] && headerAt([]tablereader.Row{r}) != nil {
			headers[key], rows, titles, left = true, append(rows, titles...), nil, limit
		}
		switch {
		case left > 0:
			rows, left = append(rows, r), left-1
		case len(texts) <= 2:
			titles = append(titles[max(0, len(titles)-maxTitles+1):], r)
		default:
			titles = nil
		}
	}
	return rows
}

func gridsOf(s *tablereader.Sheet, rows []tablereader.Row) (grids []*Grid) {
	var g *Grid
	var titles []string
	section := ""
	for i := 0; i < len(rows); i++ {
		texts := distinct(rows[i].Cells)
		if head := headerAt(rows[i:]); head != nil {
			i += len(head) - 1
			next := &Grid{Sheet: s.Name, Hidden: s.Hidden, Titles: titles, Cut: len(rows) < s.Len(), Extent: Extent{From: head[0].line}, head: newSheet(s, head, nil)}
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

func (g *Grid) detectFont(column int) {
	var v fontVotes
	for _, r := range g.Rows {
		v.add(cellAt(r.Cells, column).Text)
	}
	g.head.cols[column].font = v.font()
}

// voteDates adds the dates of a column to v.
func (g *Grid) voteDates(v *cellvalue.DateVotes, column int) {
	dated := hasPhrase(foldHeader(g.Headings[column]), "ngay", "nam sinh", "thoi gian", "date")
	for _, r := range g.Rows {
		if c := g.dateCell(r, column); dated || isFullDate(c) {
			v.Add(c)
		}
	}
}

// detectDates sets the format of each column. The order of day and month comes from the column's own
// dates or, if they leave it open, from those of the grid, or else of the file.
func (g *Grid) detectDates(file *cellvalue.DateVotes) {
	var grid cellvalue.DateVotes
	for i := range g.head.cols {
		g.voteDates(&grid, i)
	}
	common, _ := grid.Decide("")
	for i := range g.head.cols {
		var own cellvalue.DateVotes
		g.voteDates(&own, i)
		order := file
		if own.ProvesOrder() {
			order = &own
		} else if grid.ProvesOrder() {
			order = &grid
		}
		how, _ := own.Decide("")
		proven, unsure := order.Decide("")
		how.MonthFirst, how.Swapped = proven.MonthFirst, how.Swapped || common.Swapped
		g.dates = append(g.dates, gridDates{dateFormat{how}, unsure})
	}
}

// dateCell returns a cell without the time in "5 giờ 30, ngày 3/4/2026".
func (g *Grid) dateCell(r GridRow, column int) tablereader.Cell {
	c := g.head.cellAt(r.Row, column)
	if _, day, ok := strings.Cut(strings.ToLower(c.Text), "ngày"); ok {
		c.Text = day
	}
	return c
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
	if d, _, _ := g.dates[column].read(g.dateCell(r, column), today); d.Valid() {
		return d
	}
	return population.Date{}
}

// MaySwap reports whether a cell of r holds date d, read day first, and may as well be meant month first.
func (g *Grid) MaySwap(r GridRow, d, today population.Date) bool {
	for i, f := range g.dates {
		if f.MonthFirst = true; f.unsure && !d.IsZero() && g.Date(r, i, today) == d {
			if other, _, why := f.read(g.dateCell(r, i), today); why == "" && other != d && other.After(today) != population.Yes {
				return true
			}
		}
	}
	return false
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
	for _, c := range []Column{ColFemale, ColMale, ColBorn} {
		if i, ok := columns[c]; ok {
			s.dates.MonthFirst, s.dates.Swapped = g.dates[i].MonthFirst, g.dates[i].Swapped
		}
	}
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
