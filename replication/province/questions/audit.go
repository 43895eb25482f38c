package questions

import (
	"context"
	"errors"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/query"
)

// A ledger numbers the counts that a reader has, and records which rows of the registers each includes.
type ledger struct {
	crossing *query.Crossing
	counts   [][]int      // by cell of crossing: the counts that include it
	absent   map[int]bool // the cells of crossing that their table lacks
	isNew    []bool       // by count
}

// hideCombinations hides more counts of p, so that no combination of its counts with those of the other tables and
// the public ones is a small count.
func hideCombinations(ctx context.Context, src query.Source, p *Published, others []*Published, public publicFilter) error {
	s := scopeOf(p.Table, others)
	if crossesBirths(p.Table.Question) || slices.ContainsFunc(s.tables, func(o *Published) bool { return crossesBirths(o.Table.Question) }) {
		src = withEmptyKinds(src, s.from, s.to)
	}
	l := &ledger{crossing: query.NewCrossing(src), absent: make(map[int]bool)}
	if err := l.addPublic(ctx, s, population.PeriodOf(src.Today), public); err != nil {
		return err
	}
	for _, o := range s.tables {
		_, err := l.addTable(ctx, o, false)
		if errors.As(err, new(*i18n.Error)) { // such as a place that is gone
			return i18n.Errorf("Không tính lại được bảng đã công bố “%s” để so sánh. Hãy gỡ bảng ấy rồi thử lại.",
				"the published table %q cannot be counted again for comparison; withdraw it and try again", o.Title)
		} else if err != nil {
			return err
		}
	}
	cells, err := l.addTable(ctx, p, true)
	if err != nil {
		return err
	}
	hide, err := disclosure.Audit(ctx, l.isNew, l.groups)
	for _, count := range hide {
		p.Hidden = append(p.Hidden, cells[count])
	}
	slices.SortFunc(p.Hidden, compareCells)
	return err
}

// groups yields the groups of rows for disclosure.Audit.
func (l *ledger) groups(yield func(int, []int) bool) {
	var counts []int
	for size, cells := range l.crossing.Groups() {
		if size == 0 && slices.ContainsFunc(cells, func(c int) bool { return l.absent[c] }) {
			continue // a reader knows that a missing row or column is empty
		}
		counts = counts[:0]
		for _, c := range cells {
			counts = append(counts, l.counts[c]...)
		}
		if !yield(size, counts) {
			return
		}
	}
}

// A scope holds the tables that a reader can combine with a new one, and what they and the new one count.
type scope struct {
	tables   []*Published
	subject  query.Subject
	events   []string
	from, to population.Period // whole years for events, whose months the public counts link
}

func scopeOf(t *query.Table, others []*Published) scope {
	s := scope{subject: t.Question.Subject, from: t.To, to: t.To}
	others = slices.DeleteFunc(slices.Clone(others), func(p *Published) bool {
		return p.Table.Question.Subject != s.subject || p.Table.Question.Encode() == t.Question.Encode()
	})
	if s.subject != query.Events {
		s.tables = slices.DeleteFunc(others, func(p *Published) bool { return p.Table.To != t.To })
		return s
	}
	for {
		s.from, s.to = min(s.from, januaryOf(t)), max(s.to, population.MonthPeriod(t.To.Year(), 12))
		s.events = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.events, t.Question.Filter("event")))))
		i := slices.IndexFunc(others, func(p *Published) bool {
			return p.Table.From <= s.to && s.from <= p.Table.To &&
				slices.ContainsFunc(p.Table.Question.Filter("event"), func(e string) bool { return slices.Contains(s.events, e) })
		})
		if i < 0 {
			return s
		}
		t, s.tables = others[i].Table, append(s.tables, others[i])
		others = slices.Delete(others, i, i+1)
	}
}

func (l *ledger) newCount(isNew bool) int {
	l.isNew = append(l.isNew, isNew)
	return len(l.isNew) - 1
}

// addTable adds the shown counts of p, and returns the row and column of each.
func (l *ledger) addTable(ctx context.Context, p *Published, isNew bool) (map[int][2]int, error) {
	t := p.Table
	cells, err := l.crossing.Add(ctx, t.Question, query.AsQuestion)
	if err != nil {
		return nil, err
	}
	rows := make(map[string]int)
	for i := range t.Rows {
		rows[strings.Join(t.Cell(i, query.All).Row, "\n")] = i
	}
	// An old total adds nothing to its parts if it shows them all.
	needed := make(map[[2]int]bool)
	for _, c := range p.Hidden {
		needed[[2]int{c[0], query.All}], needed[[2]int{query.All, c[1]}], needed[[2]int{query.All, query.All}] = true, true, true
	}
	counts, positions := make(map[[2]int]int), make(map[int][2]int)
	for _, keys := range cells {
		groups := len(t.Question.Rows)
		row, ok := rows[strings.Join(keys[:groups], "\n")]
		if groups == 0 {
			row, ok = query.All, true
		}
		column := slices.IndexFunc(t.Columns, func(h query.Heading) bool { return h.Key == keys[groups] })
		var list []int
		// A table lacks the cells of entries that were made after it was counted.
		if ok && (column >= 0 || t.Question.Column == "") {
			for i, c := range [][2]int{{row, column}, {row, query.All}, {query.All, column}, {query.All, query.All}} {
				if p.IsHidden(c[0], c[1]) || i > 0 && !isNew && !needed[c] {
					continue
				}
				if _, ok := counts[c]; !ok {
					counts[c] = l.newCount(isNew)
					positions[counts[c]] = c
				}
				if !slices.Contains(list, counts[c]) {
					list = append(list, counts[c])
				}
			}
		} else {
			l.absent[len(l.counts)] = true
		}
		l.counts = append(l.counts, list)
	}
	return positions, nil
}
