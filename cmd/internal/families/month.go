package families

import (
	"slices"
	"strconv"
	"time"
)

// A Row is one row of a slip, or an event that the officer enters on a form.
type Row struct {
	Table  int // of the slip; or MoveInside or WrongSex
	Home   *Household
	Who    []*Person         // by their lines on the sheet
	Head   *Person           // the new head, if the head dies
	Spouse *Person           // the person that Who marries
	Into   *Household        // of a move; or where Spouse lives, nil outside the commune
	Values map[string]string // the other columns, as written
}

// Values of Row.Table for events that have no table on the slip.
const (
	MoveInside = -1 // Who moves from Home to Into
	WrongSex   = -2 // Who's birth was keyed with the wrong sex
)

// An event is an occurrence, such as a birth, that Tally counts. Its tags select the report lines.
type event struct {
	month time.Month // in which it is reported
	day   time.Time
	who   *Person
	state Resident // of who, when the event happens
	tags  []string
}

func (c *Commune) count(who *Person, day time.Time, tags ...string) {
	e := event{month: c.month, day: day, who: who, tags: tags}
	if who.Home != nil {
		e.state = who.resident()
	}
	c.events = append(c.events, e)
}

func (c *Commune) write(table int, h *Household, who *Person, pairs ...string) *Row {
	row := Row{Table: table, Home: h, Values: make(map[string]string)}
	if who != nil {
		row.Who = []*Person{who}
	}
	for i := 0; i < len(pairs); i += 2 {
		row.Values[pairs[i]] = pairs[i+1]
	}
	c.busy[h] = true
	c.slip = append(c.slip, row)
	return &c.slip[len(c.slip)-1]
}

// day draws a day of the month and writes it in one of the ways that collaborators do.
func (c *Commune) day() (time.Time, string) {
	d := c.date(c.month, 1+c.r.IntN(28))
	return d, c.written(d)
}

func (c *Commune) written(d time.Time) string {
	if d.Month() == c.month {
		return d.Format(pick(c, "2", "2/1", "02/01/2006"))
	}
	return d.Format(pick(c, "2/1", "2/1/06"))
}

// SimulateMonth simulates the next month and returns the rows of its slips. Events are several
// times as frequent as in life, so that a small commune has all kinds. A household has at
// most one event a month.
func (c *Commune) SimulateMonth() []Row {
	c.month++
	c.slip, c.busy = nil, make(map[*Household]bool)
	if p := c.wrong; p != nil && p.Home != nil {
		p.Male, p.sexCorrected, c.wrong = !p.Male, true, nil
		c.write(WrongSex, p.Home, p)
	}
	for _, p := range c.Residents() {
		if p.pregnancy != nil && !c.busy[p.Home] {
			c.advancePregnancy(p)
		}
	}
	for _, p := range c.Residents() {
		for _, happen := range []func(*Person){c.die, c.marry, c.divorce, c.leave, c.planFamily, c.examine} {
			if p.Home != nil && !c.busy[p.Home] && p.pregnancy == nil {
				happen(p)
			}
		}
	}
	for range 1 + len(c.Areas)/8 {
		if c.chance(0.5) {
			c.arrive(pick(c, c.Areas...))
		}
	}
	c.officeWork()
	return c.slip
}

// die lets p die, with a risk that depends on age. A head dies only if the spouse can succeed.
func (c *Commune) die(p *Person) {
	risk := 0.0005
	switch age := p.Age(c.today()); {
	case age > 60:
		risk = 0.012
	case age < 2 && c.detail != nil: // so that a small province has child deaths
		risk = 0.02
	}
	h := p.Home
	lacksSuccessor := p == h.Head && (p.Spouse == nil || p.Spouse.Home != h)
	if !c.chance(risk) || p == c.wrong || lacksSuccessor {
		return
	}
	day, written := c.day()
	mayBeLate := c.month > c.opening && (c.firstOpen == 0 || c.month <= c.firstOpen)
	if mayBeLate && !c.hadEvent(h, c.month-1) && c.chance(0.3) { // reported a month late
		day = day.AddDate(0, -1, 0)
		written = c.written(day)
	}
	c.count(p, day, "death")
	row := c.write(3, h, p, "date", written)
	if p == h.Head {
		row.Head, h.Head, h.newHead = p.Spouse, p.Spouse, true
	}
	p.dead = true
	if p.Spouse != nil {
		widow(p.Spouse)
	}
	h.remove(p)
}

func (c *Commune) hadEvent(h *Household, month time.Month) bool {
	return slices.ContainsFunc(c.events, func(e event) bool { return e.month == month && e.who.Home == h })
}

