package importer

import (
	"runtime"
	"runtime/debug"
	"sync"
)

// An import writes more in a minute than a station in a year, and leaves as much
// garbage. On a PC of 2 GB that must not push out everything else: while one
// runs, the collector keeps what the process has grown by within room. A large book
// needs more than the process may have been given: without it the collector would
// work more than the import.
const (
	room    = 52 << 20 // bytes
	percent = 40       // GOGC
	least   = 40 << 20 // bytes that any import gets,
	perLine = 670      // for each line,
	large   = 60_000   // and for each line beyond so many
	perMore = 1300     // this instead: a book that large outgrows what was there before
)

// share is the memory that an import of so many lines gets.
func share(lines int) int64 {
	return int64(least + min(lines, large)*perLine + max(0, lines-large)*perMore)
}

var lean struct {
	sync.Mutex
	running int
	limit   int64
	percent int
}

// beLean bounds the garbage of the process while a list of so many lines is read or
// taken; the function it returns ends that.
func beLean(lines int) (end func()) {
	lean.Lock()
	defer lean.Unlock()
	limit := share(lines)
	if lean.running++; lean.running == 1 {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		lean.limit = debug.SetMemoryLimit(-1)
		lean.percent = debug.SetGCPercent(percent)
		if lean.percent >= 0 && lean.percent < percent {
			debug.SetGCPercent(lean.percent)
		}
		limit = max(limit, min(lean.limit, int64(m.HeapAlloc)+room))
	}
	if lean.running == 1 || limit > debug.SetMemoryLimit(-1) {
		debug.SetMemoryLimit(limit)
	}
	return func() {
		lean.Lock()
		defer lean.Unlock()
		if lean.running--; lean.running == 0 {
			debug.SetMemoryLimit(lean.limit)
			debug.SetGCPercent(lean.percent)
		}
	}
}
