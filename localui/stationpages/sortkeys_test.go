package stationpages_test

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"net/url"
	"slices"
	"strconv"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic/muddletest"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/pagetest"
)

// TestSortKeysAreNeverStale compares the cached keys with the book's after random saves, undos and imports, in a view that
// is older than the cache, in a limited view, and in another book with the same ids, as after a restore.
func TestSortKeysAreNeverStale(t *testing.T) {
	want := map[pagekit.PersonKey]func(*register.View, *population.Person) string{
		pagekit.ByName:  func(_ *register.View, p *population.Person) string { return localui.NameSortKey(p.Name) },
		pagekit.ByBirth: func(_ *register.View, p *population.Person) string { return p.Born.String() },
		pagekit.ByHousehold: func(v *register.View, p *population.Person) string {
			return localui.SortKey(pagekit.HouseholdName(v, p))
		},
	}
	stations := map[pagekit.PersonKey]*pagekit.Station{pagekit.ByName: {}, pagekit.ByBirth: {}, pagekit.ByHousehold: {}}
	id := func(i int) population.ID { return population.NewID(12, uint32(i+1)) } // also of households and of future persons
	const count = localui.RowsPerPage + 1
	check := func(book *register.View) {
		t.Helper()
		for by, s := range stations {
			order := s.PersonOrder(book, by, count, id)
			checkRanks(t, count, order, s.PersonRanks(book, by, count, id))
			for i := range count {
				var key string
				if p := book.Person(id(i)); p != nil {
					key = want[by](book, p)
				}
				if got := order(i); got != key {
					t.Fatalf("key %d of %v after record %d: got %q, want %q", by, id(i), book.NewestSeq(), got, key)
				}
			}
		}
	}
	var seen uint64 // the newest record that the caches have seen
	for seed, steps := range []int{36, 6} {
		w, m, rng := pagetest.New(t), muddletest.New(uint64(seed), 12, 12), rand.New(rand.NewPCG(uint64(seed), 55))
		w.WriteUnchecked(0, m.Opening()...)
		// The second book catches up with the first, so that only its identity tells them apart.
		w.WriteUnchecked(0, m.Month(muddletest.Start, max(int(seen)-int(w.LastSeq()), 0))...)
		for step := range steps {
			per := muddletest.Start + population.Period(step/8)
			w.View(func(old *register.View) {
				area, last := old.Areas()[rng.IntN(3)], old.NewestSeq()
				switch homes := old.HouseholdsOf(area.ID); {
				case step == 30: // an import
					w.WriteUnchecked(0, m.Month(per, 100)...)
				case step == 31, step%6 == 5: // an undo
					w.WriteUnchecked(0, m.Add(population.Annulment{First: last - uint64(rng.IntN(3)), Last: last}))
				case step%6 == 4:
					w.WriteUnchecked(0, m.Add(population.AreaDefined{ID: area.ID, Number: uint32(10 + step), Hamlet: area.Hamlet, Unit: area.Unit, Date: per.Last()}))
				case step%6 == 3 && homes != nil:
					number := population.HouseholdNumber{Number: uint32(500 + step)}
					w.WriteUnchecked(0, m.Add(population.HouseholdChanged{Household: homes[0].ID, Number: number, Date: per.Last(), Period: per}))
				default:
					w.WriteUnchecked(0, m.Month(per, 4)...)
				}
				w.View(func(book *register.View) {
					seen = book.NewestSeq()
					check(book)
					check(book.Within([]population.ID{area.ID}))
					checkAreas(t, book)
				})
				if step%10 == 7 {
					check(old)
				}
			})
		}
	}

	w := pagetest.New(t).WithUsers()
	w.AddVillage()
	w.View(func(book *register.View) {
		s := new(pagekit.Station)
		s.PersonOrder(book, pagekit.ByName, count, id)(0)
		before := book.RowsRead()
		s.PersonOrder(book, pagekit.ByName, count, id)(0)
		if book.RowsRead()-before > 5 {
			t.Errorf("sorting again: got %d rows read, want at most 5", book.RowsRead()-before)
		}
		for _, by := range slices.Sorted(maps.Keys(stations)) { // one station, by each column in turn
			stations = map[pagekit.PersonKey]*pagekit.Station{by: s}
			check(book)
		}
	})
}

