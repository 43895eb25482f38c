package population

import (
	"fmt"
	"strings"
	"testing"
)

// summary formats the methods and then the pregnancies, each with its dates.
func (h *HealthState) summary() string {
	var out []string
	for _, m := range h.Methods {
		out = append(out, fmt.Sprintf("method %d %s–%s", m.Method, m.From, m.To))
	}
	for _, p := range h.Pregnancies {
		out = append(out, fmt.Sprintf("pregnancy %s–%s %d", p.From, p.To, p.Outcome))
	}
	return strings.Join(out, "; ")
}

// TestFoldHealth folds health entries that were entered in any order.
func TestFoldHealth(t *testing.T) {
	w := own(101)
	start := func(method Code, d Date) Entry { return ContraceptionStarted{Person: w, Method: method, Date: d} }
	stop := func(method Code, d Date) Entry { return ContraceptionStopped{Person: w, Method: method, Date: d} }
	noticed := func(d Date) Entry { return PregnancyNoticed{Person: w, Date: d} }
	ended := func(d Date, outcome Code) Entry { return PregnancyEnded{Person: w, Date: d, Outcome: outcome} }
	tests := []struct {
		name    string
		entries []Entry
		want    string
	}{
		{"in use", []Entry{start(1, Date{Year: 2019})}, "method 1 2019–"},
		{"stopped", []Entry{start(1, day(2026, 1, 5)), stop(1, day(2026, 3, 1))}, "method 1 2026-01-05–2026-03-01"},
		{"stopped, nobody says which", []Entry{start(1, day(2026, 1, 5)), stop(0, day(2026, 3, 1))}, "method 1 2026-01-05–2026-03-01"},
		{"another is stopped", []Entry{start(1, day(2026, 1, 5)), stop(5, day(2026, 3, 1))}, "method 1 2026-01-05–"},
		{"a stop of nothing", []Entry{stop(1, day(2026, 3, 1))}, ""},
		{"the next method ends the one before", []Entry{start(1, day(2026, 1, 5)), start(5, day(2026, 3, 1))},
			"method 1 2026-01-05–2026-03-01; method 5 2026-03-01–"},
		{"written late", []Entry{start(5, day(2026, 3, 1)), start(1, day(2026, 1, 5))},
			"method 1 2026-01-05–2026-03-01; method 5 2026-03-01–"},
		{"lost", []Entry{noticed(day(2026, 1, 5)), ended(day(2026, 2, 1), 1)}, "pregnancy 2026-01-05–2026-02-01 1"},
		{"lost before anybody knew", []Entry{ended(day(2026, 2, 1), 2)}, "pregnancy –2026-02-01 2"},
		{"born, and pregnant again", []Entry{noticed(day(2024, 1, 5)), noticed(day(2026, 1, 5))}, "pregnancy 2024-01-05– 0; pregnancy 2026-01-05– 0"},
		{"only checks", []Entry{HealthChecked{Person: w, Date: day(2026, 1, 5)}}, ""},
	}
	for _, test := range tests {
		var live []LiveEntry
		for i, e := range test.entries {
			live = append([]LiveEntry{{uint64(i + 1), e}}, live...) // newest first
		}
		h := FoldHealth(w, live)
		if got := h.summary(); got != test.want || h.HasHistory() != (test.want != "") {
			t.Errorf("%s: %s\nwant %s", test.name, got, test.want)
		}
	}
}

// UnitOn returns the unit that a reassigned household belonged to on each day.
func TestUnitOn(t *testing.T) {
	u := FoldHouseholdAdmin(own(100), []LiveEntry{
		{9, UnitChanged{Households: []ID{own(100)}, FromUnit: 2, Unit: 3, Date: day(2026, 4, 30)}},
		{5, UnitChanged{Households: []ID{own(100)}, FromUnit: 1, Unit: 2, Date: day(2025, 7, 1)}},
	})
	for d, want := range map[Date]uint32{day(2025, 6, 30): 1, day(2025, 7, 1): 2, day(2026, 4, 29): 2, day(2026, 4, 30): 3} {
		if got := u.UnitOn(d); got != want {
			t.Errorf("on %s it is %d, want %d", d, got, want)
		}
	}
}

// The last figure for a month, hamlet, Target flag and code wins.
func TestFoldMonthLastFigureWins(t *testing.T) {
	in := MonthPeriod(2026, 12)
	m := FoldMonth(in, []LiveEntry{
		{1, FiguresGiven{Period: in, Figures: []Figure{{2, 4}, {9, 30}}}},
		{2, FiguresGiven{Period: in, Hamlet: "Làng Ốp", Figures: []Figure{{2, 1}}}},
		{3, FiguresGiven{Period: in, Target: true, Figures: []Figure{{2, 12}}}},
		{4, FiguresGiven{Period: in, Figures: []Figure{{2, 5}}}},
	})
	want := []GivenFigure{{"", false, Figure{2, 5}, 4}, {"", false, Figure{9, 30}, 1}, {"Làng Ốp", false, Figure{2, 1}, 2}, {"", true, Figure{2, 12}, 3}}
	if fmt.Sprint(m.Figures) != fmt.Sprint(want) {
		t.Errorf("got %v\nwant %v", m.Figures, want)
	}
}
