//go:build e2e

package pgfeed_test

import (
	"errors"
	"maps"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"tramxa/appliance/population"
	"tramxa/replication/postgres/pgtemp"
	"tramxa/replication/province/pgfeed"
	"tramxa/replication/province/submissions"
)

func TestFeedThroughPgBouncer(t *testing.T) {
	w := played(t, small(2))
	f := feedOf(w)
	f.Summaries = submissions.NewPublisher(w.Hub)
	for name, settings := range map[string]string{
		"session":                "pool_mode = session",
		"transaction, one":       "pool_mode = transaction\ndefault_pool_size = 1",
		"transaction, forgetful": "pool_mode = transaction\nserver_round_robin = 1\nserver_reset_query_always = 1",
	} {
		t.Run(name, func(t *testing.T) {
			db := newTestDB(t)
			pooler, err := server.StartPgBouncer(t.Context(), settings)
			if errors.Is(err, pgtemp.ErrNoPgBouncer) {
				t.Skip("skipped:", err)
			}
			must(t, err)
			t.Cleanup(func() { must(t, pooler.Stop()) })
			to := pgfeed.Target{URL: pooler.URL(db.Config().Database), Province: fed}
			for round := range 2 {
				if round > 0 {
					w.Write(1, population.Death{Person: db.person(1, "sex = 1"), Date: w.Last.First(), Period: w.Last})
				}
				var all sync.WaitGroup
				for range 3 {
					all.Go(func() {
						if did, err := f.Sync(t.Context(), to, false); err != nil || did.Rebuilt > 0 || did.Outdated {
							t.Errorf("%+v, %v", did, err)
						}
					})
				}
				all.Wait()
			}
			if c, err := f.Check(t.Context(), to); err != nil || !c.Equal {
				t.Errorf("%+v, %v", c, err)
			}
			db.equal(f)
			if got, want := db.summaries(fed), db.summaries(fresh); !maps.Equal(got, want) || len(got) == 0 {
				t.Errorf("the summaries are %v, a first load gives %v", got, want)
			}
			const state = `SELECT (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND database = (SELECT oid FROM pg_database WHERE datname = current_database())),
				current_setting('enable_seqscan'), current_setting('search_path') LIKE 'tramxa%'`
			var got string
			must(t, connect(t, to.URL).QueryRow(t.Context(), "SELECT r::text FROM ("+state+") r", pgx.QueryExecModeSimpleProtocol).Scan(&got))
			if got != "(0,on,f)" {
				t.Errorf("the pool's next client finds (locks, enable_seqscan, our search_path) = %s", got)
			}
		})
	}
}