// checkRanks checks that ranks, unless it is nil, sorts a list as order does, in both directions and with a filter.
func checkRanks(t *testing.T, count int, order func(i int) string, ranks func() []uint32) {
	t.Helper()
	rows := func(q url.Values, ranks func() []uint32) (got []int) {
		l := &localui.List{Count: count, Columns: []localui.Column{{Name: "k", Order: order, Ranks: ranks}},
			Filters: []localui.Filter{{Name: "f", Of: func(i int) string { return strconv.Itoa(i % 2) }}}}
		l.Row = func(i int) []localui.Cell {
			got = append(got, i)
			return nil
		}
		l.View(localui.Localizer{}, "/", nil, q, "")
		return got
	}
	for _, q := range []url.Values{{"xep": {"k"}}, {"xep": {"-k"}}, {"xep": {"-k"}, "f": {"1"}}, {"xep": {"k"}, "f": {"none"}}} {
		if got, want := rows(q, ranks), rows(q, nil); !slices.Equal(got, want) {
			t.Fatalf("%v: got the rows %v, want %v", q, got, want)
		}
	}
}

// TestScannedSortKeysEqualLookedUp sorts a list that is long enough to be read in one pass. It has persons twice, out of
// order, and who do not exist.
func TestScannedSortKeysEqualLookedUp(t *testing.T) {
	w, m, s := pagetest.New(t), muddletest.New(3, 12, 30), new(pagekit.Station)
	w.WriteUnchecked(0, m.Opening()...)
	w.WriteUnchecked(0, m.Month(muddletest.Start, 100)...)
	const count = 12_000
	id := func(i int) population.ID { return population.NewID(12, uint32(1+(count-i)%11_900)) }
	w.View(func(book *register.View) {
		for _, by := range []pagekit.PersonKey{pagekit.ByName, pagekit.ByBirth, pagekit.ByHousehold} {
			before := book.RowsRead()
			scanned := s.PersonOrder(book, by, count, id)
			scanned(0)
			if got := book.RowsRead() - before; got > 1000 {
				t.Errorf("key %d: got %d rows read, want at most 1000", by, got)
			}
			lookedUp := s.PersonOrder(book, by, 1, id) // a short list has no cache
			for i := range count {
				if got, want := scanned(i), lookedUp(i); got != want {
					t.Fatalf("key %d of %v: got %q, want %q", by, id(i), got, want)
				}
			}
		}
	})
}

// checkAreas checks that the cached Territory, which the list of areas shows, agrees with the areas' rows.
func checkAreas(t *testing.T, book *register.View) {
	t.Helper()
	got, want := book.Territory().Areas(territory.Now), book.Areas()
	if !slices.EqualFunc(got, want, func(g territory.Area, w *population.Area) bool {
		return g.ID == w.ID && g.Number == w.Number && g.Closed == w.Closed
	}) {
		t.Fatalf("areas after record %d: got %v, want %v", book.NewestSeq(), got, want)
	}
}

// The pages of a list with equal and empty keys add up to its stable order.
func TestPagesAreCutFromOneOrder(t *testing.T) {
	rng, keys := rand.New(rand.NewPCG(1, 55)), make([]string, 3*localui.RowsPerPage+1)
	for i := range keys {
		keys[i] = []string{"", "a", "b", strconv.Itoa(i)}[rng.IntN(4)]
	}
	l := &localui.List{Count: len(keys), Columns: []localui.Column{{Name: "k", Order: func(i int) string { return keys[i] }}},
		Row: func(i int) []localui.Cell { return []localui.Cell{{Text: strconv.Itoa(i)}} }}
	for by, sign := range map[string]int{"k": 1, "-k": -1} {
		var got, want, empty []int
		for page := range 4 {
			for _, row := range l.View(localui.Localizer{}, "/", nil, url.Values{"xep": {by}, localui.PageParam: {strconv.Itoa(page)}}, "").Rows {
				i, _ := strconv.Atoi(row[0].Text)
				got = append(got, i)
			}
		}
		for i, key := range keys {
			if key == "" {
				empty = append(empty, i)
			} else {
				want = append(want, i)
			}
		}
		slices.SortStableFunc(want, func(a, b int) int { return sign * cmp.Compare(keys[a], keys[b]) })
		if want = append(want, empty...); !slices.Equal(got, want) {
			t.Errorf("sorted by %s: got %v, want %v", by, got, want)
		}
	}
}
