// Package reportpages serves the reports: viewing, signing and closing a month, PDFs and cover
// letters, typed figures and targets, the opening date and earlier totals, lists for other
// agencies, the dashboard, and the adoption of a circular.
package reportpages

import (
	"embed"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/localui"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/checkpages"
	"tramxa/localui/stationpages/importpages"
	"tramxa/localui/stationpages/pagekit"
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
	SlipPages   *slippages.Pages
	Documents   *cryptfile.Dir
	Circulars   Circulars
}

// Routes registers the handlers. Call it once, after setting the exported fields.
func (s *Pages) Routes() {
	s.Handle("GET /thang", pagekit.RolesWholeBook, s.monthPage)
	s.Handle("GET /thang.csv", pagekit.RolesWholeBook, s.monthCSV)
	s.Handle("GET /thang.xlsx", pagekit.RolesWholeBook, s.reportXLSX)
	s.Handle("GET /thang.pdf", pagekit.RolesWholeBook, s.reportPDF)
	s.Handle("POST /tai-ve/thang", pagekit.RolesWholeBook, s.DownloadHandler("month", "export.month", s.writeMonth))
	s.Handle("GET /thang/khoa", pagekit.RolesWrite, s.closePage)
	s.Handle("POST /thang/khoa", pagekit.RolesWrite, s.closePost)
	s.Handle("GET "+pagekit.LetterPath, pagekit.RolesWrite, s.letterPage)
	s.Handle("POST "+pagekit.LetterPath, pagekit.RolesWrite, s.letterPDF)
	s.Handle("GET "+pagekit.SignerPath, pagekit.RolesWrite, s.signerPage)
	s.Handle("POST "+pagekit.SignerPath, pagekit.RolesWrite, s.signerPost)
	s.documentRoutes()

	s.Handle("GET "+pagekit.FiguresPath, pagekit.RolesWrite, s.figuresPage)
	s.Handle("POST "+pagekit.FiguresPath, pagekit.RolesWrite, s.figuresPost)

	s.Handle("GET "+pagekit.TargetsPath, pagekit.RolesWrite, s.targetsPage)
	s.Handle("POST "+pagekit.TargetsPath, pagekit.RolesWrite, s.targetsPost)

	s.Handle("GET "+pagekit.OpeningPath, pagekit.RolesWrite, s.openingPage)
	s.Handle("POST "+pagekit.OpeningPath, pagekit.RolesWrite, s.openingPost)
	s.Handle("GET "+pagekit.TotalsPath, pagekit.RolesWrite, s.totalsPage)
	s.Handle("POST "+pagekit.TotalsPath, pagekit.RolesWrite, s.totalsPost)
	s.Handle("POST "+pagekit.TotalsPath+"/tep", pagekit.RolesWrite, s.totalsFilePost)

	s.Handle("GET "+agencyPath, pagekit.RolesWrite, s.agencyPage)
	s.Handle("POST /tai-ve/co-quan", pagekit.RolesWrite, s.agencyFile)

	s.dashboardRoutes()
	s.circularRoutes()
}
