//go:build e2e

package submissions

import (
	"crypto/ed25519"
	"slices"
	"testing"

	"tramxa/appliance/synthetic"
	"tramxa/replication/identity"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

// TestBoardBlamesSilentDistrict checks that only a silent station of a silent district is DistrictCutOff.
func TestBoardBlamesSilentDistrict(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Communes: 3, Persons: 50, Months: 2})
	node, err := identity.NewCA(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))).CreateNode(t.TempDir(), "n1", w.Now())
	must(t, err)
	office := &districts.Service{Hub: w.Hub, Node: node}
	i, err := office.Invite(t.Context(), staff.AtConsole, "Ia Grai", "10.52.3.2")
	must(t, err)
	_, err = office.Credentials(t.Context(), i.District)
	must(t, err)
	must(t, office.Assign(t.Context(), staff.AtConsole, i.District, 1, 2))
	w.SetDay(w.Today.AddDays(10))
	w.Hello(2)
	want := map[string][]Reason{w.Places[0].Code(): {DistrictCutOff}, w.Places[2].Code(): {Silent}}
	rows := board(t, w, w.Last).Rows
	for _, r := range rows {
		if !slices.Equal(r.Reasons, want[r.Code]) {
			t.Errorf("%s: %v, want %v", r.Code, r.Reasons, want[r.Code])
		}
	}
	if len(rows) != 3 {
		t.Errorf("%d rows", len(rows))
	}
}
