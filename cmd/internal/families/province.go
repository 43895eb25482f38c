package families

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Unit is a commune or ward in the province's list.
type Unit struct {
	Code, Kind, Name string // Kind is "Xã" or "Phường"
}

// Title returns the name with its kind.
func (u Unit) Title() string { return u.Kind + " " + u.Name }

// A Merger joins communes into a new one. Their stations keep their own books.
type Merger struct {
	From []string // codes
	To   Unit
	Day  time.Time
}

// A Province is one year of a province whose communes start their books in different months.
type Province struct {
	Books  []*Book
	Absent Unit // the commune that has no book
	Merger Merger
	Split  Split
}

// A Book is the register of one commune. Month 0 is December of the previous year.
type Book struct {
	Unit
	*Commune

	Opened   time.Time    // the day that the opening list describes: the first or last of a month
	First    time.Month   // first month with slips
	Last     time.Month   // last month with slips
	Closed   time.Month   // last closed month; below First if none is closed
	Skipped  []time.Month // open months in which nothing is entered
	Silent   bool         // the station is switched off after Last
	Replaced time.Month   // if not 0, the month from which a new station counts; it has only the lists of the silent one
	NoHealth bool         // the book has no methods, screenings or checks
	Backlog  bool         // the opening list omits this year's children, whose births are entered later

	// The following fields are complete after Province.Finish.

	Initial []Resident                // the opening list
	Months  map[time.Month][]Resident // at the end of each month from that of Opened to December, with visitors
	Events  []Event

	backlog []Event
	whole   *Book // set in a part of a split book
}

// An Event is an event of one person that a book records.
type Event struct {
	// Kind is "birth", "death", "arrival", "departure", "married", "counselled" (a couple), "divorced",
	// "pregnant", "start", "stop", "prenatal", "newborn", "elder" or "premarital". The last four are health checks.
	Kind  string
	Month time.Month // in which the book counts it
	Date  time.Time
	Who   Resident // when it happens; the wife for a method

	Mother   Resident // of a birth, at the end of Month
	Order    int      // of a birth
	Method   int      // that starts or stops
	Complete bool     // a screening covers all diseases
}

// NewProvince returns twelve books on January 1 of year, with about the given number of persons
// each. The first book is three times as large.
func NewProvince(seed uint64, persons, year int) *Province {
	day := func(month time.Month, day int) time.Time { return time.Date(year, month, day, 0, 0, 0, 0, time.UTC) }
	p := &Province{Absent: Unit{"23800", "Xã", "Đèo Sương"},
		Merger: Merger{From: []string{"23773", "23776"}, To: Unit{"23700", "Xã", "Sen Ngà"}, Day: day(time.July, 1)},
		Split:  Split{From: "23767", Area: 2, To: Unit{"23803", "Xã", "Suối Đá"}, Day: day(time.November, 1)},
		Books: []*Book{
			{Unit: Unit{"23764", "Xã", "Suối Mơ"}, Opened: day(time.January, 0), Last: 12, Closed: 12},
			{Unit: Unit{"23767", "Phường", "Bến Trăng"}, Opened: day(time.January, 1), Last: 12, Closed: 7, Skipped: []time.Month{8, 10}},
			{Unit: Unit{"23770", "Xã", "Đồi Sim"}, Opened: day(time.February, 1), Last: 8, Closed: 7, Silent: true, Replaced: 10},
			{Unit: Unit{"23773", "Xã", "Đồng Sen"}, Opened: day(time.March, 1), Last: 12, Closed: 12},
			{Unit: Unit{"23776", "Xã", "Thác Ngà"}, Opened: day(time.May, 1), Last: 12, Closed: 12},
			{Unit: Unit{"23779", "Xã", "Gò Cúc"}, Opened: day(time.April, 1), Last: 12, Closed: 12, NoHealth: true},
			{Unit: Unit{"23782", "Phường", "Cầu Liễu"}, Opened: day(time.June, 30), Last: 12, Closed: 12},
			{Unit: Unit{"23785", "Xã", "Núi Biếc"}, Opened: day(time.July, 1), Last: 12, Closed: 10},
			{Unit: Unit{"23788", "Xã", "Bàu Hạc"}, Opened: day(time.August, 1), Last: 11, Closed: 11},
			{Unit: Unit{"23791", "Xã", "Khe Trúc"}, Opened: day(time.September, 1), Last: 12, Closed: 12, Backlog: true},
			{Unit: Unit{"23794", "Xã", "Cồn Én"}, Opened: day(time.October, 1), Last: 12, Closed: 12, Backlog: true},
			{Unit: Unit{"23797", "Xã", "Rừng Quế"}, Opened: day(time.December, 1), Last: 12, Closed: 11},
		}}
	for i, b := range p.Books {
		size := persons
		if i == 0 {
			size *= 3
		}
		b.First, b.Months = b.Opened.AddDate(0, 0, 1).Month(), make(map[time.Month][]Resident)
		b.Commune = newCommune(seed*100+uint64(i), size, 3, year, b.First, (i+1)*10_000)
		b.firstOpen = b.Closed + 1
	}
	return p
}

// OpeningMonth returns the month of b.Opened.
func (b *Book) OpeningMonth() time.Month {
	if b.Opened.Day() == 1 {
		return b.First
	}
	return b.First - 1
}

