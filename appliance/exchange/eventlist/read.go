package eventlist

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

// MaxRows is the maximum number of rows in a list.
const MaxRows = 10_000

// Errors returned by Read.
var (
	ErrTooLong = i18n.Errorf("Danh sách dài quá %d dòng. Hãy tách theo năm hoặc theo quý.",
		"the list has more than %d rows; split it by year or quarter", MaxRows)
	ErrNoEvents = i18n.NewError("Không thấy danh sách biến động. Tệp cần một dòng tiêu đề có cột họ tên và cột ngày.",
		"no list of events found; the file needs a header with a column of names and a column of dates")
)

// A List is a parsed list of events.
type List struct {
	Rows     []Row
	Source   Source      // according to the titles; "" if they do not say
	Span     Span        // likewise
	Warnings []i18n.Text // about the parts of the file that were not read
}

// A Party is a person named in a row. Any field may be empty.
type Party struct {
	population.Facts
	Hamlet, Address string
}

// A Row is one event of a list.
type Row struct {
	Sheet string // "" if the file has one sheet
	Line  int
	Kind  Kind            // "" if the row does not say
	Date  population.Date // zero if it is missing or invalid

	Person         Party // the child, the deceased, the mover, or one of a couple
	Spouse         Party // the other of a couple
	Mother, Father Party

	Head     string // name of the head of Person's household
	Relation population.Code
	Area     uint32
	House    population.HouseholdNumber
	Place    string // the other end of a move
	Order    int    // birth order

	Registered bool // Date is the day of registration
	MaySwap    bool // the file leaves open whether Date has the month first
	Struck     bool // the row is struck through
}

// Read parses the events in t. If kind is not "", it is the kind of the tables that Recognize cannot
// identify or, if there are none, of all tables. A register or health list is read only if the file has
// no other table.
func Read(t *tablereader.Table, kind Kind, today population.Date) (*List, error) {
	list := new(List)
	for _, w := range t.Warnings {
		list.Warnings = append(list.Warnings, i18n.Text{Vi: w.Text("vi"), En: w.Text("en")})
	}
	grids := slices.DeleteFunc(columnmap.Grids(t, MaxRows+100), func(g *columnmap.Grid) bool { return len(g.Rows) == 0 })
	var known, unknown bool // of the tables that are no register or health list
	for _, g := range grids {
		if l := layoutOf(g); !g.Hidden && l.rowKinds(today) != nil {
			known = true
		} else if !g.Hidden && !l.isRegister() && !l.isHealthList() {
			unknown = true
		}
	}
	for _, g := range grids {
		l := layoutOf(g)
		kinds := l.rowKinds(today)
		residents := kinds == nil && (l.isRegister() || l.isHealthList()) && (known || unknown)
		if kind != "" && !residents && (kinds == nil || !unknown) {
			kinds = slices.Repeat([]Kind{kind}, len(g.Rows))
		}
		if kinds == nil || g.Hidden {
			list.Warnings = append(list.Warnings, i18n.Sprintf("Không so %d dòng của trang “%s”: trang bị ẩn, hoặc không rõ loại biến động.",
				"%d rows of sheet “%s” were not compared: it is hidden, or its kind of event is unknown.", len(g.Rows), g.Sheet))
			continue
		}
		rows := l.read(kinds, today)
		if list.Rows = append(list.Rows, rows...); g.Cut || len(list.Rows) > MaxRows {
			return nil, ErrTooLong
		}
		list.Source, list.Span = cmp.Or(list.Source, sourceIn(l.title())), list.Span.union(spanIn(l.title()))
	}
	for _, s := range t.Sheets {
		if s.Len() > 2 && !slices.ContainsFunc(grids, func(g *columnmap.Grid) bool { return g.Sheet == s.Name }) {
			list.Warnings = append(list.Warnings, i18n.Sprintf("Không so trang “%s”: không thấy dòng nào có họ tên.", "Sheet “%s” was not compared: it has no names.", s.Name))
		}
	}
	if len(list.Rows) == 0 {
		return nil, ErrNoEvents
	}
	if len(t.Sheets) == 1 {
		for i := range list.Rows {
			list.Rows[i].Sheet = ""
		}
	}
	return list, nil
}

