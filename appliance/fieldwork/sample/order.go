// Package sample measures the errors of a register by a second visit to a random sample (phúc tra).
//
// The hub draws the sample from its replica and sends it to the station as an [Order]. Households
// from the book reveal persons who are duplicated, out of scope or missed, and wrong data. Segments,
// short runs of neighboring households that are walked door to door, reveal whole households that
// the book lacks.
//
// The officer never types a result. She corrects the register with the usual forms and records each
// visit, and [Read] derives the errors by comparing the register at the draw with the register at the
// end. Station and hub therefore compute the same result from the journal.
//
// The package adds no entry kind. A sample is an operation whose DocumentKept entries hold the order
// and the walks, and a visit is a HouseholdVerified entry. docs/vi/cach-tinh.md has the formulas.
package sample

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"tramxa/appliance/population"
)

// Default and maximum sizes of one book's sample. The largest order fits in a journal entry.
const (
	DefaultHouseholds, MaxHouseholds = 100, 500
	DefaultSegments, MaxSegments     = 10, 40

	// MinUnits is the smallest number of households or segments from which a variance can be estimated.
	MinUnits = 2

	maxOrder = 60_000 // bytes of JSON
)

// ErrOrder is wrapped by errors about a malformed order.
var ErrOrder = errors.New("invalid sample order")

// An Order is the sample of one commune's households in one register. It holds no personal data.
// Its JSON is stored in journals, so fields may be added but not changed.
type Order struct {
	Round   string          `json:"round"`   // shared by the orders that the province placed together
	Commune string          `json:"commune"` // unit code on the day of the order
	At      time.Time       `json:"at"`
	Day     population.Date `json:"day"`
	Due     population.Date `json:"due"`
	Seed    string          `json:"seed"`
	// AsOf is the newest record of the register from which the sample was drawn.
	AsOf uint64 `json:"as_of"`
	// Cutoff is the day before which events should have been in that register. Later events
	// were still on their way, so their absence is not an error.
	Cutoff population.Date `json:"cutoff"`

	Frame      Frame           `json:"frame"`
	Households []population.ID `json:"households"` // in book order
	Segments   []Segment       `json:"segments"`   // in book order
}

// Frame is the size of the population from which a sample was drawn.
type Frame struct {
	Persons    int `json:"persons"` // usual residents
	Households int `json:"households"`
	Segments   int `json:"segments"`
}

// A Segment is a run of consecutive households of an area. On the ground it starts at the first
// household and ends just before Next, so every dwelling of the area is in exactly one segment.
type Segment struct {
	Area       population.ID   `json:"area"`
	Households []population.ID `json:"households"`
	Next       population.ID   `json:"next,omitzero"`   // 0: the segment extends to the end of the area
	First      bool            `json:"first,omitempty"` // it also includes the dwellings before its first household
	Persons    int             `json:"persons"`
}

// ID identifies the order within a register.
func (o *Order) ID() string { return o.Round + "-" + o.Commune }

var idForm = regexp.MustCompile(`^[A-Z0-9]{1,16}-[0-9]{1,8}$`)

// Check validates an order that was decoded from JSON.
func (o *Order) Check() error {
	badSegment := func(s Segment) bool { return len(s.Households) == 0 || s.Persons < 0 || s.Persons > o.Frame.Persons }
	switch {
	case !idForm.MatchString(o.ID()):
		return fmt.Errorf("%w: malformed id", ErrOrder)
	case !o.Day.Exact() || !o.Due.Exact() || !o.Cutoff.Exact() || o.AsOf == 0:
		return fmt.Errorf("%w: a date or the register's position is missing", ErrOrder)
	case o.Frame.Persons <= 0 || len(o.Households) == 0 || len(o.Households) > min(MaxHouseholds, o.Frame.Households):
		return fmt.Errorf("%w: wrong number of households", ErrOrder)
	case len(o.Segments) == 0 || len(o.Segments) > min(MaxSegments, o.Frame.Segments) || slices.ContainsFunc(o.Segments, badSegment):
		return fmt.Errorf("%w: wrong segments", ErrOrder)
	}
	return nil
}

// Orders holds a station's current order for each commune in its register.
type Orders []*Order

// Check validates orders that were decoded from JSON.
func (list Orders) Check() error {
	for _, o := range list {
		if o == nil {
			return ErrOrder
		}
		if err := o.Check(); err != nil {
			return err
		}
	}
	return nil
}

// ParseOrder decodes and validates the JSON of an order. It ignores unknown fields.
func ParseOrder(b []byte) (*Order, error) {
	if len(b) > maxOrder {
		return nil, fmt.Errorf("%w: larger than %d bytes", ErrOrder, maxOrder)
	}
	o := new(Order)
	if err := json.Unmarshal(b, o); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrOrder, err)
	}
	return o, o.Check()
}
