package station

import (
	"context"
	"errors"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/fieldwork/listcheck"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/lib/schedule"
	"tramxa/localui/stationpages/importpages"
	"tramxa/service/node/updater"
)

// listsDir is the subdirectory that holds uploaded lists while a user works on them.
const listsDir = "lists"

// jobRunner runs the pages' background jobs while the station is serving.
type jobRunner struct {
	works *updater.LongTasks
	jobs  chan func(context.Context)
	over  chan struct{}
}

func newJobRunner(works *updater.LongTasks) *jobRunner {
	return &jobRunner{works: works, jobs: make(chan func(context.Context)), over: make(chan struct{})}
}

// begin runs fn in the background. A restart for an update waits for it.
func (e *jobRunner) begin(name string, fn func(context.Context)) error {
	end, err := e.works.Begin(name)
	if err != nil {
		return err
	}
	select {
	case e.jobs <- func(ctx context.Context) { defer end(); fn(ctx) }:
		return nil
	case <-e.over:
		end()
		return errors.New("the station is stopping")
	}
}

// Run runs jobs until ctx is done, and then waits for those in progress.
func (e *jobRunner) Run(ctx context.Context) error {
	var under sync.WaitGroup
	defer under.Wait()
	defer close(e.over)
	for {
		select {
		case fn := <-e.jobs:
			under.Go(func() { fn(ctx) })
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// lists returns the options for importing lists on the pages, and the background tasks that the
// caller must run. It adds the removal of old uploads to jobs.
func (n *Node) lists(jobs *schedule.Scheduler) (o *importpages.ListOptions, parts []func(context.Context) error, err error) {
	unit, err := strconv.ParseUint(n.Store().Genesis().Unit, 10, 32)
	if err != nil {
		return nil, nil, err
	}
	key := n.Store().Keys().Data.Bytes
	d, err := cryptfile.Open(filepath.Join(n.Dir, listsDir), key[:], nil)
	if err != nil {
		return nil, nil, err
	}
	e := newJobRunner(&n.Tasks)
	o = &importpages.ListOptions{Uploads: d, Memory: &importer.MappingStore{Dir: n.Dir, Inventory: n.Store().Inventory()}, Work: e.begin,
		Import: func() importer.Options {
			return importer.Options{Registrar: n.Registrar(), Store: n.Store(), Unit: uint32(unit)}
		}}
	if err := d.Sweep(); err != nil { // the pages must not offer a list that expired while the PC was off
		n.log.Error("cannot remove expired uploaded lists", "error", err)
	}
	jobs.Jobs = append(jobs.Jobs, schedule.Job{Name: "uploads", Every: time.Hour, Run: func(context.Context) error { return d.Sweep() }})
	return o, []func(context.Context) error{e.Run}, nil
}

func (n *Node) listClerk(ctx context.Context, login string) (c listcheck.Clerk, err error) {
	unit := n.Store().Genesis().Unit
	c = listcheck.Clerk{View: n.View, Registrar: n.Registrar(), Today: n.Status().Today, Level: n.Store().Level(),
		Commune: n.Config.Place(unit), Unit: communes.ParseCode(unit)}
	c.Communes, _ = n.Communes().Lists()
	if c.User, err = n.actor(ctx, login); err != nil {
		return c, err
	}
	c.LogAccess = func(ctx context.Context) error { return n.logAccess(ctx, c.User, access.KindList, 0) }
	c.Slips, err = n.slips()
	return c, err
}
