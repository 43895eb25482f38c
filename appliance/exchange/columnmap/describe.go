package columnmap

import (
	"slices"
	"strings"

	"tramxa/appliance/exchange/cellformat"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

// ColumnPlan describes, for display to the user, how one spreadsheet column will be parsed.
type ColumnPlan struct {
	Header   string // as written; the key in Mapping.Columns
	Means    Column // "" if the column is unknown and not read
	Reading  []Note // notes on unusual formats
	Examples []Example
	Filled   int          // rows with a value
	Unread   int          // of these, values that cannot be parsed
	Values   []CodedValue // unrecognized values of a coded column, most frequent first

	blank bool
}

// Used reports whether the column's values are imported.
func (c ColumnPlan) Used() bool { return c.Means != "" && c.Means != ColSkip }

// Example is a cell's text and its parsed value.
type Example struct {
	Written, Read string
}

// Note identifies a message to the user about how a column is parsed, such as its day and month order.
type Note string

// Text returns the note in English if lang is "en", and in Vietnamese otherwise.
func (n Note) Text(lang string) string {
	text, _ := translate("note "+string(n), lang)
	return text
}

const maxExamples = 3

// describe reads all rows once and fills in the plan's columns, samples, blocks and losses.
func (p *Plan) describe() {
	type key struct {
		header string
		means  Column
	}
	index := make(map[key]int)
	places := make(map[*sheet][]int)
	for _, s := range p.sheets {
		for _, c := range s.cols {
			k := key{c.header, c.means}
			if _, ok := index[k]; !ok {
				index[k] = len(p.Columns)
				p.Columns = append(p.Columns, ColumnPlan{Header: c.header, Means: c.means, Reading: s.notes(c), blank: c.blank})
			}
			places[s] = append(places[s], index[k])
		}
	}
	losses := lossCounts{make(map[Column]int), make(map[Column]int)}
	var numbers numberCounts
	blocks := p.read(func(x *Person, s *sheet, row tablereader.Row, why Reason) bool {
		if x == nil {
			p.Aside = append(p.Aside, asideOf(s, row, why))
			if (why == Title || why == AboveHeader) && p.TitleDate.IsZero() {
				p.TitleDate = titleDate(strings.Join(distinct(row.Cells), " "))
			}
			return true
		}
		p.Lines++
		if name := x.Member.Name; name != "" && !strings.Contains(population.SpacedName(name), " ") {
			p.oneWordNames++
		}
		p.tally(x, row)
		p.couples = p.couples || p.suggestsMarriage(x, s)
		losses.add(x, s, p.options)
		numbers.add(x)
		if len(p.Samples) < maxExamples && !x.Skip {
			p.Samples = append(p.Samples, sampleOf(x, s, row))
		}
		for i, c := range s.cols {
			if c.at < len(row.Cells) && row.Cells[c.at].Text != "" {
				p.Columns[places[s][i]].add(c, row.Cells[c.at].Text, x)
			}
		}
		return true
	})

	if numbers.areFew() {
		p.allowBlankNumbers()
		losses.lost[ColNumber] -= numbers.blankRows
	}

	p.Columns = slices.DeleteFunc(p.Columns, func(c ColumnPlan) bool { return c.blank && c.Filled == 0 })
	for i := range p.Columns {
		p.Columns[i].Values = p.unread(p.Columns[i].Means)
	}
	smallsort.StableFunc(p.Aside, func(a, b SkippedRow) int { return a.At - b.At })
	p.listBlocks(blocks)
	p.listLosses(losses)
}

// tally counts x toward the questions about struck, hidden or temporary persons, and updates p.LastBorn.
func (p *Plan) tally(x *Person, row tablereader.Row) {
	count := func(why Reason, q Question) {
		if p.marked[why] == nil {
			p.marked[why] = &q
		}
		m := p.marked[why]
		m.Rows++
		if len(m.Examples) < maxExamples || p.options.Unattended {
			m.Examples = append(m.Examples, x.Member.Name+" ("+itoa(row.Line)+")")
		}
	}
	if x.Mark != "" {
		count(x.Mark, Question{ID: markQuestions[x.Mark], Choices: skipOrTake})
	}
	if x.Skip || x.Listed {
		return
	}
	p.unnumbered = p.unnumbered || x.Number.IsZero()
	if x.Member.Residence == population.ResTemporary {
		count(AskTemporary, Question{ID: AskTemporary, Column: ColResidence, Choices: choices[AskTemporary]})
	}
	if born := x.Member.Born; !born.IsZero() && (p.LastBorn.IsZero() || born.First().Days() > p.LastBorn.Days()) {
		p.LastBorn = born.First()
	}
}

func (c *ColumnPlan) add(col column, written string, x *Person) {
	c.Filled++
	lost := slices.ContainsFunc(x.Lost, func(l DroppedValue) bool { return l.Column == col.means })
	if lost {
		c.Unread++
	}
	if len(c.Examples) < maxExamples && !slices.ContainsFunc(c.Examples, func(e Example) bool { return e.Written == written }) {
		c.Examples = append(c.Examples, Example{Written: strings.Clone(written), Read: strings.Clone(x.Value(col.means, "vi"))})
	}
}

// unread returns the values of column c that match no item of its code list.
func (p *Plan) unread(c Column) []CodedValue {
	var out []CodedValue
	if v := p.words[c]; v != nil {
		for _, x := range v.seen {
			if x.Why != "" {
				out = append(out, *x)
			}
		}
	}
	if c == ColSex {
		for _, s := range p.sheets {
			for written, v := range s.sexSeen {
				if _, said := p.said(c, written); said || s.sexes[written] != 0 {
					continue
				}
				if i := slices.IndexFunc(out, func(o CodedValue) bool { return o.Written == written }); i >= 0 {
					out[i].Count += v.count
				} else {
					out = append(out, CodedValue{Written: written, Count: v.count, Why: UnknownWord})
				}
			}
		}
	}
	smallsort.Func(out, byCount)
	return out
}

func (s *sheet) notes(c column) []Note {
	var out []Note
	add := func(is bool, n Note) {
		if is {
			out = append(out, n)
		}
	}
	add(c.font != font(cellformat.Unicode), Note(c.font))
	add(c.guessed, "by-content")
	add(c.joined, "joined")
	add(c.duplicate, "duplicate")
	add(slices.Contains(s.remarks, c.at) && !s.list, "remarks")
	i, spare := s.spare[c.means]
	add(spare && i == c.at, "spare")
	switch c.means {
	case ColMethodMonth:
		add(s.of[c.means] == c.at, "months")
	case ColWedding:
		add(true, "wedding")
	case ColMale, ColFemale:
		add(s.uncrossed != population.SexUnknown, "uncrossed")
	case ColBorn:
		add(s.dateOrder && s.dates.MonthFirst, "month-first")
		add(s.dateOrder && !s.dates.MonthFirst, "day-first")
		add(s.dates.Serial, "serial")
		add(s.dates.Swapped, "swapped")
	case ColSex:
		add(len(s.sexSeen) > 0, "sex-by-others")
	case ColID:
		add(s.idLost, "zeros-lost")
	case ColInsurance:
		add(s.idInCard, "personal-numbers")
	case ColNumber:
		add(s.codes, "codes")
		add(s.ordinals, "in-order")
	case ColAddress:
		add(s.hamletOf, "hamlet-in-address")
	case ColHead:
		_, ok := s.of[ColRelation]
		add(!ok, "head-by-name")
	}
	return out
}
