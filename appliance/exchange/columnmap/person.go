package columnmap

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/cellformat"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/population/cellvalue"
)

// maxCell is the maximum length in bytes of a person's text fields.
const maxCell = 1000

// The lengths in bytes of the longest address and hamlet name that an entry can hold.
const maxAddress, maxHamlet = 300, 120

// Person is one parsed row of the spreadsheet.
type Person struct {
	At       int    // position of the row; see Plan.Locate
	Former   string // the commune before the merger, if a column gives it
	Area     uint32
	InBlock  bool // Area is that of a whole Block, so it is no typing error
	Hamlet   string
	House    string                     // the household number as written
	Number   population.HouseholdNumber // zero if households must be numbered sequentially
	Same     bool                       // the row has no household number; House and Number are those of the row above
	Address  string
	Kind     population.HouseholdKind
	Order    int
	Member   population.Member // without IDs; Relation is 0 if unknown
	Head     string            // name of the head of household, if given
	Relation string            // to the head, as written
	Kin      Kin
	Health   *Health // nil if the row has no health data
	Listed   bool    // the row is in a health list: the person must be looked up, not added
	Fills    bool    // the row is Listed without health data, and fills the values that the register lacks
	Mark     Reason  // a key of markQuestions; "" if the row is not marked
	Skip     bool    // the row is marked, and such rows are to be left out
	Lost     []DroppedValue

	BlockHamlet bool // like InBlock, for Hamlet
}

// DroppedValue is a cell value that was left out, with the reason.
type DroppedValue struct {
	Column  Column
	Reason  Reason
	Written string
}

type reader struct {
	plan   *Plan
	sheet  *sheet
	words  map[Column]*values
	house  string // of the line above
	num    population.HouseholdNumber
	any    bool   // a household has begun
	place  string // hamlet named by the last subheading
	above  string // the name in the row above, as written
	twins  int    // consecutive rows whose names differ only in what was left out
	banner banner
	p      Person
}

func (r *reader) lose(c Column, why Reason, written string) {
	if len(written) > maxCell {
		written = strings.ToValidUTF8(written[:maxCell], "")
	}
	r.p.Lost = append(r.p.Lost, DroppedValue{Column: c, Reason: why, Written: written})
}

func (r *reader) lost(c Column) bool {
	return slices.ContainsFunc(r.p.Lost, func(l DroppedValue) bool { return l.Column == c })
}

// text returns the row's text in column c, or "" if the cell holds a placeholder such as "-".
func (r *reader) text(row tablereader.Row, c Column) string {
	s := r.sheet.cell(row, c).Text
	switch {
	case none(s):
		return ""
	case len(s) > maxCell:
		r.lose(c, TooLong, s)
		return ""
	}
	return s
}

func (r *reader) read(row tablereader.Row) *Person {
	s := r.sheet
	row = s.filled(row)
	r.p = Person{At: s.index<<lineBits | row.Line, Lost: r.p.Lost[:0], Kind: population.KindFamily}
	p := &r.p
	p.Address = r.address(row)
	p.Head = r.head(row)
	p.Listed = s.list
	p.Fills = s.list && s.roster
	p.Mark = s.mark(row)
	if r.plan.options.House {
		p.Skip = p.Mark != "" && r.plan.answer(markQuestions[p.Mark]) != "take"
	}
	p.Order, _ = strconv.Atoi(cellvalue.TrimDecimals(r.text(row, ColOrder)))
	if kind, ok := kinds.of(r.text(row, ColType)); ok {
		p.Kind = kind
	} else {
		r.lose(ColType, UnknownWord, r.text(row, ColType))
	}
	if none(s.cell(row, ColType).Text) && s.remarksCollective(row) {
		p.Kind = population.KindCollective
	}
	r.name(row)
	r.relation(row)
	r.where(row)
	r.household(row)
	r.sex(row)
	r.born(row)
	for _, f := range wordFields {
		p.Member.Set(f, r.word(row, ColumnOf(f)))
	}
	if s.list && s.married && r.plan.mapping.Answers[AskMarried] != "no" {
		p.Member.Marital = population.Married
	}
	p.Member.Residence = r.residence(row)
	r.numbers(row)
	r.kin(row)
	r.health(row)
	return p
}

