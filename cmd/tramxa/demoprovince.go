package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"text/tabwriter"
	"time"

	"github.com/spf13/pflag"

	"tramxa/appliance/clock"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/synthetic"
	"tramxa/localui/dashboard"
	"tramxa/replication/fsm"
	"tramxa/replication/identity"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/station"
)

// checkProvince checks the flags of a province, and gives its communes their default size.
func (o *demoOptions) checkProvince(f *pflag.FlagSet) error {
	switch {
	case !f.Changed("communes") && f.Changed("months"):
		return cliout.Usagef("--months goes with --communes")
	case !f.Changed("communes"):
	case o.communes < 2 || o.communes > 40:
		return cliout.Usagef("--communes is 2 to 40")
	case o.months < 3 || o.months > 180:
		return cliout.Usagef("--months is 3 to 180")
	case !f.Changed("persons"):
		o.persons = 1500
	case o.persons*o.communes > 300_000:
		return cliout.Usagef("--communes times --persons is at most 300,000")
	}
	return nil
}

// provinceDemo is the demo's hub with the stations of an invented province.
type provinceDemo struct {
	demo
	province *synthetic.Province
	stations []*communeDemo // as the province's Places
	pin      identity.Pin
	back     atomic.Int64 // how far the clocks of hub and stations are set back
}

// silentFor is how long ago the silent stations were last heard of.
const silentFor = 20 * 24 * time.Hour

func runProvince(ctx context.Context, o demoOptions, std cliout.Stdio, asJSON bool) (err error) {
	d := &provinceDemo{demo: demo{options: o, say: std.Err, began: time.Now()}}
	defer func() { err = errors.Join(err, d.close()) }()
	err = d.start(ctx)
	switch {
	case o.once && err == nil:
		return d.tell(std.Out, asJSON)
	case o.once:
		return err
	case err == nil:
		if err = d.show(ctx); err == nil {
			<-ctx.Done()
		}
	}
	return ignoreCancel(ctx, err)
}

// start returns when every node has what every station wrote. The silent stations speak first,
// with all clocks set back, and are then switched off.
func (d *provinceDemo) start(ctx context.Context) (err error) {
	o := d.options
	today, _ := clock.New(clock.Options{}).Today()
	d.province = synthetic.NewProvince(synthetic.ProvinceOptions{Seed: o.seed, Communes: o.communes, Persons: o.persons, Months: o.months, Today: today})
	var units []fsm.UnitRow
	for _, p := range d.province.Places {
		d.stations = append(d.stations, &communeDemo{Place: p, of: d})
		units = append(units, fsm.UnitRow{Code: p.Code(), Kind: p.Kind, Name: p.Name, Province: synthetic.ProvinceCode, From: d.province.First.First().String()})
	}
	d.back.Store(int64(silentFor))
	d.hubNow = func() time.Time { return time.Now().Add(-time.Duration(d.back.Load())) }
	if d.pin, err = d.begin(ctx, units...); err != nil {
		return err
	}
	fmt.Fprintf(d.say, "%d stations write the months %s to %s and send them …\n", o.communes, d.province.First, d.province.Last)
	if err := d.run(ctx, true); err != nil {
		return err
	}
	d.back.Store(0)
	if err := d.run(ctx, false); err != nil {
		return err
	}
	return d.orders(ctx, d.furnish)
}

// furnish enters what a province sets itself.
func (d *provinceDemo) furnish(ctx context.Context, lead *hubnode.Node) error {
	var codes []string
	for _, p := range d.province.Places {
		codes = append(codes, p.Code())
	}
	if _, err := figures.ImportOutlines(ctx, lead.Hub, bytes.NewReader(geo.Invent(codes)), d.province.Today); err != nil {
		return err
	}
	return submissions.ChangeCalendar(ctx, lead.Hub, func(c *calendar.Calendar) { c.Set(calendar.Rule{From: d.province.First, Days: 5}) })
}

