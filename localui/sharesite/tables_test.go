package sharesite_test

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"testing"

	"tramxa/appliance/reporting/query"
	"tramxa/replication/docstore"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/questions"
	"tramxa/replication/province/staff"
)

func (w *fixture) prepare(t *testing.T, encoded string) (*questions.Published, error) {
	t.Helper()
	if w.old {
		return w.auditOld(t, encoded)
	}
	q, err := query.ParseQuery(encoded)
	must(t, err)
	return questions.Prepare(t.Context(), w.office, "Bảng thử", q)
}

// tablesLikeOpenData asks for counts that the open data hide.
func (w *fixture) tablesLikeOpenData(t *testing.T) {
	_, draft, err := opendata.Preview(t.Context(), w.office, opendata.Year(2025))
	must(t, err)
	rows, err := csv.NewReader(bytes.NewReader(draft)).ReadAll()
	must(t, err)
	subjects := map[string]string{"population": "", "births": "&subject=events&event=birth", "deaths": "&subject=events&event=death",
		"arrivals": "&subject=events&event=arrival", "departures": "&subject=events&event=departure"}
	large := 0
	for _, row := range rows {
		level, code, name, measure, sex, age, status := row[1], row[2], row[3], row[5], row[6], row[7], row[9]
		subject, ok := subjects[measure]
		if !ok || status != "hidden" || sex == "unknown" || age != "all" && age != "Y80+" && age != "Y60-64" {
			continue
		}
		encoded := "when=2025" + subject
		if level == "commune" && sex == "all" {
			encoded += "&commune=" + url.QueryEscape(name)
		} else if level == "commune" {
			encoded += "&commune=" + code
		}
		if sex != "all" {
			encoded += "&sex=" + sex
		}
		if age != "all" {
			encoded += "&age=" + strings.ReplaceAll(age[1:], "+", "%2B")
		}
		p, err := w.prepare(t, encoded)
		must(t, err)
		if !p.IsHidden(query.All, query.All) {
			t.Errorf("%s shows %d, which the open data hide", encoded, p.Table.Total)
		}
		if p.Table.Total >= 5 {
			large++
		}
	}
	if large == 0 {
		t.Error("the open data hide only small counts")
	}
}

// tablesLikePopulation asks for the counts of 5 and over that /population hides to protect smaller ones.
func (w *fixture) tablesLikePopulation(t *testing.T) {
	for _, period := range []string{"2025-12", "2026-03"} {
		path, large := "population?period="+period, 0
		shown, exact := ask[agency.Counts[agency.Ages]](t, w, path, w.issue(t, agency.Grant{})), ask[agency.Counts[agency.Ages]](t, w, path, w.issue(t, agency.Grant{Exact: true}))
		for i, c := range shown.Communes {
			for age, n := range exact.Communes[i].Values.Male[:100] {
				if n < 5 || c.Values.Male[age] != agency.HiddenCount {
					continue
				}
				large++
				encoded := fmt.Sprintf("when=%s&commune=%s&sex=male&age=%d", period, c.Code, age)
				p, err := w.prepare(t, encoded)
				must(t, err)
				if !p.IsHidden(query.All, query.All) {
					t.Errorf("%s: got %d, want a hidden count", encoded, p.Table.Total)
				}
			}
		}
		if large == 0 {
			t.Errorf("%s: got no hidden count of 5 or more, want some", path)
		}
		// A missing row would tell that a hidden count is zero.
		p, err := w.prepare(t, "rows=commune,sex,age:1&age=60-74&when="+period)
		must(t, err)
		rows, zeros := make(map[string]bool), 0
		for row := range p.Table.Rows {
			rows[strings.Join(p.Table.Cell(row, query.All).Row, " ")] = p.IsHidden(row, query.All)
		}
		for i, c := range shown.Communes {
			for age := 60; age < 75; age++ {
				if c.Values.Male[age] != agency.HiddenCount {
					continue
				}
				if zeros += 1 - min(int(exact.Communes[i].Values.Male[age]), 1); !rows[fmt.Sprint(c.Code, " male ", age)] {
					t.Errorf("%s, commune %s: got no hidden row for men of %d, want one", period, c.Code, age)
				}
			}
		}
		if zeros == 0 {
			t.Errorf("%s: got no hidden zero, want some", path)
		}
	}
}

