package stationpages

import (
	"context"
	"log/slog"

	"tramxa/appliance"
	"tramxa/appliance/access"
	"tramxa/appliance/auth"
	"tramxa/appliance/exchange/handover"
	"tramxa/appliance/exchange/notice"
	"tramxa/appliance/exchange/signers"
	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/fieldwork/sample"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/population"
	"tramxa/appliance/recovery/headreset"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/savedquery"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/askpages"
	"tramxa/localui/stationpages/importpages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/reportpages"
	"tramxa/localui/stationpages/slippages"
)

// Options configures a station's pages.
//
// The caller serves the handler over plain HTTP on 127.0.0.1 and over TLS on the LAN; plain
// requests from other machines are rejected. The http.Server should have ReadHeaderTimeout 10
// s, ReadTimeout 30 s, IdleTimeout 2 min and MaxHeaderBytes 16 KiB, and no WriteTimeout,
// because of the websocket. Shutdown does not close websockets: cancel the server's
// BaseContext.
type Options struct {
	Enrollment adminpages.Enrollment // if nil, invitations and the key backup status are hidden
	Connection adminpages.Connection // if nil, the connection test and the proxy setting are hidden

	Book      pagekit.Book           // required
	Registrar *registrar.Registrar   // required
	Worklists *worklist.Keeper       // of Book; if nil, the pages keep their own in memory
	Auth      *auth.Auth             // required
	Status    func() pagekit.Status  // required; called for every page
	Changed   func() <-chan struct{} // returns a channel closed at the next change of Status; if nil, no live updates
	SyncNow   func()                 // starts an exchange with the hub; if nil, no button
	// SetMetered sets whether the connection is metered. If nil, the pages cannot change it.
	SetMetered func(by access.Caller, metered bool) error
	// SetDistrict sets pagekit.District.Setting. If nil, the pages cannot change it.
	SetDistrict func(by access.Caller, setting string) error
	// Access records an access to personal data in the access log. The kind is one of pagekit's
	// Access constants, and ref is the person or household, or 0 for a list. If it fails, the
	// page is not served. If nil, accesses are not logged.
	Access func(ctx context.Context, actor uint32, look string, ref population.ID) error
	// Accesses returns the logged accesses to the given persons and households, oldest first.
	// If nil, extracts list none.
	Accesses func(ctx context.Context, of ...population.ID) ([]appliance.AccessRecord, error)
	// QueryLog is the access log for free questions. If nil, they are not logged.
	QueryLog askpages.Log
	// HeadCode returns the code that identifies the book as of record seq on printouts
	// (journal.HeadCode). If nil, printouts have none.
	HeadCode  func(seq uint64) (string, error)
	Place     string   // display name of the commune, such as "Xã Ia Grai"
	Hosts     []string // additional host names and addresses of this machine, in lower case, without port
	SetupCode string   // allows creating the first account from another machine; if "", only from this one
	Practice  bool     // the book is synthetic, which every page states
	// PracticeOf controls the practice commune. It is set for both the real book's pages and
	// the practice commune's own, and is nil if there is no practice commune.
	PracticeOf  Practice
	Maintenance adminpages.Maintenance
	// Lists enables importing and comparing lists. It may be nil.
	Lists *importpages.ListOptions
	// Documents stores signed documents that are too large for an entry; its files never
	// expire. If nil, signed documents cannot be uploaded.
	Documents *cryptfile.Dir
	// SignerRoots returns the certificate authorities that the province trusts. If nil, none
	// are trusted.
	SignerRoots func() signers.Roots
	Slips       *slip.Store          // collaborators' monthly slips; if nil, slips are disabled
	Leftovers   adminpages.Leftovers // may be nil
	Phones      *slippages.Phones    // collaborators' phones; if nil, phones are disabled
	// SignSlip signs the moving slips that families take to another commune. If nil, moving
	// slips are disabled, as they must be for a synthetic book.
	SignSlip  func(handover.Slip) ([]byte, error)
	Questions *savedquery.Store // if nil, questions cannot be saved
	Notices   *notice.Board     // the province's notices for the home page; may be nil
	Unmatched *unmatched.List   // unmatched moves and duplicates between communes; nil without a hub
	// Courier exchanges records and receipts with the hub as files. It may be nil.
	Courier adminpages.Courier
	Files   adminpages.FileReplication // nil if no files are replicated
	// Circulars adopts forms and code lists signed by the province. It is nil without a hub.
	Circulars reportpages.Circulars
	Clock     adminpages.Clock         // if nil, the pages cannot confirm the time
	Calendar  func() calendar.Calendar // the province's deadlines and holidays; may be nil
	// SampleOrders returns the province's current orders for a second visit. It may be nil.
	SampleOrders func() sample.Orders
	Communes     pagekit.Communes // the national list of communes; if nil, forms take places only as text
	// Counted asks the hub whether another commune counts a person. It returns within a few seconds.
	// If nil, forms do not ask.
	Counted func(ctx context.Context, user uint32, p population.Facts) pagekit.Counted
	Log     *slog.Logger

	Checker   adminpages.Checker  // if nil, the pages show only the problems of the sync
	Losses    adminpages.Losses   // may be nil
	HeadReset *headreset.Resetter // if nil, the login page offers no reset
}
