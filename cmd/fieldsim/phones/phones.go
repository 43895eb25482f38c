package phones

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"tramxa/replication/link"
)

// Options configures a load test.
type Options struct {
	Stations, Phones int
	Within           time.Duration // the phones connect evenly over this period
	Book             int           // bytes waiting in each phone's mailbox
	Node             []string      // command that runs a node, without directory and address
}

// Row is the result of one step, or the total resource usage of one node.
type Row struct {
	Step     string         `json:"step,omitempty"` // join, book, phones, stations
	Count    int            `json:"count,omitempty"`
	Seconds  float64        `json:"seconds,omitempty"`
	Median   float64        `json:"median_ms,omitempty"` // from the first attempt to success
	P99      float64        `json:"p99_ms,omitempty"`
	Refusals map[string]int `json:"refusals,omitempty"` // by response; all were retried
	Lost     *int           `json:"lost,omitempty"`     // messages that were not delivered
	Node     string         `json:"node,omitempty"`
	PeakMB   int64          `json:"peak_mb"` // peak memory of any node so far
	CPU      float64        `json:"cpu_s"`   // of all nodes in this step, or of this node
	DiskMB   int64          `json:"disk_mb"`
}

// Measure runs the load test in dir and calls emit for each result row.
func Measure(ctx context.Context, dir string, o Options, emit func(Row) error) (err error) {
	stations, users, err := people(o.Stations, o.Phones)
	if err != nil {
		return err
	}
	p, err := start(dir, o.Node, stations)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.stop()) }()
	if err := p.connect(stations); err != nil {
		return err
	}
	m := &meter{province: p, emit: emit}
	if err := m.step(ctx, "join", len(users), 0, func(ctx context.Context, i int) error { return users[i].join(ctx) }); err != nil {
		return err
	}
	if err := m.step(ctx, "book", len(users), 0, func(ctx context.Context, i int) error { return users[i].of.book(ctx, users[i], o.Book) }); err != nil {
		return err
	}
	// The stations sync concurrently with the phones, and once more afterward.
	early := make(chan error, 1)
	go func() {
		early <- m.run(ctx, len(stations), o.Within, new(tally), func(ctx context.Context, i int) error { return stations[i].sync(ctx) })
	}()
	if err := m.step(ctx, "phones", len(users), o.Within, func(ctx context.Context, i int) error { return users[i].sync(ctx) }); err != nil {
		return errors.Join(err, <-early)
	}
	if err := <-early; err != nil {
		return err
	}
	m.lost = func() (lost int) {
		for _, u := range users {
			if !u.of.taken[sha256.Sum256(u.letter)] {
				lost++
			}
			if u.got != o.Book {
				lost++
			}
		}
		return lost
	}
	if err := m.step(ctx, "stations", len(stations), 0, func(ctx context.Context, i int) error { return stations[i].sync(ctx) }); err != nil {
		return err
	}
	for _, n := range p.nodes {
		u, err := n.used()
		if err != nil {
			return err
		}
		if err := emit(Row{Node: n.id, PeakMB: u.peak >> 20, CPU: u.cpu.Seconds(), DiskMB: u.disk >> 20}); err != nil {
			return err
		}
	}
	return nil
}

type meter struct {
	*province
	emit func(Row) error
	lost func() int // evaluated after the next step; may be nil
}

type tally struct {
	mu       sync.Mutex
	times    []time.Duration
	refusals map[string]int
}

func (t *tally) refused(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.refusals == nil {
		t.refusals = map[string]int{}
	}
	var r *refused
	switch {
	case errors.As(err, &r):
		t.refusals[r.Error()]++
	case errors.Is(err, link.ErrUnavailable):
		t.refusals["not yet"]++
	default:
		t.refusals["no answer"]++
	}
}

func (t *tally) took(d time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.times = append(t.times, d)
}

func (m *meter) total() (sum usage, err error) {
	for _, n := range m.nodes {
		u, err := n.used()
		if err != nil {
			return sum, err
		}
		sum.cpu, sum.peak, sum.disk = sum.cpu+u.cpu, max(sum.peak, u.peak), max(sum.disk, u.disk)
	}
	return sum, nil
}

func (m *meter) step(ctx context.Context, name string, n int, within time.Duration, do func(context.Context, int) error) error {
	before, err := m.total()
	if err != nil {
		return err
	}
	t, begin := new(tally), time.Now()
	if err := m.run(ctx, n, within, t, do); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	took := time.Since(begin)
	after, err := m.total()
	if err != nil {
		return err
	}
	slices.Sort(t.times)
	ms := func(part float64) float64 {
		return float64(t.times[int(part*float64(len(t.times)-1))].Round(100*time.Microsecond)) / 1e6
	}
	r := Row{Step: name, Count: n, Seconds: took.Round(10 * time.Millisecond).Seconds(), Median: ms(0.5), P99: ms(0.99), Refusals: t.refusals,
		PeakMB: after.peak >> 20, CPU: (after.cpu - before.cpu).Seconds(), DiskMB: after.disk >> 20}
	if m.lost != nil {
		lost := m.lost()
		r.Lost = &lost
	}
	return m.emit(r)
}

// atOnce limits the concurrency of a step that is not spread over a period.
const atOnce = 32

const maxTries = 50

// run starts n clients evenly over within, or atOnce at a time if within is 0. A refused client
// retries after Retry-After, but at most ten seconds later.
func (m *meter) run(ctx context.Context, n int, within time.Duration, t *tally, do func(context.Context, int) error) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var all sync.WaitGroup
	slots := make(chan struct{}, atOnce)
	begin := time.Now()
	for i := range n {
		if within == 0 {
			slots <- struct{}{}
		} else {
			time.Sleep(time.Until(begin.Add(within * time.Duration(i) / time.Duration(n))))
		}
		all.Go(func() {
			if within == 0 {
				defer func() { <-slots }()
			}
			from := time.Now()
			for try := 1; ctx.Err() == nil; try++ {
				err := do(ctx, i)
				if err == nil {
					t.took(time.Since(from))
					return
				}
				if try == maxTries {
					stop(err)
					return
				}
				t.refused(err)
				wait := time.Second
				if r := (*refused)(nil); errors.As(err, &r) && r.again > 0 {
					wait = min(r.again, 10*time.Second)
				}
				time.Sleep(wait)
			}
		})
	}
	all.Wait()
	return context.Cause(ctx)
}
