package link

import (
	"sync"
	"time"
)

// rttEstimator tracks the smoothed mean and deviation of a latency, as TCP does, to derive a
// timeout. Slow or lossy connections get long timeouts and fast ones short timeouts. The zero
// value is ready to use and safe for concurrent use.
type rttEstimator struct {
	mu        sync.Mutex
	mean, dev time.Duration
	missed    int // timeouts since the last success
}

func (h *rttEstimator) observe(took time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.missed = 0
	if h.mean == 0 {
		h.mean, h.dev = took, took/4
		return
	}
	h.dev += ((took - h.mean).Abs() - h.dev) / 4
	h.mean += (took - h.mean) / 8
}

// observeTimeout records a timeout. A single one usually means a dead connection; repeated ones
// lengthen the timeout.
func (h *rttEstimator) observeTimeout() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.missed = min(h.missed+1, 8)
}

// smoothed returns the mean, or 0 if there are no samples.
func (h *rttEstimator) smoothed() time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.mean
}

// timeout returns the mean plus three deviations, clamped to [least, most]. Without samples it
// starts at most/3.
func (h *rttEstimator) timeout(least, most time.Duration) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.mean == 0 {
		return min(most/3<<h.missed, most)
	}
	return min(max(h.mean+3*h.dev, least)<<(h.missed/2), most)
}
