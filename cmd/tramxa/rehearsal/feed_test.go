//go:build e2e

package rehearsal_test

import (
	"errors"
	"maps"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"tramxa/appliance/population"
	"tramxa/cmd/internal/families"
	"tramxa/replication/postgres/pgtemp"
	"tramxa/replication/province/pgfeed/feedtest"
)

// compareFeed feeds a PostgreSQL database and checks the indicators that SQL computes from its tables,
// and the coverage states.
func (p *province) compareFeed(t *testing.T) {
	server, err := pgtemp.Start(t.Context(), pgtemp.Options{})
	if errors.Is(err, pgtemp.ErrNotInstalled) {
		t.Skip("skipped:", err)
	}
	must(0, err)
	defer func() { must(0, server.Stop()) }()
	p.post(t, "/v1/feed/run", map[string]any{"url": server.URL("postgres"), "province": 52})
	db := must(pgx.Connect(t.Context(), server.URL("postgres")))
	defer db.Close(t.Context())
	must(db.Exec(t.Context(), "SET jit = off; ANALYZE"))
	for _, place := range p.some(append(p.model.Communes(p.model.Split.Day.AddDate(0, 0, -1)), p.model.Whole())) { // the SQL adds up whole books
		for _, in := range somePeriods {
			got := must(feedtest.Indicators(t.Context(), db, 52, place.Code, population.MonthPeriod(year, int(in.From)), population.MonthPeriod(year, int(in.To))))
			for code, want := range place.Indicators(in.Period) {
				if c := got[code]; (c.Value != nil) != want.Known || want.Known && (c.Count != want.Count || !near(*c.Value, want.Value)) {
					t.Errorf("%s: %s = %v, want %+v", describe(place, in), code, c, want)
				}
			}
		}
	}
	for _, place := range p.model.Split.Places(p.model.Books[1]) {
		var got int
		must(0, db.QueryRow(t.Context(), "SELECT count(*) FROM tramxa.resident_commune WHERE commune = $1", place.Code).Scan(&got))
		if want := place.Population(time.December, families.Everyone); got != want {
			t.Errorf("got %d residents of %s after the split, want %d", got, place.Title(), want)
		}
	}
	for month := time.January; month <= time.December; month++ {
		in, got := monthPeriod(month), make(map[string]string)
		var code, state string
		rows := must(db.Query(t.Context(), "SELECT commune, state FROM tramxa.coverage WHERE $1::date BETWEEN from_month AND to_month", day(month, 1)))
		must(pgx.ForEachRow(rows, []any{&code, &state}, func() error { got[code] = state; return nil }))
		if want, _ := states(p.model.Communes(day(month+1, 0)), p.model.Whole(), in); !maps.Equal(got, want) {
			t.Errorf("the coverage of %s is %v, want %v", in.name, got, want)
		}
	}
}
