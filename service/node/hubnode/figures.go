package hubnode

import (
	"cmp"
	"context"
	"net/http"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/demography"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/officeapi"
)

// MeasuresResponse is the output of 'hub measures'.
type MeasuresResponse struct {
	Period string             `json:"period"`
	Cover  report.Cover       `json:"cover"`
	Extent indicator.Extent   `json:"extent"`
	Tables []demography.Table `json:"tables"`
}

func (n *Node) today() population.Date { return submissions.VietnamDate(n.Hub.Now()) }

func (n *Node) openFigures(w *components) {
	w.handle("GET /v1/measures", n.office().WithPlace(serveMeasures))
	w.handle("POST /v1/outlines", control.JSONHandler(n.importOutlines))
	w.run(func(ctx context.Context) { figures.Run(ctx, n.Hub, n.today, w.log.For("figures", n.Config.ID)) })
}

func serveMeasures(w http.ResponseWriter, r *http.Request, land figures.Snapshot, place indicator.Place) error {
	m, err := officeapi.PeriodParam(r, land)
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

func (n *Node) importOutlines(r *http.Request) (any, error) {
	day, err := n.office().BordersParam(r)
	if err != nil {
		return nil, err
	}
	q := r.URL.Query()
	o := figures.OutlineOptions{ByName: q.Has("by-name"), Preview: q.Has("preview")}
	return figures.ImportOutlineFiles(r.Context(), n.Hub, n.console(), day, o, figures.OutlineFile{Name: q.Get("name"), Reader: r.Body})
}
