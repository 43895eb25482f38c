package hubpages

import (
	"net/http/httptest"
	"testing"
	"time"
)

func TestStationReportOpensVietnamsMonth(t *testing.T) {
	for at, want := range map[string]string{
		"2026-12-31T16:59:00Z":      "2026-12",
		"2026-12-31T17:00:00Z":      "2027-01",
		"2027-01-01T01:00:00+09:00": "2026-12",
	} {
		now, err := time.Parse(time.RFC3339, at)
		if err != nil {
			t.Fatal(err)
		}
		h := hubPages{o: Options{Now: func() time.Time { return now }}}
		if _, o, err := h.options(httptest.NewRequest("GET", "/tong-hop.csv", nil)); err != nil || o.From.String() != want {
			t.Errorf("at %s: got %s, %v, want %s", at, o.From, err, want)
		}
	}
}
