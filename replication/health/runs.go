package health

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Runs has the IDs of the last processes that sent from a station's directory, newest first.
// Two copies of a directory get different IDs from their next start on, whatever their hardware.
// An ID is a count in two hex digits, followed by random characters.
type Runs []string

const (
	runsPrefix = "r-"
	runIDSize  = 6
	maxRuns    = 5 // a capability has at most 32 bytes
)

// Next returns r with the ID of a new process.
func (r Runs) Next() Runs { return r.with(fmt.Sprintf("%02x%s", r.count()+1, rand.Text())[:runIDSize]) }

// count returns the number of processes so far, which wraps around.
func (r Runs) count() uint8 {
	if len(r) == 0 || len(r[0]) != runIDSize {
		return 0
	}
	n, _ := strconv.ParseUint(r[0][:2], 16, 8) // 0 if invalid
	return uint8(n)
}

func (r Runs) with(id string) Runs { return append(Runs{id}, r[:min(len(r), maxRuns-1)]...) }

func (r Runs) has(id string) bool { return slices.Contains(r, id) }

// Capability returns r as a capability of a hello, which older hubs ignore.
func (r Runs) Capability() string { return runsPrefix + strings.Join(r, "") }

// ParseRuns returns the Runs among a hello's capabilities, or nil.
func ParseRuns(capabilities []string) (r Runs) {
	for _, name := range capabilities {
		for ids, ok := strings.CutPrefix(name, runsPrefix); ok && len(ids) >= runIDSize && len(r) < maxRuns; ids = ids[runIDSize:] {
			r = append(r, ids[:runIDSize])
		}
	}
	return r
}

// Senders is what the hub remembers of the processes that sent as one installation.
type Senders struct {
	Current   Runs      `json:"current,omitempty"`
	Since     time.Time `json:"since,omitzero"`      // when Current was first seen
	Abandoned Runs      `json:"abandoned,omitempty"` // processes that the next sender did not descend from
}

// maxHandoverError allows for the clock of a district server.
const maxHandoverError = 30 * time.Minute

// Observe returns s updated with a hello, and reports whether the hello proves that two copies send.
// One change of history proves nothing, because a restored disk looks the same. The proof is that a
// history goes on after another has taken its place.
func (s Senders) Observe(a Arrival) (_ Senders, twin bool) {
	at, dated := a.sent()
	next := Senders{a.Runs, at, s.Abandoned}
	switch {
	case len(a.Runs) == 0, slices.Equal(a.Runs, s.Current):
		return s, false
	case len(s.Current) == 0, a.Runs.has(s.Current[0]):
		return next, false
	case !a.Live && (!dated || at.Before(s.Since)):
		return s, false // a late file
	case s.Current.has(a.Runs[0]):
		// A process has outlived its successor, unless a clock that was ahead has dated a late file.
		if twin = a.Live || a.Handover.Sub(s.Since) > maxHandoverError; !twin {
			return s, false
		}
	}
	twin = twin || slices.ContainsFunc(s.Abandoned, a.Runs.has)
	if twin || int8(a.Runs.count()-s.Current.count()) < maxRuns { // after more starts, even a descendant lacks the ID
		next.Abandoned = slices.DeleteFunc(slices.Clone(s.Abandoned), a.Runs.has).with(s.Current[0])
	}
	return next, twin
}
