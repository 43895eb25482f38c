package phonemsg

import (
	"encoding/json"

	"tramxa/appliance/population"
)

// The kinds of letters to a phone.
const (
	KindBook  Kind = "book"  // the households of her areas
	KindSlips Kind = "slips" // what became of what she handed in
)

// Down is what a station writes. The phone passes over what it does not know.
type Down struct {
	V     int    `json:"v"`
	Kind  Kind   `json:"kind"`
	Key   Bytes  `json:"key,omitempty"`   // which letters to the phone are signed with
	Proof Bytes  `json:"proof,omitempty"` // that it is the station's
	Slips []Fate `json:"slips"`
	// From this month on, the station has no slip of hers but those named.
	From population.Period `json:"from,omitempty"`

	*Book
}

// Book is what a collaborator has with her. Personal numbers are masked.
type Book struct {
	Made    string            `json:"made"` // the day
	Month   population.Period `json:"month"`
	Commune string            `json:"commune"`
	Who     string            `json:"who"`
	Health  bool              `json:"health"` // she keeps the tables about health too
	Areas   []Area            `json:"areas"`
	Entries Bytes             `json:"entries,omitempty"` // what the rules read
	Visits  []Visit           `json:"visits,omitempty"`
}

// Area is an area of hers, with its households in the order of the bảng kê.
type Area struct {
	ID         population.ID `json:"id"`
	Number     uint32        `json:"number"`
	Name       string        `json:"name"`
	Households []Household   `json:"households"`
}

// Household is a sheet of the A0 book.
type Household struct {
	ID      population.ID   `json:"id"`
	No      string          `json:"no"`
	Address string          `json:"address,omitempty"`
	Kind    population.Code `json:"kind,omitempty"`
	Head    population.ID   `json:"head,omitempty"`
	Members []Member        `json:"members"`
}

// Member is a line of the sheet.
type Member struct {
	ID        population.ID   `json:"id"`
	Order     int             `json:"order"` // on the sheet, from 1
	Name      string          `json:"name"`
	Sex       population.Sex  `json:"sex,omitempty"`
	Born      string          `json:"born,omitempty"` // as people write it, dd/mm/yyyy
	Relation  population.Code `json:"relation,omitempty"`
	Marital   population.Code `json:"marital,omitempty"`
	Ethnicity population.Code `json:"ethnicity,omitempty"`
	Education population.Code `json:"education,omitempty"`
	Number    string          `json:"number,omitempty"` // •••456
	Mother    population.ID   `json:"mother,omitempty"`
	Father    population.ID   `json:"father,omitempty"`
	Spouse    population.ID   `json:"spouse,omitempty"`
	Method    population.Code `json:"method,omitempty"`   // with Book.Health only
	Pregnant  bool            `json:"pregnant,omitempty"` // with Book.Health only

	NextOrder int `json:"next_order,omitempty"` // birth order of her next child; 0 if unknown
}

// Visit is somebody whom she should see next.
type Visit struct {
	Household population.ID `json:"household"`
	Person    population.ID `json:"person,omitempty"`
	Why       string        `json:"why"`
	Due       string        `json:"due,omitempty"`
}

// State is how far a slip, or a row of it, has come.
type State string

// The states.
const (
	Received State = "received"
	Returned State = "returned"
	Approved State = "approved" // of a slip
	InBook   State = "in_book"  // of a row
)

// Fate is what became of a slip.
type Fate struct {
	Area   population.ID     `json:"area"`
	Month  population.Period `json:"month"`
	State  State             `json:"state"`
	Note   string            `json:"note,omitempty"`
	Last   uint64            `json:"last,omitempty"`   // newest change of this phone in the slip that the station has
	Letter uint64            `json:"letter,omitempty"` // newest letter about the slip that the station has
	Rows   []RowFate         `json:"rows,omitempty"`   // rows of which there is more to say than of the slip
	Resend bool              `json:"resend,omitempty"` // the station has lost part of the slip and wants it again
}

// RowFate is what became of a row, by its Ref.
type RowFate struct {
	Ref   string `json:"ref"`
	State State  `json:"state"`
	Note  string `json:"note,omitempty"`

	// What the row says, when this phone did not send it: she has another one now.
	N      uint64              `json:"n,omitempty"`
	Table  int                 `json:"table,omitempty"`
	Values map[string][]string `json:"values,omitempty"`
}

// Write makes a letter to a phone. introduce adds the station's key, for a phone that has
// had no letter yet. ErrLarge: it does not fit.
func (s *Station) Write(to Phone, number uint64, d Down, introduce bool) ([]byte, error) {
	if d.V = version; introduce {
		d.Key, d.Proof = s.signed[:], Proof(s.Secret(to.Box), s.signed[:])
	}
	if d.Slips == nil {
		d.Slips = []Fate{}
	}
	payload, err := json.Marshal(d)
	if err != nil {
		return nil, err
	}
	return Seal(Head{Box: to.Box, Down: true, Number: number}, to.Seal[:], s.sign, payload)
}
