package hubnode

import (
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"tramxa/appliance/lib/runner"
)

// blockCache is the size of the state's cache of decompressed blocks. Scans fill a cache of any size, and the
// system already caches the compressed tables.
const blockCache = 32 << 20

// maxGarbage is how far the heap may grow between two collections.
const maxGarbage = 128 << 20

// TuneGC keeps the garbage collector's target near the live heap for the rest of the process. That heap is mostly
// facts and database tables, which hold no pointers and cost little to collect, and the default target would
// double it. GOGC takes precedence if it is set.
func TuneGC() {
	if os.Getenv("GOGC") != "" {
		return
	}
	percent := gcPercent(0)
	debug.SetGCPercent(percent)
	runner.Go(func() {
		live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
		for range time.Tick(time.Second) {
			metrics.Read(live)
			if p := gcPercent(live[0].Value.Uint64()); p != percent {
				percent = p
				debug.SetGCPercent(p)
			}
		}
	})
}

// gcPercent returns GOGC for a live heap of the given size. The lower limit bounds the collector's CPU time.
func gcPercent(live uint64) int { return int(min(max(100*maxGarbage/(live+1), 10), 40)) }
