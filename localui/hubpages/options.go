package hubpages

import (
	"context"
	"log/slog"
	"time"

	"tramxa/appliance/auth"
	"tramxa/appliance/lib/check"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/hub"
	"tramxa/replication/province/monitor"
	"tramxa/replication/province/movers"
)

// Options configures a hub node's pages.
type Options struct {
	Board     Board      // required
	Releases  Releases   // nil disables the releases page
	Courier   Courier    // nil disables the courier file page
	Auth      *auth.Auth // required: the operators' accounts
	Place     string     // e.g. "Tỉnh Gia Lai"
	Hosts     []string
	Trust     *TrustPage // nil if the office site has a publicly trusted certificate
	SetupCode string
	Practice  bool
	Now       func() time.Time // defaults to time.Now
	Log       *slog.Logger

	Rebuilding func() (percent int, rebuilding bool) // see hub.Hub.Rebuilding; may be nil

	Hub      *hub.Hub         // nil disables the pages that use the replicated state
	Monitor  *monitor.Monitor // if nil, the servers page lists no alerts
	Staff    StaffOptions
	Movers   MoversOptions
	Stations StationsOptions
	Sharing  SharingOptions
}

// A Board provides the stations, reports and node status that the pages show. Package hubnode
// implements it on a *hub.Hub.
type Board interface {
	Stations(ctx context.Context) ([]hub.StationStatus, error) // sorted by station number
	// Report computes the report of one station, or of all if station is 0, from this node's
	// registers. It returns localui.ErrNoStation for an unknown station.
	Report(ctx context.Context, station uint32, o report.Options) (*report.Report, error)
	Status() Status
	Moves(ctx context.Context) ([]movers.Handover, error) // pending handovers first
}

// Status is the state of this node and its view of the cluster.
type Status struct {
	Node    string
	State   string // leader, follower, candidate, stopped
	Leader  string // "" if unknown
	Term    uint64
	Applied uint64
	Peers   []string   // ids of all nodes
	Checks  check.List // of the whole hub
	Version string
	Sites   []Site // the HTTPS sites that this node serves
}

// Site describes an HTTPS site of the node and its certificate.
type Site struct {
	Kind      string // office, phones
	Addresses []string
	Until     time.Time // certificate expiry; zero if there is no certificate
	Own       bool      // the hub's own CA issues and renews the certificate
}
