// Package stations manages the lifecycle of stations on the hub: inviting one, moving it to
// another PC, replacing it with a successor, and closing it. It also serves the enrollment
// endpoint (package enrolment). Every operation works on any node.
//
// It owns the collections "invitations", "key-invitations", "sealed-keys" and "thefts", keyed by station
// number. The hub never stores an invitation code or a recovery code.
//
// The hub releases a station's encrypted keys only to the PC bound to the station, or while no
// PC is bound. So a stolen recovery sheet is useless until an operator admits a new PC.
package stations

import (
	"context"
	"strconv"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/replication/enrolment"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/replication/province/staff"
)

// Service manages stations on one hub node. Hub, Pin and Now are required.
type Service struct {
	Hub *hub.Hub
	Pin identity.Pin
	Now func() time.Time
	// Practice reports whether the stations hold synthetic data, which need no recovery keys. It may be nil.
	Practice func() bool
	// AdmitDistrict handles a district server's enrollment.
	AdmitDistrict enrolment.Authorizer
	// AdmitServer handles the requests of a new hub node.
	AdmitServer enrolment.Authorizer
	// AssignDistrict assigns a station that joins or recovers through a district server to it.
	AssignDistrict func(context.Context, staff.Actor, identity.District, ...journal.Station) error
	// Log is the staff.Actor.Log of a station that recovers.
	Log func(context.Context, staff.Entry) error
}

// refusal returns an error for an operator's mistake. It wraps hub.ErrRefused.
func refusal(vi, en string) error {
	return &i18n.Error{Text: i18n.Text{Vi: vi, En: en}, Err: hub.ErrRefused}
}

// ErrNoStation means that no station has the given number.
var ErrNoStation = refusal("Tỉnh không có trạm mang số này. Xem lại danh sách trạm.", "the province has no station of this number; see the list of stations")

func keyOf(s journal.Station) string { return strconv.FormatUint(uint64(s), 10) }

func rowOf(v *fsm.View, s journal.Station) (fsm.StationRow, error) {
	row, ok, err := v.Station(s)
	if err == nil && !ok {
		err = ErrNoStation
	}
	return row, err
}
