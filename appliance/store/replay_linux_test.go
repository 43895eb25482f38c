package store_test

import (
	"context"
	"math/rand/v2"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/store"
	"tramxa/appliance/synthetic"
)

// BenchmarkReplay measures the total CPU time to replay a journal without view or checkpoints:
// 20,000 records, or 500,000 with TRAMXA_LONG=1.
func BenchmarkReplay(b *testing.B) {
	records := 20_000
	if long() {
		records = 500_000
	}
	o := onDisk(b)
	dir := quickDir(b)
	o.Dir, o.KeyFile = filepath.Join(dir, "station"), filepath.Join(dir, "keys", "station.key")
	o.CheckpointEvery = 1 << 30
	initStation(b, o)
	s := open(b, o)
	fillBook(b, s, records)
	closeStore(b, s)
	cpu := func() time.Duration {
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			b.Fatal(err)
		}
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	began := cpu()
	for b.Loop() {
		if seq, _, err := store.Refold(context.Background(), o); err != nil || int(seq) < records {
			b.Fatalf("%d records folded, %v", seq, err)
		}
	}
	b.ReportMetric((cpu()-began).Seconds()/float64(b.N), "cpu-s/op")
	b.ReportMetric(float64((cpu()-began).Microseconds())/float64(b.N)/float64(records), "cpu-µs/record")
}

// fillBook writes a commune and what changed in it since: six records a person.
func fillBook(t testing.TB, s *store.Store, records int) {
	c := synthetic.New(synthetic.Options{Seed: 1, Persons: records / 6, Mint: 12})
	var persons []population.ID
	for _, h := range c.Households {
		for _, m := range h.Members {
			persons = append(persons, m.ID)
		}
	}
	rnd := rand.New(rand.NewPCG(1, 2))
	for n := record(t, s, c); n < records; n += 32 {
		_, err := s.Update(t.Context(), func(tx *store.Tx) error {
			for i := range 32 {
				d, err := draft(tx.GenesisMint(), population.InformationChanged{Person: persons[rnd.IntN(len(persons))], Changed: []population.Field{population.FieldEducation},
					To: population.Facts{Education: population.Code(1 + rnd.IntN(7))}, Date: population.Date{Year: 2027, Month: 3, Day: 1}, Period: population.MonthPeriod(2027, 3)}, 3, uint64(n+i+1))
				if err != nil {
					return err
				}
				if _, err := tx.Add(d); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
