// Package homepages serves the home page: the steps to go live and to sign reports, the to-do lines
// of the other packages, notices, and the lessons of the practice commune. It also lists the newest entries.
package homepages

import (
	"embed"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/notice"
	"tramxa/appliance/recovery/headreset"
	"tramxa/localui"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/checkpages"
	"tramxa/localui/stationpages/importpages"
	"tramxa/localui/stationpages/movepages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/reportpages"
	"tramxa/localui/stationpages/roundpages"
	"tramxa/localui/stationpages/slippages"
)

//go:embed templates/*.html locale
var files embed.FS

func init() { localui.RegisterTemplates(files) }

// Pages holds the dependencies and state of the handlers. See stationpages.Options for the optional fields.
type Pages struct {
	*pagekit.Station
	AdminPages  *adminpages.Pages
	CheckPages  *checkpages.Pages
	ImportPages *importpages.Pages
	MovePages   *movepages.Pages
	ReportPages *reportpages.Pages
	RoundPages  *roundpages.Pages
	SlipPages   *slippages.Pages
	Notices     *notice.Board
	HeadReset   *headreset.Resetter
	HasPractice bool // the station has a practice commune
}

// Routes registers the handlers. Call it once, after setting the exported fields.
func (s *Pages) Routes() {
	s.Handle("GET /{$}", nil, s.home)
	s.Handle("GET "+RecentPath, access.WholeBook, s.recentPage)
	s.Handle("POST "+stepsPath, access.Write, s.stepPost)
	s.Handle("GET "+pagekit.SuccessionPath, access.Head, s.successionPage)
	s.Handle("POST "+pagekit.SuccessionPath, access.Head, s.successionPost)
	s.Handle("POST "+lossPath, access.Write, s.lossPost)
	s.noticeRoutes()
}