// head returns the name of the row's head of household, or a cross if the column only marks the heads.
func (r *reader) head(row tablereader.Row) string {
	text := r.text(row, ColHead)
	if strings.EqualFold(text, "CH") || strings.EqualFold(text, "Chủ hộ") {
		return "x"
	}
	name, _ := cellvalue.Name(text)
	return cmp.Or(name, text)
}

func (r *reader) name(row tablereader.Row) {
	text := r.sheet.name(row)
	if text == "" {
		r.lose(ColName, NoName, "")
		return
	}
	name, whole := cellvalue.Name(text)
	above := r.above
	r.above = text
	switch {
	case name == "":
		r.lose(ColName, BadName, text)
	case !whole:
		r.lose(ColName, NameShortened, text)
	}
	// Twins "An 1" and "An 2" would otherwise be equal in every column.
	twins := r.twins
	r.twins = 0
	if name != "" && !whole && text != above {
		if other, _ := cellvalue.Name(above); other == name {
			r.twins = twins + 1
			name, _ = cellvalue.Name(name + " " + string(rune('A'+r.twins%26)))
		}
	}
	r.p.Member.Name = name
}

// address returns the row's address, cut to the length that an entry can hold.
func (r *reader) address(row tablereader.Row) string {
	text := r.text(row, ColAddress)
	if len(text) > maxAddress {
		r.lose(ColAddress, TooLong, text)
	}
	if r.sheet.list || !r.plan.options.House { // the address is not stored, and only helps to find the person
		text = joinFilled(", ", text, r.sheet.commune(row))
	}
	return cellvalue.Truncate(text, maxAddress)
}

// placeName returns the name of a hamlet or commune, or "" if it is too long for an entry.
func (r *reader) placeName(c Column, text string) string {
	if text = cellvalue.Text(text); len(text) > maxHamlet {
		r.lose(c, TooLong, text)
		return ""
	}
	return text
}

// relation parses the person's relation to the head of household. Without one, a person whose name is
// in the head's column is the head.
func (r *reader) relation(row tablereader.Row) {
	m := &r.p.Member
	r.p.Relation = r.text(row, ColRelation)
	m.Relation = r.coded(ColRelation, r.p.Relation)
	if m.Relation != 0 || r.p.Head == "" {
		return
	}
	if crossed(r.p.Head) || population.SpellingKey(r.p.Head) == population.SpellingKey(m.Name) {
		m.Relation = population.RelHead
	}
}

func (r *reader) where(row tablereader.Row) {
	p := &r.p
	p.Former = r.placeName(ColFormer, r.text(row, ColFormer))
	p.Hamlet = r.placeName(ColHamlet, r.text(row, ColHamlet))
	if p.Hamlet == "" && r.sheet.hamletOf {
		p.Hamlet = r.sheet.addressHamlet(row)
	}
	if p.Hamlet == "" {
		p.Hamlet = r.placeName(ColHamlet, r.place)
	}
	area := cmp.Or(cellvalue.TrimDecimals(r.text(row, ColArea)), r.plan.mapping.Answers["area"])
	if area != "" {
		n, err := strconv.ParseUint(area, 10, 31)
		if err != nil || n == 0 {
			if n = uint64(cellformat.LastDigits(area)); n == 0 {
				r.lose(ColArea, BadArea, area)
			}
		}
		p.Area = uint32(n)
	}
}

