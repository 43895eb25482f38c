package columnmap

import (
	"cmp"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/cellformat"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/population/cellvalue"
	"tramxa/appliance/population/territory"
)

// formats holds the column formats of a sheet, as detected from all its rows.
type formats struct {
	dates     dateFormat
	askMonth  bool
	dateOrder bool     // there are dates whose order matters
	dateOpen  []string // examples of dates
	sexes     map[string]population.Sex
	sexSeen   map[string]*sexVotes
	idLost    bool // the personal numbers have no leading zeros
	idInCard  bool // the insurance column holds personal numbers
	codes     bool // household numbers are codes with unique digits
	ordinals  bool // they are codes whose digits are not unique
	hamletOf  bool // the address contains the hamlet
}

// font is the character encoding of a column.
type font cellformat.Font

// mixedFonts is the font of a text outside the columns, such as a title.
const mixedFonts = font(cellformat.Mixed)

func (f font) decode(s string) string { return cellformat.Font(f).Decode(s) }

type votes struct {
	fonts  []cellformat.FontVotes
	dates  cellvalue.DateVotes
	sexes  map[string]*sexVotes
	ids    cellformat.IDVotes
	cards  cellformat.IDVotes
	fits   int // ten-digit insurance numbers that match the person's birth year
	fits10 int // all ten-digit insurance numbers
	houses cellformat.HouseVotes
	places int // addresses that contain a hamlet
	homes  int // all addresses
}

func (s *sheet) detectFormats(answers map[string]string, codes *codeVotes) {
	v := votes{fonts: make([]cellformat.FontVotes, len(s.cols)), sexes: make(map[string]*sexVotes)}
	var others cellvalue.DateVotes // of mục II
	for r := range s.rows() {
		if s.hasName() && s.classify(r) != "" { // classify rejects each row of a list of personal numbers
			continue
		}
		method, _ := s.methodText(r)
		codes.add(method)
		for i, c := range s.cols {
			if c.means != ColSkip && c.at < len(r.Cells) {
				v.fonts[i].Add(r.Cells[c.at].Text)
				if s.hasHealth && c.means.IsHealth() {
					others.Add(r.Cells[c.at])
				}
			}
		}
		for _, c := range []Column{ColBorn, ColMale, ColFemale} {
			if x := s.cell(r, c); !crossed(x.Text) {
				v.dates.Add(x)
				if len(s.dateOpen) < 3 && strings.Contains(x.Text, "/") {
					s.dateOpen = append(s.dateOpen, strings.Clone(x.Text))
				}
			}
		}
		s.voteSex(&v, r)
		s.voteNumbers(&v, r)
		v.houses.Add(s.cell(r, ColNumber).Text, s.cell(r, ColHamlet).Text)
		if s.cell(r, ColAddress).Text != "" {
			v.homes++
			if s.addressHamlet(r) != "" {
				v.places++
			}
		}
	}
	for i := range s.cols {
		s.cols[i].font = font(v.fonts[i].Font())
	}
	s.dates.DateFormat, s.askMonth = v.dates.Decide(answers["month-first"])
	if !v.dates.ProvesOrder() && others.OrderMatters() { // the birth dates leave the order ambiguous
		others.AddStyle(v.dates)
		how, ask := others.Decide(answers["month-first"])
		s.dates.MonthFirst, s.askMonth = how.MonthFirst, ask
	}
	s.dateOrder = v.dates.OrderMatters()
	s.sexSeen, s.sexes = v.sexes, make(map[string]population.Sex)
	for written, x := range v.sexes {
		s.sexes[written] = x.meant()
	}
	s.idLost = v.ids.Lost()
	s.idInCard = v.cards.AnyShort() && v.fits*2 > v.fits10
	s.codes, s.ordinals = v.houses.Decide()
	_, hamlet := s.of[ColHamlet]
	s.hamletOf = !hamlet && v.homes > 0 && v.places*10 >= v.homes*8
}

// voteSex tallies the sex that other columns imply when the sex column has an unknown value such as "1".
func (s *sheet) voteSex(v *votes, r tablereader.Row) {
	text := s.cell(r, ColSex).Text
	if none(text) && text != "0" {
		return
	}
	if _, ok := sexWord(text); ok || len(v.sexes) > 50 && v.sexes[text] == nil {
		return
	}
	x := v.sexes[text]
	if x == nil {
		x = &sexVotes{}
		v.sexes[strings.Clone(text)] = x
	}
	x.count++
	switch sexByOthers(s.cell(r, ColID), s.cell(r, ColRelation).Text, s.name(r)) {
	case population.Male:
		x.male++
	case population.Female:
		x.female++
	}
}

func (s *sheet) voteNumbers(v *votes, r tablereader.Row) {
	v.ids.Add(s.cell(r, ColID))
	card := s.cell(r, ColInsurance)
	v.cards.Add(card)
	number, err := cellformat.WholeNumber(card.Text)
	if err != nil || len(number) != 10 || number[0] == '0' {
		return
	}
	v.fits10++
	m, ok := population.DecodePersonalNumber("00" + number)
	if born := s.cell(r, ColBorn).Text; ok && strings.Contains(born, itoa(m.Year)) {
		v.fits++
	}
}

func (s *sheet) cell(r tablereader.Row, c Column) tablereader.Cell {
	i, ok := s.of[c]
	if !ok {
		return tablereader.Cell{}
	}
	x := s.cellAt(r, i)
	for k := i + 1; k < len(s.cols) && s.cols[k].joined; k++ {
		if rest := s.cellAt(r, k); strings.Trim(rest.Text, "-–") != "" && (!rest.Merged || rest.Text != s.cellAt(r, k-1).Text) {
			x.Text = strings.TrimSpace(x.Text + " " + rest.Text)
		}
	}
	if j, ok := s.spare[c]; ok {
		if y := s.cellAt(r, j); none(x.Text) || c == ColBorn && isFullDate(y) && !isFullDate(x) {
			return y
		}
	}
	return x
}

func (s *sheet) cellAt(r tablereader.Row, i int) tablereader.Cell {
	x := cellAt(r.Cells, i)
	x.Text = cellvalue.Text(s.cols[i].font.decode(x.Text))
	return x
}

// addressHamlet returns the hamlet in a row's address, whose parts may be on separate lines.
func (s *sheet) addressHamlet(r tablereader.Row) string {
	i, ok := s.of[ColAddress]
	if !ok {
		return ""
	}
	return s.lastHamlet.of(s.cols[i].font.decode(cellAt(r.Cells, i).Text), func(address string) string {
		return territory.HamletIn(cellvalue.Text(strings.ReplaceAll(address, "\n", ",")))
	})
}

func itoa(n int) string { return strconv.Itoa(n) }

func atoi(s string) (n int, ok bool) {
	for _, c := range []byte(s) {
		if c < '0' || c > '9' || n > 1<<20 {
			return 0, false
		}
		n = n*10 + int(c-'0')
	}
	return n, s != ""
}

// none reports whether s is empty or a placeholder.
func none(s string) bool { return cellvalue.IsBlank(s) }

func (s *sheet) name(r tablereader.Row) string {
	name := cmp.Or(s.cell(r, ColName).Text, strings.TrimSpace(s.cell(r, ColSurname).Text+" "+s.cell(r, ColGiven).Text))
	if before, remark, ok := strings.Cut(name, "("); ok && saysGone(remark) {
		return strings.TrimSpace(before)
	}
	return name
}
