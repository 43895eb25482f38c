//go:build e2e

package matching_test

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/replication/nation"
	"tramxa/replication/nation/matching"
	"tramxa/replication/postgres/pgtemp"
	"tramxa/replication/province/pgfeed"
)

func TestMatchingBehindPgBouncer(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	twice := c.woman("Đinh Thị Đôi", true)
	c.hubs[0].stations[0].register(twice)
	c.hubs[2].stations[0].register(twice)
	c.night()
	var pooled []string
	for _, s := range c.servers {
		pooler, err := s.StartPgBouncer(t.Context(), "pool_mode = transaction\ndefault_pool_size = 1")
		if errors.Is(err, pgtemp.ErrNoPgBouncer) {
			t.Skip("skipped:", err)
		}
		must(t, err)
		t.Cleanup(func() { must(t, pooler.Stop()) })
		pooled = append(pooled, pooler.URL("postgres"))
	}
	// The worker's pooler asks for no password, which postgres_fdw allows only to a superuser. The main
	// server's pooler logs everybody in as one.
	r, err := nation.Init(t.Context(), nation.InitOptions{URL: pooled[0], NodePassword: "password", Workers: []nation.Worker{{URL: pooled[1]}}})
	must(t, err)
	c.nodeURL = r.NodeURL
	c.ask(c.nodeURL, "CREATE TEMP TABLE book AS SELECT 1") // as an earlier release left it
	for i := range 3 {
		c.ask(c.servers[1].URL("postgres"), "DELETE FROM tramxa_79.inbox")
		r, err := c.newMatcher().Match(t.Context())
		must(t, err)
		if r.Open.Duplicates != 1 || len(r.Unavailable()) > 0 {
			t.Errorf("pass %d: got %+v without %v, want one duplicate", i, r.Open, r.Unavailable())
		}
		got := c.ask(c.nodeURL, `SELECT (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'),
			(SELECT count(*) FROM pg_class WHERE relpersistence = 't'), current_setting('lock_timeout')`)
		if want := "0 0 0"; got != want {
			t.Errorf("pass %d left locks, tables and a timeout: got %s, want %s", i, got, want)
		}
	}
}

func TestInvalidValueLeavesOutItsProvince(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	twice, later := c.woman("Đinh Thị Đôi", true), c.woman("Lê Thị Sau", true)
	c.hubs[0].stations[0].register(twice)
	c.hubs[2].stations[0].register(twice)
	residents := c.night().Population.Registered
	c.hubs[0].stations[0].register(later)
	c.hubs[1].stations[0].register(later)
	c.hubs[0].sync(t)
	c.hubs[1].sync(t)
	job := c.matcher.Job(slog.New(slog.DiscardHandler))
	for _, damage := range []string{"person SET born = 'infinity'", "stay SET came_on = 'infinity'", "station SET observed_from = 'infinity'"} {
		c.ask(c.servers[1].URL("postgres"), "UPDATE tramxa_79."+damage)
		r, err := c.matcher.Match(t.Context())
		must(t, err)
		if !slices.Equal(r.Unavailable(), []string{"79"}) || r.Open.Duplicates != 2 || r.Population.Registered != residents+2 {
			t.Errorf("%s: got %d duplicates among %d without %v, want 2 among %d without 79", damage, r.Open.Duplicates, r.Population.Registered, r.Unavailable(), residents+2)
		}
		if got := fmt.Sprint(job.Run(t.Context())); !strings.HasPrefix(got, "province 79") || !strings.Contains(got, "not a valid date") {
			t.Errorf("%s: got %s from the job, want an invalid date in province 79", damage, got)
		}
		_, err = pgfeed.Feed{Hub: c.hubs[2].Hub, Now: c.hubs[2].Now}.Sync(t.Context(), c.hubs[2].target, true) // as the error advises
		must(t, errors.Join(err, job.Run(t.Context())))
	}
}

func TestCauseOfANewerHub(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	twice := c.woman("Đinh Thị Đôi", true)
	c.hubs[0].stations[0].register(twice)
	id := c.hubs[2].stations[0].register(twice)
	month := c.hubs[2].Last + 1
	if got := c.night().Surplus.At(month + 1); got != 1 {
		t.Fatalf("got %d surplus records, want 1", got)
	}
	c.ask(c.servers[1].URL("postgres"), fmt.Sprintf("UPDATE tramxa_79.stay SET came = 'adopted', went = 'emigrated', went_month = '%s' WHERE person = %d", (month+1).First(), id))
	r, err := c.matcher.Match(t.Context())
	must(t, err)
	if during, after := r.Surplus.At(month), r.Surplus.At(month+1); during != 1 || after != 0 || len(r.Unavailable()) > 0 {
		t.Errorf("got %d surplus records during the stay and %d after it, without %v, want 1 and 0 with all provinces", during, after, r.Unavailable())
	}
}

func TestMatchingUnderServersTimeouts(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	c.night()
	for _, s := range c.servers {
		s.Halt()
		must(t, os.WriteFile(filepath.Join(s.Dir, "data", "postgresql.auto.conf"), []byte("idle_in_transaction_session_timeout = 1\nstatement_timeout = 1\n"), 0o600))
		must(t, s.Resume(t.Context()))
	}
	r, err := c.matcher.Match(t.Context())
	must(t, err)
	if got := r.Unavailable(); len(got) > 0 {
		t.Errorf("got unavailable provinces %v, want none", got)
	}
}

func TestMatchingResumesAfterClockWasAhead(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	store, err := nation.Open(c.nodeURL)
	must(t, err)
	defer store.Close()
	var now time.Time
	m := matching.New(store, func() time.Time { return now })
	for _, step := range [][2]string{{"2028-03-01 10", "2028-03-01 10"}, {"2027-03-03 10", "2027-03-03 10"}, {"2027-03-03 12", "2027-03-03 10"}} {
		const layout = "2006-01-02 15"
		now, _ = time.Parse(layout, step[0])
		must(t, m.Job(slog.New(slog.DiscardHandler)).Run(t.Context()))
		s, err := m.Status(t.Context())
		must(t, err)
		if got := s.At.UTC().Format(layout); got != step[1] {
			t.Errorf("at %s: got a last pass at %s, want %s", step[0], got, step[1])
		}
	}
}