// tablesLikeFigures asks for the months that /figures hides. Their counts cover small ones, even if they are zero:
// the growth of a commune gives its births if its other events are known.
func (w *fixture) tablesLikeFigures(t *testing.T) {
	plain, exact := w.issue(t, agency.Grant{}), w.issue(t, agency.Grant{Exact: true})
	measures := map[string]string{"birth": "births", "death": "deaths", "arrival": "arrivals", "departure": "departures"}
	hidden, zeros := make(map[[3]string]bool), 0 // by commune, month and event
	for month := 7; month <= 12; month++ {
		period := fmt.Sprintf("2025-%02d", month)
		all := ask[agency.Counts[agency.Figures]](t, w, "figures?period="+period, exact)
		for i, c := range ask[agency.Counts[agency.Figures]](t, w, "figures?period="+period, plain).Communes {
			for event, measure := range measures {
				if f := all.Communes[i].Values[measure]; c.Values[measure].Hidden && f.Known {
					hidden[[3]string{c.Code, period, event}] = true
					zeros += 1 - min(f.Count, 1)
				}
			}
		}
	}
	if zeros == 0 {
		t.Error("got no hidden zero, want some")
	}
	for _, layout := range []string{"rows=commune,month,event", "rows=commune,month&columns=event", "rows=commune,month,event&columns=sex",
		"rows=commune,month,event&age=0-59", "rows=commune,month,event&columns=age:18/60"} {
		p, err := w.prepare(t, "subject=events&event=birth,death,arrival,departure&when=2025-07..2025-12&"+layout)
		must(t, err)
		missing := maps.Clone(hidden)
		for row := range p.Table.Rows {
			for column := query.All; column < len(p.Table.Columns); column++ {
				c := p.Table.Cell(row, column)
				if key := [3]string(append(c.Row, c.Column)); hidden[key] {
					if delete(missing, key); !p.IsHidden(row, column) {
						t.Errorf("%s, %v: got %d, want a hidden count", layout, c, p.Table.At(row, column))
					}
				}
			}
		}
		if len(missing) > 0 {
			t.Errorf("%s: got no cells for %v, want hidden counts", layout, missing)
		}
	}
}

// tablesMinusPublicCounts subtracts tables by commune from those of questions that the open data or the API answer.
func (w *fixture) tablesMinusPublicCounts(t *testing.T) {
	const births = "subject=events&event=birth&when=2025"
	for _, c := range [][2]string{
		{births + "&birth-order=1-2", births},
		{births + "-01..2025-11", births},
		{births + "&mother-age=26-130", births},
		{"when=2025&age=0-92", "when=2025"},
		{"when=2025&age=0-78", "when=2025&age=0-79"},
		{"when=2025&birth-year=1945-2025", "when=2025&age=0-79"},
	} {
		p, err := w.prepare(t, c[0]+"&rows=commune")
		must(t, err)
		public, err := w.prepare(t, c[1]+"&rows=commune")
		must(t, err)
		small := 0
		for row := query.All; row < len(p.Table.Rows); row++ {
			n, m := p.Table.At(row, query.All), public.Table.At(row, query.All)
			if difference := max(n-m, m-n); n > 0 && m >= 5 && difference > 0 && difference < 5 {
				if small++; !p.IsHidden(row, query.All) {
					t.Errorf("%s, row %d: got %d next to the public count %d, want a hidden count", c[0], row, n, m)
				}
			}
		}
		if small == 0 {
			t.Errorf("%s: got no small difference, want some", c[0])
		}
	}
}

