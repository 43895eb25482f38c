package sharesite_test

import (
	"bytes"
	"compress/gzip"
	"encoding/csv"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/replication/docstore"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/provincetest"
)

func period(t *testing.T, text string) report.Months {
	t.Helper()
	m, err := opendata.ParsePeriod(text)
	must(t, err)
	return m
}

func (w *fixture) periods(t *testing.T) {
	refused := func(text, why string) {
		t.Helper()
		_, err := opendata.Publish(t.Context(), w.office, "lan", period(t, text), true)
		if !errors.As(err, new(*i18n.Error)) || !strings.Contains(err.Error(), why) {
			t.Errorf("publishing %s: got %v, want %q", text, err, why)
		}
	}
	refused("2026-Q3", "not over")
	refused(w.Last.String(), "1 communes have not closed")
	refused("2020-01", "no commune has figures")

	token, hidden := w.issue(t, agency.Grant{}), 0
	published := []string{"2026-Q1", "2026-01", "2026-02", "2026-03", "2025-Q4", "2025-12"}
	for _, text := range published {
		m := period(t, text)
		_, err := opendata.Publish(t.Context(), w.office, "lan", m, false)
		must(t, err)
		refused(text, "published already")
		sum, err := w.Hub.RollUp(t.Context(), report.Options{From: m.From, To: m.To})
		must(t, err)
		rows, err := csv.NewReader(w.get("du-lieu-mo/"+text+".csv", "").Body).ReadAll()
		if must(t, err); len(rows) != 4 {
			t.Fatalf("%s: got %q, want a header and three rows", text, rows)
		}
		api := ask[agency.Counts[agency.Figures]](t, w, "figures?period="+text, token).Total
		for i, term := range []string{"births", "deaths", "end"} {
			row, n := rows[1+i], sum.Line(term).Total
			if row[7] == "hidden" && term != "end" {
				if hidden++; row[6] != "" || !api[term].Hidden {
					t.Errorf("%s: got %q and %+v from the API, want both hidden", text, row, api[term])
				}
			} else if row[0] != text || row[6] != strconv.Itoa(n) || 0 < n && n < 5 {
				t.Errorf("%s: got %q, want %d, hidden if small", text, row, n)
			}
		}
		if page := w.get("du-lieu-mo", "").Body.String(); !strings.Contains(page, "/"+text+".csv") {
			t.Errorf("got a catalogue without %s, want a link to it", text)
		}
	}
	if hidden == 0 {
		t.Error("got no hidden count, want some")
	}
	_, year, err := opendata.Preview(t.Context(), w.office, opendata.Year(2025))
	must(t, err)
	december, _ := csv.NewReader(w.get("du-lieu-mo/2025-12.csv", "").Body).ReadAll()
	if want := fmt.Appendf(nil, ",population,all,all,%s,exact", december[3][6]); !bytes.Contains(year, want) {
		t.Errorf("got a year without %q, want the population of December", want)
	}
	for _, text := range published {
		must(t, opendata.Withdraw(t.Context(), w.office, "lan", period(t, text)))
	}
	for _, path := range []string{"2026-01.csv", "2026-13.csv", "2026-01..2026-02.csv", "datapackage.json"} {
		if got := w.get("du-lieu-mo/"+path, "").Code; got != http.StatusNotFound {
			t.Errorf("%s: got status %d, want 404", path, got)
		}
	}

	// An earlier release published years without regard to their months.
	const editions docstore.Collection[opendata.Edition] = "open-data"
	must(t, docstore.Write(t.Context(), w.Hub, editions.Set("2020", opendata.Edition{Year: 2020}), docstore.Collection[[]byte]("open-data-gzip").Set("2020", nil)))
	refused("2020-01", "without regard to its months")
	must(t, docstore.Write(t.Context(), w.Hub, docstore.Collection[map[string]bool]("open-data-shown").Set("2020", map[string]bool{"2020-01": true})))
	refused("2020-02", "without regard to its months") // an older node published the year after January
	must(t, opendata.Withdraw(t.Context(), w.office, "lan", opendata.Year(2020)))
}

// The months minus a year that lacks one commune's December would be that commune's births and deaths.
func TestIncompleteYearAcceptsNoDecember(t *testing.T) {
	p := provincetest.New(t, synthetic.ProvinceOptions{Seed: 1, Communes: 4, Persons: 100, Months: 3, Signed: -1, Today: population.Date{Year: 2026, Month: 1, Day: 10}})
	office := agency.Service{Hub: p.Hub, Now: p.Now}
	year, err := opendata.Publish(t.Context(), office, "lan", opendata.Year(2025), true)
	if must(t, err); year.Open != 1 {
		t.Fatalf("got %d open communes, want 1", year.Open)
	}
	for _, text := range []string{"2025-12", "2025-Q4"} {
		if _, _, err := opendata.Preview(t.Context(), office, period(t, text)); err == nil || !strings.Contains(err.Error(), "cannot be added") {
			t.Errorf("%s: got %v, want a refusal that closing the month does not end", text, err)
		}
	}
	_, err = opendata.Publish(t.Context(), office, "lan", period(t, "2025-11"), true)
	must(t, err)
}

// This year's population less its events would be the population that last year's file hides.
func TestYearHidesTheEventsOfLastYearsCover(t *testing.T) {
	p := provincetest.New(t, synthetic.ProvinceOptions{Seed: 1, Communes: 2, Persons: 3000, Months: 12, Today: population.Date{Year: 2026, Month: 1, Day: 10}})
	office := agency.Service{Hub: p.Hub, Now: p.Now}
	births := func() (code, status string) {
		_, file, err := opendata.Preview(t.Context(), office, opendata.Year(2025))
		must(t, err)
		rows, err := csv.NewReader(bytes.NewReader(file)).ReadAll()
		must(t, err)
		at := slices.IndexFunc(rows, func(row []string) bool { return row[1] == "commune" && row[5] == "births" })
		if at < 0 {
			t.Fatal("got no births of a commune, want some")
		}
		return rows[at][2], rows[at][9]
	}
	code, status := births()
	if status != "exact" {
		t.Fatalf("got the status %q before 2024 is published, want exact", status)
	}
	var last bytes.Buffer
	z := gzip.NewWriter(&last)
	fmt.Fprintf(z, "2024,commune,%s,Xã,true,population,all,all,,hidden\n", code)
	must(t, z.Close())
	must(t, docstore.Write(t.Context(), p.Hub, docstore.Collection[[]byte]("open-data-gzip").Set("2024", last.Bytes())))
	if _, status := births(); status != "hidden" {
		t.Errorf("got the status %q, want hidden", status)
	}
}
