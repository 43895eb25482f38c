package derived

import (
	"context"
	"sync"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/ctxtime"
	"tramxa/replication/fsm"
)

const (
	// A node is loading history while it applies loadRecords within loadTime. Officers' daily work is far slower.
	loadRecords = 1000
	loadTime    = 5 * time.Second

	// A long load gives the jobs a turn after each pause. The pauses double because each turn has more to read.
	firstPause = time.Minute
	maxPause   = 16 * time.Minute
	turnTime   = 7 * time.Second // a job needs two passes to see that a register has settled
)

// A Pacer pauses a node's background derivation while the node loads history, as when it replays the log or a
// commune syncs for the first time. Each pass would otherwise read whole registers that the next batch outdates.
// Readers never wait for a Pacer. It is safe for concurrent use.
type Pacer struct {
	State State
	// Behind reports whether the node has many committed commands left to apply.
	Behind func() bool

	mu      sync.Mutex
	index   uint64      // the applied index at which records was counted
	records journal.Seq // in all registers

	base       journal.Seq // records at baseTime
	baseTime   time.Time
	loadEnd    time.Time // when the load ends unless more records arrive
	pauseStart time.Time // in the future during a turn
	pause      time.Duration
}

// Sleep waits for d, and then until background derivation may run. It returns false if ctx is canceled.
func (p *Pacer) Sleep(ctx context.Context, d time.Duration) bool {
	for ; ctxtime.Sleep(ctx, d); d = time.Second {
		if !p.paused() {
			return true
		}
	}
	return false
}

func (p *Pacer) paused() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.State.View(p.countRecords); err != nil {
		return false // the job gets the same error and reports it
	}
	return p.observe(time.Now(), p.records, p.Behind())
}

func (p *Pacer) countRecords(v *fsm.View) error {
	if v.Applied().Index == p.index {
		return nil
	}
	var records journal.Seq
	err := v.Stations(func(s fsm.StationRow) error {
		records += s.Lane[journal.LaneRegister].Seq
		return nil
	})
	if err == nil {
		p.index, p.records = v.Applied().Index, records
	}
	return err
}

// observe records the node's state at now and reports whether the jobs must wait.
func (p *Pacer) observe(now time.Time, records journal.Seq, behind bool) (paused bool) {
	burst := !p.baseTime.IsZero() && records >= p.base+loadRecords
	if burst || now.Sub(p.baseTime) >= loadTime {
		p.base, p.baseTime = records, now
	}
	loading := p.pause > 0
	switch {
	case burst || loading && behind: // a replay also has commands that add no records
		p.loadEnd = now.Add(loadTime)
	case !now.Before(p.loadEnd):
		p.pause = 0
		return false
	}
	if !loading {
		p.pauseStart, p.pause = now, firstPause
	}
	if behind { // results would describe a state that the hub has left
		p.pause = maxPause
	}
	if now.Sub(p.pauseStart) >= p.pause {
		p.pauseStart, p.pause = now.Add(turnTime), min(2*p.pause, maxPause)
	}
	return !now.Before(p.pauseStart)
}
