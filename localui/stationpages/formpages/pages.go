// Package formpages serves the forms that record, amend and annul entries, and the intake of
// certificates that fills them in.
//
// Package forms defines each form as data; a field's name is its JSON path in the entry. GET fills
// in the form and hides an idempotency key in it. POST parses it into an entry and passes that to
// the registrar. A finding is shown beside the field that it names.
//
// A form that is submitted twice has the same key, so it is recorded once. For both submissions to
// give the same entry, the form also hides the sequence number at which it was first shown, and
// whatever depends on the book (relations, changed fields) is read as of that record.
//
// If the session has expired, the login page keeps the submitted form and resubmits it.
package formpages

import (
	"embed"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/localui"
	"tramxa/localui/stationpages/checkpages"
	"tramxa/localui/stationpages/importpages"
	"tramxa/localui/stationpages/movepages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/slippages"
)

//go:embed templates/*.html locale
var files embed.FS

func init() { localui.RegisterTemplates(files) }

// Pages holds the dependencies and state of the handlers. See stationpages.Options for the optional fields.
type Pages struct {
	*pagekit.Station
	CheckPages  *checkpages.Pages
	ImportPages *importpages.Pages
	MovePages   *movepages.Pages
	SlipPages   *slippages.Pages
	Uploads     *cryptfile.Dir // holds uploaded certificates; if nil, none are accepted
}

// Routes registers the handlers. Call it once, after setting the exported fields.
func (s *Pages) Routes() {
	s.Handle("GET /ghi", access.Write, s.formList)
	s.Handle("GET "+pagekit.AddPersonPath, access.Write, s.addPersonPage)
	s.Handle("GET "+pagekit.ReturnPath, access.Write, s.returnPage)
	s.Handle("GET /ghi/{phieu}", access.Write, s.formPage)
	s.Handle("POST /ghi/{phieu}", access.Write, s.formPost)
	s.Handle("POST /kiem-tra", access.Write, s.checkPost)
	s.Handle("POST /goi-y", access.Read, s.suggest)
	s.Handle("GET /da-luu/{so}", access.WholeBook, s.savedPage)
	s.Handle("GET /dinh-chinh/{so}", access.Write, s.amendPage)
	s.Handle("POST /dinh-chinh/{so}", access.Write, s.amendPost)
	s.Handle("GET /huy/{so}", access.Write, s.annulPage)
	s.Handle("POST /huy/{so}", access.Write, s.annulPost)
	s.Handle("POST /noi-khac", access.Write, s.countedPost)
	s.vitalRoutes()
	s.communesRoutes()
}
