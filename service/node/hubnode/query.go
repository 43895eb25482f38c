package hubnode

import (
	"context"
	"net/http"

	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/savedquery"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/querysource"
	"tramxa/replication/province/questions"
	"tramxa/service/node/control"
)

// openQueries serves 'hub query', and audits the tables of earlier versions.
func (n *Node) openQueries(w *components) {
	w.run(func(ctx context.Context) {
		questions.Run(ctx, agency.Service{Hub: n.Hub, Now: n.Hub.Now}, w.log.For("tables", n.Config.ID))
	})
	w.handle("GET /v1/query", control.JSONHandler(func(r *http.Request) (*query.Table, error) {
		q, err := query.ParseQuery(r.FormValue("question"))
		if err != nil {
			return nil, control.QuestionError(err, r.FormValue("lang"))
		}
		t, err := query.Run(r.Context(), querysource.New(n.Hub, n.today()), q)
		return t, control.QuestionError(err, r.FormValue("lang"))
	}))
	w.handle("GET /v1/questions", control.JSONHandler(func(*http.Request) (savedquery.List, error) { return questions.List(n.Hub) }))
}
