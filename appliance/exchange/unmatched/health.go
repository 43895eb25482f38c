package unmatched

import (
	"slices"

	"tramxa/appliance/exchange/handover"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// A Pregnancy is one that was under way when a woman moved between two stations of a commune.
type Pregnancy struct {
	Noticed population.Date `json:"noticed"`
	Due     population.Date `json:"due,omitzero"`
	Order   uint8           `json:"order,omitempty"`
}

// PregnancyOn returns a person's pregnancy on the day of her departure, or the zero value.
func PregnancyOn(book *register.View, id population.ID, day population.Date) Pregnancy {
	if g := timeline.ForPerson(book, id).PregnancyOn(day); g != nil {
		return Pregnancy{g.From, g.Due, g.Order}
	}
	return Pregnancy{}
}

// entries returns the entry that records g for the person id, unless the register has this pregnancy or a
// later one. known is her id in this register, or 0.
func (g Pregnancy) entries(book *register.View, id, known population.ID, arrival population.Date) []population.Entry {
	if g.Noticed.IsZero() {
		return nil
	}
	// The origin has counted the pregnancy, and reports omit only a notice that is certainly before the arrival.
	if g.Noticed.Before(arrival) != population.Yes {
		g.Noticed = arrival.First().AddDays(-1)
	}
	if known != 0 {
		t := timeline.ForPerson(book, known)
		since := func(d population.Date) bool { return !d.IsZero() && d.Before(g.Noticed) != population.Yes }
		if slices.ContainsFunc(t.Pregnancies, func(o timeline.Pregnancy) bool { return since(o.From) || since(o.To) }) {
			return nil
		}
	}
	return []population.Entry{population.PregnancyNoticed{Person: id, Date: g.Noticed, Due: g.Due, Order: g.Order}}
}

// HealthEntries returns the entries that an item of kind HealthMissed still adds to the register.
func (it Item) HealthEntries(book *register.View) []population.Entry {
	p, theirs := book.Person(it.Ours[0]), it.Theirs[0]
	arrival, live := book.Entry(it.Entry)
	if p == nil || !p.Active() || arrival == nil || !live {
		return nil
	}
	if theirs.Method == 0 {
		return theirs.Pregnancy.entries(book, p.ID, p.ID, arrival.When())
	}
	newer := func(l population.LiveEntry) bool {
		return l.Seq > it.Entry && l.Entry.Kind() != population.KindHealthChecked
	}
	if slices.ContainsFunc(timeline.LiveEntries(book, population.TypeHealth, p.ID), newer) {
		return nil
	}
	return handover.MethodEntries(book, p.ID, theirs.Method, theirs.Since, arrival.When())
}
