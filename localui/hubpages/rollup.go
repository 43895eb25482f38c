package hubpages

import (
	"errors"
	"net/http"
	"strconv"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
)

// rollBody is the template data of the report of one station, or of all stations added up.
type rollBody struct {
	reports.View
	Scope   string
	Station string
	Places  []localui.OptionView
	Parts   []partLine
	Empty   bool
}

type partLine struct {
	Title, Href string
	Unit        string
	Homes       int
	Start, End  int
	Change      int
}

func (h *hubPages) options(r *http.Request) (uint32, report.Options, error) {
	q := r.URL.Query()
	o := report.Options{From: h.defaultMonth(r)}
	if ky := q.Get("ky"); ky != "" {
		p, err := population.ParsePeriod(ky)
		if err != nil {
			return 0, o, localui.ErrNotFound
		}
		o.From = p
	}
	if form := q.Get("mau"); report.IsForm(form) {
		o.Layout = form
	}
	if q.Get("tram") == "" {
		return 0, o, nil
	}
	n, err := strconv.ParseUint(q.Get("tram"), 10, 32)
	if err != nil || n == 0 {
		return 0, o, localui.ErrNotFound
	}
	return uint32(n), o, nil
}

// rollUp shows a month's report of one station, or the sum of all stations.
func (h *hubPages) rollUp(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	station, o, err := h.options(r)
	if err != nil {
		return err
	}
	list, err := h.o.Board.Stations(r.Context())
	if err != nil {
		return err
	}
	b := rollBody{Empty: len(list) == 0}
	b.Ky, b.Period = o.From.String(), v.Period(o.From)
	if station != 0 {
		b.Station = strconv.FormatUint(uint64(station), 10)
	}
	q := keptParams(r.URL.Query(), "tram", "mau")
	v.OfferPeriods(localui.PeriodChoice{Path: "/tong-hop", Kept: q, Kinds: localui.Months, Shown: report.Months{From: o.From, To: o.From},
		First: firstMonth, Last: h.currentMonth()})
	q.Set("ky", b.Ky)
	b.CSV = "/tong-hop.csv?" + q.Encode()
	names := make(map[journal.Station]string)
	for _, s := range list {
		names[s.Station] = stationTitle(v.Localizer, s)
		n := strconv.FormatUint(uint64(s.Station), 10)
		b.Places = append(b.Places, localui.OptionView{Value: n, Label: names[s.Station], On: n == b.Station})
	}
	if !b.Empty {
		rep, err := h.o.Board.Report(r.Context(), station, o)
		if err != nil {
			return err
		}
		b.Fill(v.Localizer, rep, "")
		if station != 0 {
			b.Scope = names[journal.Station(station)]
		}
		for _, p := range rep.Parts {
			b.Parts = append(b.Parts, partLine{
				Title: names[p.Station],
				Href:  "/tong-hop?ky=" + b.Ky + "&tram=" + strconv.FormatUint(uint64(p.Station), 10),
				Unit:  p.Unit, Homes: p.Households,
				Start: p.Start.Total, End: p.End.Total, Change: p.End.Total - p.Start.Total,
			})
		}
	}
	return h.Show(w, v, http.StatusOK, "rollup", v.Text("rollup.title", "period", b.Period), b)
}

func (h *hubPages) rollUpCSV(w http.ResponseWriter, r *http.Request, _ *localui.Visit) error {
	station, o, err := h.options(r)
	if err != nil {
		return err
	}
	rep, err := h.o.Board.Report(r.Context(), station, o)
	if errors.Is(err, report.ErrLayout) {
		return errors.Join(localui.ErrNotFound, err)
	}
	if err != nil {
		return err
	}
	return reports.SendCSV(w, rep, "01-DSX-"+o.From.String()+".csv")
}
