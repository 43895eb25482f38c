package officeapi

import (
	"cmp"
	"errors"
	"net/http"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/forecast"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/figures"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

// FiguresResponse is the output of the command 'figures'.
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

// ForecastResponse is the output of the command 'forecast'.
type ForecastResponse struct {
	forecast.Forecast
	Trial  forecast.BacktestResult `json:"trial,omitzero"`
	Cover  report.Cover            `json:"cover"` // of the month from which the forecast starts
	Extent indicator.Extent        `json:"extent"`
}

// BordersParam returns the day whose borders the request asks for, by default today.
func (o Office) BordersParam(r *http.Request) (population.Date, error) {
	day, err := borders.ParseDay(cmp.Or(r.URL.Query().Get("borders"), o.today().String()))
	if err != nil {
		return day, cliout.Usagef("--borders must be a date such as 2025-06-30")
	}
	return day, nil
}

// WithPlace returns a handler that looks up the commune named in the request, or the whole
// territory if none is named, and passes it to serve.
func (o Office) WithPlace(serve func(http.ResponseWriter, *http.Request, figures.Snapshot, indicator.Place) error) control.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		day, err := o.BordersParam(r)
		if err != nil {
			return err
		}
		source, err := o.Source(r)
		if err != nil {
			return err
		}
		return figures.Read(r.Context(), source, o.today(), day, func(land figures.Snapshot) error {
			place, ok := land.Find(r.FormValue("commune"))
			if !ok {
				return hint.Wrap(cliout.Usagef("the %s has no commune %q on %s", o.whole(), r.FormValue("commune"), day), o.communesHint())
			}
			return serve(w, r, land, place)
		})
	}
}

// PeriodParam returns the requested period, by default the last twelve full months.
func PeriodParam(r *http.Request, land figures.Snapshot) (report.Months, error) {
	usual := report.Months{From: land.LastFullMonth() - 11, To: land.LastFullMonth()}
	m, err := report.ParseMonths(cmp.Or(r.FormValue("period"), usual.String()))
	if err != nil {
		return m, cliout.Usagef("--period must have the form 2026-03, 2026-Q1, 2026 or 2026-01..2026-05")
	}
	return m, nil
}

func serveFigures(w http.ResponseWriter, r *http.Request, land figures.Snapshot, place indicator.Place) error {
	m, err := PeriodParam(r, land)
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

func (o Office) serveYearbook(w http.ResponseWriter, r *http.Request, land figures.Snapshot, place indicator.Place) error {
	data, err := o.Dashboard(r, land)
	if err != nil {
		return err
	}
	data.Publisher = cmp.Or(r.FormValue("publisher"), data.Publisher)
	err = dashboard.WriteYearbook(w, data, dashboard.Edition{Code: place.Code, Year: r.FormValue("year"), Format: r.FormValue("format"), Exact: r.FormValue("exact") == "true"})
	if errors.Is(err, localui.ErrBadInput) {
		return cliout.Usagef("--year must be a year with a registered population, such as %d", land.LastFullMonth().Year())
	}
	return err
}
