package store_test

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
	"tramxa/appliance/synthetic"
)

// BenchmarkSave measures the latency of a save on the real disk, without rules: fold, journal
// append and one fsync per group. It also measures a bare write and fsync of that size; compare
// the ratios, not the times.
func BenchmarkSave(b *testing.B) {
	b.Run("bare append and sync", func(b *testing.B) {
		f, err := os.OpenFile(filepath.Join(b.TempDir(), "f"), os.O_RDWR|os.O_CREATE, 0o600)
		if err != nil {
			b.Fatal(err)
		}
		defer f.Close()
		if _, err := f.Write(make([]byte, 1<<20)); err != nil { // preallocated, as the journal's
			b.Fatal(err)
		}
		record := make([]byte, 160)
		for i := 0; b.Loop(); i++ {
			if _, err := f.WriteAt(record, int64(i*len(record))%(1<<20)); err != nil {
				b.Fatal(err)
			}
			if err := f.Sync(); err != nil {
				b.Fatal(err)
			}
		}
		b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "saves/s")
	})
	for _, writers := range []int{1, 8} {
		b.Run(fmt.Sprintf("writers=%d", writers), func(b *testing.B) { benchmarkSave(b, writers) })
	}
}

func benchmarkSave(b *testing.B, writers int) {
	o, disk := onDisk(b), &syncCounter{FS: vfs.OS}
	o.FS, o.CheckpointEvery = disk, 1<<30
	s := open(b, o)
	mustSave(b, s, 100, 1, 10)
	before := disk.syncs.Load()
	var next atomic.Int64
	var wg sync.WaitGroup
	b.ResetTimer()
	for dev := range uint32(writers) {
		wg.Go(func() {
			for n := uint64(1); next.Add(1) <= int64(b.N); n++ {
				if _, err := save(s, dev+1, n); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "saves/s")
	b.ReportMetric(float64(disk.syncs.Load()-before)/float64(b.N), "syncs/save")
}

// BenchmarkSumOfASave measures the cost of the row checksum by repeating each save in memory
// with and without it. sum/save is the difference relative to the whole save, sum/fold relative
// to the in-memory work.
func BenchmarkSumOfASave(b *testing.B) {
	s := open(b, onDisk(b))
	record(b, s, synthetic.New(synthetic.Options{Seed: 1, Persons: 5_000, Mint: 12}))
	var took [3]time.Duration
	for n := uint64(1); b.Loop(); n++ {
		write := func(tx *store.Tx) error { return content(tx, 100, n) }
		for i, do := range []func() error{
			func() error { return s.Dry(write, n%2 == 0) }, // alternate the order, since the first run has colder caches
			func() error { return s.Dry(write, n%2 != 0) },
			func() error { _, err := save(s, 100, n); return err },
		} {
			begin := time.Now()
			if err := do(); err != nil {
				b.Fatal(err)
			}
			if i < 2 && n%2 != 0 {
				i = 1 - i
			}
			took[i] += time.Since(begin)
		}
	}
	sum := (took[0] - took[1]).Seconds()
	b.ReportMetric(sum/took[2].Seconds(), "sum/save")
	b.ReportMetric(sum/took[1].Seconds(), "sum/fold")
}
