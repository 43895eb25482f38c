package sharesite_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/reporting/query"
	"tramxa/appliance/synthetic"
	"tramxa/replication/docstore"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/querysource"
	"tramxa/replication/province/questions"
	"tramxa/replication/province/staff"
)

const storedTables docstore.Collection[*questions.Published] = "published-table"

// storeOld stores a table as release 0.3.0 did, without its empty rows, but hides only its first row's total.
// change, if not nil, makes the counts differ from those of the registers.
func (w *fixture) storeOld(t *testing.T, encoded string, change func(*query.Table)) *questions.Published {
	t.Helper()
	q, err := query.ParseQuery(encoded)
	must(t, err)
	table, err := query.Run(t.Context(), querysource.New(w.Hub, w.Today), q)
	must(t, err)
	if change != nil {
		change(table)
	}
	p := &questions.Published{ID: fmt.Sprintf("%.6x", sha256.Sum256([]byte(encoded))), Title: encoded, Day: w.Today, Table: table, Hidden: [][2]int{{0, query.All}}}
	must(t, docstore.Write(t.Context(), w.Hub, storedTables.Set(p.ID, p)))
	return p
}

// auditOld returns the result of auditing an old table, and withdraws it.
func (w *fixture) auditOld(t *testing.T, encoded string) (*questions.Published, error) {
	t.Helper()
	old := w.storeOld(t, encoded, nil)
	must(t, questions.AuditOldTables(t.Context(), w.office))
	p, err := questions.Table(w.Hub, old.ID)
	must(t, err)
	if !p.Audited || !p.Suspended {
		t.Fatalf("%s: got audited %t and suspended %t, want both", encoded, p.Audited, p.Suspended)
	}
	return p, questions.Withdraw(t.Context(), w.Hub, staff.Entry{Who: "lan"}, p.ID)
}

// totals returns the rows' totals by their keys, with -1 for a hidden one.
func totals(table questions.SharedTable) map[string]int {
	counts := make(map[string]int)
	for _, r := range append(table.Rows, *table.Total) {
		var keys []string
		for _, v := range r.Values {
			keys = append(keys, v.Key)
		}
		if key := strings.Join(keys, " "); r.Total.Hidden {
			counts[key] = -1
		} else if r.Total.Count != nil {
			counts[key] = *r.Total.Count
		}
	}
	return counts
}

