package sharesite_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/staff"
)

var update = flag.Bool("update", false, "rewrite the golden file")

var voters = agency.Grant{Communes: []string{"99001"}, Lists: []string{"voters"}, Persons: true}

func TestAPI(t *testing.T) {
	w := newFixture(t)
	t.Run("figures are the reports' and come in pages", w.figures)
	t.Run("lists are the station's and every person is recorded", w.lists)
	t.Run("a token opens its scope alone", w.scope)
	t.Run("nonsense", w.nonsense)
	t.Run("tokens end", w.ending)
	t.Run("limit", w.limit)
	t.Run("description", w.description)
	t.Run("published tables", w.publishedTables)
	t.Run("tables of earlier releases", w.earlierTables)
	t.Run("a list in all communes", w.listEverywhere)
	t.Run("open data", w.openData)
	t.Run("months and quarters", w.periods)
	t.Run("a month with a late commune", w.lateCommune)
	t.Run("tokens of an earlier release", w.earlierTokens)
	t.Run("a list changes between two pages", w.changing)
	t.Run("a divided book", w.divided)
	t.Run("a closed hub answers nothing", func(t *testing.T) {
		token := w.issue(t, voters)
		must(t, w.Hub.Close())
		w.want(t, http.StatusServiceUnavailable, "lists/voters/99001/persons", token.Secret)
	})
}

func (w *fixture) figures(t *testing.T) {
	token, quarter := w.issue(t, agency.Grant{Exact: true}), report.QuarterOf(w.Last)
	first := ask[agency.Counts[agency.Figures]](t, w, "figures?limit=3&period=2026-Q2", token)
	second := ask[agency.Counts[agency.Figures]](t, w, "figures?limit=3&period=2026-Q2&after="+first.Next, token)
	all, err := w.Hub.RollUp(t.Context(), report.Options{From: quarter.From, To: quarter.To})
	must(t, err)
	if len(first.Communes) != 3 || len(second.Communes) != 1 || second.Next != "" || first.Cover.Complete != 3 {
		t.Fatalf("pages of %d and %d, then %q; %+v", len(first.Communes), len(second.Communes), second.Next, first.Cover)
	}
	for i, c := range append(first.Communes, second.Communes...) {
		if got := c.Values["population"].Count; got != all.Parts[i].End.Total || c.Complete != (i < 3) {
			t.Errorf("%s has %d, complete %t; the report says %+v", c.Code, got, c.Complete, all.Parts[i])
		}
	}
	for code, term := range map[string]string{"population": "end", "births": "births", "deaths": "deaths", "arrivals": "arrivals"} {
		if got := second.Total[code].Count; got != all.Line(term).Total {
			t.Errorf("%s: %d, the report says %d", code, got, all.Line(term).Total)
		}
	}
	for _, i := range indicator.All {
		if _, there := first.Total[i.Code]; there == i.Health {
			t.Errorf("%s: given %t", i.Code, there)
		}
	}
	girls := ask[agency.Counts[agency.Ages]](t, w, "population", token).Total.Female
	if got := int(girls[0] + girls[1] + girls[2] + girls[3] + girls[4]); got != all.Ages[0].End.Female || len(girls) != 102 {
		t.Errorf("%d girls under 5, the report says %d", got, all.Ages[0].End.Female)
	}
	if got := w.trail(t, token, "token.counts"); len(got) != 3 || got[0].Person || !strings.Contains(got[0].Why, token.Purpose) {
		t.Errorf("recorded: %+v", got)
	}
}

type rows [][]string

func (r *rows) Row(cells ...string) error { *r = append(*r, cells); return nil }

// atStation returns a list as the first station computes it.
func (w *fixture) atStation(t *testing.T, name string, day population.Date) (table rows, found agencylist.Selection) {
	list, _ := agencylist.Lookup(name)
	must(t, w.Hub.Register(1, func(v *register.View) (err error) {
		found, err = list.Write(v, day, &table)
		return err
	}))
	return table, found
}

func (w *fixture) lists(t *testing.T) {
	day := w.Today.AddDays(300)
	token := w.issue(t, agency.Grant{Lists: agency.ListNames(), Persons: true, Ethnicity: true, Day: day})
	for _, name := range token.Lists {
		want, found := w.atStation(t, name, day)
		page := ask[agency.ListPage](t, w, "lists/"+name+"/99001/persons?limit=37", token)
		got := append(rows{page.Columns}, page.Rows...)
		for page.Next != "" {
			page = ask[agency.ListPage](t, w, "lists/"+name+"/99001/persons?limit=37&after="+page.Next, token)
			got = append(got, page.Rows...)
		}
		if !reflect.DeepEqual(got, want) || page.Total != len(found.Persons) || name == "voters" && len(got) < 75 {
			t.Errorf("%s:\n%v\nwant\n%v", name, got, want)
		}
		lines := w.trail(t, token, name)
		var noted []string
		for _, e := range lines {
			noted = append(noted, strings.Fields(e.About)...)
		}
		for _, id := range found.Persons {
			if !slices.Contains(noted, id.String()) || !lines[0].Person {
				t.Fatalf("%s: %s is not in the trail", name, id)
			}
		}
	}
}

