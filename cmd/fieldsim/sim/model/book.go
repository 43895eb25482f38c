package model

import (
	"slices"
	"time"
)

// A Kind says what an Entry records.
type Kind string

// The values of Kind. The four events are named like the terms of a report's balance.
const (
	Birth     Kind = "births"
	Death     Kind = "deaths"
	Arrival   Kind = "arrivals"
	Departure Kind = "departures" // Value is the other commune; "" outside the province

	Listed   Kind = "listed"   // by an imported list
	Missed   Kind = "missed"   // added as a correction; a duplicate if the book has the person
	Removal  Kind = "removal"  // removed as a correction
	Merge    Kind = "merge"    // of two records of Person
	Move     Kind = "move"     // into the household Home
	Insured  Kind = "insured"  // Value is the new insurance number
	Claim    Kind = "claim"    // an answer that the book is right about Person
	Denial   Kind = "denial"   // an answer that two records are different persons
	Waiver   Kind = "waiver"   // an answer that ends the search for a move's other half, or for a lost person
	Transfer Kind = "transfer" // of the household Home to Area
	Assign   Kind = "assign"   // of Area to the collaborator Value
	Sign     Kind = "sign"     // of Month; Value has the signed figures
	Undo     Kind = "undo"
)

// change is the effect of a kind on the population.
var change = map[Kind]int{Listed: 1, Missed: 1, Birth: 1, Arrival: 1, Death: -1, Departure: -1, Removal: -1, Merge: -1}

// An Entry is a save that a station has confirmed.
type Entry struct {
	Kind   Kind
	Person *Person
	Home   *Person // the head of the household
	Area   int
	Value  string
	Undoes *Entry
	Day    time.Time
	Month  time.Time // the first day of the month in which it counts

	Earliest time.Time // the station may date a Merge back to this month

	Page   string // the number in the address of its page; "" if unknown
	Saved  uint64 // the station's count of records after the save
	Hidden bool   // a restored station lacks it for now
}

// A Book is one commune's entries.
type Book struct {
	Code, Name string
	Opened     time.Time
	List       [][]string // the list from which it was opened
	Entries    []*Entry
}

// MonthOf returns the first day of a day's month.
func MonthOf(day time.Time) time.Time { return day.AddDate(0, 0, 1-day.Day()) }

// Add appends an entry. One that is dated in a signed month counts in the first open month.
func (b *Book) Add(e Entry) *Entry {
	if e.Month = MonthOf(e.Day); e.Month.Before(b.FirstOpen()) {
		e.Month = b.FirstOpen()
	}
	b.Entries = append(b.Entries, &e)
	return &e
}

// Live returns the entries that are in force.
func (b *Book) Live() []*Entry {
	undone := make(map[*Entry]bool)
	for _, e := range b.Entries {
		undone[e.Undoes] = undone[e.Undoes] || !e.Hidden
	}
	return slices.DeleteFunc(slices.Clone(b.Entries), func(e *Entry) bool { return e.Hidden || e.Kind == Undo || undone[e] })
}

func (b *Book) last(match func(*Entry) bool) *Entry {
	for _, e := range slices.Backward(b.Live()) {
		if match(e) {
			return e
		}
	}
	return new(Entry)
}

// FirstOpen returns the first month that is not signed.
func (b *Book) FirstOpen() time.Time {
	if e := b.last(func(e *Entry) bool { return e.Kind == Sign }); e.Kind == Sign {
		return e.Month.AddDate(0, 1, 0)
	}
	return b.Opened
}

// AreaOf returns the area of a head's household.
func (b *Book) AreaOf(head *Person) int {
	return b.last(func(e *Entry) bool { return e.Home == head && e.Area != 0 }).Area
}

// Collaborator returns the login of an area's collaborator.
func (b *Book) Collaborator(area int) string {
	return b.last(func(e *Entry) bool { return e.Kind == Assign && e.Area == area }).Value
}

// MaySee reports whether p is or was in a household that a collaborator serves today.
func (b *Book) MaySee(login string, p *Person) bool {
	return slices.ContainsFunc(b.Entries, func(e *Entry) bool {
		return e.Person == p && e.Home != nil && !e.Hidden && b.Collaborator(b.AreaOf(e.Home)) == login
	})
}

// A Record is what a book says about a person.
type Record struct {
	Count     int // records that count as living
	Deaths    int
	Home      *Person
	Insurance string // "" unless the book has recorded a change since the person came
	Exit      *Entry // the last death, departure or removal
	Last      *Entry
	Entered   *Entry // the last one that added a record
	Doubled   bool   // the book has had two records at once
	Waived    bool
	Denied    bool
	Hidden    bool // an entry about the person is hidden
}

// Record returns what b says about p.
func (b *Book) Record(p *Person) (r Record) {
	r.Hidden = slices.ContainsFunc(b.Entries, func(e *Entry) bool { return e.Hidden && e.Person == p })
	for _, e := range b.Live() {
		if e.Person != p {
			continue
		}
		if r.Count += change[e.Kind]; e.Home != nil {
			r.Home = e.Home
		}
		if change[e.Kind] > 0 {
			r.Entered = e
		}
		r.Last, r.Doubled = e, r.Doubled || r.Count > 1
		switch e.Kind {
		case Death:
			r.Deaths++
			r.Exit = e
		case Departure, Removal:
			r.Exit = e
		case Insured, Arrival, Missed:
			r.Insurance = e.Value
		case Denial:
			r.Denied = true
		case Waiver:
			r.Waived = true
		}
	}
	return r
}

// Tally returns the events of a month, and its closing population as "end".
func (b *Book) Tally(month time.Time) map[string]int {
	n := map[string]int{string(Birth): 0, string(Death): 0, string(Arrival): 0, string(Departure): 0, "end": 0}
	for _, e := range b.Live() {
		if _, event := n[string(e.Kind)]; event && e.Month.Equal(month) {
			n[string(e.Kind)]++
		}
		if !e.Month.After(month) {
			n["end"] += change[e.Kind]
		}
	}
	return n
}

// EarlyMerges returns the number of later merges that may count in a month or before it.
func (b *Book) EarlyMerges(month time.Time) (n int) {
	for _, e := range b.Live() {
		if e.Kind == Merge && e.Month.After(month) && !e.Earliest.After(month) {
			n++
		}
	}
	return n
}
