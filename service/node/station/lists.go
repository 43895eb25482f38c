package station

import (
	"context"
	"errors"
	"path/filepath"
	"strconv"
	"sync"

	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/localui/stationpages/importpages"
)

// listsDir is where lists lie, in the station's directory, while somebody works on
// them.
const listsDir = "lists"

// errands are what the pages have done beside them, for as long as the station
// serves.
type errands struct {
	works *LongWorks
	jobs  chan func(context.Context)
	over  chan struct{}
}

func newErrands(works *LongWorks) *errands {
	return &errands{works: works, jobs: make(chan func(context.Context)), over: make(chan struct{})}
}

// begin has fn done; a restart for another version waits for it.
func (e *errands) begin(name string, fn func(context.Context)) error {
	end, err := e.works.Begin(name)
	if err != nil {
		return err
	}
	select {
	case e.jobs <- func(ctx context.Context) { defer end(); fn(ctx) }:
		return nil
	case <-e.over:
		end()
		return errors.New("the station stops")
	}
}

// Run does the errands until ctx ends, and waits for those under way.
func (e *errands) Run(ctx context.Context) error {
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

// lists lets the pages take in lists of persons; the parts are to be run.
func (n *Node) lists() (o *importpages.ListOptions, parts []func(context.Context) error, err error) {
	unit, err := strconv.ParseUint(n.Store().Genesis().Unit, 10, 32)
	if err != nil {
		return nil, nil, err
	}
	key := n.Store().Keys().Data.Bytes
	d, err := cryptfile.Open(filepath.Join(n.Dir, listsDir), key[:], nil)
	if err != nil {
		return nil, nil, err
	}
	e := newErrands(&n.Works)
	o = &importpages.ListOptions{Drawer: d, Memory: &importer.Memory{Dir: n.Dir, Inventory: n.Store().Inventory()}, Work: e.begin,
		Import: func() importer.Options {
			return importer.Options{Registrar: n.Registrar(), Store: n.Store(), Unit: uint32(unit)}
		}}
	sweep := func(ctx context.Context) error {
		d.Run(ctx, func(err error) { n.log.Error("lists that were left for a day are still there", "error", err) })
		return nil
	}
	return o, []func(context.Context) error{e.Run, sweep}, nil
}