func (w *fixture) scope(t *testing.T) {
	token, counting := w.issue(t, voters), w.issue(t, agency.Grant{Lists: voters.Lists})
	outside := []string{"lists/voters/99002", "lists/voters/99002/persons", "lists/elderly/99001/persons", "figures?commune=99002", "population?commune=12345"}
	for _, path := range outside {
		w.want(t, http.StatusForbidden, path, token.Secret)
	}
	if got := w.trail(t, token, "token.refused"); len(got) != len(outside) {
		t.Errorf("recorded: %+v", got)
	}
	w.want(t, http.StatusForbidden, "lists/voters/99001/persons", counting.Secret)
	if c := ask[agency.ListPage](t, w, "lists/voters/99004", counting); c.Total == 0 || c.Rows != nil || c.Complete {
		t.Errorf("%+v", c)
	}
	if c := ask[agency.Counts[agency.Figures]](t, w, "figures", token); len(c.Communes) != 1 || !reflect.DeepEqual(c.Total, c.Communes[0].Values) {
		t.Errorf("the total is not that of its one commune: %+v", c)
	}
	all := w.issue(t, agency.Grant{Lists: []string{"first-grade", "military", "voters"}, Persons: true})
	for _, name := range all.Lists {
		page := ask[agency.ListPage](t, w, "lists/"+name+"/99001/persons", all)
		at := slices.IndexFunc(page.Columns, func(head string) bool { return strings.Contains(head, "ân tộc") })
		if slices.ContainsFunc(page.Rows, func(row []string) bool { return row[at] != "" }) {
			t.Errorf("%s: the ethnic group was not granted: %v", name, page.Rows)
		}
	}
}

func (w *fixture) nonsense(t *testing.T) {
	token := w.issue(t, voters)
	for _, path := range []string{"figures?period=March", "figures?period=2099", "figures?limit=0", "figures?limit=x", "figures?comune=99001", "lists/all/99001",
		"lists/voters/99001/persons?day=2040-01-01", "lists/voters/99001/persons?after=-1-a", "lists/voters/99001/persons?limit=1001"} {
		w.want(t, http.StatusUnprocessableEntity, path, token.Secret)
	}
	if c := ask[agency.Counts[agency.Figures]](t, w, "figures?period=1990", token); c.Total["population"].Known || c.Cover.Complete != 0 {
		t.Errorf("before the book: %+v", c)
	}
	for _, secret := range []string{"", token.ID, token.Secret[:14] + strings.Repeat("A", 26), token.Secret + "A"} {
		w.want(t, http.StatusUnauthorized, "figures?token="+token.Secret, secret)
	}
}

func (w *fixture) ending(t *testing.T) {
	defer w.SetDay(w.Today)
	short, revoked := w.issue(t, agency.Grant{Until: w.Today}), w.issue(t, agency.Grant{})
	w.want(t, http.StatusOK, "figures", short.Secret)
	w.SetDay(w.Today.AddDays(1))
	w.want(t, http.StatusUnauthorized, "figures", short.Secret)
	w.want(t, http.StatusOK, "figures", revoked.Secret)
	_, err := w.office.Revoke(t.Context(), "lan", revoked.ID)
	must(t, err)
	w.want(t, http.StatusUnauthorized, "figures", revoked.Secret)
}

func (w *fixture) limit(t *testing.T) {
	defer w.SetDay(w.Today)
	const two = "lists/voters/99001/persons?limit=2"
	hasty, greedy := w.issue(t, voters), w.issue(t, voters)
	for range 200 {
		w.want(t, http.StatusUnprocessableEntity, "figures?period=2099", hasty.Secret)
	}
	if a := w.get("api/v1/figures", hasty.Secret); a.Code != http.StatusTooManyRequests || a.Header().Get("Retry-After") != "2" {
		t.Errorf("%d %v", a.Code, a.Header())
	}
	w.want(t, http.StatusOK, "token", hasty.Secret)
	must(t, w.office.RecordAccess(t.Context(), greedy.Token, staff.Entry{}, agency.DailyPersonLimit-3))
	w.want(t, http.StatusOK, two, greedy.Secret)
	w.want(t, http.StatusTooManyRequests, two, greedy.Secret)
	w.want(t, http.StatusOK, "figures", greedy.Secret)
	w.SetDay(w.Today.AddDays(1))
	w.want(t, http.StatusOK, two, hasty.Secret)
	w.want(t, http.StatusOK, two, greedy.Secret)
}

