//go:build e2e

package nation_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"

	"tramxa/replication/nation"
	"tramxa/replication/postgres"
	"tramxa/replication/province/pgfeed"
)

// addPerson writes what a hub does: its claim, a cursor by upsert, and a person.
func addPerson(t *testing.T, url, code string) {
	t.Helper()
	ask(t, url, fmt.Sprintf(`SET search_path = tramxa_%s; INSERT INTO source VALUES (%[1]s, 1, 'hub') ON CONFLICT DO NOTHING;
		INSERT INTO cursor VALUES (%[1]s, 1, 1, '', 1, '') ON CONFLICT (province, station) DO UPDATE SET seq = 2;
		INSERT INTO station (province, station) VALUES (%[1]s, 1) ON CONFLICT DO NOTHING;
		INSERT INTO person (province, station, id, present) SELECT %[1]s, 1, count(*), true FROM person`, code))
}

const residents = "SELECT province, count(*) FROM tramxa.resident GROUP BY 1 ORDER BY 1"

func TestInitCreatesAllProvincesOnce(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	c.init(nation.InitOptions{})
	if len(c.last.Provinces) != 34 || len(c.urls) != 34 || len(c.last.Warnings) > 0 {
		t.Fatalf("%d URLs, %+v", len(c.urls), c.last)
	}
	addPerson(t, c.urls["08"], "08")
	before := maps.Clone(c.urls)
	c.init(nation.InitOptions{})
	if !maps.Equal(before, c.urls) || len(c.last.Issued) > 0 {
		t.Errorf("the second run issued %v", c.last.Issued)
	}
	addPerson(t, c.urls["08"], "08")
	if got := ask(t, c.last.NodeURL, residents); got != "8 2" {
		t.Errorf("residents: %s", got)
	}
}

