package unmatched

import (
	"slices"

	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Kind says what an item asks of this station.
type Kind string

// The kinds. Coming and Left are the two ends of a departure, Claimed and Came of an arrival.
const (
	Coming  Kind = "coming"  // the other commune wrote that they left for this one
	Claimed Kind = "claimed" // the other commune wrote that somebody came from this one
	Doubt   Kind = "doubt"   // both books may have one person
	Left    Kind = "left"    // they left this commune, and the other has not written them
	Came    Kind = "came"    // somebody came here, and the other commune wrote no departure
)

// Kinds lists the kinds, first those that wait for this station.
func Kinds() []Kind { return []Kind{Coming, Claimed, Doubt, Left, Came} }

// Answers, as the code list notice_answer has them.
const (
	LivesHere population.Code = 1 // to a doubt: it is one person, who lives in this commune
	NotSo     population.Code = 2 // they did not come; nobody left; they are two persons
	Unknown   population.Code = 3 // to an own entry: the place is not known after all
)

// Takes reports whether an item of the kind can be answered so.
func (k Kind) Takes(answer population.Code) bool {
	if k == Left || k == Came {
		return answer == Unknown
	}
	return answer == NotSo || k == Doubt && answer == LivesHere
}

// Item is one matter between this commune and another.
type Item struct {
	Number uint64          `json:"number"` // the same at both stations; an answer names it
	Kind   Kind            `json:"kind"`
	Unit   uint32          `json:"unit,omitempty"` // the other commune
	Place  string          `json:"place"`          // its name
	Date   population.Date `json:"date,omitzero"`  // of the move
	Said   population.Code `json:"said,omitempty"` // what the other commune answered

	Ours    []population.ID `json:"ours,omitempty"`   // who it is in this book
	Entry   uint64          `json:"entry,omitempty"`  // Left, Came: the entry of this book
	Theirs  []Person        `json:"theirs,omitempty"` // who it is in the other
	Reasons []match.Reason  `json:"reasons,omitempty"`

	// Of Coming.
	To   string          `json:"to,omitempty"`   // the destination as it was written
	Why  population.Code `json:"why,omitempty"`  // reason of the move
	Slip population.ID   `json:"slip,omitempty"` // the paper slip that they took along
	// Digest is that of the paper slip as the other commune recorded it. Older hubs omit it.
	Digest []byte `json:"digest,omitempty"`

	arrived map[population.ID]population.ID // set by Rest: the ids here of those it removed from Theirs
}

// Person is a line of another book. Only a hand-over has all of it. Other items have name,
// sex, birth, hamlet and the last digits of the number.
type Person struct {
	Name   string          `json:"name"`
	Sex    population.Sex  `json:"sex,omitempty"`
	Born   population.Date `json:"born,omitzero"`
	Number string          `json:"number,omitempty"`
	Hamlet string          `json:"hamlet,omitempty"`

	ID        population.ID   `json:"id,omitempty"`
	Relation  population.Code `json:"relation,omitempty"` // to the first of the item
	Ethnicity population.Code `json:"ethnicity,omitempty"`
	Insurance string          `json:"insurance,omitempty"`
	Education population.Code `json:"education,omitempty"`
	Marital   population.Code `json:"marital,omitempty"`
	Mother    population.ID   `json:"mother,omitempty"`
	Father    population.ID   `json:"father,omitempty"`
	Spouse    population.ID   `json:"spouse,omitempty"`
	Method    population.Code `json:"method,omitempty"`
	Since     population.Date `json:"since,omitzero"` // of the method
}

// Answer returns the entry that answers the item. It names nobody of the other commune.
func (it Item) Answer(answer population.Code, today population.Date) population.Entry {
	const doubt, other = 1, 4 // of the code list notice
	e := population.NoticeAnswered{Notice: it.Number, What: other, Answer: answer, Date: today, Persons: it.Ours, Text: it.Place}
	if it.Kind == Doubt {
		e.What = doubt
	}
	return e
}

// Answered returns what a book answered to an item, and the entry; 0 when it did not.
func Answered(book *register.View, number uint64) (answer population.Code, seq uint64) {
	for _, l := range book.Live(population.Ref{Type: population.TypeNotice, ID: population.ID(number)}) {
		if e, ok := l.Entry.(population.NoticeAnswered); ok {
			answer, seq = e.Answer, l.Seq
		}
	}
	return answer, seq
}

// Rest returns what is left of an item by this book, which may be ahead of the hub's letter.
// It is false when nothing is.
func (it Item) Rest(book *register.View) (Item, bool) {
	switch it.Kind {
	case Coming:
		it.arrived = map[population.ID]population.ID{}
		it.Theirs = slices.DeleteFunc(slices.Clone(it.Theirs), func(p Person) bool {
			here := book.Person(it.identify(book, p))
			if here == nil || !here.Exists() || !here.Active() && here.Stays[len(here.Stays)-1].From.Before(it.Date) != population.No {
				return false
			}
			it.arrived[p.ID] = here.ID
			return true
		})
		return it, len(it.Theirs) > 0
	case Left, Came:
		if e, live := book.Entry(it.Entry); e == nil || !live {
			return it, false
		}
	}
	return it, !slices.ContainsFunc(it.Ours, func(id population.ID) bool {
		p := book.Person(id)
		return p == nil || it.Entry == 0 && !p.Active()
	})
}

// identify returns the id in this book of a person of a Coming item, or 0. It also finds a person
// without a personal number who got a new id when taken in from the item's commune.
func (it Item) identify(book *register.View, p Person) population.ID {
	m := p.member()
	if id := match.Identify(book, m); id != 0 {
		return id
	}
	collides, _ := book.Used(p.ID) // true after an error
	for _, id := range book.Similar(population.Key2(p.Name)) {
		here := book.Person(id)
		if here == nil || !here.Exists() || !match.Agree(here.Facts, m.Facts) {
			continue
		}
		// Skip namesakes who came earlier, or who are another person of this item.
		stay := here.Stays[len(here.Stays)-1]
		if !collides && stay.From.Before(it.Date) == population.Yes || slices.ContainsFunc(it.Theirs, func(q Person) bool { return q.ID == id && q.Name == p.Name }) {
			continue
		}
		for _, seq := range book.ActOf(stay.FromSeq) {
			e, _ := book.Entry(seq)
			if taken, ok := e.(population.HandoverTaken); ok && taken.FromUnit == it.Unit {
				return id
			}
		}
	}
	return 0
}

func (p Person) member() population.Member {
	return population.Member{ID: p.ID, Facts: population.Facts{Name: p.Name, Sex: p.Sex, Born: p.Born, Number: p.Number,
		Ethnicity: p.Ethnicity, Insurance: p.Insurance, Education: p.Education, Marital: p.Marital, Residence: population.ResPresent}}
}
