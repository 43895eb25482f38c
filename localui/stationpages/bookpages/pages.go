// Package bookpages serves the pages that read the book: search, areas, households, persons and
// their health, a month's events, exports, and the printed A0 sheets.
package bookpages

import (
	"context"
	"embed"
	"tramxa/appliance"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/pagesearch"
	"tramxa/localui/stationpages/pagekit"
)

//go:embed templates/*.html locale
var files embed.FS

func init() { localui.RegisterTemplates(files) }

// Pages holds the dependencies and state of the handlers. See stationpages.Options for the optional fields.
type Pages struct {
	*pagekit.Station
	Accesses func(ctx context.Context, of ...population.ID) ([]appliance.AccessRecord, error)
	// SlipNote returns a warning about the moving slip with which a household arrived, or nil.
	SlipNote func(w localui.Localizer, book *register.View, household population.ID) *pagekit.Note
	// MoveTodos returns the unmatched moves of a person that the user can act on.
	MoveTodos func(v *localui.Visit, book *register.View, person population.ID) []pagekit.Todo
	// FindPages returns the pages that match a search and that the user may open.
	FindPages func(ctx context.Context, v *localui.Visit, text string) ([]pagesearch.Match, error)

	oldNumbers review.OldNumbers
	prints     printJob
}

// Routes registers the handlers. Call it once, after setting the exported fields.
func (s *Pages) Routes() {
	s.Handle("GET /tim", access.Read, s.search)
	s.Handle("GET /ho/{id}", access.Read, s.household)
	s.Handle("GET /ho/{id}/in", access.Read, s.householdPaper)
	s.Handle("GET /nguoi/{id}", access.Read, s.person)
	s.Handle("GET /nguoi/{id}/trich-luc", access.Write, s.extract)
	s.Handle("GET /dia-ban", access.Read, s.areas)
	s.Handle("GET /bien-dong", access.WholeBook, s.events)

	s.Handle("GET /ho/{id}/suc-khoe", rolesHealth, s.householdHealth)
	s.Handle("GET /nguoi/{id}/suc-khoe", rolesHealth, s.personHealth)

	s.exportRoutes()

	s.Handle("GET "+pagekit.PrintPath, access.Write, s.printPage)
	s.Handle("POST "+pagekit.PrintPath, access.Write, s.printPost)
	s.Handle("POST "+pagekit.PrintPath+"/ho/{id}", access.Write, s.printHousehold)
	s.Handle("POST "+pagekit.PrintPath+"/tep", access.Write, s.printedFile)
}
