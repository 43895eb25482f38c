// Package reportpages serves the reports: viewing, signing and reissuing them, PDFs and cover
// letters, typed figures and targets, the monthly sheet of hamlets, the opening date and earlier
// totals, the areas without a family planning list, lists for other agencies, the dashboard, and the adoption of a circular.
package reportpages

import (
	"embed"
	"sync"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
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

	editions report.EditionCache
	repeats  registrar.RepeatCounter
	signing  sync.Mutex // see sign

	totalsUploads localui.PendingUploads
}

// Routes registers the handlers. Call it once, after setting the exported fields.
func (s *Pages) Routes() {
	s.Handle("GET /thang", access.WholeBook, s.monthPage)
	s.Handle("GET /thang.csv", access.WholeBook, s.reportFile("csv"))
	s.Handle("GET /thang.xlsx", access.WholeBook, s.reportFile("xlsx"))
	s.Handle("GET /thang.pdf", access.WholeBook, s.reportPDF)
	s.Handle("POST /tai-ve/thang", access.WholeBook, s.DownloadHandler("month", "export.month", s.writeMonth))
	s.Handle("GET "+pagekit.SheetPath, access.WholeBook, s.sheetPage)
	s.Handle("GET "+pagekit.SheetPath+".xlsx", access.WholeBook, s.sheetFile)
	s.Handle("GET /thang/khoa", access.Write, s.closePage)
	s.Handle("POST /thang/khoa", access.Write, s.closePost)
	s.Handle("GET "+pagekit.ReissuePath, access.WholeBook, s.reissuePage)
	s.Handle("POST "+pagekit.ReissuePath, access.Write, s.reissuePost)
	s.Handle("GET "+pagekit.DoubleCountsPath, access.Write, s.doubleCountsPage)
	s.Handle("POST "+pagekit.DoubleCountsPath, access.Write, s.doubleCountsPost)
	s.Handle("GET "+pagekit.LetterPath, access.Write, s.letterPage)
	s.Handle("POST "+pagekit.LetterPath, access.Write, s.letterPost)
	s.Handle("GET "+pagekit.LetterPath+".docx", access.Write, s.letterDOCX)
	s.Handle("GET "+pagekit.SignerPath, access.Write, s.signerPage)
	s.Handle("POST "+pagekit.SignerPath, access.Write, s.signerPost)
	s.documentRoutes()

	s.Handle("GET "+pagekit.FiguresPath, access.Write, s.figuresPage)
	s.Handle("POST "+pagekit.FiguresPath, access.Write, s.figuresPost)

	s.Handle("GET "+pagekit.TargetsPath, access.Write, s.targetsPage)
	s.Handle("POST "+pagekit.TargetsPath, access.Write, s.targetsPost)

	s.Handle("GET "+pagekit.OpeningPath, access.Write, s.openingPage)
	s.Handle("POST "+pagekit.OpeningPath, access.Write, s.openingPost)
	s.Handle("GET "+pagekit.MethodListsPath, access.Write, s.methodListsPage)
	s.Handle("POST "+pagekit.MethodListsPath, access.Write, s.methodListsPost)
	s.Handle("GET "+pagekit.TotalsPath, access.Write, s.totalsPage)
	s.Handle("POST "+pagekit.TotalsPath, access.Write, s.totalsPost)
	s.Handle("POST "+pagekit.TotalsPath+"/tep", access.Write, s.totalsFilePost)

	s.Handle("GET "+agencyPath, access.Write, s.agencyPage)
	s.Handle("POST /tai-ve/co-quan", access.Write, s.agencyFile)

	s.dashboardRoutes()
	s.circularRoutes()
}
