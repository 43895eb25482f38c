package stationpages

import (
	"context"
	"log/slog"

	"tramxa/appliance/auth"
	"tramxa/appliance/exchange/handover"
	"tramxa/appliance/exchange/notice"
	"tramxa/appliance/exchange/signers"
	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/population"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/calendar"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/bookpages"
	"tramxa/localui/stationpages/importpages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/reportpages"
	"tramxa/localui/stationpages/slippages"
)

// Options are what a station's pages need.
//
// The caller serves the handler on 127.0.0.1 in the clear and on the LAN with
// TLS (LANCertificate); a request in the clear from another machine is refused.
// Its http.Server should have ReadHeaderTimeout 10 s, ReadTimeout 30 s,
// IdleTimeout 2 min and MaxHeaderBytes 16 KiB; no WriteTimeout, because of the
// websocket. Shutdown does not end websockets: cancel the server's BaseContext.
type Options struct {
	Province adminpages.Province // nil: no invitation is taken, and nothing is said of the keys

	Book      pagekit.Book           // required
	Registrar *registrar.Registrar   // required
	Auth      *auth.Auth             // required
	Status    func() pagekit.Status  // required; called for every page
	Changed   func() <-chan struct{} // a channel closed at the next change of Status; nil: the pill is not live
	SyncNow   func()                 // exchange with the hub now; nil: no button
	// SetMetered says whether the line costs by volume; nil: it cannot be changed here.
	SetMetered func(metered bool) error
	// Access keeps a look at personal data (one of pagekit's Look constants) in the
	// access log; ref is the person or household, 0 for lists. An error refuses
	// the page. nil: not kept.
	Access func(ctx context.Context, actor uint32, look string, ref population.ID) error
	// Seen reads who looked at persons and households out of the access log, oldest first;
	// nil: an extract does not say.
	Seen func(ctx context.Context, of ...population.ID) ([]bookpages.Seen, error)
	// HeadCode is the code by which paper names the book as it was at a record
	// (journal.HeadCode); nil: paper has none.
	HeadCode  func(seq uint64) (string, error)
	Place     string   // what the pages call this place, e.g. "Xã Ia Grai"
	Hosts     []string // further Host names and addresses that are this machine, lower case, without port
	SetupCode string   // lets the first account be made from another machine; "": from this machine only
	Practice  bool     // an invented book: every page says so
	// PracticeOf: in the real book's pages the practice commune that can be
	// entered, in the commune's own (Practice) itself; nil: there is none.
	PracticeOf Practice
	Care       adminpages.Care
	// Lists: books are imported and lists compared on the pages; nil: they are not.
	Lists *importpages.ListOptions
	// Papers holds signed papers that are too large for an entry; it is never swept. nil:
	// none are taken back.
	Papers *cryptfile.Drawer
	// SignerRoots returns the certificate authorities that the province trusts; nil: none.
	SignerRoots func() signers.Roots
	Slips       *slip.Slips          // what collaborators hand in is typed here; nil: it is not
	Left        adminpages.Leftovers // nil: nothing can be left over
	Phones      *slippages.Phones    // of the collaborators; nil: none are invited
	// SignSlip signs the slips that families take to another commune; nil: there are none,
	// for an invented book must not reach a real one.
	SignSlip func(handover.Slip) ([]byte, error)
	Notices  *notice.Board   // of the province, for the first page; nil: none come
	Suspense *unmatched.List // movers and doubles between communes; nil: there is no province
	// Courier carries records and receipts as files; nil: it does not.
	Courier adminpages.Courier
	Files   adminpages.Files // nil: no files are replicated
	// Circulars: forms and code lists that the province signed can be adopted; nil: there
	// is no province.
	Circulars reportpages.Circulars
	Clock     *adminpages.Clock        // nil: the time cannot be confirmed here
	Calendar  func() calendar.Calendar // the province's deadlines and holidays; nil: none
	Log       *slog.Logger
}