// household parses the household number. If the number is written only once, it is carried down
// to the next head. The importer decides whether those rows belong to it.
func (r *reader) household(row tablereader.Row) {
	p, s := &r.p, r.sheet
	p.House = r.text(row, ColNumber)
	if s.list { // the number only helps to find the person
		if p.Number, _ = cellformat.HouseNumber(p.House); p.Number.Number == 0 {
			p.Number = population.HouseholdNumber{Number: cellformat.LastDigits(p.House)}
		}
		return
	}
	if r.joinBanner() {
		return
	}
	if p.House == "" {
		if _, has := s.of[ColNumber]; !has || r.any && p.Member.Relation != population.RelHead {
			p.House, p.Number, p.Same = r.house, r.num, true
			return
		}
		if !r.plan.fewNumbers {
			r.lose(ColNumber, BadHousehold, "")
		}
		r.house, r.num, r.any = "", population.HouseholdNumber{}, true
		return
	}
	n, ok := cellformat.HouseNumber(p.House)
	switch {
	case s.ordinals:
		n, ok = population.HouseholdNumber{}, true
	case !ok && s.codes:
		n.Number = cellformat.LastDigits(p.House)
		n.Sheet = 0
		ok = n.Number > 0
	}
	if !ok {
		r.lose(ColNumber, BadHousehold, p.House)
		n = population.HouseholdNumber{}
	}
	p.Number = n
	r.house, r.num, r.any = p.House, n, true
}

func (r *reader) sex(row tablereader.Row) {
	m := &r.p.Member
	if crossedOrDate(r.sheet.cell(row, ColMale)) {
		m.Sex = population.Male
	}
	if crossedOrDate(r.sheet.cell(row, ColFemale)) {
		if m.Sex != population.SexUnknown {
			r.lose(ColSex, AmbiguousWord, r.sheet.cell(row, ColMale).Text)
			m.Sex = population.SexUnknown
			return
		}
		m.Sex = population.Female
	}
	text := r.sheet.cell(row, ColSex).Text
	if text == "" || none(text) && text != "0" {
		if m.Sex == population.SexUnknown {
			m.Sex = r.sheet.uncrossed
		}
		return
	}
	if meant, ok := r.plan.said(ColSex, text); ok {
		text = meant
	}
	sex, ok := sexWord(text)
	if !ok {
		sex = r.sheet.sexes[text]
	}
	if sex == population.SexUnknown && !none(text) {
		r.lose(ColSex, UnknownWord, text)
	}
	m.Sex = sex
}

func crossedOrDate(c tablereader.Cell) bool {
	if c.Text == "" {
		return false
	}
	return crossed(c.Text) || !none(c.Text)
}

// born reads the date of birth from its column, from those of its parts, or from the column of a sex.
func (r *reader) born(row tablereader.Row) {
	c := r.sheet.cell(row, ColBorn)
	if c.Text == "" || r.sheet.has(ColDay) && !isFullDate(c) && r.text(row, ColYear) != "" {
		c = r.apart(row)
	}
	for _, x := range []Column{ColMale, ColFemale} {
		if d := r.sheet.cell(row, x); c.Text == "" && !crossed(d.Text) {
			c = d
		}
	}
	o := r.plan.options
	d, twoDigits, why := r.sheet.dates.read(c, o.Today)
	if why != "" {
		r.lose(ColBorn, why, c.Text)
		return
	}
	if twoDigits && o.Today.Year > 0 {
		d.Year = r.century(row, d)
	}
	switch {
	case !o.Today.IsZero() && o.Today.Before(d) == population.Yes:
		r.lose(ColBorn, Future, c.Text)
	case !r.sheet.list && !o.Book && !o.Date.IsZero() && o.Date.Before(d) == population.Yes: // in a later file it is a birth
		r.lose(ColBorn, AfterBook, c.Text)
	default:
		r.p.Member.Born = d
	}
}

