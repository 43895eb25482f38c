// Package districts is the hub's side of district servers (package district). It invites them, assigns
// stations to them, signs their rosters and imports the files that they forward.
//
// It owns the collections "districts" and "district-reports", keyed by district number, and the
// stations' link.DistrictDocument. Operators' changes work on any node. Only the leader imports files.
package districts

import (
	"fmt"
	"sync"

	"tramxa/appliance/lib/evidence"
	"tramxa/appliance/lib/i18n"
	"tramxa/replication/district"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
)

// ID is the number of a district.
type ID = district.ServerID

// Service manages districts on one hub node. Hub and Node are required. It must not be copied.
type Service struct {
	Hub  *hub.Hub
	Node *identity.Node
	// Describe adds the province's name, the communes and the deadlines to a roster that has its
	// stations, and returns the communes' outlines as JSON.
	Describe func(*district.Roster) (outlines []byte, err error)
	// OnError is called with the errors that a district sees only as district.Busy.
	OnError func(ID, error)

	once     sync.Once
	mux      evidence.Mux
	turns    district.Turns
	partials partials
}

// refusal returns an error for an operator's mistake. It wraps hub.ErrRefused.
func refusal(vi, en string, args ...any) error {
	return &i18n.Error{Text: i18n.Sprintf(vi, en, args...), Err: hub.ErrRefused}
}

// ErrNoDistrict means that no district has the given number.
var ErrNoDistrict = refusal("Tỉnh không có khu vực mang số này. Xem lại danh sách khu vực.", "the province has no district of this number; see the list of districts")

func keyOf(id ID) string { return fmt.Sprintf("%08d", id) }
