// Package movepages serves the pages about moves between communes: the moving slip that a family
// carries, and the list of moves that the hub could not match.
package movepages

import (
	"embed"
	"net/http"

	"tramxa/appliance/exchange/handover"
	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

//go:embed templates/*.html locale
var files embed.FS

func init() { localui.RegisterTemplates(files) }

// Pages holds the dependencies and state of the handlers. See stationpages.Options for the optional fields.
type Pages struct {
	*pagekit.Station
	SignSlip  func(handover.Slip) ([]byte, error)
	Unmatched *unmatched.List

	// ShowArrivalForm shows the form for the household that brought a slip, whose signed text is text.
	ShowArrivalForm func(w http.ResponseWriter, v *localui.Visit, book *register.View, of handover.Slip, text string) error
}

// Routes registers the handlers. Call it once, after setting the exported fields.
func (s *Pages) Routes() {
	s.handoverRoutes()
	s.unmatchedRoutes()
}
