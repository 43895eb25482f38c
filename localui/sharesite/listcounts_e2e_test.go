//go:build e2e

package sharesite_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/replication/province/agency"
)

//ci:slow
func TestLargeCommunesShowListCounts(t *testing.T) {
	w := openProvince(t, synthetic.ProvinceOptions{Seed: 5, Communes: 2, Persons: 27000, Months: 14, Signed: -1})
	w.RunUntil(w.Today)
	for _, day := range []population.Date{{}, {Year: 2025, Month: 12, Day: 31}, {Year: 2026, Month: 6, Day: 30}, {Year: 2027, Month: 3, Day: 15}} {
		g := agency.Grant{Lists: []string{"military", "first-grade", "voters", "insurance"}, Day: day}
		token := w.issue(t, g)
		g.Exact = true
		exact := w.issue(t, g)
		for _, name := range g.Lists {
			for _, commune := range []string{"99001", "99002"} {
				path := "lists/" + name + "/" + commune
				want := ask[agency.ListCount](t, w, path, exact)
				got := ask[agency.ListCount](t, w, path, token)
				if got.Total != want.Total {
					t.Errorf("%s on %s: got %d, want %d", path, want.Day, got.Total, want.Total)
				}
			}
		}
	}
}
