package link

import (
	"sync"
	"time"

	"tramxa/appliance/journal"
)

// partials caches each station's partly received batch, so that the next link can resume it.
// The cache is in memory only: after a restart or a change of leader, the batch is sent from
// the start.
type partials struct {
	mu    sync.Mutex
	max   int           // limit on total
	life  time.Duration // lifetime of an entry
	total int
	byST  map[journal.Station]bufferEntry
}

type bufferEntry struct {
	BatchBuffer
	at time.Time
}

func newPartials(max int, life time.Duration) *partials {
	return &partials{max: max, life: life, byST: map[journal.Station]bufferEntry{}}
}

func (p *partials) put(s journal.Station, k BatchBuffer, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.drop(s)
	if k.Size == 0 {
		return
	}
	p.byST[s] = bufferEntry{k, now}
	p.total += len(k.Data)
	for p.total > p.max {
		p.drop(p.oldest())
	}
}

func (p *partials) get(s journal.Station, now time.Time) BatchBuffer {
	p.mu.Lock()
	defer p.mu.Unlock()
	h := p.byST[s]
	if h.Size > 0 && now.Sub(h.at) > p.life {
		p.drop(s)
		return BatchBuffer{}
	}
	// Return a copy, because the previous link may still append to Data.
	h.Data = append([]byte(nil), h.Data...)
	return h.BatchBuffer
}

func (p *partials) drop(s journal.Station) {
	p.total -= len(p.byST[s].Data)
	delete(p.byST, s)
}

func (p *partials) oldest() (station journal.Station) {
	var at time.Time
	for s, h := range p.byST {
		if at.IsZero() || h.at.Before(at) {
			station, at = s, h.at
		}
	}
	return station
}
