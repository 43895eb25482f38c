package territory_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
)

func day(month, d int) population.Date {
	return population.Date{Year: 2026, Month: uint8(month), Day: uint8(d)}
}

func ids(numbers ...uint32) (list []population.ID) {
	for _, n := range numbers {
		list = append(list, population.NewID(1, n))
	}
	return list
}

func area(n uint32, hamlet string, from population.Date) population.AreaDefined {
	return population.AreaDefined{ID: ids(n)[0], Number: n, Hamlet: hamlet, Date: from}
}

func hamlet(name string, from population.Date, areas ...uint32) population.HamletDefined {
	return population.HamletDefined{Name: name, Areas: ids(areas...), Date: from}
}

// fold records the entries on 1 December, from sequence 1.
func fold(entries ...population.Entry) *territory.Map {
	return territory.Fold(nil).WithEntries(day(12, 1), entries...)
}

// hamlets describes the hamlet of each area as name#id.
func hamlets(m *territory.Map, on population.Date) string {
	var list []string
	for _, a := range m.Areas(on) {
		list = append(list, fmt.Sprintf("%s#%d", a.HamletName, a.Hamlet.ID))
	}
	return strings.Join(list, " ")
}

func TestHamletHistory(t *testing.T) {
	base := []population.Entry{area(1, "A", day(1, 1)), area(2, "A", day(1, 1)), area(3, "B", day(1, 1))}
	for _, tt := range []struct {
		name    string
		entries []population.Entry
		want    string
	}{
		{"rename area by area", []population.Entry{area(1, "C", day(7, 1)), area(2, "C", day(7, 3))}, "C#1 C#1 B#3"},
		{"split by one area", []population.Entry{area(2, "C", day(7, 1))}, "A#1 C#4 B#3"},
		{"merge by one area", []population.Entry{area(3, "A", day(7, 1))}, "A#1 A#1 A#1"},
		{"rename", []population.Entry{hamlet("C", day(7, 1), 1, 2)}, "C#1 C#1 B#3"},
		{"merge under a new name", []population.Entry{hamlet("C", day(7, 1), 1, 2, 3)}, "C#4 C#4 C#4"},
		{"split", []population.Entry{hamlet("C", day(7, 1), 2)}, "A#1 C#4 B#3"},
		{"name passes on", []population.Entry{hamlet("C", day(7, 1), 1, 2), hamlet("A", day(7, 1), 3)}, "C#1 C#1 A#3"},
		{"rename behind a repeat", []population.Entry{area(1, "A", day(9, 1)), hamlet("C", day(7, 1), 1, 2)}, "C#1 C#1 B#3"},
		{"split behind a repeat", []population.Entry{area(2, "A", day(9, 1)), hamlet("C", day(7, 1), 2)}, "A#1 C#5 B#3"},
		{"rename behind a new area", []population.Entry{area(4, "B", day(9, 1)), hamlet("C", day(7, 1), 3)}, "A#1 A#1 C#3 C#3"},
		{"new name typed with an early date", []population.Entry{hamlet("C", day(7, 1), 1, 2), area(1, "C", day(2, 1))}, "C#1 C#1 B#3"},
		{"area form undoes a merger", []population.Entry{hamlet("A", day(7, 1), 3), area(3, "B", day(8, 1))}, "A#1 A#1 B#5"},
	} {
		m := fold(slices.Concat(base, tt.entries)...)
		if got := hamlets(m, territory.Now); got != tt.want {
			t.Errorf("%s: now %s, want %s", tt.name, got, tt.want)
		}
		if got := hamlets(m, day(6, 30)); !strings.HasPrefix(got, "A#1 A#1 B#3") {
			t.Errorf("%s: in June %s", tt.name, got)
		}
	}
}

// Random changes, in either kind of entry, match a plain map of names on every past day.
func TestChangesDoNotAlterPastDays(t *testing.T) {
	for seed := range uint64(100) {
		rnd := rand.New(rand.NewPCG(seed, 1))
		names := make([]string, 6)
		var entries []population.Entry
		for i := range names {
			names[i] = fmt.Sprint("T", i/2)
			entries = append(entries, area(uint32(i+1), names[i], day(1, 1)))
		}
		want := [][]string{slices.Clone(names)}
		for month := 2; month <= 12; month++ {
			from, to, all := names[rnd.IntN(6)], fmt.Sprint("T", rnd.IntN(6)), rnd.IntN(2) == 0
			var moved []uint32
			for i := range names {
				if names[i] == from && (all || moved == nil) {
					names[i], moved = to, append(moved, uint32(i+1))
				}
			}
			if rnd.IntN(2) == 0 {
				entries = append(entries, hamlet(to, day(month, 1), moved...))
				moved = nil
			}
			for _, n := range moved {
				entries = append(entries, area(n, to, day(month, 1)))
			}
			want = append(want, slices.Clone(names))
		}
		m := fold(entries...)
		for month, names := range want {
			end := day(month+1, 28)
			for i, a := range m.Areas(end) {
				if a.HamletName != names[i] || m.FindHamlet(names[i], end) != a.Hamlet {
					t.Fatalf("seed %d, month %d: %s, want %v", seed, month+1, hamlets(m, end), names)
				}
			}
		}
	}
}