// apart joins the day, month and year of birth from separate columns into one cell.
func (r *reader) apart(row tablereader.Row) tablereader.Cell {
	var parts []string
	for _, x := range []Column{ColDay, ColMonth, ColYear} {
		if s := r.text(row, x); s != "" {
			parts = append(parts, cellvalue.TrimDecimals(s))
		}
	}
	if r.sheet.dates.MonthFirst && len(parts) == 3 {
		parts[0], parts[1] = parts[1], parts[0]
	}
	return tablereader.Cell{Text: strings.Join(parts, "/")}
}

// century resolves a two-digit birth year, using the personal number or the fact that a head,
// spouse or parent cannot be a child.
func (r *reader) century(row tablereader.Row, d population.Date) uint16 {
	if s, err := cellformat.WholeNumber(r.sheet.cell(row, ColID).Text); err == nil && len(s) >= 10 && len(s) <= 12 {
		if m, ok := population.DecodePersonalNumber(strings.Repeat("0", 12-len(s)) + s); ok && m.Year%100 == int(d.Year)%100 && m.Year <= int(r.plan.options.Today.Year) {
			return uint16(m.Year)
		}
	}
	const grown = 15
	switch r.p.Member.Relation {
	case population.RelHead, population.RelSpouse, population.RelParent, population.RelInLaw:
		if int(r.plan.options.Today.Year)-int(d.Year) < grown {
			return d.Year - 100
		}
	}
	return d.Year
}

func (r *reader) word(row tablereader.Row, c Column) population.Code {
	if text := r.sheet.cell(row, c).Text; none(text) && strings.Trim(text, "-–—_.…/\\? ") != "" {
		return r.coded(c, text) // "Chưa" or "0" may be a value in this column
	}
	return r.coded(c, r.text(row, c))
}

// residence parses the residence status. The user's answer to AskTemporary decides whether "Tạm trú"
// (temporary) means a long-term resident or a visitor.
func (r *reader) residence(row tablereader.Row) population.Code {
	text := r.text(row, ColResidence)
	if r.p.Mark == MarkedGone && saysGone(text) {
		return 0
	}
	code := r.coded(ColResidence, text)
	if text == "" && !r.sheet.list {
		code = r.remarkedResidence(row)
	}
	if code == population.ResTemporary {
		switch r.plan.mapping.Answers[AskTemporary] {
		case "long":
			return population.ResLongTerm
		case "short":
			return population.ResVisitor
		}
	}
	return code
}

func (r *reader) coded(c Column, text string) population.Code {
	if text == "" {
		return 0
	}
	v := r.words[c].find(text)
	v.Count++
	if v.Why != "" {
		r.lose(c, v.Why, text)
	}
	return v.Code
}

func (r *reader) numbers(row tablereader.Row) {
	m := &r.p.Member
	var err error
	c := r.sheet.cell(row, ColID)
	if m.Number, err = cellformat.PersonalNumber(c, m.Sex, m.Born, r.sheet.idLost); err != nil {
		r.lose(ColID, numberReason(err, BadIDNumber), c.Text)
	}
	c = r.sheet.cell(row, ColInsurance)
	if m.Insurance, err = cellformat.Insurance(c, m.Sex, m.Born, r.sheet.idInCard); err != nil {
		r.lose(ColInsurance, numberReason(err, BadInsurance), c.Text)
	}
}

// Value returns the person's value for column c as display text in the given language.
func (p *Person) Value(c Column, lang string) string {
	if c.IsHealth() {
		return p.Health.value(c, lang)
	}
	if f := c.field(); f != 0 {
		return codelist.FieldText(&p.Member, f, lang)
	}
	switch c {
	case ColArea:
		if p.Area > 0 {
			return itoa(int(p.Area))
		}
	case ColFormer:
		return p.Former
	case ColHamlet:
		return p.Hamlet
	case ColNumber:
		if p.Number.Number > 0 {
			return p.Number.String()
		}
		return p.House
	case ColAddress:
		return p.Address
	case ColHead:
		return p.Head
	}
	return p.Kin.value(c)
}
