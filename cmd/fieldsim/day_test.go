//go:build e2e

package main

import (
	"testing"
	"testing/synctest"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/service/node/uplink"
)

// TestDailyTrafficBudget limits the contacts and payload bytes of whole days, in simulated
// time. With each save the officer enters a slip row and opens four pages of personal data.
func TestDailyTrafficBudget(t *testing.T) {
	monday := time.Date(2027, 3, 1, 17, 0, 0, 0, clock.Country)
	saved := func(i int) time.Time {
		return monday.Add(14*time.Hour + 30*time.Minute + time.Duration(i)*48*time.Minute)
	}
	works := oneDay(t, saved)
	p, err := newProvince(works)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name            string
		metered         bool
		saves           int
		contacts, bytes int64
	}{
		{"ten saves, metered", true, 10, 2, 4_000},
		{"silence, metered", true, 0, 1, 1_500},
		{"ten saves, free", false, 10, 0, 45_000},
		{"silence, free", false, 0, 0, 41_000},
	} {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(time.Until(monday))
			r := newPipes()
			head := journal.Seq(len(works[0].records))
			hub, stop, err := p.openHub(r, head)
			if err != nil {
				t.Fatal(err)
			}
			defer stop()
			s, err := p.newSender(r, hub, head)
			if err != nil {
				t.Fatal(err)
			}
			office := newOffice(t, c.metered)
			s.files = office.mirror
			office.mirror.Flush() // older modification times, which are not the bubble's, then count as now
			s.pace = uplink.SyncSchedule(61, c.metered, clock.New(clock.Options{}))
			if err := s.run(c.metered); err != nil {
				t.Fatal(err)
			}
			defer s.stop()
			time.Sleep(time.Hour) // with the contact of the evening before
			before := r.count()
			for i := range c.saves {
				time.Sleep(time.Until(saved(i)))
				s.box.grow(head + journal.Seq(i) + 1)
				office.work(i, c.saves)
			}
			time.Sleep(time.Until(monday.Add(25 * time.Hour)))
			day := r.count().Minus(before)
			t.Logf("%s: %d contacts, %d bytes", c.name, day.Packets, day.Payload)
			if day.Packets != c.contacts || day.Payload > c.bytes {
				t.Errorf("%s: %d contacts and %d bytes, budget %d and %d", c.name, day.Packets, day.Payload, c.contacts, c.bytes)
			}
			if st, err := office.mirror.Status(t.Context(), true); err != nil || len(st.Items) > 0 || c.saves > 0 && st.Stored != 2 {
				t.Errorf("%s: files: %+v, %v", c.name, st, err)
			}
			if s.box.Acked() != head+journal.Seq(c.saves) {
				t.Errorf("%s: the hub has %d of %d", c.name, s.box.Acked(), head+journal.Seq(c.saves))
			}
		})
	}
}

// oneDay returns a small commune and ten changes saved at the given times.
func oneDay(t *testing.T, saved func(int) time.Time) []workload {
	t.Helper()
	c := synthetic.New(synthetic.Options{Seed: 1, Persons: 2000, Flavour: synthetic.GiaLai})
	m := &recordBuilder{mint: c.Options().Mint, at: saved(0).AddDate(0, -1, 0)}
	book, err := m.firstSync(c)
	if err != nil {
		t.Fatal(err)
	}
	day := workload{name: "b"}
	for i, e := range c.GenerateMonth(population.PeriodOf(c.Options().Start))[:10] {
		m.at = saved(i)
		if err := m.add(&day, e.Entry); err != nil {
			t.Fatal(err)
		}
	}
	return []workload{book, day}
}
