// Package territorypages serves the pages that change hamlets, split and merge areas, set their
// former communes, and assign collaborators to them.
package territorypages

import (
	"embed"
	"sync"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

//go:embed templates/*.html locale
var files embed.FS

func init() { localui.RegisterTemplates(files) }

// Pages holds the dependencies and state of the handlers. See stationpages.Options for the optional fields.
type Pages struct {
	*pagekit.Station
	// Without these two, the user cannot point at the columns of a list of collaborators.
	Uploads *cryptfile.Dir
	Layouts columnmap.Store

	staffFiles  localui.PendingUploads // in Uploads
	staffMu     sync.Mutex             // guards the Layouts of those lists
	territoryMu sync.Mutex             // held from reading the territory until the entries built on it are recorded
}

// Routes registers the handlers. Call it once, after setting the exported fields.
func (s *Pages) Routes() {
	s.staffFiles.Encrypted = s.Uploads

	s.Handle("GET "+pagekit.HamletsPath, access.WholeBook, s.hamletsPage)
	s.Handle("GET "+pagekit.HamletsPath+"/{id}", access.Write, s.hamletPage)
	s.Handle("POST "+pagekit.HamletsPath+"/{id}", access.Write, s.hamletPost)
	s.Handle("GET /dia-ban/{id}/chuyen", access.Write, s.areaMovePage)
	s.Handle("POST /dia-ban/{id}/chuyen", access.Write, s.areaMovePost)
	s.Handle("GET "+originsPath, access.Write, s.originsPage)
	s.Handle("POST "+originsPath, access.Write, s.originsPost)
	s.Handle("GET "+pagekit.CollaboratorsPath, access.WholeBook, s.collaboratorsPage)
	s.Handle("GET "+pagekit.CollaboratorsPath+"/{so}", access.Write, s.collaboratorPage)
	s.Handle("POST "+pagekit.CollaboratorsPath+"/{so}", access.Write, s.collaboratorPost)
	s.Handle("POST "+localui.StaffListPath, access.Write, s.staffListPost)
}
