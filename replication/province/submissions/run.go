package submissions

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"sync"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

const (
	every = 2 * time.Second
	// turn bounds the time spent on quarters and years before the months are refreshed.
	turn = time.Second
)

// Run replicates the stations' health and precomputes reports until ctx is canceled. Every node
// runs it.
func Run(ctx context.Context, h *hub.Hub, now func() time.Time, log *slog.Logger) {
	var jobs sync.WaitGroup
	repeat := func(what string, job func() error) {
		for said := ""; ctxtime.Sleep(ctx, every); {
			if err := job(); err != nil && ctx.Err() == nil && !errors.Is(err, hub.ErrOldNodes) && err.Error() != said {
				said = err.Error()
				log.Warn(what, "err", err)
			}
		}
	}
	a := precomputer{h: h}
	jobs.Go(func() {
		repeat("cannot replicate station health", func() error { return ReplicateHealth(ctx, h, now()) })
	})
	repeat("cannot precompute reports", func() error { return a.step(ctx, DueMonth(now())) })
	jobs.Wait()
}

// A precomputer caches the reports of frequently requested periods. It skips stations that are still sending.
type precomputer struct {
	h     *hub.Hub
	marks map[journal.Station]journal.Seq // watermarks at the previous step
	done  position                        // last position at which all was cached
}

type position struct {
	index uint64
	month population.Period
}

// commonPeriods returns the periods that users request while a month's reports arrive, most
// frequent first.
func commonPeriods(month population.Period) []report.Months {
	now := month.Next()
	return []report.Months{{From: month, To: month}, {From: now, To: now}, report.QuarterOf(now).Step(-1), report.QuarterOf(now), report.YearOf(month)}
}

func (a *precomputer) step(ctx context.Context, month population.Period) error {
	return a.h.View(func(v *fsm.View) error {
		at := position{v.Applied().Index, month}
		if at == a.done {
			return nil
		}
		before := a.marks
		a.marks = make(map[journal.Station]journal.Seq)
		if err := v.Stations(func(s fsm.StationRow) error { a.marks[s.Station] = s.Lane[0].Seq; return nil }); err != nil {
			return err
		}
		short, cancel := context.WithTimeout(ctx, turn)
		defer cancel()
		for i, m := range commonPeriods(month) {
			within := ctx
			if m.From != m.To {
				within = short
			}
			if err := a.count(within, v, m, before, i == 0); errors.Is(err, context.DeadlineExceeded) {
				return nil
			} else if err != nil {
				return err
			}
		}
		if maps.Equal(before, a.marks) {
			a.done = at
		}
		return nil
	})
}

// count caches the reports for the months m of the registers whose watermarks still equal marks. If
// board is set, it also caches their signing status and outliers.
func (a *precomputer) count(ctx context.Context, v *fsm.View, m report.Months, marks map[journal.Station]journal.Seq, board bool) error {
	c, err := prepare(a.h, v, Query{Months: m})
	if err != nil {
		return err
	}
	for code, books := range c.books {
		for _, k := range books {
			if seq := k.Lane[0].Seq; seq == 0 || seq != marks[k.Station] {
				continue
			}
			if _, err = c.part(v, k, code); err == nil && board {
				_, err = factsOf(a.h, v, k)
			}
			if err := cmp.Or(err, ctx.Err()); err != nil {
				return err
			}
		}
	}
	return nil
}
