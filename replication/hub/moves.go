package hub

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"tramxa/appliance/handover"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/replication/fsm"
)

// Move is a household that left one commune with a moving slip, as both sides tell it.
type Move struct {
	Slip    population.ID   `json:"slip"`
	From    journal.Station `json:"from"` // 0: no station of this hub gave the slip
	Given   population.Date `json:"given,omitzero"`
	Persons int             `json:"persons"`
	To      journal.Station `json:"to,omitempty"` // 0: nobody has taken them in
	Taken   population.Date `json:"taken,omitzero"`
	Arrived int             `json:"arrived,omitempty"` // of the persons
	// Altered: what was taken in is not what was signed.
	Altered bool `json:"altered,omitempty"`
	// Also is another station that took the household in by the same slip.
	Also journal.Station `json:"also,omitempty"`

	given, taken []byte // digests
	who          string // the departure that it is for
	seq          uint64 // of the entry that gave it
}

// Moves pairs the moving slips that stations gave with those that stations took in. What
// waits comes first, the oldest before the others.
func (h *Hub) Moves() ([]Move, error) {
	found := make(map[population.ID]*Move)
	err := h.fsm.View(func(v *fsm.View) error {
		return v.Stations(func(s fsm.StationRow) error {
			book := v.Register(s.Station)
			for _, l := range book.Handovers() {
				note(found, s.Station, l)
			}
			return book.Err()
		})
	})
	list := make([]Move, 0, len(found))
	newest, arrived := map[string]uint64{}, map[string]bool{}
	for _, m := range found {
		newest[m.who], arrived[m.who] = max(newest[m.who], m.seq), arrived[m.who] || m.To != 0
	}
	for _, m := range found {
		if m.To == 0 && (arrived[m.who] || m.seq < newest[m.who]) {
			continue // the family got another slip: nobody waits for this one
		}
		m.Altered = m.From != 0 && len(m.taken) > 0 && !bytes.Equal(m.given, m.taken)
		list = append(list, *m)
	}
	slices.SortFunc(list, func(a, b Move) int {
		return cmp.Or(cmp.Compare(min(a.To, 1), min(b.To, 1)), cmp.Compare(cmp.Or(a.Given, a.Taken).Days(), cmp.Or(b.Given, b.Taken).Days()), cmp.Compare(a.Slip, b.Slip))
	})
	return list, err
}

func note(found map[population.ID]*Move, station journal.Station, l population.Located) {
	at := func(id population.ID) *Move {
		if found[id] == nil {
			found[id] = &Move{Slip: id}
		}
		return found[id]
	}
	switch e := l.Entry.(type) {
	case population.HandoverGiven:
		m := at(e.ID)
		m.From, m.Given, m.Persons, m.given = station, e.Date, len(e.Persons), e.Digest
		m.who, m.seq = fmt.Sprint(station, e.Household, e.Persons, e.Date), l.Seq
	case population.HandoverTaken:
		if e.Handover.Mint() == handover.ByHub {
			return
		}
		m := at(e.Handover)
		m.Also = m.To
		m.To, m.Taken, m.Arrived, m.taken = station, e.Date, len(e.Persons), e.Digest
	}
}
