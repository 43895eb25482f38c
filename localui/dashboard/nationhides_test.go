//go:build e2e

package dashboard_test

import (
	"context"
	"testing"

	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/submissions"
)

// nationHidesLikeHub checks that no larger scope shows a total that the hub of the province w hides.
func nationHidesLikeHub(t *testing.T, w *provincetest.Fixture, code string, scopes []submissions.Scope) {
	ctx, hidden := t.Context(), 0
	own := must(figures.ProvinceTotals(ctx, submissions.FromHub(w.Hub), w.Today, w.Today))
	hub := opendata.NewFilter(ctx, agency.Service{Hub: w.Hub, Now: w.Now}, own, w.Today)
	nation := &opendata.Nation{Store: w.Hub, Now: w.Now, Scopes: func(context.Context) ([]submissions.Scope, error) { return scopes, nil }}
	for _, s := range scopes {
		if s.Level != coverage.Nation && s.Level != coverage.Regions {
			continue
		}
		r := must(figures.ProvinceTotals(ctx, s.Source, w.Today, w.Today))
		f := nation.NewFilter(ctx, s, r)
		for month := w.Last - 14; month <= w.Last; month++ {
			for _, m := range []report.Months{{From: month, To: month}, report.QuarterOf(month), report.YearOf(month)} {
				for _, i := range indicator.All {
					if m.To > w.Last || !hub.Figure(i, i.Of(own.Sum(m.From, m.To)), m, "").Hidden {
						continue
					}
					for _, place := range []string{"", code, "tn"} {
						if p, ok := r.Find(place); ok {
							hidden++
							if got := f.Figure(i, i.Of(p.Sum(m.From, m.To)), m, place); !got.Hidden {
								t.Errorf("%s of %q in %s: got %+v, want it hidden as at the hub", i.Code, place, m, got)
							}
						}
					}
				}
			}
		}
		must(0, f.Err())
	}
	if hidden == 0 {
		t.Error("got no hidden total at the hub, want some")
	}
}