// run lets the silent stations, or the others, write and send, some at a time.
func (d *provinceDemo) run(ctx context.Context, silent bool) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var all sync.WaitGroup
	var saying sync.Mutex
	turns := make(chan struct{}, 2*runtime.GOMAXPROCS(0))
	for _, c := range d.stations {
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
			fmt.Fprintf(d.say, "  %s: %d persons, the province has its %d records\n", c.Title(), c.Persons, c.records)
		})
	}
	all.Wait()
	return context.Cause(ctx)
}

func (d *provinceDemo) close() error {
	errs := make([]error, len(d.stations))
	var all sync.WaitGroup
	for i, c := range d.stations {
		all.Go(func() { errs[i] = c.close() })
	}
	all.Wait()
	return errors.Join(errors.Join(errs...), d.demo.close())
}

// show serves the hub's pages and says where to look.
func (d *provinceDemo) show(ctx context.Context) error {
	pages, err := d.hubPages(ctx)
	if err != nil {
		return err
	}
	for _, n := range d.nodes { // in the background it may take a minute more
		if _, err := n.Movers().Update(ctx); err != nil {
			return err
		}
		if n.Leads() {
			_, _ = n.Movers().Post(ctx) // what fails is sent by the next pass
		}
	}
	dir := filepath.Join(d.options.dir, "hub", d.nodes[0].Config.ID)
	stop, err := control.Serve(dir, hubnode.Handler(d.nodes[0]))
	if err != nil {
		return err
	}
	d.hubPagesStop = func() { stop(); pages.Close() }
	t := tabwriter.NewWriter(d.say, 2, 8, 2, ' ', 0)
	fmt.Fprintf(t, "\n%s, invented, ready after %.0f s\n", synthetic.ProvinceName, time.Since(d.began).Seconds())
	for _, p := range [][2]string{{"board", "/"}, {"dashboard", dashboard.DashboardAt}, {"map", "/ban-do"}, {"forecast", "/du-bao"}, {"yearbook", "/nien-giam"}, {"movers", "/di-den"}} {
		fmt.Fprintf(t, "  %s\thttp://%s%s\n", p[0], pages.Addr, p[1])
	}
	fmt.Fprintf(t, "  verbs\ttramxa hub … --dir %s\n", dir)
	fmt.Fprintln(t, "\nits stations")
	for _, c := range d.stations {
		if c.silent() {
			fmt.Fprintf(t, "  %s\tswitched off\n", c.Title())
		} else {
			fmt.Fprintf(t, "  %s\thttp://%s\n", c.Title(), c.page)
		}
	}
	fmt.Fprintf(t, "\neverywhere: login %s, password %s; Ctrl-C ends\n", demoLogin, demoPassword)
	return t.Flush()
}

// provinceResult is what --communes with --once prints.
type provinceResult struct {
	Communes int     `json:"communes"`
	Persons  int     `json:"persons"`
	From     string  `json:"from"`
	To       string  `json:"to"`
	Recorded uint64  `json:"recorded"`         // records of all stations; each node has them
	States   bool    `json:"state_hash_agree"` // each station's register, there and in each node
	Seconds  float64 `json:"seconds"`
	RSS      int64   `json:"rss_mb"`
}

func (d *provinceDemo) tell(w io.Writer, asJSON bool) (err error) {
	r := provinceResult{Communes: len(d.stations), From: d.province.First.String(), To: d.province.Last.String(),
		States:  !slices.ContainsFunc(d.stations, func(c *communeDemo) bool { return c.differs }),
		Seconds: time.Since(d.began).Seconds(), RSS: station.PeakRSS() >> 20}
	for _, c := range d.stations {
		r.Persons, r.Recorded = r.Persons+c.Persons, r.Recorded+uint64(c.records)
	}
	if asJSON {
		err = cliout.WriteJSON(w, r)
	} else {
		_, err = fmt.Fprintf(w, "%d communes, %d persons, %s to %s: %d records saved and in each node of the hub\nstates agree: %t\n%.1f s, %d MB\n",
			r.Communes, r.Persons, r.From, r.To, r.Recorded, r.States, r.Seconds, r.RSS)
	}
	if err == nil && !r.States {
		return errors.New("stations and hub do not agree")
	}
	return err
}
