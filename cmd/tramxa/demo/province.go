package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"text/tabwriter"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/synthetic"
	"tramxa/localui/dashboard"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/identity"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/control"
)

// Province is a demo with one station for each commune of a synthetic province.
type Province struct {
	*Demo
	Data      *synthetic.Province
	Stations  []*Commune // in the order of Data.Places
	Districts []*District

	tiers *Tiers        // nil if it runs alone
	real  *realProvince // nil without a nation
	pin   identity.Pin
	back  atomic.Int64 // how far the clocks of the hub and the stations are set back
}

// silentFor is how long ago the demo's offline ("silent") stations last contacted the hub.
const silentFor = 20 * 24 * time.Hour

func runProvince(ctx context.Context, o Options, std cliout.Stdio, asJSON bool) (err error) {
	d := &Province{Demo: New(o, std.Err)}
	defer func() { err = errors.Join(err, d.Close()) }()
	err = d.Start(ctx)
	switch {
	case o.Once && err == nil:
		return d.PrintResult(std.Out, asJSON)
	case o.Once:
		return err
	case err == nil:
		first := d.Stations[0].Node
		_, err = handInSlips(ctx, first)
		if err = errors.Join(err, setPasswords(ctx, first)); err == nil {
			err = d.Serve(ctx)
		}
		if err == nil {
			d.showLogin()
			<-ctx.Done()
		}
	}
	return ignoreCancel(ctx, err)
}

// Start starts the demo and returns when every node has every station's records. The stations that are
// to appear offline sync first, with all clocks set back, and are then stopped.
func (d *Province) Start(ctx context.Context) (err error) {
	if d.tiers == nil {
		d.generate()
		d.back.Store(int64(silentFor))
	}
	d.hubNow = func() time.Time { return time.Now().Add(-time.Duration(d.back.Load())) }
	if d.pin, err = d.createHub(ctx, d.units()...); err != nil {
		return err
	}
	if d.tiers != nil { // districts get their stations, the map and the deadlines when they start
		for _, c := range d.Stations {
			if err := c.register(ctx); err != nil {
				return err
			}
		}
		if err := d.WithLeader(ctx, d.configure); err != nil {
			return err
		}
	}
	if d.Options.Districts > 0 {
		fmt.Fprintf(d.out, "making %d district servers …\n", d.Options.Districts)
		if err := d.startDistricts(ctx); err != nil {
			return err
		}
	}
	fmt.Fprintf(d.out, "%d stations write the months %s to %s and send them …\n", d.Options.Communes, d.Data.First, d.Data.Last)
	if err := d.run(ctx, true); err != nil {
		return err
	}
	d.back.Store(0)
	if err := d.run(ctx, false); err != nil {
		return err
	}
	if d.tiers == nil {
		return d.WithLeader(ctx, d.configure)
	}
	for _, k := range d.Districts {
		if err := d.waitForSummaries(ctx, k); err != nil {
			return err
		}
	}
	return nil
}

// generate creates the province's data. In Tiers every station is punctual, so that all levels have the same months.
func (d *Province) generate() {
	o := synthetic.ProvinceOptions{Seed: d.Options.Seed, Communes: d.Options.Communes, Persons: d.Options.Persons, Months: d.Options.Months,
		RollOut: d.tiers == nil, Punctual: d.tiers != nil}
	o.Today, _ = clock.New(clock.Options{}).Today()
	if d.real != nil {
		o.Name, o.Skip = d.real.name, d.real.first
	}
	d.Data = synthetic.NewProvince(o)
	for _, p := range d.Data.Places {
		d.Stations = append(d.Stations, &Commune{ProvinceCommune: p, of: d})
	}
}

func (d *Province) code() string {
	if d.real == nil {
		return synthetic.ProvinceCode
	}
	return d.real.code
}

func (d *Province) name() string {
	if d.real == nil {
		return synthetic.ProvinceName
	}
	return d.real.name
}