func (w *fixture) publishedTables(t *testing.T) {
	by := staff.Entry{Who: "lan"}
	for encoded, want := range map[string]error{"rows=sex": questions.ErrNotOver, "when=last-month&rows=method": questions.ErrHealth,
		"subject=events&when=last-month": questions.ErrHealth, "when=2001": questions.ErrNoData} {
		if _, err := w.prepare(t, encoded); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", encoded, err, want)
		}
	}
	p, err := w.prepare(t, "when=last-month&rows=commune&columns=age")
	must(t, err)
	early, err := w.prepare(t, "when=last-month&rows=sex")
	must(t, err)
	must(t, questions.Publish(t.Context(), w.Hub, by, *p))
	if err := questions.Publish(t.Context(), w.Hub, by, *early); !errors.Is(err, questions.ErrChanged) {
		t.Errorf("a table that was prepared before another was published: got %v, want %v", err, questions.ErrChanged)
	}
	if err := questions.Publish(t.Context(), w.Hub, by, *p); !errors.Is(err, questions.ErrExists) {
		t.Errorf("a second edition: %v", err)
	}
	province, err := w.prepare(t, "when=last-month&rows=sex")
	must(t, err)
	must(t, questions.Publish(t.Context(), w.Hub, by, *province))

	path, plain, local := "tables/"+p.ID, w.issue(t, agency.Grant{}), w.issue(t, agency.Grant{Communes: []string{"99001"}})
	shown, exact := ask[questions.SharedTable](t, w, path, plain), ask[questions.SharedTable](t, w, path, w.issue(t, agency.Grant{Exact: true}))
	if shown.To != w.Last {
		t.Errorf("the period is %v, want %v", shown.To, w.Last)
	}
	small, hiddenInColumn := 0, make([]int, len(shown.Columns)+1)
	for i, row := range append(shown.Rows, *shown.Total) {
		truth, hiddenInRow := append(exact.Rows, *exact.Total)[i], 0
		for j, c := range append(row.Cells, row.Total) {
			n := *append(truth.Cells, truth.Total)[j].Count
			if n > 0 && n < 5 {
				small++
			}
			if c.Hidden && c.Count == nil {
				hiddenInRow++
				hiddenInColumn[j]++
			} else if *c.Count != n || n > 0 && n < 5 {
				t.Errorf("row %d, column %d shows %d; the count is %d", i, j, *c.Count, n)
			}
		}
		if hiddenInRow == 1 {
			t.Errorf("the hidden cell of row %d follows from the total", i)
		}
	}
	for j, n := range hiddenInColumn {
		if n == 1 {
			t.Errorf("the hidden cell of column %d follows from the total", j)
		}
	}
	if small == 0 {
		t.Error("the table has no small count to hide")
	}

	if got := ask[questions.SharedTable](t, w, path, local); got.Total != nil || !reflect.DeepEqual(got.Rows, shown.Rows[:1]) {
		t.Errorf("a token for one commune gets %+v", got)
	}
	w.want(t, http.StatusForbidden, "tables/"+province.ID, local.Secret)
	if all, own := ask[[]questions.TableInfo](t, w, "tables", plain), ask[[]questions.TableInfo](t, w, "tables", local); len(all) != 2 || len(own) != 1 {
		t.Errorf("the tokens list %d and %d tables, want 2 and 1", len(all), len(own))
	}
	if file, _ := io.ReadAll(w.want(t, http.StatusOK, path+"/xlsx", plain.Secret)); !strings.HasPrefix(string(file), "PK") {
		t.Errorf("not a workbook: %.20q", file)
	}
	if len(w.trail(t, plain, p.ID)) != 2 {
		t.Errorf("audit log: %+v", w.trail(t, plain, p.ID))
	}
	w.want(t, http.StatusUnauthorized, path, "")

	// A table that another incarnation of the hub published stays suspended until it is confirmed.
	province.Incarnation = "before the restore"
	must(t, docstore.Write(t.Context(), w.Hub, storedTables.Set(province.ID, province)))
	w.want(t, http.StatusNotFound, "tables/"+province.ID, plain.Secret)
	must(t, questions.Confirm(t.Context(), w.Hub, by, province.ID))
	w.want(t, http.StatusOK, "tables/"+province.ID, plain.Secret)

	must(t, questions.Withdraw(t.Context(), w.Hub, by, p.ID))
	w.want(t, http.StatusNotFound, path, plain.Secret)
	w.want(t, http.StatusNotFound, path+"/xlsx", plain.Secret)
}
