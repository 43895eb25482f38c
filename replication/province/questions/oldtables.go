package questions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/reporting/query"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/querysource"
)

// errCountsChanged means that a new count differs from a table, so that its empty rows cannot be restored.
var errCountsChanged = errors.New("the registers have changed since the table was counted")

// Run calls AuditOldTables on the leader, at growing intervals, until ctx is canceled.
func Run(ctx context.Context, o agency.Service, log *slog.Logger) {
	note := func(err error) {
		o.Hub.NoteJob("opendata", i18n.Text{Vi: "Rà soát dữ liệu mở", En: "Auditing open data"}, err)
	}
	for pause := time.Second / 2; ctxtime.Sleep(ctx, pause); {
		if !o.Hub.IsLeader() {
			pause = time.Second / 2
			note(nil)
			continue
		}
		pause = min(4*pause, time.Hour)
		if err := AuditOldTables(ctx, o); errors.Is(err, ErrChanged) {
			pause = time.Second
		} else if note(err); err != nil && ctx.Err() == nil {
			log.Warn("tables of an earlier version stay hidden; if this persists, withdraw and publish them again", "err", err)
		}
	}
}

// AuditOldTables applies the rule of Prepare to the tables that release 0.3.0 published, the earliest first.
// It changes no count, and shows none that was hidden. A table that fails stays as it is.
func AuditOldTables(ctx context.Context, o agency.Service) error {
	var docs []docstore.Doc[Published]
	err := o.Hub.View(func(v *fsm.View) (err error) {
		docs, err = published.List(v, docstore.Range{})
		return err
	})
	smallsort.StableFunc(docs, func(a, b docstore.Doc[Published]) int { return cmp.Compare(a.Value.Day.Days(), b.Value.Day.Days()) })
	for _, d := range docs {
		if d.Value.Audited {
			continue
		}
		if failed := auditOldTable(ctx, o, d); failed != nil {
			err = errors.Join(err, fmt.Errorf("table %s: %w", d.Key, failed))
		}
	}
	return err
}

func auditOldTable(ctx context.Context, o agency.Service, d docstore.Doc[Published]) (err error) {
	defer func() { // a malformed table must not stop each leader in turn
		if p := recover(); p != nil {
			err = fmt.Errorf("the audit failed: %v", p)
		}
	}()
	p, src := &d.Value, querysource.New(o.Hub, o.Today())
	today, err := query.Run(ctx, src, p.Table.Question)
	if err != nil {
		return err
	}
	h, err := newHider(ctx, o, src, p.Table)
	if err != nil {
		return err
	}
	full, err := h.withEmptyRows(ctx, p.Table)
	if err != nil {
		return err
	}
	if lacksRows(p.Table, full, h.parts.keepsRow) {
		if err := p.addEmptyRows(full); err != nil {
			return err
		}
	}
	p.hideChanged(today)
	if err := h.hide(ctx, p); err != nil {
		return err
	}
	return docstore.Change(ctx, o.Hub, func(v *fsm.View) ([]docstore.Edit, error) {
		docs, err := published.List(v, docstore.Range{})
		if err != nil || !slices.ContainsFunc(docs, func(e docstore.Doc[Published]) bool { return e.Key == d.Key && e.Version == d.Version }) {
			return nil, cmp.Or[error](err, ErrChanged) // the table was withdrawn or confirmed meanwhile
		}
		return []docstore.Edit{published.Put(d)}, p.checkStorable(docs)
	})
}

// hideChanged hides the counts of p that differ from today's, because the audit knows only today's registers.
func (p *Published) hideChanged(today *query.Table) {
	counts := make(map[string]query.Count)
	for c := range cellsOf(today) {
		counts[cellName(today, c)] = today.At(c[0], c[1])
	}
	for c := range cellsOf(p.Table) {
		if n := p.Table.At(c[0], c[1]); n != query.NoData && n != counts[cellName(p.Table, c)] {
			p.Hidden, p.Changed = append(p.Hidden, c), true
		}
	}
}

// cellName returns a name that the cell c of t has in every count of the same question.
func cellName(t *query.Table, c [2]int) string { return fmt.Sprintf("%#v", t.Cell(c[0], c[1])) }

// lacksRows reports whether full has a row that t lacks and must have.
func lacksRows(t, full *query.Table, must func([]query.Value) bool) bool {
	has := make(map[string]bool)
	for row := range t.Rows {
		has[cellName(t, [2]int{row, query.All})] = true
	}
	for row, r := range full.Rows {
		if !has[cellName(full, [2]int{row, query.All})] && must(r.Values) {
			return true
		}
	}
	return false
}

// addEmptyRows adds the rows of full that p lacks. The two tables must otherwise have the same counts.
func (p *Published) addEmptyRows(full *query.Table) error {
	t := p.Table
	if !slices.EqualFunc(t.Columns, full.Columns, func(a, b query.Heading) bool { return a.Key == b.Key && a.Total == b.Total }) {
		return errCountsChanged
	}
	rows := slices.Clone(full.Rows)
	var moved []int // by row of t: its index in rows
	for i, r := range rows {
		if n := len(moved); n < len(t.Rows) && slices.Equal(t.Cell(n, query.All).Row, full.Cell(i, query.All).Row) &&
			t.Rows[n].Total == r.Total && slices.Equal(t.Rows[n].Counts, r.Counts) {
			rows[i], moved = t.Rows[n], append(moved, i)
		} else if r.Total != 0 {
			return errCountsChanged
		}
	}
	if len(moved) < len(t.Rows) {
		return errCountsChanged
	}
	for i, c := range p.Hidden {
		if c[0] != query.All {
			p.Hidden[i][0] = moved[c[0]]
		}
	}
	t.Rows = rows
	return nil
}
