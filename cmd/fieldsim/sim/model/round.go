package model

import (
	"slices"
	"strconv"
)

// A Round asks every person for a number.
type Round struct {
	ID    string
	Owner *Book // nil for the province
}

// The states of a person on a roll, and the sum of the answers, as a result's columns name them.
const (
	Unasked  = "Chưa hỏi"
	Answered = "Đã trả lời"
	Absent   = "Vắng"
	Refused  = "Từ chối"
	Gone     = "Không còn"
	Sum      = "Cộng"
)

// Registration returns the first entry in force that added p, or nil. Rolls and visits refer to it, so
// that they end with its annulment.
func (b *Book) Registration(p *Person) *Entry {
	for _, e := range b.Live() {
		if e.Person == p && change[e.Kind] > 0 {
			return e
		}
	}
	return nil
}

// A Roll holds registrations.
type Roll []*Entry

func (r *Roll) has(e *Entry) bool { return r != nil && slices.Contains(*r, e) }

// Roll returns the registrations of the living persons.
func (b *Book) Roll() *Roll {
	return new(Roll(slices.DeleteFunc(b.Live(), func(e *Entry) bool { return b.Registration(e.Person) != e || b.Record(e.Person).Count == 0 })))
}

// Last returns the last entry about r of one of the kinds, or an empty entry.
func (b *Book) Last(r *Round, kinds ...Kind) *Entry {
	return b.last(func(e *Entry) bool { return e.Round == r && slices.Contains(kinds, e.Kind) })
}

// Outcome returns the Value of the last visit to p, or "".
func (b *Book) Outcome(r *Round, p *Person) string {
	registration := b.Registration(p)
	return b.last(func(e *Entry) bool { return e.Kind == Visit && e.Round == r && e.Visits == registration }).Value
}

// RoundTally returns the least value of each figure of a round, and by how much it may be higher. That is
// zero, unless the station opened the round unobserved, or a person with two records has left or is on a closed roll.
func (b *Book) RoundTally(r *Round) (least, slack map[string]int) {
	least, slack = make(map[string]int), make(map[string]int)
	opening, closing := b.Last(r, Opening), b.Last(r, Closing, Reopening)
	for _, e := range b.Live() {
		if b.Registration(e.Person) != e {
			continue
		}
		record, state := b.Record(e.Person), b.Outcome(r, e.Person)
		left, selected := record.Count == 0, record.Count > 0
		if closing.Kind == Closing {
			selected = closing.Roll.has(e)
			left = left && !b.Dated(record.Exit).Day.After(closing.Day)
		}
		if n, err := strconv.Atoi(state); err == nil {
			state = Answered
			least[Sum] += n
		}
		// A person who left and was typed in again also has two records.
		unsure := record.Entered != e && (record.Exit != nil || closing.Kind == Closing)
		if unsure {
			slack[Unasked] += 2
			slack[Gone] += 2
		} else if record.Count == 2 {
			least[Unasked]++
		}
		switch {
		case state == Answered:
			least[state]++
		case unsure:
			slack[state]++
		case state != "" && !left:
			least[state]++
		case selected && !left:
			least[Unasked]++
		case state != "" || selected || opening.Roll.has(e):
			least[Gone]++
		case opening.Kind == "":
			slack[Gone]++
		}
	}
	return least, slack
}
