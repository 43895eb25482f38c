package population

import (
	"math"
	"slices"
)

// inOrder returns the entries in fold order: by event date, then by sequence number. It does
// not modify live, which may be in any order.
//
// A partial date sorts as its day nearest to that of the preceding entry by sequence number. An
// entry dated "2026-03" therefore sorts within March, and otherwise follows the order in which
// it was entered.
func inOrder(live []LiveEntry) []LiveEntry {
	if len(live) < 2 {
		return live
	}
	if !slices.IsSortedFunc(live, bySeq) {
		live = slices.Clone(live)
		slices.SortStableFunc(live, bySeq)
	}
	var few [16]int
	days := append(few[:0], make([]int, len(live))...)
	day, sorted := math.MinInt, true
	for i := range live {
		when := live[i].Entry.When()
		last := day
		day = nearest(when, day)
		days[i] = day
		sorted = sorted && day >= last
	}
	if sorted {
		return live
	}
	order := make([]int, len(live))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return days[a] - days[b] })
	out := make([]LiveEntry, len(live))
	for i, k := range order {
		out[i] = live[k]
	}
	return out
}

// EntriesUntil returns the entries of live that had happened by the given day. live holds one
// entity's entries by sequence number and is filtered in place. A partial date counts as its
// earliest day, and an entry without a date takes the date of the preceding entry.
func EntriesUntil(live []LiveEntry, on Date) []LiveEntry {
	limit, day := on.Last().Days(), Date{}.Days()
	then := live[:0]
	for _, l := range live {
		if when := l.Entry.When(); !when.IsZero() {
			day = when.Days()
		}
		if day <= limit {
			then = append(then, l)
		}
	}
	return then
}

func bySeq(a, b LiveEntry) int {
	switch {
	case a.Seq < b.Seq:
		return -1
	case a.Seq > b.Seq:
		return 1
	}
	return 0
}

// nearest returns the day within d that is nearest to day, in days since 1970.
func nearest(d Date, day int) int {
	if d.Day != 0 {
		return d.Days()
	}
	return min(max(day, d.First().Days()), d.Last().Days())
}

// periodOf returns the month in which e is counted, or the month of its date if e has no period.
func periodOf(e Entry) Period {
	if p := e.Counted(); p != 0 {
		return p
	}
	return PeriodOf(e.When())
}