// units returns the communes of all provinces of the demo.
func (d *Province) units() (units []fsm.UnitRow) {
	all := []*Province{d}
	if d.tiers != nil {
		all = d.tiers.Provinces
	}
	for _, in := range all {
		for _, p := range slices.Concat(in.Data.Places, in.Data.Absent) {
			units = append(units, fsm.UnitRow{Code: p.Code(), Kind: p.Kind, Name: p.Name, Province: in.code(), From: in.Data.First.First().String()})
		}
	}
	return units
}

// configure does the province's own work: its name or the national list, paper reports, plans, the map, the merger
// and the reporting deadline.
func (d *Province) configure(ctx context.Context, lead *hubnode.Node) error {
	var codes []string
	for _, u := range d.units() {
		codes = append(codes, u.Code)
	}
	if d.real != nil {
		if _, err := lead.PublishCommunes(ctx, d.tiers.formerNames()); err != nil {
			return err
		}
	} else if err := docstore.Write(ctx, lead.Hub, borders.Home.Set(borders.NameKey, strings.TrimPrefix(d.name(), "Tỉnh "))); err != nil {
		return err
	}
	if err := errors.Join(d.enterPaper(ctx, lead), d.enterPlans(ctx, lead)); err != nil {
		return err
	}
	if _, err := figures.ImportOutlines(ctx, lead.Hub, bytes.NewReader(geo.SyntheticMap(codes)), d.Data.First.First()); err != nil {
		return err
	}
	if m := d.Data.Merger; m != nil {
		merger := borders.Request{Kind: borders.Merge, Day: m.Day.String(), From: []string{m.From[0].Code(), m.From[1].Code()}, To: m.To.Code() + " " + m.To.Title(), By: Login}
		if _, err := borders.Apply(ctx, lead.Hub, staff.AtConsole, merger); err != nil {
			return err
		}
	}
	return submissions.ChangeCalendar(ctx, lead.Hub, staff.AtConsole, func(c *calendar.Calendar) { c.AddRule(calendar.Rule{From: d.Data.First, Days: 5}) })
}

// run runs the stations that are to appear offline if silent is set, or else the others, a few at a time.
func (d *Province) run(ctx context.Context, silent bool) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var all runner.Group
	var saying sync.Mutex
	turns := make(chan struct{}, 2*runtime.GOMAXPROCS(0))
	for _, c := range d.Stations {
		if c.silent() != silent {
			continue
		}
		all.Go(func() {
			turns <- struct{}{}
			defer func() { <-turns }()
			if err := c.run(ctx); err != nil {
				fail(fmt.Errorf("%s: %w", c.Title(), err))
				return
			}
			saying.Lock()
			defer saying.Unlock()
			fmt.Fprintf(d.out, "  %s: %d persons, the province has its %d records\n", c.Title(), c.Persons, c.records)
		})
	}
	all.Wait()
	return context.Cause(ctx)
}

// Close stops the stations, the districts and the hub.
func (d *Province) Close() error {
	errs := make([]error, len(d.Stations))
	var all runner.Group
	for i, c := range d.Stations {
		all.Go(func() { errs[i] = c.close() })
	}
	all.Wait()
	for _, k := range d.Districts {
		errs = append(errs, k.Close())
	}
	return errors.Join(errors.Join(errs...), d.Demo.Close())
}

