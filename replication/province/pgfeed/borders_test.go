//go:build e2e

package pgfeed_test

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// populationSQL is the query of docs/vi/tinh/postgresql.md: each commune's population at the end of the month $1,
// in the borders of the day $2.
const populationSQL = `SELECT c.commune, count(*) AS persons
FROM tramxa.stay s JOIN tramxa.station b USING (province, station) JOIN tramxa.household_commune c USING (province, station, household)
WHERE daterange(s.came_month, s.went_month) @> $1::date AND daterange(b.counts_from, b.counts_to, '[]') @> $1::date
  AND c.months @> $1::date AND c.borders @> $2::date
GROUP BY 1`

// The first station is replaced in March, and the commune's book counts only from May.
func TestPostponedBookInTheDatabase(t *testing.T) {
	db := newTestDB(t)
	january := population.MonthPeriod(2026, 1)
	march, may := january+2, january+4
	w := provincetest.Empty(t, 1, january)
	old, successor := w.Join(99001, january.First(), 10), w.Join(99001, march.First(), 12)
	succession := []hub.Succession{{Old: old.Station, New: successor.Station, From: march}}
	must(t, docstore.Write(t.Context(), w.Hub, hub.Successions.Set(hub.SuccessionsKey, succession), paper.BookStarts.Set("99001", paper.BookStart{From: may})))
	db.pass(feedOf(w), fed, false)
	for month, want := range map[population.Period]string{january: "0", march: "0", may: "12"} {
		got := db.ask("SELECT coalesce(sum(persons), 0) FROM ("+populationSQL+") p", month.First().String(), month.Last().String())
		if got != want {
			t.Errorf("%s: got %s persons, want %s", month, got, want)
		}
	}
}