func (w *fixture) oldTables(t *testing.T) {
	old := *w
	old.old = true
	old.tablesLikeFigures(t)

	by, plain, exact := staff.Entry{Who: "lan"}, w.issue(t, agency.Grant{}), w.issue(t, agency.Grant{Exact: true})
	read := func(p *questions.Published, token agency.Issued) map[string]int {
		return totals(ask[questions.SharedTable](t, w, "tables/"+p.ID, token))
	}
	shown := func(p *questions.Published) (n int) {
		for _, count := range read(p, plain) {
			n += min(count+1, 1)
		}
		return n
	}
	lateEntry := func(table *query.Table) { table.Rows[1].Total, table.Total = table.Rows[1].Total+7, table.Total+7 }
	const events = "subject=events&event=birth,arrival&when=2025&rows=commune,"
	const married = "when=2026-01&rows=commune&marital=married&age="
	wide := w.storeOld(t, married+"0-130", nil)
	early, err := w.prepare(t, married+"25-129")
	must(t, err)
	for i, r := range early.Table.Rows {
		if n := wide.Table.Rows[i].Total; i > 0 && n > r.Total && n < r.Total+5 && !early.IsHidden(i, query.All) {
			t.Errorf("a new table: got %d next to an old table's %d, want a hidden count", r.Total, n)
		}
	}
	narrow := w.storeOld(t, married+"25-130", nil)
	late, sparse := w.storeOld(t, "when=2025-11&rows=commune", lateEntry), w.storeOld(t, events+"month,event", nil)
	lateAndSparse := w.storeOld(t, "subject=events&event=death&when=2025&rows=commune,month", lateEntry)
	lateAndFull := w.storeOld(t, "when=2025-10&rows=commune,sex", lateEntry)
	all := []*questions.Published{wide, narrow, late, sparse, lateAndFull, lateAndSparse}
	var before []map[string]int
	for _, p := range all {
		must(t, questions.Confirm(t.Context(), w.Hub, by, p.ID))
		if before = append(before, read(p, exact)); shown(p) > 0 {
			t.Errorf("%s: got %v before the audit, want no count", p.Title, read(p, plain))
		}
	}

	for _, code := range []string{"99001", "99002", "99003", "99004"} { // not all have deaths
		if got := ask[questions.SharedTable](t, w, "tables/"+lateAndSparse.ID, w.issue(t, agency.Grant{Communes: []string{code}})); len(got.Rows) > 0 {
			t.Errorf("commune %s: got %d rows before the audit, want none", code, len(got.Rows))
		}
	}

	for range 2 {
		if err := questions.AuditOldTables(t.Context(), w.office); err == nil || strings.Count(err.Error(), "table ") != 2 || !strings.Contains(err.Error(), lateAndSparse.ID) {
			t.Errorf("got %v, want an error only for table %s", err, lateAndSparse.ID)
		}
	}
	if err := questions.Publish(t.Context(), w.Hub, by, *early); !errors.Is(err, questions.ErrChanged) {
		t.Errorf("a table that was prepared before the audit: got %v, want %v", err, questions.ErrChanged)
	}
	for i, p := range all {
		counts, hidden := read(p, exact), read(p, plain)
		if p == lateAndSparse {
			if !maps.Equal(counts, before[i]) {
				t.Errorf("%s: got %v, want %v", p.Title, counts, before[i])
			}
			continue
		}
		for key, n := range counts {
			if n != before[i][key] || hidden[key] != -1 && (hidden[key] != n || n > 0 && n < 5) {
				t.Errorf("%s, row %q: got %d and for a plain token %d, want %d, hidden if small", p.Title, key, n, hidden[key], before[i][key])
			}
		}
		if first := strings.Join(p.Table.Cell(0, query.All).Row, " "); hidden[first] != -1 {
			t.Errorf("%s, row %q: got %d, want the count to stay hidden", p.Title, first, hidden[first])
		}
		if added := len(counts) - len(before[i]); added < 0 || added > 0 != (p == sparse) {
			t.Errorf("%s: got %d more rows, want more only in %s", p.Title, added, sparse.Title)
		}
	}
	if got := []int{shown(wide) + shown(narrow), shown(late), shown(lateAndFull), shown(lateAndSparse)}; slices.Contains(got[:3], 0) || got[3] > 0 {
		t.Errorf("got %v counts shown, want some in all tables but the last", got)
	}
	for p, want := range map[*questions.Published]string{late: "registers have changed", lateAndSparse: "all counts are hidden"} {
		got := ask[questions.SharedTable](t, w, "tables/"+p.ID, plain)
		if !strings.Contains(got.Coverage.En, want) || (len(got.Rows) == 0) != (p == lateAndSparse) {
			t.Errorf("%s: got %q and %d rows, want %q and rows only after an audit", p.Title, got.Coverage.En, len(got.Rows), want)
		}
	}
	if got := read(late, plain); got["99002"] != -1 || got[""] != -1 {
		t.Errorf("got %v, want the counts that have changed hidden", got)
	}
	small, a, b := 0, read(wide, plain), read(narrow, plain)
	for key, n := range before[0] {
		if difference := n - before[1][key]; difference > 0 && difference < 5 {
			if small++; a[key] != -1 && b[key] != -1 {
				t.Errorf("row %q: got %d and %d, want one of them hidden", key, a[key], b[key])
			}
		}
	}
	if small == 0 {
		t.Errorf("got %v and %v, want a small difference", before[0], before[1])
	}
	for _, p := range all {
		must(t, questions.Withdraw(t.Context(), w.Hub, by, p.ID))
	}
}

func TestAuditSurvivesAMalformedTable(t *testing.T) {
	w := openProvince(t, synthetic.ProvinceOptions{Seed: 1, Communes: 1, Persons: 20, Months: 2})
	must(t, docstore.Write(t.Context(), w.Hub, storedTables.Set("empty", &questions.Published{})))
	if err := questions.AuditOldTables(t.Context(), w.office); err == nil || !strings.Contains(err.Error(), "table empty") {
		t.Errorf("got %v, want an error that names the table", err)
	}
}