// Serve serves the hub's pages and prints their addresses.
func (d *Province) Serve(ctx context.Context) error {
	pages, err := d.serveHubPages(ctx)
	if err != nil {
		return err
	}
	for _, n := range d.Nodes { // the background update could take another minute
		if _, err := n.Movers().Update(ctx); err != nil {
			return err
		}
		if n.IsLeader() {
			_, _ = n.Movers().NotifyStations(ctx) // the next pass retries failures
		}
	}
	if err := d.publish(ctx, d.Data.First, d.Data.Last); err != nil {
		return err
	}
	dir := filepath.Join(d.Options.Dir, "hub", d.Nodes[0].Config.ID)
	stop, err := control.Serve(dir, hubnode.Handler(d.Nodes[0]))
	if err != nil {
		return err
	}
	d.stopControl = stop
	t := tabwriter.NewWriter(d.out, 2, 8, 2, ' ', 0)
	fmt.Fprintf(t, "\n%s, invented, ready after %.0f s\n", d.name(), time.Since(d.started).Seconds())
	for _, p := range [][2]string{{"board", "/"}, {"dashboard", dashboard.Path}, {"map", "/ban-do"}, {"forecast", "/du-bao"}, {"yearbook", "/nien-giam"}, {"movers", "/di-den"}, {"portal", portalPath}} {
		fmt.Fprintf(t, "  %s\thttp://%s%s\n", p[0], pages.Addr, p[1])
	}
	fmt.Fprintf(t, "  commands\ttramxa hub … --dir %s\n", dir)
	if len(d.Districts) > 0 {
		fmt.Fprintln(t, "\nits districts")
	}
	for _, k := range d.Districts {
		fmt.Fprintf(t, "  Khu vực %s\thttp://%s\ttramxa district … --dir %s\n", k.Name, k.Node.PageAddr, k.Node.Dir)
	}
	fmt.Fprintln(t, "\nits stations")
	for _, c := range d.Stations {
		address := "http://" + c.page
		if c.silent() {
			address = "switched off"
		} else if c.district != nil {
			address += "\tthrough Khu vực " + c.district.Name
		}
		fmt.Fprintf(t, "  %s\tsince %s\t%s\n", c.Title(), c.Since, address)
	}
	for _, p := range d.Data.Absent {
		fmt.Fprintf(t, "  %s\ton paper\n", p.Title())
	}
	if m := d.Data.Merger; m != nil {
		fmt.Fprintf(t, "\n%s and %s merged into %s on %s\n", m.From[0].Title(), m.From[1].Title(), m.To.Title(), m.Day)
	}
	return t.Flush()
}

// provinceResult is the output of 'demo --communes N --once'.
type provinceResult struct {
	Communes int     `json:"communes"`
	Persons  int     `json:"persons"`
	From     string  `json:"from"`
	To       string  `json:"to"`
	Recorded uint64  `json:"recorded"`         // records of all stations, which every node has
	States   bool    `json:"state_hash_agree"` // every register has the same hash at its station and at each node
	Seconds  float64 `json:"seconds"`
	RSS      int64   `json:"rss_mb"`
}

func (d *Province) result(stations []*Commune) provinceResult {
	r := provinceResult{Communes: len(stations), From: d.Data.First.String(), To: d.Data.Last.String(),
		States:  !slices.ContainsFunc(stations, func(c *Commune) bool { return c.differs }),
		Seconds: time.Since(d.started).Seconds(), RSS: cliout.PeakRSS() >> 20}
	for _, c := range stations {
		r.Persons, r.Recorded = r.Persons+c.Persons, r.Recorded+uint64(c.records)
	}
	return r
}

func (r provinceResult) String() string {
	return fmt.Sprintf("%d communes, %d persons, %s to %s: %d records saved and in each node of the hub\nstates agree: %t\n%.1f s, %d MB\n",
		r.Communes, r.Persons, r.From, r.To, r.Recorded, r.States, r.Seconds, r.RSS)
}

// PrintResult prints a summary and returns an error if the stations and the hub disagree.
func (d *Province) PrintResult(w io.Writer, asJSON bool) (err error) {
	r := d.result(d.Stations)
	if asJSON {
		err = cliout.WriteJSON(w, r)
	} else {
		_, err = fmt.Fprint(w, r)
	}
	if err == nil && !r.States {
		return errors.New("stations and hub do not agree")
	}
	return err
}
