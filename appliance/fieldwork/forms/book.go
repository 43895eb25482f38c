package forms

import (
	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// Book is the read access to the register that forms need. It is backed by a station's register
// or by the offline subset on a collaborator's phone.
type Book interface {
	rules.View
	// NewestSeq returns the sequence number of the latest record.
	NewestSeq() uint64
	Areas() []*population.Area
	// PersonAsOf returns a person's state on the date on (zero for no limit), using records up
	// to sequence number known (0 for all). It returns nil if the person was not registered by
	// then.
	PersonAsOf(id population.ID, on population.Date, known uint64) (*population.Person, error)
	// FindPersons returns up to limit persons who match text, best match first. If active is
	// true, it returns only current residents.
	FindPersons(text string, active bool, limit int) ([]*population.Person, error)
	// Err returns the first error encountered by a method that has no error result.
	Err() error
}
