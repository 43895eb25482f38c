package forms

import (
	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// Book is what forms are read beside: the register of a station, or the part of it that
// a collaborator has on her phone.
type Book interface {
	rules.View
	// Newest is the sequence of the newest record.
	Newest() uint64
	Areas() []*population.Area
	// PersonAsOf is a person on a day (zero: whenever), as known when the record known
	// was the newest (0: as known now); nil when not in the book by then.
	PersonAsOf(id population.ID, on population.Date, known uint64) (*population.Person, error)
	// Found lists whom a text may mean, the likeliest first, at most limit.
	Found(text string, active bool, limit int) ([]*population.Person, error)
	// Err is the first error that a method without an error result met.
	Err() error
}
