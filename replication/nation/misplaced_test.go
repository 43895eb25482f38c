//go:build e2e

package nation_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/nation"
	"tramxa/replication/postgres"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

func TestHubThatFedAnotherProvince(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	o := nation.InitOptions{Provinces: []string{"01", "04", "52"}}
	store := c.init(o)
	// feed writes what a hub without the guard does. It has one station, and lists one commune for the code.
	feed := func(code, key, commune, listed string) {
		ask(t, c.urls[code], fmt.Sprintf(`SET search_path = tramxa_%s; INSERT INTO source VALUES (%[1]s, 1, 'hub', now());
			INSERT INTO publisher VALUES (%[1]s, repeat('%[2]s', 32), gen_random_uuid(), now());
			INSERT INTO station (province, station, unit) VALUES (%[1]s, 1, '%[3]s'); INSERT INTO unit (province, code) VALUES (%[1]s, '%[4]s')`, code, key, commune, listed))
	}
	want := func(states string) {
		t.Helper()
		status, err := store.Status(t.Context(), time.Now())
		must(t, err)
		var got []string
		for _, p := range status.Provinces {
			got = append(got, string(p.State))
			if p.State == nation.Misplaced && !strings.Contains(p.Error, "province 52 (Gia Lai)") {
				t.Errorf("province %s: %q", p.Code, p.Error)
			}
		}
		if strings.Join(got, " ") != states {
			t.Fatalf("got %v, want %s", got, states)
		}
	}
	feed("01", "aa", "23764", "00004")
	want("current silent silent") // nothing contradicts it yet, so the key is pinned for 01
	keepEdition(t, store, submissions.Province{Code: "01", Key: strings.Repeat("aa", 32)})
	wantEdition(t, store, 1)
	feed("52", "aa", "23764", "23764")
	want("misplaced silent current")
	wantEdition(t, store, 0)
	feed("04", "aa", "01273", "01273")
	want("misplaced misplaced current")
	if err := store.AcceptKey(t.Context(), staff.Entry{}, "04", strings.Repeat("aa", 8)); err == nil {
		t.Error("the key of province 52 was accepted for 04")
	}
	ask(t, c.admin, "DROP SCHEMA tramxa_01 CASCADE; UPDATE tramxa_nation.province SET key = NULL WHERE code = 01") // as 'nation status' advises
	c.init(o)
	want("silent misplaced current")
	feed("01", "bb", "00004", "00004")
	want("current misplaced current")
	wantEdition(t, store, 0)
}

var march = report.Months{From: population.MonthPeriod(2026, 3), To: population.MonthPeriod(2026, 3)}

// keepEdition stores a first edition of march, as if p had sent it.
func keepEdition(t *testing.T, store *nation.Store, p submissions.Province) {
	layout, err := summary.Period{Months: march}.Layout(nil)
	must(t, err)
	r, err := report.Empty(layout, march)
	must(t, err)
	e := summary.SentEdition{ID: "1", Issued: summary.Issued{Number: 1, Total: report.Pack(r)}}
	must(t, submissions.KeepEditions(t.Context(), store, p, []summary.SentEdition{e}))
}

// wantEdition checks which edition of the first province the nation adds for march.
func wantEdition(t *testing.T, store *nation.Store, want int) {
	t.Helper()
	if got := firstLine(t, store).Edition; got != want {
		t.Errorf("got edition %d, want %d", got, want)
	}
}

// firstLine returns the first province's share of the sum of editions for march.
func firstLine(t *testing.T, store *nation.Store) submissions.Line {
	figures := nation.NewFigures(store, time.Now)
	_, err := figures.Refresh(t.Context())
	must(t, err)
	scopes, err := figures.Scopes(population.Date{})
	must(t, err)
	sum, err := submissions.Aggregate(t.Context(), scopes[0].Source, submissions.Query{Months: march, Editions: true})
	must(t, err)
	return sum.Lines[0]
}

func TestCommunesThatAHubDoesNotList(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	store := c.init(nation.InitOptions{Provinces: []string{"52"}})
	ask(t, c.urls["52"], `SET search_path = tramxa_52; INSERT INTO source VALUES (52, 1, 'hub', now());
		INSERT INTO publisher VALUES (52, repeat('aa', 32), gen_random_uuid(), now()); INSERT INTO unit (province, code) VALUES (52, '99001')`)
	if got := firstLine(t, store).Communes.Total(); got != 1 {
		t.Errorf("a hub with a synthetic commune: got %d communes, want 1", got)
	}
	ask(t, c.urls["52"], "UPDATE tramxa_52.unit SET code = '23764'")
	if got := firstLine(t, store).Communes.Total(); got != 135 {
		t.Errorf("a hub with a commune of Gia Lai: got %d communes, want 135", got)
	}
}

func TestInitExplainsARefusedConnection(t *testing.T) {
	t.Parallel()
	admin := newDatabase(t)
	for want, url := range map[string]string{"refused the login": postgres.WithUser(admin, "nobody", "wrong"), "does not exist": server.URL("missing")} {
		err := (&country{t: t, admin: url}).tryInit(nation.InitOptions{})
		if errors.Is(err, postgres.ErrUnavailable) || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
