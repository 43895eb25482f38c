package hub

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"tramxa/appliance/exchange/handover"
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
	// Confirmed: a station of this hub issued the slip that was taken in.
	Confirmed bool `json:"confirmed"`
	// Also is another station that took the household in by the same slip.
	Also journal.Station `json:"also,omitempty"`

	given []byte // digest
	unit  uint32 // of the station that gave it
	who   string // the departure that it is for
	seq   uint64 // of the entry that gave it
}

// Moves pairs the moving slips that stations gave with those that stations took in. What
// waits comes first, the oldest before the others.
func (h *Hub) Moves() ([]Move, error) {
	slips := slipTable{}
	var arrivals []arrival
	err := h.fsm.View(func(v *fsm.View) error {
		return v.Stations(func(s fsm.StationRow) error {
			book := v.Register(s.Station)
			unit, _ := strconv.ParseUint(s.Unit, 10, 32)
			for _, l := range book.Handovers() {
				switch e := l.Entry.(type) {
				case population.HandoverGiven:
					slips[e.ID] = append(slips[e.ID], &Move{Slip: e.ID, From: s.Station, Given: e.Date, Persons: len(e.Persons),
						given: e.Digest, unit: uint32(unit), who: fmt.Sprint(s.Station, e.Household, e.Persons, e.Date), seq: l.Seq})
				case population.HandoverTaken:
					if e.Handover.Mint() != handover.ByHub {
						arrivals = append(arrivals, arrival{s.Station, e})
					}
				}
			}
			return book.Err()
		})
	})
	for _, a := range arrivals {
		m := slips.find(a.HandoverTaken)
		m.Also = m.To
		m.To, m.Taken, m.Arrived = a.station, a.Date, len(a.Persons)
		m.Altered = m.From != 0 && len(a.Digest) > 0 && !bytes.Equal(m.given, a.Digest)
		m.Confirmed = m.From != 0 && !m.Altered
	}
	all := slices.Concat(slices.Collect(maps.Values(slips))...)
	newest, arrived := map[string]uint64{}, map[string]bool{}
	for _, m := range all {
		newest[m.who], arrived[m.who] = max(newest[m.who], m.seq), arrived[m.who] || m.To != 0
	}
	list := make([]Move, 0, len(all))
	for _, m := range all {
		if m.To != 0 || !arrived[m.who] && m.seq == newest[m.who] { // else the family got another slip
			list = append(list, *m)
		}
	}
	slices.SortStableFunc(list, func(a, b Move) int {
		return cmp.Or(cmp.Compare(min(a.To, 1), min(b.To, 1)), cmp.Compare(cmp.Or(a.Given, a.Taken).Days(), cmp.Or(b.Given, b.Taken).Days()), cmp.Compare(a.Slip, b.Slip))
	})
	return list, err
}

type arrival struct {
	station journal.Station
	population.HandoverTaken
}

// slipTable holds the slips of each number. Stations of other provinces may use the same numbers.
type slipTable map[population.ID][]*Move

// find returns the slip that e took in, and adds it if no station of this hub issued it. A slip
// with another digest is the same one, altered, only if it names the commune that issued it.
func (t slipTable) find(e population.HandoverTaken) *Move {
	same := t[e.Handover]
	i := slices.IndexFunc(same, func(m *Move) bool { return len(e.Digest) > 0 && bytes.Equal(m.given, e.Digest) })
	if i < 0 {
		// An entry without a digest comes from a letter of this hub.
		i = slices.IndexFunc(same, func(m *Move) bool {
			return m.From != 0 && (len(e.Digest) == 0 || e.FromUnit == 0 || e.FromUnit == m.unit)
		})
	}
	if i >= 0 {
		return same[i]
	}
	m := &Move{Slip: e.Handover, given: e.Digest}
	t[e.Handover] = append(same, m)
	return m
}
