package hubnode

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/demography"
	"tramxa/appliance/reporting/forecast"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/hubpages"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

// FiguresResponse is the output of 'hub figures'.
type FiguresResponse struct {
	Period     string           `json:"period"`
	Cover      report.Cover     `json:"cover"`
	Extent     indicator.Extent `json:"extent"`
	Indicators []IndicatorValue `json:"indicators"`
}

// IndicatorValue is an indicator with its computed value.
type IndicatorValue struct {
	indicator.Indicator
	indicator.Figure
}

// MeasuresResponse is the output of 'hub measures'.
type MeasuresResponse struct {
	Period string             `json:"period"`
	Cover  report.Cover       `json:"cover"`
	Extent indicator.Extent   `json:"extent"`
	Tables []demography.Table `json:"tables"`
}

// ForecastResponse is the output of 'hub forecast'.
type ForecastResponse struct {
	forecast.Forecast
	Trial  forecast.BacktestResult `json:"trial,omitzero"`
	Cover  report.Cover            `json:"cover"` // of the month from which the forecast starts
	Extent indicator.Extent        `json:"extent"`
}

func (n *Node) today() population.Date { return submissions.VietnamDate(n.Hub.Now()) }

func (n *Node) openFigures(w *components) {
	w.handle("GET /v1/figures", n.withPlace(serveFigures))
	w.handle("GET /v1/forecast", n.withPlace(serveForecast))
	w.handle("GET /v1/yearbook", n.withPlace(n.serveYearbook))
	w.handle("GET /v1/measures", n.withPlace(serveMeasures))
	w.handle("POST /v1/outlines", control.JSONHandler(n.importOutlines))
	w.run(func(ctx context.Context) { figures.Run(ctx, n.Hub, n.today, w.log.For("figures", n.Config.ID)) })
}

func (n *Node) bordersParam(r *http.Request) (population.Date, error) {
	day, err := borders.ParseDay(cmp.Or(r.URL.Query().Get("borders"), n.today().String()))
	if err != nil {
		return day, cliout.Usagef("--borders must be a date such as 2025-06-30")
	}
	return day, nil
}

// withPlace returns a handler that looks up the commune named in the request, or the whole province if
// none is named, and passes it to the callback.
func (n *Node) withPlace(say func(http.ResponseWriter, *http.Request, figures.Snapshot, indicator.Place) error) control.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		day, err := n.bordersParam(r)
		if err != nil {
			return err
		}
		return figures.Read(r.Context(), submissions.FromHub(n.Hub), n.today(), day, func(land figures.Snapshot) error {
			place, ok := land.Find(r.FormValue("commune"))
			if !ok {
				return hint.Wrap(cliout.Usagef("the province has no commune %q on %s", r.FormValue("commune"), day), "'tramxa hub borders' lists them")
			}
			return say(w, r, land, place)
		})
	}
}

// periodParam returns the requested period, by default the last twelve full months.
func periodParam(r *http.Request, land figures.Snapshot) (report.Months, error) {
	usual := report.Months{From: land.LastFullMonth() - 11, To: land.LastFullMonth()}
	m, err := report.ParseMonths(cmp.Or(r.FormValue("period"), usual.String()))
	if err != nil {
		return m, cliout.Usagef("--period must have the form 2026-03, 2026-Q1, 2026 or 2026-01..2026-05")
	}
	return m, nil
}

func serveMeasures(w http.ResponseWriter, r *http.Request, land figures.Snapshot, place indicator.Place) error {
	m, err := periodParam(r, land)
	if err != nil {
		return err
	}
	cover, err1 := land.Cover(m, place.Code)
	books, err2 := land.Registers(place.Code)
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	sum := place.Sum(m.From, m.To)
	return cliout.WriteJSON(w, MeasuresResponse{m.String(), cover, sum.Extent, demography.Tables(books, m, sum)})
}

func serveFigures(w http.ResponseWriter, r *http.Request, land figures.Snapshot, place indicator.Place) error {
	m, err := periodParam(r, land)
	if err != nil {
		return err
	}
	a, sum := FiguresResponse{Period: m.String()}, place.Sum(m.From, m.To)
	a.Extent = sum.Extent
	if a.Cover, err = land.Cover(m, place.Code); err != nil {
		return err
	}
	for _, i := range indicator.All {
		a.Indicators = append(a.Indicators, IndicatorValue{i, i.Of(sum)})
	}
	return cliout.WriteJSON(w, a)
}

func serveForecast(w http.ResponseWriter, _ *http.Request, land figures.Snapshot, place indicator.Place) error {
	start := forecast.StartMonth(place)
	a := ForecastResponse{Forecast: forecast.Project(land.Region, place, start)}
	if a.Years == nil {
		return cliout.Refusedf("nobody is in the books yet, so there is nothing to forecast from")
	}
	a.Trial, _ = forecast.Backtest(land.Region, place, start)
	cover, err := land.Cover(report.Months{From: start, To: start}, place.Code)
	if err != nil {
		return err
	}
	a.Cover, a.Extent = cover, place.Sum(start, start).Extent
	return cliout.WriteJSON(w, a)
}

func (n *Node) serveYearbook(w http.ResponseWriter, r *http.Request, land figures.Snapshot, place indicator.Place) error {
	data := hubpages.DashboardData(r.Context(), agency.Service{Hub: n.Hub, Now: n.Hub.Now}, land)
	data.Publisher = cmp.Or(r.FormValue("publisher"), data.Publisher)
	err := dashboard.WriteYearbook(w, data, dashboard.Edition{Code: place.Code, Year: r.FormValue("year"), Format: r.FormValue("format"), Exact: r.FormValue("exact") == "true"})
	if errors.Is(err, localui.ErrBadInput) {
		return cliout.Usagef("--year must be a year with a registered population, such as %d", land.LastFullMonth().Year())
	}
	return err
}

func (n *Node) importOutlines(r *http.Request) (any, error) {
	day, err := n.bordersParam(r)
	if err != nil {
		return nil, err
	}
	return figures.ImportOutlineFiles(r.Context(), n.Hub, day, figures.OutlineFile{Name: r.URL.Query().Get("name"), Reader: r.Body})
}
