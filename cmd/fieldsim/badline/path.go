package badline

import (
	"math/rand/v2"
	"time"
)

// queued is the size of the send queue in bytes. Packets beyond it are dropped.
const queued = 50 * mtu

// path is one direction of a link.
type path struct {
	Quality
	dice *rand.Rand
	free time.Time // when the last queued packet has been sent
}

// take queues a packet sent now and returns its arrival time, or false if the packet is lost.
func (p *path) take(now time.Time, size int) (arrives time.Time, ok bool) {
	if p.Loss > 0 && p.dice.Float64() < p.Loss {
		return time.Time{}, false
	}
	if p.free.Before(now) {
		p.free = now
	}
	if p.Rate > 0 {
		if p.free.Sub(now) > p.lasts(queued) {
			return time.Time{}, false
		}
		p.free = p.free.Add(p.lasts(size))
	}
	return p.free.Add(p.Delay), true
}

// lasts returns the transmission time of size bytes.
func (p *path) lasts(size int) time.Duration {
	return time.Duration(size) * 8 * time.Second / time.Duration(p.Rate)
}
