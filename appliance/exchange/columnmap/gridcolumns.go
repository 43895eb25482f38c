package columnmap

import (
	"slices"
	"strings"

	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

// Unsure marks a column of a Grid whose meaning or subject is a guess.
const Unsure Note = "unsure"

// Identify gives each column a meaning and a subject. event is the date column of the event that the grid
// lists, or "" if that is unknown or varies. A column is Unsure unless the mapping names it, or its whole
// heading is known and no other person can be meant.
func (g *Grid) Identify(m Mapping, event Column) {
	g.event, g.plan = event, gridPlan(m, g.today)
	g.fills = m.Fills()
	if answer := m.Answers["month-first"]; answer != "" {
		for i, f := range g.dates {
			if f.unsure {
				g.dates[i].MonthFirst, g.dates[i].unsure = answer == "yes", false
			}
		}
	}
	in := g.sample()
	g.readHeadings(m)
	g.head.joinNameParts(in)
	g.head.joinNames(in)
	g.head.splitDates(in)
	g.guessByContent(in)
	g.chooseName(in)
	g.assignSubjects(in)
	g.chooseColumns(in)
	g.doubtVagueDate()
}

// Guess makes later calls of Identify propose c for column i, unless the mapping names the column.
func (g *Grid) Guess(i int, c Column) {
	if g.guesses == nil {
		g.guesses = make(map[int]Column)
	}
	g.guesses[i] = c
}

func (g *Grid) sample() *sample {
	in := &sample{values: make([][]tablereader.Cell, len(g.head.cols))}
	for _, r := range g.Rows {
		if len(in.rows) < sampleSize {
			in.rows = append(in.rows, r.Cells)
		}
		for i, c := range r.Cells {
			if !none(c.Text) && len(in.values[i]) < sampleSize {
				in.values[i] = append(in.values[i], g.head.cellAt(r.Row, i))
			}
		}
	}
	return in
}

func (g *Grid) readHeadings(m Mapping) {
	known := make(map[string]Column)
	for h, c := range m.Columns {
		known[foldHeader(h)] = c
	}
	cols := g.head.cols
	bySex := slices.ContainsFunc(cols, func(c column) bool {
		who, rest := subjectBySex(c.header)
		return who == Wife && headers[squash(rest)] == ColName
	})
	g.named, g.Health = make([]bool, len(cols)), false
	for i := range cols {
		c := &cols[i]
		r := readHeading(mixedFonts.decode(c.header), g.event, bySex)
		means, said := known[foldHeader(g.Headings[i])]
		if said {
			r = reading{named: true, exact: true}
			r.means, r.who = means.Split()
		} else if guess, ok := g.guesses[i]; ok {
			r = reading{means: guess}
		} else if r.means == ColName && i > 0 && cols[i-1].means == ColSurname.Of(r.who) {
			r.means = ColGiven
		} else if g.IsDetail(i) {
			r.exact = true
			if r.who != Other || r.means != ColName { // a name is the subject of the next columns
				r.means = ColSkip
			}
		} else if (g.event == ColDepartureDate || g.event == ColArrivalDate) && without(c.words(), "chuyen", "di", "den") == "ly do" {
			r = reading{means: ColRemark, exact: true} // the reason may show that the move is temporary
		}
		if r.means != ColSkip && !slices.Contains(eventColumns, r.means) {
			other := meaning(c.header)
			r.means, g.Health = "", g.Health || other.IsHealth() && other != ColPlace
		}
		c.means, c.said, c.guessed, c.joined, c.duplicate, g.named[i] = r.means.Of(r.who), said, !r.exact, false, false, r.named
	}
}

// isRecent reports whether most values of column i are days of the last three years.
func (g *Grid) isRecent(in *sample, i int) bool {
	return in.mostly(i, func(c tablereader.Cell) bool {
		d := g.parseDate(c, i)
		return d.Exact() && d.Year+3 > g.today.Year && d.After(g.today) != population.Yes
	})
}

// isStatus reports whether a cell affirms its row's event, so that another word in its column may deny it.
func isStatus(c tablereader.Cell) bool {
	return slices.ContainsFunc([]string{"sống", "duyệt", "đã duyệt"}, func(s string) bool { return strings.EqualFold(s, c.Text) })
}

func hasDigit(c tablereader.Cell) bool { return strings.ContainsAny(c.Text, "0123456789") }

// isMasked reports whether a program has hidden some digits of a number.
func isMasked(c tablereader.Cell) bool {
	return strings.Contains(c.Text, "***") || strings.Contains(strings.ToLower(c.Text), "xxx")
}

// guessByContent proposes, for each essential meaning that no heading has, the first column whose values fit.
func (g *Grid) guessByContent(in *sample) {
	s := g.head
	for i, c := range s.cols {
		own, _ := c.means.Split()
		switch {
		case c.said || len(in.values[i]) == 0:
		case c.means == "" && slices.ContainsFunc(in.values[i], isStatus):
			s.cols[i].means, s.cols[i].guessed = ColRemark, true
		case c.means == ColArea && in.share(i, hasDigit) == 0, own == ColID && in.share(i, isMasked) == 1:
			s.cols[i].means = "" // otherwise every row would be in doubt
		case c.means == ColDay && !s.means(ColMonth), c.means == ColBorn && foldHeader(c.header) == "ngay thang nam",
			own == ColID && c.guessed && !in.mostly(i, isPersonalNumber), c.means == ColOrder && in.mostly(i, isName(2, 6)),
			(c.means == ColFrom || c.means == ColTo) && in.mostly(i, isFullDate):
			s.cols[i].means = ""
		}
	}
	guess := func(means Column, fits func(i int) bool, rivals ...Column) {
		if s.means(means) || slices.ContainsFunc(rivals, s.means) {
			return
		}
		for i, c := range s.cols {
			otherTopic := hasPhrase(foldHeader(splitFieldName(c.header)), "cap", "han", "tu ngay", "den ngay", "bien lai", "que", "noi")
			if c.means == "" && !c.said && !otherTopic && (!g.named[i] || means == ColName) && in.dense(i) && fits(i) {
				s.cols[i].means, s.cols[i].guessed = means, true
				return
			}
		}
	}
	recent := func(i int) bool { return g.isRecent(in, i) }
	guess(ColName, func(i int) bool { return in.varied(i) && in.mostly(i, isName(2, 6)) }, ColGiven, ColWife, ColHusband, ColMother)
	switch g.event {
	case ColBirthDate:
		guess(ColBorn, recent, ColMale, ColYear, ColBirthDate, ColEventDate)
	case ColMarriageDate, ColDivorceDate:
		guess(ColEventDate, recent, g.event, ColRegistered)
	default:
		guess(ColEventDate, recent, eventDates...)
	}
	for _, k := range byContent {
		if slices.Contains([]Column{ColSex, ColID, ColHamlet, ColBorn}, k.means) {
			guess(k.means, func(i int) bool { return in.mostly(i, k.fits) && !recent(i) })
		}
	}
}

// best returns the index of the column with meaning c that has the most evidence, or -1.
func (g *Grid) best(in *sample, c Column) int {
	found, most := -1, -1
	for i, x := range g.head.cols {
		if x.means != c || x.joined {
			continue
		}
		rank := 0
		for _, evidence := range []bool{x.said, !x.guessed, len(in.values[i]) > 0, g.named[i]} {
			rank *= 2
			if evidence {
				rank++
			}
		}
		if rank > most {
			found, most = i, rank
		}
	}
	for i, x := range g.head.cols {
		if x.means == c && !x.joined && x.said == g.Said(found) && g.isBirthYearOf(in, found, i) {
			return i // a year alone cannot tell namesakes apart
		}
	}
	return found
}

// isBirthYearOf reports whether column year has only the years of the dates of birth in column date.
// That column may have bare years too, because many elderly persons know no more.
func (g *Grid) isBirthYearOf(in *sample, year, date int) bool {
	means, _ := g.head.cols[date].means.Split()
	return means == ColBorn && in.mostly(year, between(1880, 2100)) && in.share(date, isFullDate) > in.share(year, isFullDate) && in.sameYears(year, date)
}

// chooseName gives all columns of names but the best to Other. The choice is a guess if the row names a
// relative who has no part in the event: a list of widows has a name, a husband and a date of death.
func (g *Grid) chooseName(in *sample) {
	cols, best := g.head.cols, g.best(in, ColName)
	expected := map[Column][]Column{ColBirthDate: {ColMother, ColFather}, ColMarriageDate: {ColSpouse}, ColDivorceDate: {ColSpouse}}[g.event]
	for i, c := range cols {
		switch {
		case c.means == ColName && g.head.nameStart(i) != best:
			cols[i].means = ColName.Of(Other)
		case slices.Contains(relatives, c.means) && !slices.Contains(expected, c.means) && !c.said && (best >= 0 && !g.named[best] || g.head.means(ColGiven)):
			cols[i].guessed = true
		}
	}
}

// assignSubjects finds the subject of each column whose heading names none. It is usually the person
// whose name precedes it, as in "Họ tên vợ", "Ngày sinh", "Họ tên chồng", "Ngày sinh".
func (g *Grid) assignSubjects(in *sample) {
	cols := g.head.cols
	after := make([]Subject, len(cols)) // whose name precedes each column
	own := make(map[Column]bool)        // Self has the column
	count := make(map[Column]int)
	last := Self
	for i, c := range cols {
		means, who := c.means.Split()
		if means == ColName || means == ColSurname {
			last = who
		} else if means == ColHead {
			last = Subject(ColHead)
		}
		after[i], own[c.means] = last, own[c.means] || last == Self || g.named[i]
		count[means]++
	}
	couple := !own[ColName] && !own[ColGiven] && (g.head.means(ColWife) || g.head.means(ColHusband))
	for i := range cols {
		c, who := &cols[i], after[i]
		if g.named[i] || c.means == ColName || c.means == ColSurname || !slices.Contains(personalColumns, c.means) {
			continue
		}
		parent := who == Mother || who == Father
		switch {
		case (c.means == ColAddress || c.means == ColHamlet) && count[c.means] == 1: // the whole row's
		case who == Self:
			c.guessed = c.guessed || couple
		case parent && !own[c.means] && (c.means.field() == population.FieldSex || c.means == ColBorn && g.isRecent(in, i)): // the child's
		case who == Subject(ColHead) && own[c.means]:
			c.means = c.means.Of(Other)
		case own[c.means], who == Other, couple && who != Subject(ColHead):
			c.means = c.means.Of(who)
		case parent && g.event == ColBirthDate:
			c.means, c.guessed = c.means.Of(who), true
		default:
			c.guessed = true
		}
	}
}

// chooseColumns selects one column for each meaning. The others are not read, except for a year of
// birth, which stands in where the full date is missing.
func (g *Grid) chooseColumns(in *sample) {
	s := g.head
	clear(s.of)
	s.spare = make(map[Column]int)
	for i := range s.cols {
		c := &s.cols[i]
		switch _, who := c.means.Split(); {
		case c.means == colForeign:
			c.means = ""
		case c.means == "" || c.means == ColSkip || c.means == ColRemark || who == Other:
		case c.joined:
			c.guessed = false
		case g.isBirthYearOf(in, i, g.best(in, c.means)):
			s.spare[c.means] = i
		case c.means == g.event && !c.said && slices.ContainsFunc(s.cols, func(x column) bool { return x.means == ColEventDate && x.said }),
			g.best(in, c.means) != i:
			c.means, c.duplicate = "", true
		default:
			s.of[c.means] = i
		}
	}
}

// doubtVagueDate marks a date as a guess if it stands in for the event's without naming the event. Only a
// marriage is known to happen on the day of its registration.
func (g *Grid) doubtVagueDate() {
	doubt := func(c Column, sure ...string) {
		if i, ok := g.head.of[c]; ok && !g.Said(i) && !hasPhrase(foldHeader(splitFieldName(g.Headings[i])), sure...) {
			g.head.cols[i].guessed = true
		}
	}
	switch {
	case g.head.has(g.event):
	case g.head.has(ColEventDate):
		if g.event != ColDepartureDate && g.event != ColArrivalDate {
			doubt(ColEventDate, "bien dong", "xay ra", "su kien")
		}
	case g.event == ColMarriageDate:
		doubt(ColRegistered, "dang ky", "dk")
	case g.event != ColBirthDate && g.event != ColDeathDate: // neither is recorded with the day of registration
		doubt(ColRegistered)
	}
}

// Columns describes the columns, in the order of Headings. The caller counts the unreadable values.
func (g *Grid) Columns() []ColumnPlan {
	list := make([]ColumnPlan, len(g.head.cols))
	for i, c := range g.head.cols {
		p := ColumnPlan{Header: g.Headings[i], Means: c.means}
		for note, is := range map[Note]bool{Unsure: c.guessed && p.Used(), "joined": c.joined, "duplicate": c.duplicate} {
			if is {
				p.Reading = append(p.Reading, note)
			}
		}
		slices.Sort(p.Reading)
		for _, r := range g.Rows {
			if text := g.Cell(r, i); text != "" {
				p.Filled++
				if len(p.Examples) < maxExamples && !slices.Contains(p.Examples, Example{Written: text}) {
					p.Examples = append(p.Examples, Example{Written: text})
				}
			}
		}
		list[i] = p
	}
	return list
}

// Said reports whether the mapping names column i.
func (g *Grid) Said(i int) bool { return g.head.cols[i].said }
