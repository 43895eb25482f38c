package importpages

import (
	"context"
	"slices"
	"strings"
	"sync"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// compared is a list held against the book. Nothing of it is written anywhere.
type compared struct {
	lines []listLine
	only  []onlyHere
	met   map[population.ID]bool // who is in a line
	from  population.Date        // the span of the list's dates of birth
	to    population.Date

	mu     sync.Mutex
	others *others // see writtenSince
}

// others are those in the book who are in no line, as it was at one record.
type others struct {
	at      journal.Seq
	people  map[namedBorn]bool
	numbers map[string]bool
}

type namedBorn struct {
	name string // population.Key1
	born population.Date
}

// listLine is one line of the list.
type listLine struct {
	columnmap.Person
	who  population.ID      // who it is; 0: nobody in the book
	gone bool               // who was in the book, and is not any more
	says []population.Field // what the list says otherwise than the book, or in addition
}

// onlyHere is somebody in the book who is in no line.
type onlyHere struct {
	id   population.ID
	born population.Date
}

// compare finds for each line who in the book it is: first among those who are in
// it, then among those who were.
func (s *Pages) compare(ctx context.Context, v intakeView, say localui.Progress) (any, error) {
	c := &compared{met: make(map[population.ID]bool)}
	var list []match.Person
	for p := range v.Plan.People() {
		l := listLine{Person: *p}
		l.Lost = nil
		c.lines = append(c.lines, l)
		m := p.Member
		list = append(list, match.Person{Ref: uint64(len(list) + 1), Name: m.Name, Sex: m.Sex, Born: m.Born, Number: m.Number, Insurance: m.Insurance,
			Mother: match.Kin{Name: p.Kin.Mother.Name}, Father: match.Kin{Name: p.Kin.Father.Name}})
	}
	say(i18n.Text{Vi: "Đang so với sổ", En: "comparing with the book"}, 0, 0)
	var book []match.Person
	err := s.View(ctx, func(b *register.View) (err error) {
		book, err = match.Book(b, true)
		return err
	})
	if err != nil {
		return nil, err
	}
	here := slices.DeleteFunc(slices.Clone(book), func(p match.Person) bool { return p.Gone })
	gone := slices.DeleteFunc(book, func(p match.Person) bool { return !p.Gone })
	met := make([]bool, len(here))
	var open []match.Person // lines of nobody who is in the book
	for i, l := range match.NewIndex(here).Compare(list) {
		if l.Person < 0 {
			open = append(open, list[i])
			continue
		}
		met[l.Person] = true
		c.lines[i].who = population.ID(here[l.Person].Ref)
		c.met[c.lines[i].who] = true
		c.lines[i].says = append(l.Differs, l.Lacks...)
	}
	for i, l := range match.NewIndex(gone).Compare(open) {
		if l.Person >= 0 {
			at := &c.lines[open[i].Ref-1]
			at.who, at.gone = population.ID(gone[l.Person].Ref), true
		}
	}
	for i, p := range here {
		if !met[i] {
			c.only = append(c.only, onlyHere{population.ID(p.Ref), p.Born})
		}
	}
	c.span()
	return c, ctx.Err()
}

// span finds of which years the list is. One date in two hundred may be mistyped.
func (c *compared) span() {
	var days []population.Date
	for _, l := range c.lines {
		if !l.Member.Born.IsZero() {
			days = append(days, l.Member.Born)
		}
	}
	if len(days) == 0 {
		return
	}
	slices.SortFunc(days, func(a, b population.Date) int { return a.Days() - b.Days() })
	off := len(days) / 200
	c.from, c.to = days[off].First(), days[len(days)-1-off].Last()
}

// within lists who is in the book only and was born in a span.
func (c *compared) within(from, to population.Date) []population.ID {
	var out []population.ID
	for _, o := range c.only {
		if !o.born.IsZero() && o.born.Before(from) != population.Yes && o.born.After(to) != population.Yes {
			out = append(out, o.id)
		}
	}
	return out
}

// standing is what is still to be done about a line.
type standing uint8

const (
	lineSame standing = iota
	lineMissing
	lineDiffers
	lineGone
	lineDone // it was worked off since, or put aside
)

// stands looks a line up in the book as it is now: a form that was written since
// the list was compared has settled it.
func (c *compared) stands(book *register.View, l *listLine) (standing, []population.Field) {
	switch {
	case l.who == 0 && c.writtenSince(book, l):
		return lineDone, nil
	case l.who == 0:
		return lineMissing, nil
	}
	p := book.Person(l.who)
	if p == nil {
		return lineMissing, nil
	}
	if l.gone {
		if p.Active() {
			return lineDone, nil
		}
		return lineGone, nil
	}
	left := slices.DeleteFunc(slices.Clone(l.says), func(f population.Field) bool { return agrees(f, p.Facts, l.Member.Facts) })
	switch {
	case len(left) > 0 && p.Active():
		return lineDiffers, left
	case len(l.says) > 0:
		return lineDone, nil
	}
	return lineSame, nil
}

// writtenSince reports whether somebody of that name and date, or that number, is in
// the book who is in no line.
func (c *compared) writtenSince(book *register.View, l *listLine) bool {
	o, m := c.othersIn(book), l.Member
	return o.people[namedBorn{population.Key1(m.Name), m.Born}] || m.Number != "" && o.numbers[m.Number]
}

// othersIn goes through the book once after each record: a lookup for every line at
// every view of the page would take seconds.
func (c *compared) othersIn(book *register.View) *others {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.others != nil && c.others.at == book.Applied() {
		return c.others
	}
	o := &others{at: book.Applied(), people: make(map[namedBorn]bool), numbers: make(map[string]bool)}
	err := book.Persons(func(p *population.Person) bool {
		if !p.Active() || c.met[p.ID] {
			return true
		}
		o.people[namedBorn{population.Key1(p.Name), p.Born}] = true
		if n, ok := population.NormNumber(p.Number); ok {
			o.numbers[n] = true
		}
		return true
	})
	if err == nil { // else the next view tries again
		c.others = o
	}
	return o
}

func agrees(f population.Field, book, list population.Facts) bool {
	switch f {
	case population.FieldName:
		return population.Key1(book.Name) == population.Key1(list.Name)
	case population.FieldSex:
		return book.Sex == list.Sex
	case population.FieldBorn:
		return book.Born == list.Born
	case population.FieldNumber:
		return book.Number == list.Number
	case population.FieldInsurance:
		return population.InsuranceCore(book.Insurance) == population.InsuranceCore(list.Insurance)
	}
	return true
}

// home finds the household a line belongs to, by the mother, the father, or the
// number of the household; 0 when it is not certain. parent is who told.
func (l *listLine) home(book *register.View) (home population.ID, parent *population.Person) {
	for _, name := range []string{l.Kin.Mother.Name, l.Kin.Father.Name} {
		if p := l.parent(book, name); p != nil {
			return p.Household(), p
		}
	}
	if l.Area != 0 && l.Number.Number != 0 {
		home = book.HouseholdAt(book.AreaByNumber(l.Area), l.Number)
	}
	return home, nil
}

// parent finds the only person of that name who can be a parent.
func (l *listLine) parent(book *register.View, name string) *population.Person {
	var found *population.Person
	if strings.TrimSpace(name) == "" {
		return nil
	}
	for _, id := range book.Similar(population.Key2(name)) {
		p := book.Person(id)
		if p == nil || !p.Active() || population.Key1(p.Name) != population.Key1(name) {
			continue
		}
		if least, most := p.Born.AgeOn(l.Member.Born); !l.Member.Born.IsZero() && (most < 12 || least > 70) {
			continue
		}
		if found != nil {
			return nil
		}
		found = p
	}
	return found
}
