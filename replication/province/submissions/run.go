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
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

const (
	every = 2 * time.Second
	// turn bounds how long quarters and years are counted before the months are looked at again.
	turn = time.Second
)

// Run spreads the stations' words and counts ahead until ctx ends. Every node runs it.
func Run(ctx context.Context, h *hub.Hub, now func() time.Time, log *slog.Logger) {
	var jobs sync.WaitGroup
	repeat := func(what string, job func() error) {
		for said := ""; ; {
			select {
			case <-ctx.Done():
				return
			case <-time.After(every):
			}
			if err := job(); err != nil && ctx.Err() == nil && !errors.Is(err, hub.ErrOldNodes) && err.Error() != said {
				said = err.Error()
				log.Warn(what, "err", err)
			}
		}
	}
	a := ahead{h: h}
	jobs.Go(func() {
		repeat("the other nodes do not know how the stations are", func() error { return Spread(ctx, h, now()) })
	})
	repeat("reports are not counted ahead", func() error { return a.step(ctx, DueMonth(now())) })
	jobs.Wait()
}

// ahead counts the usual periods before anybody asks. It leaves out a station that is sending.
type ahead struct {
	h     *hub.Hub
	marks map[journal.Station]journal.Seq // at the step before
	done  position                        // where nothing was left to count
}

type position struct {
	index uint64
	month population.Period
}

// usual are the periods that people ask for while the reports of a month come in, the most wanted first.
func usual(month population.Period) []report.Months {
	now := month.Next()
	return []report.Months{{From: month, To: month}, {From: now, To: now}, report.QuarterOf(now).Step(-1), report.QuarterOf(now), report.YearOf(month)}
}

func (a *ahead) step(ctx context.Context, month population.Period) error {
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
		for i, m := range usual(month) {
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

// count counts some months of the books that still stand at their marks, and what the board needs if asked.
func (a *ahead) count(ctx context.Context, v *fsm.View, m report.Months, marks map[journal.Station]journal.Seq, board bool) error {
	c, err := prepare(a.h, v, Ask{Months: m})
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
