// Package demo runs a three-node hub and one or more stations with synthetic data in one process.
// It can add district servers, and further provinces with a nation.
package demo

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

	"tramxa/appliance"
	"tramxa/appliance/clock"
	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic"
	"tramxa/localui"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/station"
)

// The demo's station and account. Ia Grai is a real commune; the persons are synthetic.
const (
	StationNumber = 1
	Unit          = "23764"
	Login         = localui.DemoLogin // user 1, the commune's head; also the account at the hub
	Password      = localui.DemoPassword
)

const anyPort = "127.0.0.1:0"

// UnitRow is the commune of the demo's station.
var UnitRow = fsm.UnitRow{Code: Unit, Kind: "xa", Name: "Ia Grai", Province: "52", From: "2025-07-01"}

// Options configures a demo.
type Options struct {
	Dir       string
	Persons   int
	Communes  int // number of communes; 0 runs one station
	Districts int // district servers in each province
	Provinces int // provinces under a nation; 0 runs one without a nation
	Months    int // months of events, if Communes > 0
	Seed      int64
	Unit      string // commune code of the station
	Once      bool
	Page      string
	HubPage   string
}

// Run runs the demo that o describes. With o.Once it prints a result; otherwise it serves until ctx is done.
func Run(ctx context.Context, o Options, asJSON bool, std cliout.Stdio) (err error) {
	if o.Dir == "" {
		if o.Dir, err = os.MkdirTemp("", "tramxa-demo-"); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(o.Dir)) }()
	}
	if o.Districts > 0 || o.Provinces > 0 {
		return runTiers(ctx, o, std, asJSON)
	}
	if o.Communes > 0 {
		return runProvince(ctx, o, std, asJSON)
	}
	if !o.Once {
		d := New(o, std.Err)
		return errors.Join(ignoreCancel(ctx, d.serve(ctx)), d.Close())
	}
	d, err := Start(ctx, o, std.Err)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	res, err := d.once(ctx)
	if err != nil {
		return err
	}
	if asJSON {
		err = cliout.WriteJSON(std.Out, res)
	} else {
		err = res.show(std.Out)
	}
	if err == nil && !res.good() {
		return errors.New("station and hub do not agree")
	}
	return err
}

