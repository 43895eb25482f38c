package machine

import (
	"slices"
	"strconv"
	"time"
)

// Verdict is the conclusion of a disk test: whether the disk keeps the writes that it reports
// as synced.
type Verdict string

// The verdicts. Durable requires a test that was interrupted by a power cut; without one the
// best verdict is Unproven. LosesWrites means that synced writes were lost or cannot be
// reaching the disk.
const (
	Unproven    Verdict = "unknown"
	Durable     Verdict = "honest"
	LosesWrites Verdict = "lies"
)

// A Reason explains a disk test's or SMART verdict, as a locale key and its placeholder values.
type Reason struct {
	Key    string            `json:"key"`
	Values map[string]string `json:"values,omitempty"`
}

// DiskResult is the outcome of a disk test.
type DiskResult struct {
	Verdict      Verdict      `json:"verdict"`
	Reasons      []Reason     `json:"reasons,omitempty"`
	Acknowledged uint64       `json:"promised"`       // writes that the disk acknowledged as synced
	Cut          bool         `json:"cut,omitempty"`  // a power cut interrupted the test
	Torn         bool         `json:"torn,omitempty"` // the write in flight was torn, which is allowed
	Flush        LatencyStats `json:"flush"`          // small synced writes
	Write        uint64       `json:"write"`          // sequential synced write, bytes per second; 0: not measured
	Read         uint64       `json:"read"`           // uncached read, bytes per second; 0: not measured
}

func (r *DiskResult) because(v Verdict, key string, pairs ...string) {
	if r.Verdict == "" || v == LosesWrites || (v == Durable && r.Verdict != LosesWrites) {
		r.Verdict = v
	}
	r.Reasons = append(r.Reasons, reason(key, pairs...))
}

func reason(key string, pairs ...string) Reason {
	re := Reason{Key: key}
	for i := 0; i+1 < len(pairs); i += 2 {
		if re.Values == nil {
			re.Values = map[string]string{}
		}
		re.Values[pairs[i]] = pairs[i+1]
	}
	return re
}

// LatencyStats summarizes measured durations by their median, percentiles and maximum.
type LatencyStats struct {
	Count  int           `json:"count"`
	Median time.Duration `json:"median"`
	P95    time.Duration `json:"p95"`
	P99    time.Duration `json:"p99"`
	Worst  time.Duration `json:"worst"`
}

func spreadOf(took []time.Duration) LatencyStats {
	if len(took) == 0 {
		return LatencyStats{}
	}
	took = slices.Sorted(slices.Values(took))
	at := func(percent int) time.Duration { return took[min(len(took)-1, len(took)*percent/100)] }
	return LatencyStats{Count: len(took), Median: at(50), P95: at(95), P99: at(99), Worst: took[len(took)-1]}
}

// Lower bounds for a real flush on a rotating disk. The average rotational latency is 4.2 ms at
// 7,200 rpm and 2 ms at 15,000 rpm.
const (
	tooFastRotating = time.Millisecond
	doubtRotating   = 3 * time.Millisecond
)

// evaluateFlush adds to the disk test result r what the sync latency, bus and mount options imply. It
// never gives the verdict Durable.
func evaluateFlush(r *DiskResult, f Facts, s LatencyStats) {
	ms := func(d time.Duration) string { return strconv.FormatFloat(float64(d)/1e6, 'f', 2, 64) }
	d := f.Disk
	switch {
	case slices.Contains([]string{"tmpfs", "ramfs", "overlay"}, d.FileSystem):
		r.because(LosesWrites, "disk.flush.memory", "fs", d.FileSystem)
		return
	case d.NoBarrier:
		r.because(LosesWrites, "disk.flush.nobarrier")
		return
	}
	switch {
	case s.Count == 0:
		r.because(Unproven, "disk.flush.unmeasured")
	case f.Virtual != "" || d.Bus == BusVirtual:
		r.because(Unproven, "disk.flush.virtual", "ms", ms(s.Median))
	case d.Kind == KindRotating && d.Bus == BusRAID && s.Median < doubtRotating:
		r.because(Unproven, "disk.flush.raid", "ms", ms(s.Median))
	case d.Kind == KindRotating && s.Median < tooFastRotating:
		r.because(LosesWrites, "disk.flush.fast", "ms", ms(s.Median))
	case d.Kind == KindRotating && s.Median < doubtRotating:
		r.because(Unproven, "disk.flush.doubt", "ms", ms(s.Median))
	default:
		r.because(Unproven, "disk.flush.plausible", "ms", ms(s.Median))
	}
	if s.Median > slowFlush {
		r.because(Unproven, "disk.flush.slow", "ms", ms(s.Median))
	}
	if d.Mapper {
		r.because(Unproven, "disk.mapper")
	}
	if d.Cache != "" {
		r.because(Unproven, "disk.cache", "mode", d.Cache)
	}
}
