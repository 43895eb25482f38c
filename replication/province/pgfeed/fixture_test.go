//go:build e2e

package pgfeed_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"tramxa/appliance/synthetic"
	"tramxa/replication/postgres/pgtemp"
	"tramxa/replication/province/pgfeed"
	"tramxa/replication/province/provincetest"
)

var (
	server    *pgtemp.Server
	databases atomic.Int32
	start     = sync.OnceValue(func() (err error) {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
		defer cancel()
		server, err = pgtemp.Start(ctx, pgtemp.Options{})
		return err
	})
)

func TestMain(m *testing.M) {
	m.Run()
	if server != nil {
		if err := server.Stop(); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// testDB is an empty database on a real PostgreSQL server.
type testDB struct {
	*pgx.Conn
	t   *testing.T
	url string
}

func newTestDB(t *testing.T) testDB {
	t.Helper()
	if errors.Is(start(), pgtemp.ErrNotInstalled) {
		t.Skip("skipped:", pgtemp.ErrNotInstalled)
	}
	must(t, start())
	name := fmt.Sprint("centre", databases.Add(1))
	connect(t, server.URL("postgres")).do("CREATE DATABASE " + name)
	return connect(t, server.URL(name))
}

func connect(t *testing.T, url string) testDB {
	t.Helper()
	c, err := pgx.Connect(t.Context(), url)
	must(t, err)
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	return testDB{c, t, url}
}

func (c testDB) of(province int) pgfeed.Target { return pgfeed.Target{URL: c.url, Province: province} }

func (c testDB) do(sql string) {
	c.t.Helper()
	_, err := c.Exec(c.t.Context(), sql)
	must(c.t, err)
}

func (c testDB) ask(sql string, args ...any) (answer string) {
	c.t.Helper()
	must(c.t, c.QueryRow(c.t.Context(), "SELECT coalesce(("+sql+")::text, '')", args...).Scan(&answer))
	return answer
}

// rows is SQL for all rows of a province's books as (station, text), without the province.
func rows(province int) (sql string) {
	for i, table := range []string{"cursor", "area", "household", "person", "stay", "event", "tally"} {
		if i > 0 {
			sql += " UNION ALL "
		}
		sql += fmt.Sprintf("SELECT station, substr(r::text, 4) AS line FROM tramxa_%02d.%s r", province, table)
	}
	return "(" + sql + ") r"
}

// digests returns a digest of each station's cursor and rows.
func (c testDB) digests(province int) string {
	c.t.Helper()
	return c.ask("SELECT string_agg(d, ' ' ORDER BY d) FROM (SELECT station || ':' || md5(string_agg(line, '' ORDER BY line)) d FROM " + rows(province) + " GROUP BY station) s")
}

func (c testDB) pass(f pgfeed.Feed, province int, rebuild bool) pgfeed.SyncResult {
	c.t.Helper()
	fed, err := f.Sync(c.t.Context(), c.of(province), rebuild)
	must(c.t, err)
	return fed
}

// The tests sync incrementally to province 99 and compare it with a full load into 98.
const fed, fresh = 99, 98

// equal checks that the rows and counts equal those of a full load.
func (c testDB) equal(f pgfeed.Feed) {
	c.t.Helper()
	c.pass(f, fresh, true)
	if got, want := c.digests(fed), c.digests(fresh); got != want || got == "" {
		c.t.Fatalf("the database holds %s, a first load gives %s", got, want)
	}
	if checked, err := f.Check(c.t.Context(), c.of(fed)); err != nil || !checked.Equal {
		c.t.Fatalf("%+v, %v", checked, err)
	}
}

func feedOf(w *provincetest.Fixture) pgfeed.Feed { return pgfeed.Feed{Hub: w.Hub, Now: w.Now} }

func small(communes int) *synthetic.Province {
	return synthetic.NewProvince(synthetic.ProvinceOptions{Seed: 3, Communes: communes, Persons: 150, Months: 25, Signed: -1})
}

func played(t *testing.T, p *synthetic.Province) *provincetest.Fixture {
	w := provincetest.Open(t, p)
	w.RunUntil(w.Today)
	return w
}
