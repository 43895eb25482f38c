package size

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"tramxa/replication/province/pgfeed"
)

// province is the code of Gia Lai, the province of the synthetic communes.
const province = 52

// Options configures a benchmark run.
type Options struct {
	Dir         string // the nodes' directories and logs; kept
	Program     string // path of the tramxa binary
	Books       Books
	Stations    int
	Nodes       int      // size of a new hub; ignored if Dir already has one
	Concurrency int      // stations that send concurrently
	Steps       []string // keys of steps
	Kills       int      // times to kill the leader during the first feed pass
	Emit        func(Row) error
}

// Row is one measurement of a benchmark step.
type Row struct {
	Step    string  `json:"step"`
	What    string  `json:"what,omitempty"` // the command or page that was requested
	Seconds float64 `json:"seconds"`
	Persons int     `json:"persons,omitempty"` // final population, as this step counts it
	Bytes   int64   `json:"bytes,omitempty"`   // of the backup or snapshot

	Records   int     `json:"records,omitempty"`        // acknowledged in this run
	Elections *uint64 `json:"elections,omitempty"`      // leader elections during the load
	Pause     float64 `json:"pause_seconds,omitempty"`  // the longest time without an acknowledgement
	Behind    float64 `json:"behind_seconds,omitempty"` // from the last acknowledgement until all nodes had applied it

	Program   string        `json:"program,omitempty"` // in a comparison, the binary that was measured
	Compared  *Ratio        `json:"compared,omitempty"`
	Differing []string      `json:"differing_lines,omitempty"` // codes of the form's lines that the programs count differently
	numbers   rollUpNumbers // of a roll-up

	Kills      int                 `json:"kills,omitempty"`
	Fed        *pgfeed.SyncResult  `json:"fed,omitempty"`
	Checked    *pgfeed.CheckResult `json:"checked,omitempty"`
	Indicators []Comparison        `json:"indicators,omitempty"`

	Nodes    []Usage `json:"nodes,omitempty"`
	Database *Usage  `json:"database,omitempty"` // CPU of its sessions, size of its tables and indexes
}

var steps = map[string]func(*cluster, context.Context) error{
	"load": func(c *cluster, ctx context.Context) error {
		if err := c.measure("load", func(r *Row) error { return c.load(ctx, r) }); err != nil {
			return err
		}
		return c.endRounds(ctx)
	},
	"rest": (*cluster).rest, "roll-up": (*cluster).rollUp, "ask": (*cluster).ask, "feed": (*cluster).feed,
	"pages": (*cluster).crawl, "api": (*cluster).api, "record": (*cluster).record, "idle": (*cluster).idle,
	"update": (*cluster).update, "nightly": (*cluster).nightly, "backup": (*cluster).backup, "join": (*cluster).join,
	"migrate": (*cluster).migrate, "round": (*cluster).answerRound,
	"restart": func(c *cluster, ctx context.Context) error {
		if err := cmp.Or(c.hub(ctx, "movers"), c.waitIdle(ctx)); err != nil { // or the derived files would be missing
			return err
		}
		return c.reboot(ctx, "restart", func(string) error { return nil })
	},
}

// Measure starts the hub, runs the steps in o.Steps and stops the hub.
func Measure(ctx context.Context, o Options) error {
	if err := o.prepare(ctx); err != nil {
		return err
	}
	ctx, lost := context.WithCancelCause(ctx)
	defer lost(nil)
	c := &cluster{Options: o, lost: lost}
	defer c.stop()
	if err := c.start(); err != nil {
		return err
	}
	err := c.measure("start", func(*Row) error {
		_, _, err := c.settled(ctx)
		return err
	})
	for _, s := range o.Steps {
		if err == nil {
			err = steps[s](c, ctx)
		}
	}
	return err
}

func (o Options) prepare(ctx context.Context) error {
	for _, s := range o.Steps {
		if steps[s] == nil {
			return fmt.Errorf("unknown step %q: there are %s", s, strings.Join(slices.Sorted(maps.Keys(steps)), ", "))
		}
	}
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return err
	}
	if slices.Contains(o.Steps, "load") {
		if err := o.Books.Generate(ctx, o.Stations); err != nil {
			return err
		}
	}
	return o.initNodes(ctx)
}
