package hubpages

import (
	"context"
	"strings"

	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/submissions"
)

// DashboardData returns what the statistics pages and the yearbook show of a province.
func DashboardData(ctx context.Context, o agency.Service, s figures.Snapshot) dashboard.Data {
	return dashboard.Data{Region: s.Region, Shapes: s.Shapes, BorderChanges: s.BorderChanges, Coverage: s.Cover, PartMissing: s.PartMissing, Registers: s.Registers,
		Disclosure: opendata.NewFilter(ctx, o, s.Region, s.Borders), Publisher: strings.TrimSpace(submissions.SenderName + " " + s.Name)}
}

func (h *hubPages) addFigures() {
	if h.o.Hub == nil {
		return
	}
	read := func(ctx context.Context, v *localui.Visit, day population.Date, show func(dashboard.Data) error) error {
		return figures.Read(ctx, submissions.FromHub(h.o.Hub), submissions.VietnamDate(h.o.Now()), day, func(l figures.Snapshot) error {
			data := DashboardData(ctx, agency.Service{Hub: h.o.Hub, Now: h.o.Now}, l)
			data.Concerns = func(code string) ([]dashboard.Concern, error) { return h.concerns(ctx, v, code) }
			return show(data)
		})
	}
	pages := dashboard.Pages(dashboard.Options{Site: h.Site, Read: read, PlacesPath: localui.OutlinesPath,
		CanEditPlaces: func(v *localui.Visit) bool { return h.may(v, manage) },
		IsExternal:    func(v *localui.Visit) bool { return !h.may(v, seeWork) }})
	for pattern, page := range pages {
		h.handle(pattern, seeFigures, page)
	}
	h.handle("GET "+dashboard.CoveragePath, seeFigures, h.coveragePage)
	h.handle("GET "+localui.OutlinesPath, manage, h.outlines)
	h.handle("POST "+localui.OutlinesPath, manage, h.outlines)
	h.addToMenu(dashboard.Path, "menu.atlas", seeFigures)
}