func TestBorderChangesReachTheDatabase(t *testing.T) {
	db := newTestDB(t)
	w := played(t, small(3))
	f := feedOf(w)
	db.pass(f, fed, false)
	const old = "SELECT (SELECT array_agg(s ORDER BY s) FROM tramxa.station s), (SELECT array_agg(u ORDER BY u) FROM tramxa.unit u)"
	unchanged := db.ask("SELECT r FROM (" + old + ") r")

	id := func(sql string) population.ID {
		n, err := strconv.ParseUint(db.ask(sql), 10, 64)
		must(t, err)
		return population.ID(n)
	}
	const living = "SELECT %s(household) FROM tramxa.resident WHERE station = 3"
	first, last := id(fmt.Sprintf(living, "min")), id(fmt.Sprintf(living, "max"))
	area := population.ID(3<<32 | 900_000)
	move := func(home population.ID, month population.Period) {
		w.Write(3, population.HouseholdChanged{Household: home, Area: area, Date: month.First(), Period: month})
	}
	w.Write(3, population.AreaDefined{ID: area, Number: 50, Unit: 99003, Hamlet: "Làng Xa", Date: w.First.First()})
	move(first, w.Last-6)
	day := (w.Last - 3).First()
	var merger borders.Change
	for _, o := range []borders.Request{
		{Kind: borders.Split, From: []string{"99003"}, To: "99060 Xã Mới", List: "Làng Xa"},
		{Kind: borders.Merge, From: []string{"99001", "99002"}, To: "99050 Phường Hợp Nhất", Source: "Nghị quyết 1"},
	} {
		o.Day = day.String()
		var err error
		merger, err = borders.Apply(t.Context(), w.Hub, staff.AtConsole, o)
		must(t, err)
	}
	move(last, w.Last-1)
	f.Summaries = submissions.NewPublisher(w.Hub)
	db.pass(f, fed, false)

	for _, month := range []population.Period{w.Last - 7, w.Last - 4, w.Last - 2, w.Last} {
		for _, on := range []population.Date{month.Last(), w.Today} {
			sum, err := submissions.Aggregate(t.Context(), submissions.FromHub(w.Hub), submissions.Query{Months: report.Months{From: month, To: month}, Borders: on, Form: report.Overview})
			must(t, err)
			var want []string
			for _, l := range sum.Lines {
				if n := l.Report.Line("end").Total; n > 0 {
					want = append(want, fmt.Sprint(l.Code, " ", n))
				}
			}
			got := db.ask("SELECT string_agg(commune || ' ' || persons, ', ' ORDER BY commune) FROM ("+populationSQL+") p", month.First().String(), on.String())
			if got != strings.Join(want, ", ") {
				t.Errorf("%s in the borders of %s: SQL counts %s, the hub %s", month, on, got, want)
			}
		}
	}
	quarter := report.QuarterOf(w.Last)
	official := db.ask("SELECT sum(value) FROM tramxa.report_total WHERE measure = 'population' AND from_month = $1 AND to_month = $2", quarter.From.First().String(), quarter.To.First().String())
	if want := db.ask("SELECT sum(persons) FROM ("+populationSQL+") p", quarter.To.First().String(), quarter.To.Last().String()); official != want {
		t.Errorf("report_total: got %s persons at the end of %s, want %s", official, quarter, want)
	}
	for sql, want := range map[string]string{
		"SELECT array_agg(state ORDER BY from_month) FROM tramxa.coverage WHERE commune = '99060'": "{closed,open}",
		"SELECT min(from_month) FROM tramxa.coverage WHERE commune = '99050'":                      day.String(),
		"SELECT (state, from_month, to_month) FROM tramxa.coverage WHERE commune = '99001'":        fmt.Sprintf("(closed,%s,%s)", w.First.First(), (w.Last - 4).First()),
		"SELECT r FROM (" + old + ") r":                                                               unchanged,
		"SELECT array_agg(DISTINCT commune) FROM tramxa.resident_commune":                             "{99003,99050,99060}",
		"SELECT count(*) - (SELECT count(*) FROM tramxa.resident) FROM tramxa.resident_commune":       "0",
		"SELECT array_agg(DISTINCT household) FROM tramxa.resident_commune WHERE commune = '99060'":   fmt.Sprintf("{%d,%d}", uint64(first), uint64(last)),
		"SELECT (kind, name, valid_from, valid_to) FROM tramxa.commune WHERE code = '99050'":          `(phuong,"Hợp Nhất",` + day.String() + ",)",
		"SELECT (valid_from, valid_to) FROM tramxa.commune WHERE code = '99001'":                      "(," + day.AddDays(-1).String() + ")",
		"SELECT array_agg(kind || from_unit || to_unit ORDER BY from_unit) FROM tramxa.border_change": "{merge9900199050,merge9900299050,split9900399060}",
	} {
		if got := db.ask(sql); got != want {
			t.Errorf("%s: %s, want %s", sql, got, want)
		}
	}
	must(t, borders.Remove(t.Context(), w.Hub, staff.AtConsole, merger.ID))
	db.pass(f, fed, false)
	if got := db.ask("SELECT array_agg(DISTINCT commune) FROM tramxa.resident_commune"); got != "{99001,99002,99003,99060}" {
		t.Errorf("after the merger was removed, the communes are %s", got)
	}
}

// The file is the output of 'tramxa hub feed schema --province 99' of the first release with a feed.
func TestReleasedSchemaIsMigrated(t *testing.T) {
	db := newTestDB(t)
	f := feedOf(played(t, small(2)))
	released, err := os.ReadFile("testdata/released.sql")
	must(t, err)
	role := "hub_of_" + db.Config().Database
	db.do(fmt.Sprintf("%s; CREATE ROLE %s LOGIN; GRANT USAGE ON SCHEMA tramxa_99 TO %[2]s; GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA tramxa_99 TO %[2]s", released, role))
	db.do("CREATE VIEW analysis AS SELECT unit, count(*) FROM tramxa.resident GROUP BY 1")
	restricted := connect(t, strings.Replace(db.url, "centre@", role+"@", 1))
	if did := restricted.pass(f, fed, false); !did.Outdated || did.Changed != 2 {
		t.Errorf("a user who may not migrate: %+v", did)
	}
	if did := restricted.pass(f, fed, false); did.Changed != 0 {
		t.Errorf("again: %+v", did)
	}
	before := db.ask("SELECT array_agg(a ORDER BY a) FROM analysis a")
	if did := db.pass(f, fed, false); did.Outdated || did.Rebuilt != 2 {
		t.Errorf("the owner: %+v", did)
	}
	if after := db.ask("SELECT array_agg(a ORDER BY a) FROM (SELECT commune, count(*) FROM tramxa.resident_commune GROUP BY 1) a"); after != before || before == "" {
		t.Errorf("the residents were %s and are %s", before, after)
	}
	if did := restricted.pass(f, fed, false); !did.Outdated {
		t.Errorf("a user without privileges on the new tables: %+v", did)
	}
	db.equal(f)
}

