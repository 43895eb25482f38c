// Package stations is the life of a station as the province decides it: invited, moved to
// another PC, succeeded by a new station, closed. It keeps the hub's gate (package gate).
// Everything works on any node.
//
// Two shelves of the desk are its own, both by station number: "invitations" and
// "sealed-keys". The hub never has an invitation's code or a recovery code.
//
// Sealed keys leave the hub only while no PC is bound to the station, or for the PC that is.
// So a recovery sheet in the wrong hands opens nothing until an operator lets a new PC in.
package stations

import (
	"strconv"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
)

// Office does this work on one node. All fields are required.
type Office struct {
	Hub *hub.Hub
	Pin identity.Pin
	Now func() time.Time
}

// refusal returns an error for an operator's mistake. It wraps hub.ErrRefused.
func refusal(vi, en string) error {
	return &i18n.Error{Text: i18n.Text{Vi: vi, En: en}, Err: hub.ErrRefused}
}

// ErrNoStation means that no station has the number.
var ErrNoStation = refusal("Tỉnh không có trạm mang số này. Xem lại danh sách trạm.", "the province has no station of this number; see the list of stations")

func keyOf(s journal.Station) string { return strconv.FormatUint(uint64(s), 10) }

func rowOf(v *fsm.View, s journal.Station) (fsm.StationRow, error) {
	row, ok, err := v.Station(s)
	if err == nil && !ok {
		err = ErrNoStation
	}
	return row, err
}

// Addresses are where stations reach the nodes.
func (o *Office) Addresses() (list []string) {
	for _, p := range o.Hub.Peers() {
		if p.Link != "" {
			list = append(list, p.Link)
		}
	}
	return list
}
