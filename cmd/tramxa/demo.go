package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"tramxa/appliance"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic"
	"tramxa/cmd/internal/cli"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/httpserver"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/station"
)

// The demo's station. Ia Grai is a real commune; its people here are invented.
const (
	demoStation  = 1
	demoUnit     = "23764"
	demoLogin    = "truongtram" // of the invented commune's head, user 1; the province's takes it too
	demoPassword = "tram-xa-thu-nghiem"
)

var demoUnitRow = fsm.UnitRow{Code: demoUnit, Kind: "xa", Name: "Ia Grai", Province: "52", From: "2025-07-01"}

type demoOptions struct {
	dir      string
	persons  int
	communes int // 0: one station and its month; else a province
	months   int // of the province
	seed     int64
	unit     string // commune code of the station
	once     bool
	pace     time.Duration // how long the month takes
	page     string
	hubPage  string
}

func demoCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("demo", "Run a station with synthetic data and a three-node hub on loopback", "--persons 500", "--communes 12", "--once --json")
	o := demoOptions{pace: time.Minute, unit: demoUnit}
	f.StringVar(&o.dir, "dir", "", "directory in which to keep the data (default: a temporary one)")
	f.IntVar(&o.persons, "persons", 3000, "persons in the commune, 50 to 300,000; with --communes, their average, 1,500 unless set")
	f.IntVar(&o.communes, "communes", 0, "run a province with this many communes, 2 to 40, each with a station")
	f.IntVar(&o.months, "months", 36, "with --communes: months of events, 3 to 180")
	f.Int64Var(&o.seed, "seed", 1, "seed of the synthetic data")
	f.BoolVar(&o.once, "once", false, "play the month without pauses, compare station and hub, and exit")
	f.StringVar(&o.page, "page", "127.0.0.1:0", "address of the station's pages")
	f.StringVar(&o.hubPage, "hub-page", "127.0.0.1:0", "address of the hub's pages")
	asJSON := jsonFlag(f)
	return cli.Run(cmd, func(ctx context.Context, _ []string) (err error) {
		if o.persons < 50 || o.persons > 300_000 {
			return cliout.Usagef("--persons is 50 to 300,000")
		}
		if err := o.checkProvince(f); err != nil {
			return err
		}
		if o.dir == "" {
			if o.dir, err = os.MkdirTemp("", "tramxa-demo-"); err != nil {
				return err
			}
			defer func() { err = errors.Join(err, os.RemoveAll(o.dir)) }()
		}
		if o.communes > 0 {
			return runProvince(ctx, o, std, *asJSON)
		}
		say := std.Err
		d, err := startDemo(ctx, o, say)
		if err != nil && !o.once {
			return ignoreCancel(ctx, err)
		}
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, d.close()) }()
		if !o.once {
			return ignoreCancel(ctx, d.play(ctx))
		}
		res, err := d.once(ctx)
		if err != nil {
			return err
		}
		if *asJSON {
			err = cliout.WriteJSON(std.Out, res)
		} else {
			err = res.show(std.Out)
		}
		if err == nil && !res.good() {
			return errors.New("station and hub do not agree")
		}
		return err
	})
}