// Open simulates the months before the book, after which the commune's lists describe the opening
// date. It returns the births that the list of persons omits.
func (b *Book) Open() (backlog []Row) {
	for b.month+1 < b.First {
		b.SimulateMonth()
	}
	b.detail = rand.New(rand.NewPCG(uint64(b.serial), 19))
	for _, h := range b.Households() {
		for _, p := range h.Members {
			p.details = b.listDetails(p)
		}
	}
	for _, e := range b.events {
		p := e.who
		if !b.Backlog || e.tags[0] != "birth" {
			continue
		}
		if p.Home == nil || p.Mother.Home != p.Home { // the birth is entered for the mother, in her household
			continue
		}
		p.unlisted = true
		p.details = &details{ethnicity: p.Home.Area.Ethnicity, residence: p.Mother.resident().Residence}
		b.backlog = append(b.backlog, Event{Kind: "birth", Month: b.First, Date: p.Born, Who: p.resident()})
		backlog = append(backlog, Row{Table: 1, Home: p.Home, Who: []*Person{p.Mother}, Values: map[string]string{
			"child.name":      p.Name,
			"child.sex":       sexOf(p),
			"child.born":      p.Born.Format(dayLayout),
			"child.ethnicity": itoa(ethnicityCodes[p.details.ethnicity]),
			"order":           itoa(p.order()),
		}})
	}
	b.Initial = slices.DeleteFunc(b.snapshot(), func(r Resident) bool { return r.person.unlisted })
	b.Months[b.OpeningMonth()] = slices.Clone(b.Initial)
	return backlog
}

// order returns a child's birth order.
func (p *Person) order() int { return slices.Index(p.Mother.children, p) + 1 }

// PlanningList is like FamilyPlanningList, but has no methods if the book records none.
func (b *Book) PlanningList() [][]string {
	rows := b.FamilyPlanningList()
	if b.NoHealth {
		column := slices.Index(rows[0], "BPTT")
		for i := range rows {
			rows[i] = slices.Delete(rows[i], column, column+2)
		}
	}
	return rows
}

// NextMonth simulates the next month and returns the rows of its slips.
func (b *Book) NextMonth() []Row {
	var rows []Row
	if slices.Contains(b.Skipped, b.month+1) {
		b.month, b.skipped = b.month+1, b.month+1
	} else {
		rows = b.SimulateMonth()
	}
	b.Months[b.month] = b.snapshot()
	return slices.DeleteFunc(rows, func(r Row) bool { return b.NoHealth && slices.Contains([]int{2, 7, 8, 10, 11, 12}, r.Table) })
}

// Report returns the lines of a form for the months from first to the last simulated one. For a book
// without health records, the lines of 02-DSX and 03-DSX after line 11 do not apply.
func (b *Book) Report(form string, first time.Month) map[string]int {
	c := *b.Commune
	c.events = nil
	for _, e := range b.events {
		if e.who.unlisted && e.day.Equal(e.who.Born) {
			e.month = b.First
		}
		e.tags = slices.DeleteFunc(slices.Clone(e.tags), func(tag string) bool {
			return b.NoHealth && (strings.HasPrefix(tag, "start ") || strings.HasPrefix(tag, "stop ") || strings.HasPrefix(tag, "replace "))
		})
		c.events = append(c.events, e)
	}
	return c.Tally(form, first, b.month)
}

func (b *Book) snapshot() (list []Resident) {
	for _, h := range b.Households() {
		for _, p := range h.Members {
			list = append(list, p.resident())
		}
	}
	return list
}

// Finish completes the Initial, Months and Events of all books. Call it once, after their last months.
func (p *Province) Finish() {
	for _, b := range p.Books {
		b.finish()
	}
}

func (b *Book) finish() {
	for month := b.Last + 1; month <= time.December; month++ {
		b.Months[month] = slices.Clone(b.Months[b.Last])
	}
	complete := func(r *Resident) {
		r.setSexes()
		if b.NoHealth && !r.Male {
			r.Method = NotRecorded
		}
	}
	for i := range b.Initial {
		complete(&b.Initial[i])
	}
	for _, list := range b.Months {
		for i := range list {
			complete(&list[i])
		}
	}
	b.Events = b.backlog
	for _, e := range b.events {
		if e.month >= b.First {
			b.Events = append(b.Events, b.recorded(e)...)
		}
	}
	for i := range b.Events {
		e := &b.Events[i]
		complete(&e.Who)
		if e.Kind == "birth" {
			child, list := e.Who.person, b.Months[e.Month]
			e.Order = child.order()
			if at := slices.IndexFunc(list, func(r Resident) bool { return r.person == child.Mother }); at >= 0 {
				e.Mother = list[at]
			} else { // she left in the month in which the backlog was entered
				e.Mother = b.Initial[slices.IndexFunc(b.Initial, func(r Resident) bool { return r.person == child.Mother })]
			}
		}
	}
}

// recorded returns the events that the book has for the tags of e.
func (b *Book) recorded(e event) (list []Event) {
	for _, tag := range e.tags {
		kind, rest, _ := strings.Cut(tag, " ")
		method, _ := strconv.Atoi(rest)
		switch tag {
		case "birth", "death", "arrival", "departure", "married", "counselled", "divorced", "pregnant":
		case "prenatal basic", "newborn basic", "elder checked", "premarital", "start " + rest, "stop " + rest:
			if b.NoHealth || tag == "stop 0" {
				continue
			}
		default:
			continue
		}
		list = append(list, Event{Kind: kind, Month: e.month, Date: e.day, Who: e.state, Method: method, Complete: slices.Contains(e.tags, kind+" full")})
	}
	return list
}