func (l *layout) read(kinds []Kind, today population.Date) []Row {
	var persons [informant][]columnmap.Person
	for r := range persons {
		persons[r] = l.Persons(l.persons[r], today)
	}
	rows := make([]Row, len(l.Rows))
	for i, cells := range l.Rows {
		party := func(r role, sex population.Sex) Party {
			p := persons[r][i]
			p.Member.Sex = cmp.Or(p.Member.Sex, sex)
			return Party{p.Member.Facts, cmp.Or(p.Hamlet, columnmap.HamletOf(p.Address)), p.Address}
		}
		own := persons[subject][i]
		r := Row{Sheet: l.Sheet, Line: cells.Line, Kind: kinds[i], Struck: cells.Struck(), Person: party(subject, 0),
			Mother: party(mother, population.Female), Father: party(father, population.Male),
			Head: own.Head, Relation: own.Member.Relation, Area: own.Area, House: own.Number}
		r.Date, r.Registered = l.dateOf(cells, r.Kind, today)
		from, to := l.cell(cells, l.from), l.cell(cells, l.to)
		switch r.Kind {
		case Birth:
			if r.Person.Born.IsZero() && l.cell(cells, l.date) != "" {
				r.Person.Born = r.Date
			}
			r.Date = r.Person.Born
			r.Order, _ = strconv.Atoi(l.cell(cells, l.order))
			r.Person.defaultHome(r.Mother.Hamlet, r.Mother.Address)
			r.Mother.defaultHome(r.Person.Hamlet, r.Person.Address)
		case Marriage, Divorce:
			r.setCouple(party(wife, population.Female), party(husband, population.Male), party(spouse, 0))
		case Departure:
			r.Place = to
			r.Person.defaultHome(columnmap.HamletOf(from), from)
		case Arrival:
			r.Place = from
			r.Person.defaultHome(columnmap.HamletOf(to), to)
		}
		r.MaySwap = l.MaySwap(cells, r.Date, today)
		rows[i] = r
	}
	return rows
}

// defaultHome sets p's hamlet and address if p has neither.
func (p *Party) defaultHome(hamlet, address string) {
	if p.Hamlet == "" && p.Address == "" {
		p.Hamlet, p.Address = hamlet, address
	}
}

// setCouple sets Person and Spouse to the first two of the row's person and parties who have a name.
func (r *Row) setCouple(parties ...Party) {
	own := r.Person
	parties = slices.DeleteFunc(append([]Party{own}, parties...), func(p Party) bool { return p.Name == "" && p.Number == "" })
	if len(parties) > 0 {
		r.Person = parties[0]
		r.Person.defaultHome(own.Hamlet, own.Address)
	}
	if len(parties) > 1 {
		r.Spouse = parties[1]
	}
}

// Months returns the whole months that the dates of the rows cover, to propose as the list's span. It
// ignores dates that are more than a year from the median.
func (l *List) Months() Span {
	var days []int
	for _, r := range l.Rows {
		if r.Date.Month != 0 {
			days = append(days, r.Date.Days())
		}
	}
	if len(days) == 0 {
		return Span{}
	}
	slices.Sort(days)
	median := days[len(days)/2]
	days = slices.DeleteFunc(days, func(d int) bool { return d < median-366 || d > median+366 })
	month := func(day int) population.Period { return population.PeriodOf(population.DateOfDays(day)) }
	return Span{month(days[0]).First(), month(days[len(days)-1]).Last()}
}

// Digest identifies the list by its events, whatever their order and the format of the file.
func (l *List) Digest() []byte {
	var lines []string
	for _, r := range l.Rows {
		lines = append(lines, fmt.Sprintf("%s %s %q %q\n", r.Kind, r.Date, population.PlainNameKey(r.Person.Name), population.PlainNameKey(r.Spouse.Name)))
	}
	slices.Sort(lines)
	h := sha256.New()
	for _, line := range slices.Compact(lines) {
		h.Write([]byte(line))
	}
	return h.Sum(nil)
}
