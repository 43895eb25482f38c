package sharesite_test

import (
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"tramxa/appliance/synthetic"
	"tramxa/localui/sharesite"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

// fixture is a synthetic province with the site. Its fourth commune has not closed last month.
type fixture struct {
	*provincetest.Fixture
	office agency.Service
	site   http.Handler
}

func newFixture(t *testing.T) *fixture {
	w := openProvince(t, synthetic.ProvinceOptions{Seed: 1, Communes: 4, Persons: 300, Months: 14, Signed: -1})
	w.RunUntil(w.Today)
	return w
}

// openProvince returns a fixture whose hub has no records.
func openProvince(t *testing.T, o synthetic.ProvinceOptions) *fixture {
	p := provincetest.Open(t, synthetic.NewProvince(o))
	w := &fixture{Fixture: p, office: agency.Service{Hub: p.Hub, Now: p.Now}}
	var err error
	w.site, err = sharesite.New(w.office, slog.New(slog.NewTextHandler(t.Output(), nil)))
	must(t, err)
	return w
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (w *fixture) issue(t *testing.T, g agency.Grant) agency.Issued {
	t.Helper()
	g.Agency, g.Purpose, g.Ground = "Sở Nội vụ", "Lập danh sách cử tri", "Công văn 12/SNV"
	token, err := w.office.Issue(t.Context(), "lan", agency.NewTokenID(), g)
	must(t, err)
	return token
}

func (w *fixture) get(path, secret string) *httptest.ResponseRecorder {
	r, answer := httptest.NewRequest(http.MethodGet, sharesite.Path+path, nil), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+secret)
	w.site.ServeHTTP(answer, r)
	return answer
}

// want calls the API and checks the response status.
func (w *fixture) want(t *testing.T, status int, path, secret string) io.Reader {
	t.Helper()
	a := w.get("api/v1/"+path, secret)
	if a.Code != status {
		t.Fatalf("%s: %d, want %d\n%.500s", path, a.Code, status, a.Body)
	}
	return a.Body
}

func ask[T any](t *testing.T, w *fixture, path string, token agency.Issued) (v T) {
	t.Helper()
	must(t, json.NewDecoder(w.want(t, http.StatusOK, path, token.Secret)).Decode(&v))
	return v
}

// trail returns a token's audit entries, newest first.
func (w *fixture) trail(t *testing.T, token agency.Issued, text string) (list []staff.Entry) {
	must(t, staff.WalkAuditLog(t.Context(), w.Hub, staff.Query{Who: token.Who(), Text: text}, func(_ string, e staff.Entry) bool {
		list = append(list, e)
		return true
	}))
	return list
}