func TestFiguresFollowTheirHamlet(t *testing.T) {
	target := func(name string, n uint64) population.FiguresGiven {
		return population.FiguresGiven{Period: population.MonthPeriod(2026, 12), Hamlet: name, Target: true, Figures: []population.Figure{{What: 111, Value: n}}}
	}
	base := []population.Entry{area(1, "A", day(1, 1)), area(2, "B", day(1, 1)), area(3, "C", day(1, 1)), target("A", 40), target("B", 5), target("C", 7)}
	for _, tt := range []struct {
		name    string
		entries []population.Entry
		hamlet  string
		on      population.Date
		want    uint64
	}{
		{"renamed", []population.Entry{area(1, "D", day(7, 1))}, "D", territory.Now, 40},
		{"asked by its old name", []population.Entry{area(1, "D", day(7, 1))}, "A", territory.Now, 40},
		{"typed again", []population.Entry{area(1, "D", day(7, 1)), target("D", 41)}, "A", territory.Now, 41},
		{"merged", []population.Entry{hamlet("A", day(7, 1), 2)}, "A", territory.Now, 45},
		{"before the merger", []population.Entry{hamlet("A", day(7, 1), 2)}, "A", day(6, 30), 40},
		{"typed after the merger", []population.Entry{hamlet("A", day(7, 1), 2), target("A", 50)}, "A", territory.Now, 50},
		{"merged under a new name", []population.Entry{hamlet("D", day(7, 1), 1, 2)}, "D", territory.Now, 45},
		{"took a freed name", []population.Entry{hamlet("A", day(7, 1), 2), hamlet("B", day(7, 1), 3)}, "B", territory.Now, 7},
		{"gave a name away", []population.Entry{hamlet("A", day(7, 1), 2), hamlet("B", day(7, 1), 3)}, "A", territory.Now, 45},
		{"typed under a freed name", []population.Entry{hamlet("A", day(7, 1), 2), hamlet("B", day(7, 1), 3), target("B", 9)}, "A", territory.Now, 45},
	} {
		entries := slices.Concat(base, tt.entries)
		var live []population.LiveEntry
		for i, e := range entries {
			live = append(live, population.LiveEntry{Seq: uint64(i + 1), Entry: e})
		}
		m := fold(entries...)
		if got, _ := m.Figure(territory.FoldFigures(population.MonthPeriod(2026, 12), live), 111, true, m.FindHamlet(tt.hamlet, tt.on), tt.on); got != tt.want {
			t.Errorf("%s: %d, want %d", tt.name, got, tt.want)
		}
	}
}

func TestLevel1EntriesAssignAreas(t *testing.T) {
	user := func(n uint32, areas ...uint32) population.Entry {
		return population.UserChanged{Number: n, Name: fmt.Sprint("U", n), Role: population.RoleCollaborator, Areas: ids(areas...)}
	}
	form := func(n uint32, from population.Date) population.Entry {
		e := area(1, "A", from)
		e.Collaborator = n
		return e
	}
	for _, tt := range []struct {
		name    string
		entries []population.Entry
		want    uint32
	}{
		{"user only", []population.Entry{user(2, 1)}, 2},
		{"form only", []population.Entry{form(2, day(2, 1))}, 2},
		{"form after user", []population.Entry{user(2, 1), form(3, day(12, 1))}, 3},
		{"form dated before the user was typed", []population.Entry{user(2, 1), form(3, day(11, 1))}, 3},
		{"user after form", []population.Entry{form(3, day(2, 1)), user(2, 1)}, 2},
		{"form saved again", []population.Entry{form(3, day(2, 1)), user(2, 1), form(3, day(12, 1))}, 2},
		{"form saved without a name", []population.Entry{user(2, 1), form(0, day(12, 1))}, 2},
		{"user saved again", []population.Entry{user(2, 1), form(3, day(12, 1)), user(2, 1)}, 3},
		{"form cleared", []population.Entry{form(2, day(2, 1)), form(0, day(3, 1))}, 0},
		{"user cleared", []population.Entry{user(2, 1), user(2)}, 0},
		{"successor ticked first", []population.Entry{user(2, 1), user(3, 1), user(2)}, 3},
		{"stand-in left", []population.Entry{user(2, 1), user(3, 1), user(3)}, 2},
	} {
		m := fold(slices.Concat([]population.Entry{area(1, "A", day(1, 1)), user(2), user(3)}, tt.entries)...)
		if got := m.Area(ids(1)[0], territory.Now).Collaborator.Number; got != tt.want {
			t.Errorf("%s: collaborator %d, want %d", tt.name, got, tt.want)
		}
		for _, n := range []uint32{2, 3} {
			if has := len(m.AreasOf(n)) > 0; has != (n == tt.want) {
				t.Errorf("%s: user %d has the area: %v", tt.name, n, has)
			}
		}
	}
}
