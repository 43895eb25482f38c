package hubpages

import (
	"context"
	"log/slog"
	"time"

	"tramxa/appliance/auth"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/hub"
	"tramxa/replication/province/monitor"
	"tramxa/replication/province/movers"
)

// Options are what a hub node's pages need; serve them as a station's.
type Options struct {
	Board     Board      // required
	Releases  Releases   // nil: no page of releases
	Courier   Courier    // nil: no page for files that are carried
	Auth      *auth.Auth // required: the operators' accounts
	Place     string     // e.g. "Tỉnh Gia Lai"
	Hosts     []string
	Trust     *Trust // nil: the office has a certificate that browsers know
	SetupCode string
	Practice  bool
	Now       func() time.Time // nil: time.Now
	Log       *slog.Logger

	Hub      *hub.Hub         // nil: no pages that work with the replicated state
	Monitor  *monitor.Monitor // nil: the servers' page lists no alerts
	Staff    Staff
	Months   Months
	Movers   Movers
	Stations Stations
	Sharing  Sharing
}

// Board is what the hub's pages show. *hub.Hub has it all; the command adapts.
type Board interface {
	Stations(ctx context.Context) ([]StationLine, error) // by station number
	// Report counts one station, or all together when station is 0, by this
	// node's own register. An unknown station is ErrNoStation.
	Report(ctx context.Context, station uint32, o report.Options) (*report.Report, error)
	Status() Status
	Moves(ctx context.Context) ([]movers.Handover, error) // those that wait first
}

// StationLine is a line of the board.
type StationLine struct {
	Station     uint32
	Epoch       uint32
	Name        string
	Unit        string
	UnitName    string
	LastContact time.Time // zero: never
	Watermark   uint64    // records the hub has
	Waiting     uint64    // records the station had beyond it when last heard
	Batches     uint64
	Fenced      bool
	Quarantined uint64
	Other       time.Time   // when another machine last wanted to be this station; zero: none lately
	Version     string      // of its program; "" not known
	Update      *UpdateLine // nil: it has said nothing
}

// Status is this node and what it knows of its cluster.
type Status struct {
	Node     string
	State    string // leader, follower, candidate, stopped
	Leader   string // "" none known
	Term     uint64
	Applied  uint64
	Peers    []string // ids of all nodes
	Problems []string // as the engine says them
	Version  string
	Sites    []Site // by which other machines reach pages of this node
}

// Site is a set of pages with its certificate.
type Site struct {
	Kind      string // office, phones
	Addresses []string
	Until     time.Time   // end of the certificate; zero: there is none
	Own       bool        // of the hub's own authority, which renews it
	Faults    []i18n.Text // what is wrong and what to do
}
