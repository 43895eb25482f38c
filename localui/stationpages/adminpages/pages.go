// Package adminpages serves the pages that administer the station: users and passwords, sync
// status and courier files, backups and updates, the clock, damaged files, and data requests.
package adminpages

import (
	"embed"
	"net/http"

	"tramxa/appliance/access"
	"tramxa/localui"
	"tramxa/localui/netview"
	"tramxa/localui/pcpages"
	"tramxa/localui/phonesync"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/territorypages"
)

//go:embed templates/*.html locale
var files embed.FS

func init() { localui.RegisterTemplates(files) }

// Pages holds the dependencies and state of the handlers. See stationpages.Options for the optional fields.
type Pages struct {
	*pagekit.Station
	TerritoryPages *territorypages.Pages
	Maintenance    Maintenance
	Checker        Checker
	Clock          Clock
	Courier        Courier
	Leftovers      Leftovers
	Newer          NewerBackups
	Losses         Losses
	Lock           Lock
	Uplink         Uplink
	PhonePost      *phonesync.Syncer // closes the phones of disabled users; may be nil
	Changed        func() <-chan struct{}

	newest newestEntries
}

// Routes registers the handlers. Call it once, after setting the exported fields.
func (s *Pages) Routes() {
	s.Handle("GET /nguoi-dung", access.Head, s.users)
	s.Handle("POST /nguoi-dung", access.Head, s.userAdd)
	s.Handle("POST /nguoi-dung/{so}", access.Head, s.userChange)
	s.Handle("POST /nguoi-dung/{so}/mat-khau", access.Head, s.userPassword)
	s.Handle("GET "+pagekit.PasswordPath, nil, s.passwordPage)
	s.Handle("POST "+pagekit.PasswordPath, nil, s.passwordPost)
	s.Handle("GET "+LockPath, access.Head, s.lockPage)
	s.Handle("POST "+LockPath, access.Head, s.unlessDemo(s.lockPage))
	s.Handle("GET "+NewSheetPath, access.Head, s.newSheetPage)
	s.Handle("POST "+NewSheetPath, access.Head, s.newSheetPage)
	s.Handle("GET "+ConfirmSheetPath, access.Head, s.confirmSheetPage)
	s.Handle("POST "+ConfirmSheetPath, access.Head, s.confirmSheetPage)
	s.Mux.HandleFunc("GET /live", s.live)
	s.Handle("GET /trang-thai", nil, s.syncPage)
	s.Handle("GET /trang-thai/dia-chi", nil, s.addressPage)
	s.Handle("POST /trang-thai/giay-moi", access.Operate, s.unlessDemo(s.joinPost))
	s.Handle("GET "+RekeyPath, access.Head, s.rekeyPage)
	s.Handle("POST "+RekeyPath, access.Head, s.unlessDemo(s.rekeyPage))
	s.Handle("GET "+reclaimPath, nil, s.reclaimPage)
	s.Handle("POST "+reclaimPath, access.Head, s.reclaimPage)
	s.Handle("POST "+filesPath, access.Operate, s.unlessDemo(s.filesPost))
	s.Handle("POST /trang-thai/gui", nil, s.syncNow)
	s.Handle("POST /trang-thai/duong-truyen", access.Operate, s.unlessDemo(s.meteredPost))
	s.Handle("POST "+districtPath, access.Operate, s.unlessDemo(s.districtPost))
	s.Handle("GET /trang-thai"+netview.Path, nil, s.connectionPage)
	s.Handle("POST /trang-thai"+netview.Path, nil, s.unlessDemo(s.connectionPage))
	s.Handle("POST /trang-thai"+netview.ProxyPath, access.Operate, s.unlessDemo(s.connectionPage))
	s.Handle("GET "+provincePath, nil, s.provincePage)
	s.Handle("POST "+provincePath, access.Operate, s.provincePage)
	s.courierRoutes()
	s.leftRoutes()
	s.newerRoutes()

	s.checkRoutes()
	s.damagedRoutes()
	s.Handle("GET /ky-thuat", access.Maintain, s.maintenancePage)
	s.Handle("POST /ky-thuat/sao-luu", access.Maintain, s.unlessDemo(s.backupNow))
	s.Handle("POST /ky-thuat/o-sao-luu", access.Maintain, s.unlessDemo(s.useDrive))
	s.Handle("POST /ky-thuat/da-sua", access.Maintain, s.dismissRepairs)
	s.Handle("POST /ky-thuat/cap-nhat", access.Maintain, s.unlessDemo(s.updatePost))
	s.Handle("GET "+pagekit.FinalizePath, nil, s.finalizePage)
	s.Handle("POST "+pagekit.FinalizePath, access.Maintain, s.finalizePost)
	s.Handle("POST /ky-thuat/may-nay", access.Maintain, s.confirmMove)
	s.Handle("GET /ky-thuat/chan-doan.zip", access.Maintain, s.diagnosis)
	s.Handle("GET /ky-thuat/may", access.Maintain, s.machinePage)
	s.Handle("GET "+pcpages.Path, access.Operate, s.unlessDemo(s.pcPage))
	s.Handle("POST "+pcpages.Path, access.Operate, s.unlessDemo(s.pcPage))

	s.clockRoutes()
	s.caseRoutes()
}

// unlessDemo returns h, or in the demo a page that says so. It is for handlers that change the machine, its
// drives or the connection: the demo runs on a visitor's PC, and its persons must not reach a real province.
func (s *Pages) unlessDemo(h localui.Handler) localui.Handler {
	if !s.IsDemo() {
		return h
	}
	return func(http.ResponseWriter, *http.Request, *localui.Visit) error { return localui.ErrDemo }
}
