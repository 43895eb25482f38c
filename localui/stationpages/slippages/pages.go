// Package slippages serves the pages on which the officer types, prints and approves the
// collaborators' monthly slips, and manages the phones that send them.
package slippages

import (
	"embed"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/localui"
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
	Slips          *slip.Store
	Phones         *Phones

	slips slipSessions
}

// Routes registers the handlers. Call it once, after setting the exported fields.
func (s *Pages) Routes() {
	s.slipRoutes()
	s.phoneRoutes()
}
