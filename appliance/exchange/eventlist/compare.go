package eventlist

import (
	"context"
	"slices"
	"sync"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/rowmatch"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Options configures Compare.
type Options struct {
	Today   population.Date
	Span    Span     // the days that the list covers
	Since   uint64   // the last record when the comparison began; 0 means now
	OnSlips []Event  // the events on slips that are not approved yet
	Stored  *Minutes // the earlier minutes of the list; may be nil

	Commune string                      // the commune's name, such as "Xã Ia Grai"; may be ""
	Unit    uint32                      // its code
	UnitOf  func(address string) uint32 // returns the code of an address's commune, or 0; may be nil
}

// found holds the results of matching the persons of one row.
type found struct{ person, spouse, mother, father, head rowmatch.Result }

type comparer struct {
	v      *register.View
	o      Options
	events *events
	places *places
	houses func() map[population.HouseholdNumber]population.ID
	listed map[personEvent][]*Item // the missing events so far, by person; by mother for births
	named  map[string][]*Item      // the missing children and newcomers so far, by name

	arrivingHeads map[string]bool // see headsAmongArrivals
}

// Compare compares each row of a list with the register. It does not run the rules, so a clear item
// may still be refused.
func Compare(ctx context.Context, v *register.View, list *List, o Options) (*Comparison, error) {
	wanted := slices.DeleteFunc(slices.Clone(Kinds), func(k Kind) bool {
		return !slices.ContainsFunc(list.Rows, func(r Row) bool { return r.Kind == k })
	})
	c := &comparer{v: v, o: o, places: newPlaces(v, o), listed: make(map[personEvent][]*Item), named: make(map[string][]*Item)}
	c.houses = sync.OnceValue(func() map[population.HouseholdNumber]population.ID { return housesByNumber(v) })
	c.arrivingHeads = headsAmongArrivals(list.Rows)
	persons, err := c.findPersons(ctx, list.Rows)
	if err != nil {
		return nil, err
	}
	if len(wanted) > 0 {
		if c.events, err = readEvents(v, wanted, o); err != nil {
			return nil, err
		}
	}
	out := &Comparison{Items: make([]Item, len(list.Rows)), unconfirmed: !list.Confirmed()}
	for _, sure := range []bool{true, false} { // a twin or namesake must not take the event of a person who has her own row
		for i, r := range list.Rows {
			it := &out.Items[i]
			if sure == (persons[i].person.Verdict == rowmatch.Sure) {
				it.Row, it.Areas = r, c.places.areasOf(r.Person)
				c.compare(it, persons[i])
			}
		}
	}
	counts := func(d population.Date) bool { return o.Span.contains(d) && !v.Opening().IsAfter(d) }
	for i := range out.Items {
		it := &out.Items[i]
		c.nameByNumber(it, list.mapping.Answers[columnmap.AskNumberOnly] == "yes")
		switch it.counts = counts(it.Date); {
		case it.Group == Agrees && list.KindInDoubt:
			it.Group, it.Reason = Unclear, NoKind
		case it.Clear() && out.unconfirmed:
			it.Reason = Unconfirmed
		}
	}
	for _, k := range wanted {
		for _, e := range c.events.all {
			e.counts = counts(e.Date)
			if e.Kind == k && e.row == nil && o.Span.contains(e.Date) {
				c.recallSlip(e, e.Summary(v))
				out.OnlyBook = append(out.OnlyBook, e)
			}
		}
	}
	return out, v.Err()
}

// findPersons matches every person whom the rows name.
func (c *comparer) findPersons(ctx context.Context, rows []Row) ([]found, error) {
	all := make([]found, len(rows))
	var queries []rowmatch.Row
	var results []*rowmatch.Result
	var day population.Date // of the current row
	add := func(into *rowmatch.Result, p Party, q rowmatch.Row) {
		day := day
		if p.HasAge {
			q.Fits = func(_ population.Sex, born population.Date) bool { return p.FitsAge(born, day) }
		}
		if p.Name != "" || p.Number != "" || p.Insurance != "" {
			q.Aged = p.HasAge
			q.Name, q.Sex, q.Born, q.Number, q.Insurance, q.Hamlet, q.Address = p.Name, p.Sex, p.Born, p.Number, p.Insurance, p.Hamlet, p.Address
			queries, results = append(queries, q), append(results, into)
		}
	}
	// A hamlet may have two women called Nguyễn Thị Lan, of whom the register lacks the one who has just married
	// into it. So an event needs her year of birth or her age as well.
	addSubject := func(into *rowmatch.Result, p Party, q rowmatch.Row) {
		q.WeakHamlet = q.WeakHamlet || p.Born.IsZero() && !p.HasAge
		add(into, p, q)
	}

	for i, r := range rows {
		day = r.Date
		f, q := &all[i], rowmatch.Row{Head: r.Head, Area: r.Area, House: r.House}
		aged := func(least, most int) func(population.Sex, population.Date) bool {
			return func(_ population.Sex, born population.Date) bool {
				lo, hi := born.AgeOn(r.Date)
				return hi >= least && lo <= most
			}
		}
		own := q
		own.Mother, own.Father = r.Mother.Name, r.Father.Name
		switch r.Kind {
		case Birth:
			q.Spouse, q.Fits = r.Father.Name, aged(12, 55)
			addSubject(&f.mother, r.Mother, q)
			q.Spouse, q.Fits, q.Optional = r.Mother.Name, aged(14, 85), true
			own.Optional = r.Mother.Name != ""
			addSubject(&f.father, r.Father, q)
			if population.IsUnnamed(r.Person.Name) { // found by the mother
				r.Person.Name = ""
			}
		case Marriage, Divorce:
			own.Fits, q = aged(12, 120), rowmatch.Row{Fits: aged(12, 120), Optional: true}
			own.Optional = r.Kind == Marriage
			if r.Kind == Divorce {
				own.Spouse, q.Spouse = r.Spouse.Name, r.Person.Name
			}
			addSubject(&f.spouse, r.Spouse, q)
		case Arrival:
			own = q
			own.Optional = r.Head != ""
			own.WeakHamlet = true // it is where she goes
		}
		addSubject(&f.person, r.Person, own)
		if r.Relation != population.RelHead {
			add(&f.head, Party{Facts: population.Facts{Name: r.Head}, Hamlet: r.Person.Hamlet, Address: r.Person.Address},
				rowmatch.Row{Area: r.Area, House: r.House, Fits: aged(14, 120), Optional: r.Kind != Arrival})
		}
	}
	o := rowmatch.Options{Repeats: true, ByNumber: true, Commune: rowmatch.Commune{Places: c.places.commune, UnitOf: c.o.UnitOf}}
	got, err := rowmatch.Match(ctx, c.v, len(queries), func(i int) rowmatch.Row { return queries[i] }, o)
	for i, r := range got {
		*results[i] = r
	}
	return all, err
}

// compare sets the group and reason of a row whose persons matched as in f.
func (c *comparer) compare(it *Item, f found) {
	switch {
	case it.Struck:
		it.Group, it.Reason = Ignored, Struck
	case it.Kind == "":
		it.Group, it.Reason, it.Who = Unclear, NoKind, f.person.Person
	case it.Kind == Birth:
		c.birth(it, f)
	case it.Kind == Arrival:
		c.arrival(it, f)
	case it.Kind.isCouple():
		c.couple(it, f)
	default:
		c.exit(it, f)
	}
	if it.Group == Missing && (it.Date.IsZero() || it.Date.After(c.o.Today) == population.Yes) {
		it.Group, it.Reason, it.happened = Unclear, NoDate, false
	}
	c.weigh(it, f)
	c.questionNamesake(it, f)
	if it.Clear() && it.Registered {
		it.Reason = Registered
	}
	if it.Clear() && it.MaySwap {
		it.Reason = DateOrder
	}
}

// resolve returns the person whom a match means. Of several candidates it picks the only one who has an
// event of the row's kind on its date.
func (c *comparer) resolve(it *Item, m rowmatch.Result) *population.Person {
	if m.Verdict != rowmatch.Sure && !it.Date.IsZero() {
		fit := slices.DeleteFunc(slices.Clone(m.Candidates), func(id population.ID) bool { return nearest(c.events.of(it.Kind, id), it.Date, 3) == nil })
		if len(fit) == 1 {
			return c.v.Person(fit[0])
		}
	}
	return c.v.Person(m.Person)
}

// link pairs a row with the register's event, and compares the details of the row's persons.
func (c *comparer) link(it *Item, e *Event, who population.ID, listed Party) {
	it.Who, it.Event, it.Listed, it.happened = who, e, listed.Facts, true
	if e.row != nil {
		it.Group, it.Reason, it.Event, it.happened = Ignored, Repeated, nil, false
		if apart(e.row.Date, it.Date) > sameMove { // probably a namesake
			it.Group, it.Reason = Unclear, TwoDates
		}
		return
	}
	e.row = it
	if apart(e.Date, it.Date) > 0 && !it.Registered {
		it.Differences = append(it.Differences, Difference{"date", e.Date.Vi(), it.Date.Vi()})
	}
	if p := c.v.Person(who); p != nil {
		it.Differences = append(it.Differences, differences(p.Facts, listed.Facts, it.Kind)...)
	}
	switch c.recallSlip(e, it.Summary()); {
	case e.reason != "":
		it.Group, it.Reason = Settled, e.reason
	case len(it.Differences) > 0:
		it.Group = Differs
	default:
		it.Group = Agrees
	}
}

// recallSlip credits the commune with an event that was on a slip when the list was last compared,
// and has been approved since. l is the event's line.
func (c *comparer) recallSlip(e *Event, l Line) {
	if e.reason == Added && !e.noted && c.o.Stored.Has(l, OnSlip) {
		e.reason = OnSlip
	}
}

// differences returns the values of a person that the list would replace.
func differences(book, list population.Facts, k Kind) (out []Difference) {
	sexes := map[population.Sex]string{population.Male: "Nam", population.Female: "Nữ"}
	for _, d := range rowmatch.Compare(book, list) {
		switch {
		case d.Field == population.FieldName && (d.Change == rowmatch.Replaced && !d.Poorer || population.IsUnnamed(book.Name)):
			out = append(out, Difference{"name", book.Name, list.Name})
		case d.Change != rowmatch.Replaced:
		case d.Field == population.FieldSex:
			out = append(out, Difference{"sex", sexes[book.Sex], sexes[list.Sex]})
		case d.Field == population.FieldBorn && k != Birth:
			out = append(out, Difference{"born", book.Born.Vi(), list.Born.Vi()})
		case d.Field == population.FieldNumber:
			out = append(out, Difference{"number", maskNumber(book.Number), maskNumber(list.Number)})
		case d.Field == population.FieldInsurance:
			out = append(out, Difference{"insurance", maskNumber(book.Insurance), maskNumber(list.Insurance)})
		}
	}
	return out
}

// unknown classifies a row whose person was not identified.
func (c *comparer) unknown(it *Item, listed Party, matches ...rowmatch.Result) {
	for _, m := range matches {
		if m.Verdict == rowmatch.Ambiguous {
			it.Candidates = append(it.Candidates, m.Candidates...)
		}
	}
	switch {
	case c.places.isOwn(listed.Address) == population.No:
		it.Group, it.Reason, it.Candidates = Ignored, Elsewhere, nil
	case len(it.Candidates) > 0:
		it.Group, it.Reason = Unclear, SeveralFit
	default:
		it.Group, it.Reason = Unclear, NotFound
	}
}

// propose classifies a row whose event the register lacks for person p, whom m found from listed.
func (c *comparer) propose(it *Item, p *population.Person, m rowmatch.Result, listed Party) {
	it.Who, it.Group, it.happened = p.ID, Missing, true
	last := p.Stays[len(p.Stays)-1]
	leftBefore := last.Out == population.CauseDeparture && last.To.After(it.Date) == population.No
	switch {
	case !p.Active() && (last.Out == population.CauseOut || leftBefore):
		it.Group, it.Reason, it.happened = Ignored, NotResident, false
	case !p.Active():
		it.Group, it.Reason, it.happened = Unclear, Contradicts, false
	case c.isOutsider(m, listed):
		it.Group, it.Reason, it.happened = Unclear, Elsewhere, false
	case m.Verdict != rowmatch.Sure:
		it.Reason = Unsure
	}
}

// isOutsider reports whether a listed person, whose match is m, is taken for one of another commune.
func (c *comparer) isOutsider(m rowmatch.Result, listed Party) bool {
	return (m.Person == 0 || m.Doubt != 0) && c.places.isOwn(listed.Address) == population.No
}

// once marks a missing event as repeated if an earlier row has it for one of the persons.
func (c *comparer) once(it *Item, persons ...population.ID) {
	if it.Group != Missing {
		return
	}
	for _, id := range persons {
		k := personEvent{it.Kind, id}
		if earlier := c.listed[k]; id != 0 && earlier != nil {
			repeats(it, earlier[0])
			return
		}
	}
	for _, id := range persons {
		c.listed[personEvent{it.Kind, id}] = []*Item{it}
	}
}

// repeats marks it as a second row about the event of first.
func repeats(it, first *Item) {
	it.Group, it.Reason, it.happened = Ignored, Repeated, false
	if apart(first.Date, it.Date) > sameMove { // probably a namesake
		it.Group, it.Reason = Unclear, TwoDates
	}
	if first.Clear() && apart(first.Date, it.Date) > 0 {
		first.Reason = TwoDates
	}
}
