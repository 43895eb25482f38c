//go:build e2e

package main

import (
	"compress/gzip"
	"errors"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/replication/postgres"
	"tramxa/replication/postgres/pgtemp"
)

// TestReleasedNationOpens upgrades the national database of each release, and expects the output of that release.
// Each file has the roles, without passwords, and the output of 'pg_dump --inserts'. Never regenerate one.
func TestReleasedNationOpens(t *testing.T) {
	t.Parallel()
	// The database is that of 'demo --communes 2 --provinces 2 --persons 50 --months 4', after a change of region V4.
	t.Run("0.5.0", func(t *testing.T) {
		testReleasedNation(t, "0.5.0", "251", []releasedOutput{
			{"report --period 2026-11 --csv", `(?s)pregnant women,người,3,.*at the end,người,246,122,124,0.*Complete: 2 of 2 provinces`},
			{"report --period 2026-10 --region V4 --csv", `at the end,người,246,122,124,0`},
			{"report --period 2026-11 --region V4 --csv", `at the end,người,114,57,57,0`},
			{"board --period 2026-11", `Đắk Lắk +signed`},
			{"operator list", `truongtram +Người dùng thử +operator +password alone`},
			{"migration --year 2027 --json", `"total":243.*"moves":\{"number":2\}`},
			{"migration --list --province 52 --why test", `double +Nguyễn Thị Phương Hiền +2006-05-23`},
		})
	})
	// The hub of testdata/script/released_level8.txtar fed the database.
	t.Run("0.6.0", func(t *testing.T) {
		testReleasedNation(t, "0.6.0", "4", []releasedOutput{
			{"report --period 2026-11 --csv", `(?s)children born,người,9,.*boys,người,5,.*at the end,người,3,1,2,0.*Communes on paper: 1\.`},
			{"operator list", `minh +Lê Văn Minh +operator +password alone`},
		})
	})
	// The hub of testdata/script/released_0.7.0.txtar fed the database. The nation entered 100 births of Thanh Hoá in
	// November and the country's totals of 2025 from paper. It signed November after each of the hub's editions.
	t.Run("0.7.0", func(t *testing.T) {
		testReleasedNation(t, "0.7.0", "4", []releasedOutput{
			{"report --period 2026-11 --csv", `children born,người,119,`},
			{"report --period 2026-11 --edition 1 --csv", `children born,người,116,`},
			{"report --period 2026-11 --edition 2 --csv", `children born,người,118,`},
			{"report --period 2026-11 --edition 1 --csv", exactly(t, "0.7.0-nation-1.csv")},
			{"report --period 2026-11 --edition 2 --csv", exactly(t, "0.7.0-nation-2.csv")},
			{"editions list --year 2026", `edition 2, signed 2027-01-04 by Phạm Thị Mai and Đỗ Văn Hùng;.*Quảng Ninh phát hành lại`},
			{"board --period 2026-11", `Quảng Ninh .*edition 1 signed .*edition 2 signed .*Lương Minh đính chính số sinh`},
			{"paper show 38 --period 2026-11", `\n1 +100 `},
			{"paper show total --period 2025", `(?s)\n2 +101000000 .*\n5 +1300000 `},
		})
	})
}

// exactly returns a pattern that matches only the output that a release saved in the named file.
func exactly(t *testing.T, name string) string {
	t.Helper()
	output, err := os.ReadFile("testdata/released/" + name)
	noError(t, err)
	return `\A` + regexp.QuoteMeta(string(output)) + `\z`
}

// A releasedOutput is a command of the nation and a pattern for its output.
type releasedOutput struct{ command, want string }

func testReleasedNation(t *testing.T, release, persons string, steps []releasedOutput) {
	t.Parallel()
	server, err := pgtemp.Start(t.Context(), pgtemp.Options{Passwords: true, Settings: []string{"fsync=off"}})
	if errors.Is(err, pgtemp.ErrNotInstalled) {
		t.Skip("skipped:", err)
	}
	noError(t, err)
	t.Cleanup(func() { noError(t, server.Stop()) })
	c, url := &nationRun{chapter: readChapterOf(t)}, server.URL("postgres")
	loadDump(t, url, "testdata/released/"+release+"-nation.sql.gz")
	columns := func(url string) []string {
		return strings.Fields(c.sql(url, `SELECT concat_ws('.', table_schema, table_name, column_name, udt_name)
			FROM information_schema.columns WHERE table_schema LIKE 'tramxa%'`))
	}
	released := columns(url)

	node := c.pc("nation")
	node.expect(0, `"issued":\[\]`, "nation init --to - --json", url) // the hubs keep their URLs
	for _, step := range steps {
		node.expect(0, step.want, "nation "+step.command, "")
	}
	if got := c.sql(url, "SELECT count(*) FROM tramxa.person"); got != persons {
		t.Errorf("got %s persons, want %s", got, persons)
	}

	// Released hubs write these columns, and analysts read them.
	c.sql(url, "CREATE DATABASE fresh")
	c.pc("fresh").expect(0, "", "nation init --to - --provinces 22,38,52,66", server.URL("fresh"))
	for _, database := range []string{"postgres", "fresh"} {
		got := columns(server.URL(database))
		for _, column := range released {
			if !slices.Contains(got, column) {
				t.Errorf("database %s: got no column %s, want every released one", database, column)
			}
		}
	}
}

// loadDump runs a compressed SQL script.
func loadDump(t *testing.T, url, name string) {
	t.Helper()
	file, err := os.Open(name)
	noError(t, err)
	defer file.Close()
	r, err := gzip.NewReader(file)
	noError(t, err)
	script, err := io.ReadAll(r)
	noError(t, err)
	config, err := postgres.Config(url, "test")
	noError(t, err)
	conn, err := postgres.Connect(t.Context(), config)
	noError(t, err)
	defer conn.Close()
	noError(t, conn.Run(t.Context(), string(script)))
}