// description checks that the OpenAPI description is unchanged, because other agencies'
// programs depend on it.
func (w *fixture) description(t *testing.T) {
	const name = "testdata/openapi.json"
	got := w.get("api/v1/openapi.json", "").Body.Bytes()
	if *update {
		must(t, os.WriteFile(name, got, 0o600))
	}
	if want, err := os.ReadFile(name); err != nil || !bytes.Equal(got, want) {
		t.Errorf("it differs from %s (%v); if fields were only added, run with -update", name, err)
	}
}

func (w *fixture) openData(t *testing.T) {
	off := func() {
		if a, b := w.get("du-lieu-mo", ""), w.get("du-lieu-mo/2025.csv", ""); a.Code != http.StatusNotFound || b.Code != http.StatusNotFound {
			t.Errorf("%d and %d while nothing is published", a.Code, b.Code)
		}
	}
	refused := func(year int, incomplete bool) {
		if _, err := opendata.Publish(t.Context(), w.office, "lan", opendata.Year(year), incomplete); !errors.As(err, new(*i18n.Error)) {
			t.Errorf("%d: %v", year, err)
		}
	}
	refused(2026, true)  // not over
	refused(2020, true)  // no book
	refused(2025, false) // the books begin in its spring
	off()
	e, err := opendata.Publish(t.Context(), w.office, "lan", opendata.Year(2025), true)
	must(t, err)
	refused(2025, true)
	december, err := w.Hub.RollUp(t.Context(), report.Options{From: population.MonthPeriod(2025, 12)})
	must(t, err)
	file := w.get("du-lieu-mo/2025.csv", "").Body.Bytes()
	for cell, n := range map[string]int{"population,all,all": december.Line("end").Total, "population,female,Y5-9": december.Ages[1].End.Female, "households,all,all": december.Households} {
		value, status := public(n, cell == "population,all,all")
		if !bytes.Contains(file, fmt.Appendf(nil, "2025,province,99,%s,false,%s,%s,%s", e.Place, cell, value, status)) {
			t.Errorf("%s is not %d:\n%.3000s", cell, n, file)
		}
	}
	if !strings.Contains(w.get("du-lieu-mo", "").Body.String(), fmt.Sprintf("%x", sha256.Sum256(file))) {
		t.Error("the page names another file")
	}
	must(t, opendata.Withdraw(t.Context(), w.office, "lan", opendata.Year(2025)))
	off()
}

func (w *fixture) changing(t *testing.T) {
	token := w.issue(t, voters)
	_, found := w.atStation(t, "voters", w.Today)
	next := "lists/voters/99001/persons?after=" + ask[agency.ListPage](t, w, "lists/voters/99001/persons?limit=10", token).Next
	w.Write(1, population.Death{Person: found.Persons[20], Date: w.Today, Period: w.Last + 1})
	if page := ask[agency.ListPage](t, w, next, token); page.Total != len(found.Persons)-1 {
		t.Errorf("%d after one of %d died", page.Total, len(found.Persons))
	}
	w.Write(1, population.Death{Person: found.Persons[1], Date: w.Today, Period: w.Last + 1})
	w.want(t, http.StatusConflict, next, token.Secret)
}

func (w *fixture) divided(t *testing.T) {
	token := w.issue(t, agency.Grant{Lists: voters.Lists, Persons: true})
	count := func(code string) int {
		return len(ask[agency.ListPage](t, w, "lists/voters/"+code+"/persons?limit=1000", token).Rows)
	}
	second := agency.Grant{Communes: []string{"99002"}, Lists: voters.Lists, Persons: true}
	before := w.issue(t, second)
	one, two := count("99001"), count("99002")
	_, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Split, Day: "2026-07-01", From: []string{"99001"}, To: "99002", List: "1-1\n1-2\n1-3"})
	must(t, err)
	w.want(t, http.StatusForbidden, "lists/voters/99002/persons", before.Secret)
	w.want(t, http.StatusOK, "lists/voters/99002/persons", w.issue(t, second).Secret)
	if a, b := count("99001"), count("99002"); a >= one || a+b != one+two {
		t.Errorf("%d and %d became %d and %d", one, two, a, b)
	}
}