// marry weds a son of the house to a bride from outside or from another household.
func (c *Commune) marry(groom *Person) {
	h := groom.Home
	age := groom.Age(c.today())
	isSingleChild := func(p *Person) bool { return p.Marital == Single && p.Relation == "Con" }
	eligible := groom.Male && isSingleChild(groom) && age >= 19
	if !eligible || h.newHead || !c.chance(0.05) {
		return
	}
	var free []*Person
	for _, p := range c.Residents() {
		if p.Male || !isSingleChild(p) {
			continue
		}
		available := p.Home != h && !c.busy[p.Home]
		if a := p.Age(c.today()); available && a >= 17 && a <= age+2 {
			free = append(free, p)
		}
	}
	bride := c.adult(h.Area, false, max(17, age-c.r.IntN(5)))
	if len(free) > 0 && c.chance(0.6) {
		bride = pick(c, free...)
	}
	day, written := c.day()
	row := c.write(6, h, groom, "what", "ket-hon", "value", bride.Name, "date", written)
	row.Spouse, row.Into = bride, bride.Home
	tags := []string{"married"}
	if c.chance(0.2) {
		row.Values["kin"] = "1"
		tags = append(tags, "married kin")
	}
	marked := c.chance(0.5)
	if marked {
		row.Values["counselled"] = "1"
	}
	if marked || groom.examinedBy(day) && bride.examinedBy(day) {
		c.count(groom, day, "counselled")
	}
	wed(groom, bride, day)
	if bride.Home == nil { // she arrives on the wedding day, and so counts here
		h.add(bride, "Con dâu")
		c.writeArrival(bride, "4", day, written)
		slices.Reverse(c.slip[len(c.slip)-2:]) // table 4 is typed before table 6
	}
	for p, legal := range map[*Person]int{groom: 20, bride: 18} {
		if p.Age(day) < legal {
			c.count(p, day, "under age")
		}
		c.count(p, day, tags...)
	}
	if from := bride.Home; from != h {
		c.write(MoveInside, from, bride, "date", day.Format("02/01/2006")).Into = h
		from.remove(bride)
		h.add(bride, "Con dâu")
	}
}

// examinedBy reports whether p had a premarital check on or before a day.
func (p *Person) examinedBy(day time.Time) bool {
	return !p.examined.IsZero() && !p.examined.After(day)
}

func (c *Commune) writeArrival(p *Person, relation string, day time.Time, written string) {
	row := c.write(4, p.Home, nil, "member.name", p.Name, "member.number", p.Number, "member.relation", relation, "member.sex", sexOf(p),
		"member.born", p.Born.Format("2/1/2006"), "member.marital", map[MaritalStatus]string{Single: "1", Married: "2"}[p.Marital], "date", written, "from", "Phường Pleiku")
	if c.detail != nil {
		p.details = c.arrivalDetails(p)
		row.Values["member.ethnicity"], row.Values["member.education"] = itoa(ethnicityCodes[p.details.ethnicity]), itoa(p.details.schooling)
	}
	c.count(p, day, "arrival")
}

func sexOf(p *Person) string { return map[bool]string{true: "male", false: "female"}[p.Male] }

// arrive brings a young family from another commune, with the wife's method.
func (c *Commune) arrive(a *Area) {
	h := a.newHousehold()
	month := c.month
	c.month-- // their children are born before they arrive
	husband, wife := c.couple(a, c.adult(a, true, 27+c.r.IntN(10)))
	if len(wife.children) == 0 {
		c.child(a, wife, c.today().AddDate(0, 0, -20))
	}
	c.month = month
	day, written := c.day()
	h.Head = husband
	h.add(husband, "Chủ hộ")
	c.writeArrival(husband, "1", day, written)
	h.add(wife, "Vợ")
	c.writeArrival(wife, "2", day, written)
	for _, p := range wife.children {
		h.add(p, "Con")
		c.writeArrival(p, "3", day, written)
	}
	wife.screened = true
	for _, p := range wife.children {
		p.screened = true
	}
}

// divorce sometimes ends the marriage of p, if p is a wife of up to 55 who lives with her husband.
func (c *Commune) divorce(p *Person) {
	livesWithHusband := !p.Male && p.Marital == Married && p.Spouse.Home == p.Home
	if !livesWithHusband || p.Age(c.today()) > 55 || !c.chance(0.004) {
		return
	}
	day, written := c.day()
	c.write(6, p.Home, p, "what", "ly-hon", "date", written)
	for _, partner := range []*Person{p, p.Spouse} {
		partner.Marital, partner.Spouse = Divorced, nil
		c.count(partner, day, "divorced")
	}
}

// leave takes a young single person, or a whole household, out of the commune.
func (c *Commune) leave(p *Person) {
	h := p.Home
	who := []*Person{p}
	singleAdult := p != h.Head && p.Marital == Single && p.Age(c.today()) >= 18
	familyHead := p == h.Head && !h.Collective
	mustStay := func(m *Person) bool { return m.Visitor || m == c.wrong }
	switch {
	case singleAdult && c.chance(0.015): // leaves alone
	case familyHead && c.chance(0.003) && !slices.ContainsFunc(h.Members, mustStay):
		who = h.Members
	default:
		return
	}
	day, written := c.day()
	c.write(5, h, nil, "date", written, "to", "Phường Quy Nhơn").Who = who
	for _, m := range who {
		c.count(m, day, "departure")
		h.remove(m)
	}
}

// officeWork generates the month's figures that the officer enters by hand, keyed by their field codes.
func (c *Commune) officeWork() {
	f := make(map[int]int)
	for _, code := range []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 12, 13, 19, 20, 21, 22, 23, 24, 25} {
		f[code] = 1 + c.r.IntN(40)
	}
	f[10], f[11] = c.r.IntN(2), c.r.IntN(2)
	c.figures[c.month] = f
}

func itoa(n int) string { return strconv.Itoa(n) }
