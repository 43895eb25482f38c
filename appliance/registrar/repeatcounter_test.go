package registrar_test

import (
	"testing"
	"time"

	"tramxa/appliance/lib/testsize"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/synthetic/appliancetest"
	"tramxa/appliance/synthetic/muddletest"
)

// countRepeats returns the count of c, and the rows that it has read for it.
func countRepeats(t *testing.T, c *registrar.RepeatCounter, v *register.View) (n, rows int) {
	t.Helper()
	before := v.RowsRead()
	n, err := c.Count(v)
	if err != nil {
		t.Fatal(err)
	}
	return n, v.RowsRead() - before
}

// The counts are compared after every record, so that a later one cannot hide an event that was not judged again.
func TestFollowedRepeatsEqualListed(t *testing.T) {
	t.Parallel()
	for seed := range testsize.Pick[uint64](1, 6) {
		s := appliancetest.New(t, appliancetest.Options{Mint: mint, Now: func() time.Time { return start }, Level: register.MaxLevel()})
		m := muddletest.New(seed, mint, 4)
		s.WriteUnchecked(0, m.Opening()...)

		var counter registrar.RepeatCounter
		most := 0
		for step := range testsize.Pick[population.Period](120, 300) {
			e := m.Month(muddletest.Start+step/50, 1)[0]
			s.WriteUnchecked(0, e)
			s.View(func(v *register.View) {
				listed, err := registrar.StoredRepeats(v)
				if err != nil {
					t.Fatal(err)
				}
				if got, _ := countRepeats(t, &counter, v); got != len(listed) {
					t.Fatalf("seed %d, after record %d, %T%+[3]v: got %d repeats, want %d", seed, v.NewestSeq(), e, got, len(listed))
				}
				most = max(most, len(listed))
			})
		}

		if most == 0 {
			t.Errorf("seed %d: got no repeats, want some to compare", seed)
		}
	}
}

// Two households report a boy with one name and one mother's name, but the first report has the wrong year. Its
// correction makes the second birth a repeat, although the two share no person or household.
func TestCorrectionElsewhereMakesARepeat(t *testing.T) {
	s := stationAt(t, 6)
	var homes []population.ID
	for number := range uint32(2) {
		homes = append(homes, s.MustConfirm(2, "test", family(area1, number+1)).IDs[0])
	}
	birth := func(serial uint32, home population.ID, name string, born population.Date) population.Birth {
		child := population.Member{ID: population.NewID(mint, serial), Facts: population.Facts{Name: name, Sex: population.Male, Born: born}}
		return population.Birth{Household: home, Child: child, MotherName: "Hồ Thị Mai", Order: 1, Period: population.MonthPeriod(2026, 2)}
	}

	for n := range uint32(60) { // unrelated births, which the counter must not read again
		born := day(1990+int(n)/2, 1+7*(int(n)%2), 1)
		s.WriteUnchecked(0, birth(2000+n, population.NewID(mint, 3000+n), "Vũ Văn Ba", born))
	}
	first := s.WriteUnchecked(0, birth(1000, homes[0], "Lê Minh Quân", day(2025, 2, 1)))
	s.WriteUnchecked(0, birth(1001, homes[1], "Lê Minh Quân", day(2026, 2, 1)))

	var counter registrar.RepeatCounter
	expect := func(when string, want int) (rows int) {
		s.View(func(v *register.View) {
			var got int
			if got, rows = countRepeats(t, &counter, v); got != want {
				t.Errorf("%s: got %d repeats, want %d", when, got, want)
			}
		})
		return rows
	}
	wholeBook := expect("at first", 0)

	correction := s.WriteUnchecked(0, population.Amendment{Target: first, By: birth(1000, homes[0], "Lê Minh Quân", day(2026, 2, 1))})
	if rows := expect("after the correction", 1); rows > wholeBook/4 {
		t.Errorf("got %d rows read, want at most a quarter of the first count's %d", rows, wholeBook)
	}

	s.WriteUnchecked(0, population.Annulment{First: correction, Last: correction})
	expect("after its annulment", 0)
}

// A woman has checks in January and on 20 February. When the first is corrected to 10 February, the second repeats it.
func TestCorrectedCheckMakesALaterOneARepeat(t *testing.T) {
	s := stationAt(t, 6)
	wife := s.MustConfirm(2, "test", family(area1, 1)).IDs[2]
	check := func(date population.Date) population.Entry {
		return population.HealthChecked{Person: wife, What: 3, Date: date, Period: population.MonthPeriod(2026, 2)}
	}

	var counter registrar.RepeatCounter
	expect := func(when string, want int) {
		s.View(func(v *register.View) {
			if got, _ := countRepeats(t, &counter, v); got != want {
				t.Errorf("%s: got %d repeats, want %d", when, got, want)
			}
		})
	}

	first := s.WriteUnchecked(0, check(day(2026, 1, 2)))
	s.WriteUnchecked(0, check(day(2026, 2, 20)))
	expect("at first", 0)

	s.WriteUnchecked(0, population.Amendment{Target: first, By: check(day(2026, 2, 10))})
	expect("after the correction", 1)
}
