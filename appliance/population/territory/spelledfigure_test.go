package territory_test

import (
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
)

func TestFiguresOfTwoSpellingsAddUp(t *testing.T) {
	december := population.MonthPeriod(2026, 12)
	given := func(name string, n uint64) population.FiguresGiven {
		return population.FiguresGiven{Period: december, Hamlet: name, Figures: []population.Figure{{What: 111, Value: n}}}
	}
	figures := func(entries []population.Entry) territory.Figures {
		var live []population.LiveEntry
		for i, e := range entries {
			live = append(live, population.LiveEntry{Seq: uint64(i + 1), Entry: e})
		}
		return territory.FoldFigures(december, live)
	}
	base := []population.Entry{area(1, "Hòa An", day(1, 1)), area(2, "Hoà An", day(1, 1)), given("Hòa An", 40), given("Hoà An", 5)}
	for _, tt := range []struct {
		name    string
		entries []population.Entry
		want    uint64
	}{
		{"as entered", nil, 45},
		{"one corrected", []population.Entry{given("Hòa An", 41)}, 46},
		{"entered for the whole hamlet", figures(base).Replacing(given("Hòa An", 50)), 50},
		{"merged", []population.Entry{hamlet("Hòa An", day(7, 1), 2)}, 45},
		{"entered after the merger", []population.Entry{hamlet("Hòa An", day(7, 1), 2), given("Hòa An", 50)}, 50},
		{"entered under a new name", []population.Entry{hamlet("C", day(7, 1), 1, 2), given("C", 50)}, 50},
	} {
		entries := slices.Concat(base, tt.entries)
		m, month := fold(entries...), figures(entries)
		got, _ := m.Figure(month, 111, false, m.FindHamlet("Hòa An", territory.Now), territory.Now)
		if total, _ := m.FigureTotal(month, 111); got != tt.want || total != tt.want {
			t.Errorf("%s: got %d for the hamlet and %d in all, want %d", tt.name, got, total, tt.want)
		}
	}
}
