package fsm_test

import (
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic"
	"tramxa/replication/fsm"
	"tramxa/replication/replicationtest"
)

// BenchmarkApplyBatch validates, archives and folds synthetic batches, with at least one synced
// transaction each.
func BenchmarkApplyBatch(b *testing.B) {
	for _, n := range []int{10, 500} {
		b.Run(map[int]string{10: "10records", 500: "500records"}[n], func(b *testing.B) {
			m := open(b, b.TempDir())
			s := grown(b, 7, n)
			m.register(s)
			records := 0
			for b.Loop() {
				b.StopTimer()
				head, _ := s.Head(0)
				first := journal.Seq(records + 1)
				if first > head {
					if err := s.AppendSynthetic(n); err != nil {
						b.Fatal(err)
					}
				}
				l := m.entry(fsm.SubmitBatch{At: 1, Batch: cut(b, s, 0, first, n)})
				m.log = m.log[:0]
				b.StartTimer()
				if v, ok := m.Apply(l).(fsm.Result); !ok || v.Outcome != fsm.Accepted {
					b.Fatal(v)
				}
				records += n
			}
			b.ReportMetric(float64(records)/b.Elapsed().Seconds(), "records/s")
		})
	}
}

// BenchmarkRowSumOverhead measures the cost of the row sum by also folding each batch in memory
// with and without it. sum/apply is the difference relative to applying the batch, and sum/fold
// relative to folding it.
func BenchmarkRowSumOverhead(b *testing.B) {
	const records = 100
	m := open(b, b.TempDir())
	s := grown(b, 7, 5_000)
	m.register(s)
	first := journal.Seq(1)
	for ; first < 5_000; first += 1_000 {
		if v := m.take(s, first, 1_000); v.Outcome != fsm.Accepted {
			b.Fatal(v)
		}
	}
	var took [3]time.Duration
	for n := 0; b.Loop(); n++ {
		if err := s.AppendSynthetic(records); err != nil {
			b.Fatal(err)
		}
		batch := cut(b, s, journal.LaneRegister, first, records)
		l := m.entry(fsm.SubmitBatch{At: 1, Batch: batch})
		m.log, first = nil, first+records
		if err := m.Dry(batch, true); err != nil { // unpacks it and warms the caches
			b.Fatal(err)
		}
		with := n % 2 // in turns first
		for _, i := range []int{with, 1 - with} {
			begin := time.Now()
			if err := m.Dry(batch, i == 0); err != nil {
				b.Fatal(err)
			}
			took[i] += time.Since(begin)
		}
		begin := time.Now()
		if v, ok := m.Apply(l).(fsm.Result); !ok || v.Outcome != fsm.Accepted {
			b.Fatal(v)
		}
		took[2] += time.Since(begin)
	}
	sum := (took[0] - took[1]).Seconds()
	b.ReportMetric(sum/took[2].Seconds(), "sum/apply")
	b.ReportMetric(sum/took[1].Seconds(), "sum/fold")
}

// BenchmarkRaise refolds a commune of 27,000 persons in which one birth is pending. Applying is
// blocked meanwhile.
func BenchmarkRaise(b *testing.B) {
	defer register.SetLevelsForTest(2, laterAt(2))()
	s := replicationtest.NewStation(7, 1)
	c := synthetic.New(synthetic.Options{Seed: 5, Persons: 27_000, Mint: population.Mint(s.Origin.Mint), Unit: 23764})
	entries := c.SetupEntries()
	for _, h := range c.Households {
		entries = append(entries, h)
	}
	entries = append(entries, population.Birth{Household: c.Households[0].ID, Child: population.Member{ID: population.NewID(population.Mint(s.Origin.Mint), 1<<30),
		Facts: population.Facts{Name: "Gái"}}})
	if err := s.Write(entries...); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		b.StopTimer()
		m := open(b, b.TempDir())
		m.register(s)
		for first := journal.Seq(1); int(first) <= len(entries); {
			raw, last, err := s.Batch(journal.LaneRegister, first, 200)
			if err != nil {
				b.Fatal(err)
			}
			if v := m.do(fsm.SubmitBatch{At: 1, Batch: raw}); v.Outcome != fsm.Accepted {
				b.Fatal(v)
			}
			first = last + 1
		}
		before := m.Transactions()
		b.StartTimer()
		if v := m.do(fsm.RaiseFoldVersion{To: 2}); v.Outcome != fsm.Done {
			b.Fatal(v)
		}
		b.ReportMetric(float64(m.Transactions()-before), "transactions")
		if _, pending := m.outside(7); pending > 0 {
			b.Fatal("the birth still waits")
		}
	}
}