func TestWorkers(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	worker := newDatabase(t)
	c.init(nation.InitOptions{Provinces: []string{"01", "04"}})
	addPerson(t, c.urls["01"], "01")
	store := c.init(nation.InitOptions{Provinces: []string{"11"}, Workers: on(worker, "4 52")})
	for _, code := range []string{"01", "04", "11", "52"} {
		addPerson(t, c.urls[code], code)
	}
	for _, url := range []string{c.admin, c.last.NodeURL} {
		if got := ask(t, url, residents); got != "1 2 4 1 11 1 52 1" {
			t.Errorf("the main server counts %s", got)
		}
	}
	if got := ask(t, worker, residents); got != "4 1 52 1" {
		t.Errorf("the worker counts %s", got)
	}

	t.Run("a province reaches only its own rows", func(t *testing.T) {
		for code, url := range c.urls {
			admin := c.admin
			if code == "04" || code == "52" {
				admin = worker
			}
			own := nation.Schema(code)
			others := ask(t, admin, `SELECT oid::regclass FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'f') AND relnamespace::regnamespace::text LIKE 'tramxa%'
				AND relnamespace <> '`+own+`'::regnamespace`)
			readable := ask(t, url, `SELECT relname FROM pg_class WHERE relnamespace::regnamespace::text LIKE 'tramxa%' AND relnamespace <> '`+own+`'::regnamespace
				AND relkind IN ('r', 'p', 'v', 'f') AND has_table_privilege(oid, 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE')`)
			if len(strings.Fields(others)) < 30 || readable != "" {
				t.Errorf("%s has privileges on %q among %s", code, readable, others)
			}
			for sql, want := range map[string]string{
				"SELECT * FROM tramxa.person":          "42501",
				"SELECT * FROM tramxa.resident":        "42501",
				"SELECT * FROM tramxa_nation.database": "42501",
				"INSERT INTO " + own + ".person (province, station, id, present) VALUES (79, 1, 1, true)": "23514",
				"UPDATE " + own + ".person SET province = 79":                                             "23514",
			} {
				if _, err := try(t, url, sql); postgres.Code(err) != want {
					t.Errorf("%s: %s: %v", code, sql, err)
				}
			}
		}
		for _, sql := range []string{"SELECT * FROM tramxa_52.person", "DELETE FROM tramxa_11.person", "SELECT * FROM tramxa_nation.document", "SELECT * FROM pg_user_mapping"} {
			if _, err := try(t, c.urls["01"], sql); postgres.Code(err) != "42501" {
				t.Errorf("01: %s: %v", sql, err)
			}
		}
		if _, err := try(t, c.last.NodeURL, "DELETE FROM tramxa_52.person"); postgres.Code(err) != "42501" {
			t.Errorf("the node deletes persons: %v", err)
		}
	})
	t.Run("bad placements are refused", func(t *testing.T) {
		for want, o := range map[string]nation.InitOptions{
			"--move":               {Workers: on(worker, "01")},
			"given for both":       {Provinces: []string{"79"}, Workers: on(worker, "79")},
			"is the main database": {Workers: on(c.admin, "79")},
			"given twice":          {Workers: append(on(worker, "79"), on(worker, "80")...)},
			"province's code":      {Provinces: []string{"100"}},
		} {
			if err := c.tryInit(o); !errors.Is(err, nation.ErrInput) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
		if err := (&country{t: t, admin: worker}).tryInit(nation.InitOptions{}); !errors.Is(err, nation.ErrInput) {
			t.Errorf("a worker as the main server: %v", err)
		}
		if err := newCountry(t).tryInit(nation.InitOptions{Workers: on(worker, "79")}); !errors.Is(err, nation.ErrInput) {
			t.Errorf("another nation's worker: %v", err)
		}
	})
	t.Run("a password is reset", func(t *testing.T) {
		old := c.urls["52"]
		if err := store.ResetPassword(t.Context(), c.admin, "52", c.deliver); !errors.Is(err, nation.ErrInput) {
			t.Errorf("on the wrong server: %v", err)
		}
		full := errors.New("disk full")
		if err := store.ResetPassword(t.Context(), worker, "52", func(string, string) error { return full }); !errors.Is(err, full) {
			t.Error(err)
		}
		ask(t, old, "SELECT 1")
		must(t, store.ResetPassword(t.Context(), worker, "52", c.deliver))
		if _, err := try(t, old, "SELECT 1"); postgres.Code(err) != "28P01" {
			t.Errorf("the old password: %v", err)
		}
		ask(t, c.urls["52"], "SELECT 1")
	})
	t.Run("provinces move both ways", func(t *testing.T) {
		before := maps.Clone(c.urls)
		c.init(nation.InitOptions{Provinces: []string{"52"}, Workers: on(worker, "01"), Move: true})
		for _, code := range []string{"01", "52"} {
			if _, err := try(t, before[code], "SELECT 1"); err == nil {
				t.Errorf("the old URL of %s still works", code)
			}
			addPerson(t, c.urls[code], code)
		}
		c.init(nation.InitOptions{}) // without the worker
		if main, there := ask(t, c.admin, residents), ask(t, worker, residents); main != "1 1 4 1 11 1 52 1" || there != "1 1 4 1" || len(c.last.Provinces) != 4 {
			t.Errorf("the main server counts %s, the worker %s; %+v", main, there, c.last)
		}
	})
	t.Run("the server's log has no password", func(t *testing.T) {
		log, err := os.ReadFile(server.LogFile())
		must(t, err)
		secrets := []string{nodePassword, ask(t, c.admin, "SELECT option_value FROM pg_user_mapping, pg_options_to_table(umoptions) WHERE option_name = 'password' LIMIT 1")}
		for _, url := range c.urls {
			secrets = append(secrets, postgres.Password(url))
		}
		for _, s := range secrets {
			if strings.Contains(string(log), s) || !strings.Contains(string(log), "CREATE ROLE") {
				t.Errorf("the log has %q, or no statements", s)
			}
		}
	})
}

func TestInitAdoptsAReleasedDatabase(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	released, err := os.ReadFile("../province/pgfeed/testdata/released.sql")
	must(t, err)
	sql := string(released) + "; CREATE SCHEMA IF NOT EXISTS tramxa_52; CREATE SCHEMA IF NOT EXISTS tramxa_79;"
	ask(t, c.admin, sql)
	for _, table := range strings.Fields(ask(t, c.admin, "SELECT relname FROM pg_class WHERE relkind = 'p'")) {
		ask(t, c.admin, fmt.Sprintf("CREATE TABLE tramxa_52.%s PARTITION OF tramxa.%[1]s FOR VALUES IN (52); CREATE TABLE tramxa_79.%[1]s PARTITION OF tramxa.%[1]s FOR VALUES IN (79)", table))
	}
	ask(t, c.admin, `CREATE ROLE gialai LOGIN PASSWORD 'x'; CREATE ROLE saigon LOGIN PASSWORD 'x';
		GRANT USAGE ON SCHEMA tramxa_52 TO gialai, saigon; GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA tramxa_52 TO gialai, saigon;
		GRANT USAGE ON SCHEMA tramxa_79 TO saigon; GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA tramxa_79 TO saigon;
		GRANT USAGE ON SCHEMA tramxa TO PUBLIC; GRANT SELECT ON tramxa.person TO PUBLIC`)
	old := postgres.WithUser(c.admin, "gialai", "x")
	addPerson(t, old, "52")
	c.init(nation.InitOptions{Provinces: []string{"01"}})
	addPerson(t, old, "52")
	addPerson(t, c.urls["52"], "52")
	if got := ask(t, c.last.NodeURL, residents); got != "52 3" || len(c.last.Provinces) != 4 { // released.sql has province 99
		t.Errorf("residents: %s; %+v", got, c.last)
	}
	writable := ask(t, old, "SELECT count(*) FROM pg_class WHERE relnamespace = 'tramxa_52'::regnamespace AND relkind = 'r' AND has_table_privilege(oid, 'INSERT')")
	if want := fmt.Sprint(strings.Count(pgfeed.SharedSchema(), "PARTITION BY")); writable != want {
		t.Errorf("the old role may write %s tables of %s", writable, want)
	}
	if _, err := try(t, old, "SELECT * FROM tramxa.person"); postgres.Code(err) != "42501" {
		t.Errorf("the old role reads the parent: %v", err)
	}
	if w := strings.Join(c.last.Warnings, "\n"); !strings.Contains(w, "role saigon") || strings.Contains(w, "gialai") || !strings.Contains(w, "52 is already fed") {
		t.Errorf("warnings:\n%s", w)
	}
}

func TestInterruptedInitIsRepeated(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	o := nation.InitOptions{Provinces: []string{"01", "52"}, Workers: on(newDatabase(t), "04")}
	for _, failAt := range []string{"01", "04", "52"} {
		o.Deliver = func(code, url string) error {
			if code == failAt {
				return os.ErrPermission
			}
			return c.deliver(code, url)
		}
		if err := c.tryInit(o); !errors.Is(err, os.ErrPermission) {
			t.Fatal(err)
		}
	}
	o.Deliver = nil
	c.init(o)
	for _, code := range []string{"01", "04", "52"} {
		addPerson(t, c.urls[code], code)
	}
}