// The file is the output of 'tramxa hub feed schema --province 99' of release 4f50703.
func TestSchemaOfRelease4f50703IsFed(t *testing.T) {
	db := newTestDB(t)
	released, err := os.ReadFile("testdata/released-4f50703.sql")
	must(t, err)
	db.do(string(released))
	role := "hub_of_" + db.Config().Database
	db.do(fmt.Sprintf("CREATE ROLE %s LOGIN; GRANT USAGE ON SCHEMA tramxa_99 TO %[1]s; GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA tramxa_99 TO %[1]s", role))
	db.do("CREATE VIEW analysis AS SELECT * FROM tramxa.observed_month")
	w := played(t, small(2))
	f, restricted := feedOf(w), connect(t, strings.Replace(db.url, "centre@", role+"@", 1))
	if did := restricted.pass(f, fed, false); !did.Outdated || did.Changed != 2 {
		t.Errorf("got %+v for a user who may not migrate, want both stations in an outdated schema", did)
	}
	// The older schema gets exactly the rows that its release wrote, so a check after the upgrade finds no difference.
	const weddings = "SELECT count(*) > 0 FROM tramxa.tally WHERE what = 'wedding_counselled'"
	bride := db.person(1, "sex = 2")
	w.Write(1, population.Marriage{A: bride, OtherName: "Lê Văn Rể", Counselled: true, Date: w.Last.First(), Period: w.Last + 1})
	w.SetDay((w.Last + 2).First())
	restricted.pass(f, fed, false)
	if db.ask(weddings) != "false" {
		t.Error("got tallies of weddings in the older schema, want none")
	}
	if c, err := f.Check(t.Context(), restricted.of(fed)); err != nil || !c.Equal {
		t.Errorf("got %+v, %v; want equal counts", c, err)
	}
	later := w.Last + 4
	w.SetDay((later + 1).First())
	w.Write(1, population.PeriodClosed{Period: w.Last + 1}, population.Death{Person: db.person(1, "sex = 1"), Date: later.First(), Period: later})
	if did := db.pass(f, fed, false); did.Outdated || did.Rebuilt != 2 {
		t.Errorf("got %+v, want both stations rewritten in a current schema", did)
	}
	// An earlier release's SQL restores its view, which takes gaps for months without events.
	db.do(string(released))
	if did := restricted.pass(f, fed, false); !did.Outdated {
		t.Errorf("got %+v for the older view, want an outdated schema", did)
	}
	if did := db.pass(f, fed, false); did.Outdated || did.Changed != 0 {
		t.Errorf("got %+v, want a current schema and no station rewritten", did)
	}
	for query, want := range map[string]string{
		weddings: "true",
		"SELECT gaps FROM tramxa.station WHERE station = 1":                               fmt.Sprintf("{%s,%s}", (later - 2).First(), (later - 1).First()),
		"SELECT array_agg(month ORDER BY month) FROM analysis WHERE station = 1 AND open": fmt.Sprintf("{%s}", later.First()),
	} {
		if got := db.ask(query); got != want {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
	if did := restricted.pass(f, fed, false); did.Outdated {
		t.Errorf("got %+v, want the old privileges to cover the new columns", did)
	}
	db.equal(f)
}
