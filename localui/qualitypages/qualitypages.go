// Package qualitypages has the hub's pages on the quality of the communes' books, and the yearly report on the
// data programme. Package hubpages adds them to its site.
package qualitypages

import (
	"embed"
	"net/http"

	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/replication/hub"
	"tramxa/replication/province/staff"
)

//go:embed templates/*.html locale
var pageFiles embed.FS

func init() { localui.RegisterTemplates(pageFiles) }

// The URL paths of the pages.
const (
	Path          = "/chat-luong"
	ProgrammePath = Path + "/chuong-trinh"
)

// Pages serves the pages on a hub's site.
type Pages struct {
	Site  *localui.Site
	Hub   *hub.Hub
	Actor func(*http.Request, *localui.Visit) staff.Actor
	May   func(*localui.Visit, staff.Permission) bool

	FirstMonth   population.Period                     // the earliest on offer
	DefaultMonth func(*http.Request) population.Period // of a request that names no year
}

// Register adds the pages with handle, which must admit only users with the given permission.
func (h *Pages) Register(handle func(pattern string, need staff.Permission, page localui.Handler)) {
	handle("GET "+Path, staff.SeeOperations, h.qualityPage)
	handle("GET "+Path+".xlsx", staff.SeeOperations, h.qualityFile)
	handle("GET "+Path+"/chon-mau", staff.Manage, h.orderPage)
	handle("POST "+Path+"/chon-mau", staff.Manage, h.orderPost)
	handle("GET "+ProgrammePath, staff.SeeOperations, h.programmePage)
	handle("GET "+ProgrammePath+".xlsx", staff.SeeOperations, h.programmeFile)
	handle("GET "+ProgrammePath+".docx", staff.SeeOperations, h.programmeDOCX)
}