func ignoreCancel(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// Demo is a running hub, with one station if it was created by Start.
type Demo struct {
	Options Options
	out     io.Writer
	started time.Time
	Nodes   []*hubnode.Node
	Station *station.Node
	process process
	commune *synthetic.Commune
	ids     map[population.ID]population.ID // the register's ID for each of the generator's on the opening date
	Month   population.Period               // last month
	log     cliout.Logger

	hubSize     int // nodes
	hubPages    []*hubnode.Pages
	stopControl func()
	hubNow      func() time.Time // nil means the system clock
}

// New returns a demo that has not started. It writes progress to out.
func New(o Options, out io.Writer) *Demo {
	month := population.PeriodOf(population.DateOf(time.Now().In(clock.Country))).Prev()
	return &Demo{Options: o, Month: month, out: out, started: time.Now(), hubSize: 3}
}

// Start creates and starts a hub and a station in o.Dir, which must not hold a demo. On error it
// stops everything that it started.
func Start(ctx context.Context, o Options, out io.Writer) (_ *Demo, err error) {
	d := New(o, out)
	defer func() {
		if err != nil {
			err = errors.Join(err, d.Close())
		}
	}()
	if err := d.create(ctx); err != nil {
		return nil, err
	}
	return d, d.startStation(ctx)
}

func (d *Demo) createHub(ctx context.Context, units ...fsm.UnitRow) (identity.Pin, error) {
	d.log = cliout.NewLogger(nil, 0)
	if os.Getenv("TRAMXA_DEBUG") != "" {
		d.log = cliout.NewLogger(d.out, slog.LevelDebug)
	}
	if _, err := os.Stat(filepath.Join(d.Options.Dir, "hub", "n1", config.FileName)); err == nil {
		return identity.Pin{}, hint.Wrap(fmt.Errorf("%s holds a demo already", d.Options.Dir), "give another --dir, or run its parts with 'tramxa station run' and 'tramxa hub run'")
	}
	if d.hubSize == 1 {
		fmt.Fprintln(d.out, "making a hub of one node …")
	} else {
		fmt.Fprintln(d.out, "making a hub of three nodes …")
	}
	pin, err := d.StartHub(ctx, d.log)
	if err != nil {
		return pin, err
	}
	return pin, d.WithLeader(ctx, func(ctx context.Context, lead *hubnode.Node) error { return lead.AddUnits(ctx, units) })
}

// Tuning keeps three nodes and a station small enough for one old PC. Short heartbeats make the
// demo start quickly; on a busy machine they only cause an extra election. Disk monitoring is off
// because all nodes share one disk.
var Tuning = hubnode.Tuning{
	Times:      hub.Timeouts{Heartbeat: time.Second, Election: time.Second, Lease: 500 * time.Millisecond, Commit: 20 * time.Millisecond},
	BlockCache: 8 << 20, IndexCache: 8 << 20, LogSegment: 8 << 20, ContactEvery: 10 * time.Second, WatchDisk: -1,
}

// StartHub starts the hub's nodes, waits for a leader and returns the hub's pin.
func (d *Demo) StartHub(ctx context.Context, log cliout.Logger) (identity.Pin, error) {
	// Keep the listeners open so that no other program takes a port before its node starts.
	var peers []config.Peer
	rafts, links := make([]net.Listener, d.hubSize), make([]net.Listener, d.hubSize)
	for i := range rafts {
		var err1, err2 error
		rafts[i], err1 = net.Listen("tcp", anyPort)
		links[i], err2 = net.Listen("tcp", anyPort)
		if err := errors.Join(err1, err2); err != nil {
			return identity.Pin{}, err
		}
		peers = append(peers, config.Peer{ID: fmt.Sprintf("n%d", i+1), Raft: rafts[i].Addr().String(), Link: links[i].Addr().String()})
	}
	var pin identity.Pin
	var hubs []*hub.Hub
	for i, p := range peers {
		dir := filepath.Join(d.Options.Dir, "hub", p.ID)
		c := config.Hub{ID: p.ID, Raft: p.Raft, Link: p.Link, Page: anyPort, Peers: peers}
		if i == 0 { // the nodes share a machine, and so cannot share a port
			c.Page = d.Options.HubPage
		}
		var err error
		if err = os.MkdirAll(dir, 0o700); err != nil {
			return pin, err
		}
		if pin, err = hubnode.Init(dir, filepath.Join(d.Options.Dir, "hub-authority.key"), c); err != nil {
			return pin, err
		}
		tune := Tuning
		tune.Raft, tune.Links, tune.Now = rafts[i], links[i], d.hubNow
		n, err := hubnode.Open(ctx, dir, c, tune, log)
		if err != nil {
			return pin, err
		}
		d.Nodes, hubs = append(d.Nodes, n), append(hubs, n.Hub)
	}
	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	return pin, hub.StartFirstElection(ctx, hubs...)
}

// leaderTimeout bounds WithLeader. It allows for two elections on a busy machine.
const leaderTimeout = 2 * time.Minute

// WithLeader calls fn with the leader and retries if the leadership changes. fn must be
// idempotent.
func (d *Demo) WithLeader(ctx context.Context, fn func(ctx context.Context, lead *hubnode.Node) error) error {
	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	err := errors.New("the hub has no leader")
	for {
		for _, n := range d.Nodes {
			if !n.IsLeader() {
				continue
			}
			if err = fn(ctx, n); !errors.Is(err, hub.ErrNotLeader) && !errors.Is(err, hub.ErrUnknownOutcome) && !errors.Is(err, hub.ErrBusy) && !errors.Is(err, hub.ErrOldNodes) {
				return err
			}
		}
		if !ctxtime.Sleep(ctx, 20*time.Millisecond) {
			return fmt.Errorf("the hub accepts no commands: %w", errors.Join(ctx.Err(), err))
		}
	}
}

// create starts the hub, and opens a station that is registered with it.
func (d *Demo) create(ctx context.Context) error {
	pin, err := d.createHub(ctx, UnitRow)
	if err != nil {
		return err
	}
	fmt.Fprintln(d.out, "making a station …")
	dir := filepath.Join(d.Options.Dir, "station")
	c := config.Station{Listen: d.Options.Page, Name: "Trạm y tế xã Ia Grai (dữ liệu giả)", HubPin: pin.String(), Key: filepath.Join(d.Options.Dir, "station.key"), Reserve: 64,
		Gather: "1s"} // so that records reach the hub while the user watches
	for _, n := range d.Nodes {
		c.Hub = append(c.Hub, n.Config.Link)
	}
	reg, err := config.InitStation(dir, c, StationNumber, StationNumber, d.Options.Unit)
	if err != nil {
		return err
	}
	err = d.WithLeader(ctx, func(ctx context.Context, lead *hubnode.Node) error { return lead.RegisterStation(ctx, reg, "") })
	if err != nil {
		return fmt.Errorf("register the station: %w", err)
	}
	d.Station, err = station.Open(ctx, dir, d.log, adjustStation)
	if err != nil {
		return err
	}
	return d.Station.Auth.AddAccount(ctx, 1, Login, Password)
}

// adjustStation spares the disk the ballast, and enables every feature before the first contact with the hub.
func adjustStation(o *appliance.Options) { o.Ballast, o.Level = -1, register.MaxLevel() }

// startStation starts the station's pages and background work.
func (d *Demo) startStation(ctx context.Context) (err error) {
	d.Station, err = d.process.start(ctx, d.Station, adjustStation, d.log, d.out)
	return err
}

// Close stops the station and the hub.
func (d *Demo) Close() error {
	var errs []error
	if d.stopControl != nil {
		d.stopControl()
	}
	for _, p := range d.hubPages {
		p.Close()
	}
	errs = append(errs, d.process.close(d.Station))
	for _, n := range d.Nodes {
		errs = append(errs, n.Shutdown())
	}
	return errors.Join(errs...)
}

// GroupByCommand groups a month's events into the commands that record them.
func GroupByCommand(events []synthetic.Event) [][]population.Entry {
	var list [][]population.Entry
	for i, ev := range events {
		if i > 0 && ev.Command != 0 && ev.Command == events[i-1].Command {
			list[len(list)-1] = append(list[len(list)-1], ev.Entry)
			continue
		}
		list = append(list, []population.Entry{ev.Entry})
	}
	return list
}
