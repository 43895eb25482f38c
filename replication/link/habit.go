package link

import (
	"sync"
	"time"
)

// habit is how long something usually takes on a line, learned from it: the smoothed time
// and how far single ones lie from it, as TCP does it for its own packets. A line that is
// slow or loses much is given time, one that is quick is found dead quickly. The zero value
// is ready, and may be used from several goroutines.
type habit struct {
	mu        sync.Mutex
	mean, dev time.Duration
	missed    int // waits in vain since the last success
}

// learn takes in one that took so long.
func (h *habit) learn(took time.Duration) {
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

// miss notes that one was waited for in vain. Once is a line that died; when it goes on
// like that, more time is given.
func (h *habit) miss() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.missed = min(h.missed+1, 8)
}

// usual returns the smoothed time; 0: nothing was learned yet.
func (h *habit) usual() time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.mean
}

// patience is how long to wait for the next: what is usual at worst, at least least and at
// most most. While nothing is known it is a third of that.
func (h *habit) patience(least, most time.Duration) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.mean == 0 {
		return min(most/3<<h.missed, most)
	}
	return min(max(h.mean+3*h.dev, least)<<(h.missed/2), most)
}
