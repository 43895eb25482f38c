package sharesite_test

import (
	"errors"
	"io"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/reporting/query"
	"tramxa/replication/docstore"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/querysource"
	"tramxa/replication/province/questions"
	"tramxa/replication/province/staff"
)

const storedTables docstore.Collection[any] = "published-table"

// cellsOf returns the counts of t with their totals.
func cellsOf(t questions.SharedTable) (cells [][]questions.SharedCount) {
	for _, row := range append(t.Rows, *t.Total) {
		cells = append(cells, append(row.Cells, row.Total))
	}
	return cells
}

func textOf(c questions.SharedCount) string {
	if c.Hidden && c.Count == nil {
		return ""
	}
	return strconv.Itoa(*c.Count)
}

// earlierTables reads a table of ethnic groups by hamlet, of which release 0.4.0 hid the total to protect other counts.
func (w *fixture) earlierTables(t *testing.T) {
	const id = "0123456789ab"
	q, err := query.ParseQuery("when=2025&rows=hamlet&columns=ethnicity")
	must(t, err)
	table, err := query.Run(t.Context(), querysource.New(w.Hub, w.Today), q)
	must(t, err)
	stored := map[string]any{"id": id, "title": "Bảng cũ", "day": w.Today, "table": table, "hidden": [][2]int{{-1, -1}}, "audited": true}
	must(t, docstore.Write(t.Context(), w.Hub, storedTables.Set(id, stored)))
	must(t, questions.Confirm(t.Context(), w.Hub, staff.Entry{Who: "lan"}, id))
	got := ask[questions.SharedTable](t, w, "tables/"+id, w.issue(t, agency.Grant{}))
	if got, want := textOf(got.Total.Total), strconv.Itoa(int(table.Total)); got != want {
		t.Errorf("got the total %q, want %q", got, want)
	}
	w.want(t, http.StatusForbidden, "tables/"+id, w.issue(t, agency.Grant{Rounded: true}).Secret)
	must(t, questions.Withdraw(t.Context(), w.Hub, staff.Entry{Who: "lan"}, id))
}

func (w *fixture) prepare(t *testing.T, encoded string) (*questions.Published, error) {
	t.Helper()
	q, err := query.ParseQuery(encoded)
	must(t, err)
	return questions.Prepare(t.Context(), w.office, "Bảng thử", q)
}

func (w *fixture) publishedTables(t *testing.T) {
	by := staff.Entry{Who: "lan"}
	for encoded, want := range map[string]error{"rows=sex": questions.ErrNotOver, "when=last-month&rows=method": questions.ErrHealth,
		"subject=events&when=last-month": questions.ErrHealth, "when=2001": questions.ErrNoData,
		"when=last-month&rows=hamlet&ethnicity=minority": questions.ErrSensitive, "when=last-month&rows=commune&columns=ethnicity": nil} {
		if _, err := w.prepare(t, encoded); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", encoded, err, want)
		}
	}
	p, err := w.prepare(t, "when=last-month&rows=commune&columns=age")
	must(t, err)
	must(t, questions.Publish(t.Context(), w.Hub, by, *p))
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
	rounded, small := ask[questions.SharedTable](t, w, path, w.issue(t, agency.Grant{Rounded: true})), 0
	for i, row := range cellsOf(exact) {
		for j, c := range row {
			n := *c.Count
			want := strconv.Itoa(n)
			if 0 < n && n < 5 {
				small, want = small+1, ""
			}
			if got := textOf(cellsOf(shown)[i][j]); got != want {
				t.Errorf("row %d, column %d: got %q, want %q", i, j, got, want)
			}
			want, _ = public(n, j == len(row)-1) // the last column has the populations
			if got := textOf(cellsOf(rounded)[i][j]); got != want {
				t.Errorf("row %d, column %d, rounded: got %q, want %q", i, j, got, want)
			}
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