func ignoreCancel(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// demo is the running thing.
type demo struct {
	options demoOptions
	say     io.Writer
	began   time.Time
	nodes   []*hubnode.Node
	station *station.Node
	stop    context.CancelFunc
	served  chan error
	commune *synthetic.Commune
	month   population.Period
	log     cliout.Logger

	hubPagesStop func()
	hubNow       func() time.Time // nil: the machine's clock
}

// startDemo makes hub and station in a directory that holds none. After an error
// nothing of it runs any more.
func startDemo(ctx context.Context, o demoOptions, say io.Writer) (_ *demo, err error) {
	d := &demo{options: o, say: say, began: time.Now(), served: make(chan error, 1)}
	defer func() {
		if err != nil {
			err = errors.Join(err, d.close())
		}
	}()
	pin, err := d.begin(ctx, demoUnitRow)
	if err != nil {
		return nil, err
	}
	fmt.Fprintln(say, "making a station …")
	return d, d.startStation(ctx, pin, d.log)
}

// begin makes a hub that knows the units.
func (d *demo) begin(ctx context.Context, units ...fsm.UnitRow) (identity.Pin, error) {
	d.log = cliout.NewLogger(nil, 0)
	if os.Getenv("TRAMXA_DEBUG") != "" {
		d.log = cliout.NewLogger(d.say, slog.LevelDebug)
	}
	if _, err := os.Stat(filepath.Join(d.options.dir, "hub", "n1", config.Name)); err == nil {
		return identity.Pin{}, hint.Wrap(fmt.Errorf("%s holds a demo already", d.options.dir), "give another --dir, or run its parts with 'tramxa station run' and 'tramxa hub run'")
	}
	fmt.Fprintln(d.say, "making a hub of three nodes …")
	pin, err := d.startHub(ctx, d.log)
	if err != nil {
		return pin, err
	}
	return pin, d.orders(ctx, func(ctx context.Context, lead *hubnode.Node) error { return lead.AddUnits(ctx, units) })
}

// demoTuning keeps three nodes and a station small enough for one old PC.
// Heartbeats are quicker than a server's, so that the demo begins quickly; a
// busy machine only means an election more. Its disk is not watched: no node has a
// better one.
var demoTuning = hubnode.Tuning{
	Times:      hub.Times{Heartbeat: time.Second, Election: time.Second, Lease: 500 * time.Millisecond, Commit: 20 * time.Millisecond},
	BlockCache: 8 << 20, IndexCache: 8 << 20, LogSegment: 8 << 20, ContactEvery: 10 * time.Second, WatchDisk: -1,
}

func (d *demo) startHub(ctx context.Context, log cliout.Logger) (identity.Pin, error) {
	// The ports stay open from here on, or another program might get one before
	// its node does.
	var peers []config.Peer
	var rafts, links [3]net.Listener
	for i := range rafts {
		var err1, err2 error
		rafts[i], err1 = net.Listen("tcp", "127.0.0.1:0")
		links[i], err2 = net.Listen("tcp", "127.0.0.1:0")
		if err := errors.Join(err1, err2); err != nil {
			return identity.Pin{}, err
		}
		peers = append(peers, config.Peer{ID: fmt.Sprintf("n%d", i+1), Raft: rafts[i].Addr().String(), Link: links[i].Addr().String()})
	}
	var pin identity.Pin
	var hubs []*hub.Hub
	for i, p := range peers {
		dir := filepath.Join(d.options.dir, "hub", p.ID)
		c := config.Hub{ID: p.ID, Raft: p.Raft, Link: p.Link, Page: d.options.hubPage, Peers: peers}
		var err error
		if err = os.MkdirAll(dir, 0o700); err != nil {
			return pin, err
		}
		if pin, err = hubnode.Init(dir, filepath.Join(d.options.dir, "hub-authority.key"), c); err != nil {
			return pin, err
		}
		tune := demoTuning
		tune.Raft, tune.Links, tune.Now = rafts[i], links[i], d.hubNow
		n, err := hubnode.Open(ctx, dir, c, tune, log)
		if err != nil {
			return pin, err
		}
		d.nodes, hubs = append(d.nodes, n), append(hubs, n.Hub)
	}
	ctx, cancel := context.WithTimeout(ctx, leaderPatience)
	defer cancel()
	return pin, hub.ElectFirst(ctx, hubs...)
}

// leaderPatience bounds orders: two elections on a busy machine are over long before.
const leaderPatience = 2 * time.Minute

// orders gives the hub a command that may be repeated. The leader of a busy
// machine may lose its office between two words; then its successor is asked.
func (d *demo) orders(ctx context.Context, give func(ctx context.Context, lead *hubnode.Node) error) error {
	ctx, cancel := context.WithTimeout(ctx, leaderPatience)
	defer cancel()
	err := errors.New("nobody leads")
	for {
		for _, n := range d.nodes {
			if !n.Leads() {
				continue
			}
			if err = give(ctx, n); !errors.Is(err, hub.ErrNotLeader) && !errors.Is(err, hub.ErrUnknownOutcome) && !errors.Is(err, hub.ErrBusy) && !errors.Is(err, hub.ErrOldNodes) {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the hub takes no orders: %w", errors.Join(ctx.Err(), err))
		case <-time.After(20 * time.Millisecond):
		}
	}
}

func (d *demo) startStation(ctx context.Context, pin identity.Pin, log cliout.Logger) error {
	dir := filepath.Join(d.options.dir, "station")
	c := config.Station{Listen: d.options.page, Name: "Trạm y tế xã Ia Grai (dữ liệu giả)", HubPin: pin.String(), Key: filepath.Join(d.options.dir, "station.key"), Reserve: 64,
		Gather: "1s"} // whoever looks on wants to see it arrive
	for _, n := range d.nodes {
		c.Hub = append(c.Hub, n.Config.Link)
	}
	reg, err := config.InitStation(dir, c, demoStation, demoStation, d.options.unit)
	if err != nil {
		return err
	}
	err = d.orders(ctx, func(ctx context.Context, lead *hubnode.Node) error { return lead.RegisterStation(ctx, reg, "") })
	if err != nil {
		return fmt.Errorf("make the station known: %w", err)
	}
	d.station, err = station.Open(ctx, dir, log, func(o *appliance.Options) { o.Ballast, o.Level = -1, register.Newest() })
	if err != nil {
		return err
	}
	if err := d.station.Auth.Add(ctx, 1, demoLogin, demoPassword); err != nil {
		return err
	}
	d.station.Practice = true
	serve, stop := context.WithCancel(context.WithoutCancel(ctx))
	d.stop = stop
	doors, err := httpserver.Open(d.station.Config, dir, d.station.Config.Name, log, d.say)
	if err != nil {
		return err
	}
	go func() { d.served <- station.Serve(serve, d.station, doors, d.say) }()
	return nil
}

// close stops everything; nothing answered depends on it.
func (d *demo) close() error {
	var errs []error
	if d.hubPagesStop != nil {
		d.hubPagesStop()
	}
	if d.stop != nil {
		d.stop()
		errs = append(errs, <-d.served)
	}
	if d.station != nil {
		errs = append(errs, d.station.Close())
	}
	for _, n := range d.nodes {
		errs = append(errs, n.Shut())
	}
	return errors.Join(errs...)
}

// acts groups a month's events into commands.
func acts(events []synthetic.Event) [][]population.Entry {
	var list [][]population.Entry
	for i, ev := range events {
		if i > 0 && ev.Act != 0 && ev.Act == events[i-1].Act {
			list[len(list)-1] = append(list[len(list)-1], ev.Entry)
			continue
		}
		list = append(list, []population.Entry{ev.Entry})
	}
	return list
}
