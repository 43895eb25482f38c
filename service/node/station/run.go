package station

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/store"
	"tramxa/service"
	"tramxa/service/installdir"
	"tramxa/service/machine"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/control"
	"tramxa/service/node/httpserver"
	"tramxa/service/node/pc"
)

// Running holds the settings of a station's process, from its start until it stops.
type Running struct {
	Dir    string
	Key    string          // where a new station's keys go
	Base   installdir.Base // of an installed tramxa; "": run by hand
	Report *service.Reporter
	Out    io.Writer // for whoever started it; nil-safe lines, never the protocol
	Log    cliout.Logger
	Recent *RecentLog
	PC     *pc.PC

	backFrom time.Time // not before it the station is led back to the hub's history
}

// AtBase fills in where an installed tramxa has its station.
func (r *Running) AtBase(dirGiven bool) {
	if !dirGiven {
		r.Dir = r.Base.Station()
	}
	if r.Key == "" {
		r.Key = r.Base.StationKey()
	}
}

// UntilStopped ends the context when the launcher wants the program to stop too.
func UntilStopped(ctx context.Context, report *service.Reporter) (context.Context, context.CancelFunc) {
	ctx, stop := context.WithCancel(ctx)
	if report != nil {
		go func() {
			select {
			case <-report.Stopped():
				report.Stopping()
				stop()
			case <-ctx.Done():
			}
		}()
	}
	return ctx, stop
}

// LookAround finds out what machine this is.
func (r *Running) LookAround(ctx context.Context) (err error) {
	dir := r.Dir
	if r.Base != "" {
		dir = string(r.Base)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	r.PC, err = pc.Open(dir, machine.Look(ctx, dir), r.Log)
	return err
}

// Tune fits the store to the machine, and lets the launcher hear how the opening goes on.
func (r *Running) Tune(o *appliance.Options) {
	p := r.PC.Profile
	o.View = store.ViewOptions{BlockCache: p.BlockCache, IndexCache: p.IndexCache, MemTable: p.MemTable}
	o.CheckpointEvery = p.CheckpointEvery
	o.Progress = func(p store.Progress) {
		r.Report.Starting(fmt.Sprintf("%s %d/%d", p.Stage, p.Done, p.Total))
	}
}

// Run serves the station until ctx is done. d is nil, or the listeners that the setup left open.
func (r *Running) Run(ctx context.Context, d *httpserver.Doors) error {
	for {
		err := r.live(ctx, d)
		var b *behind
		if !errors.As(err, &b) || ctx.Err() != nil {
			return err
		}
		if d, err = r.comeBack(ctx, b); err != nil {
			return err
		}
	}
}

// live opens the station and serves it until it is to stop; *behind: to be opened again.
// d is nil, or open from before.
func (r *Running) live(ctx context.Context, d *httpserver.Doors) error {
	debug.FreeOSMemory() // what sealing the keys took, which is more than the station needs
	opened := r.stayAlive(ctx, d)
	n, d, err := r.open(ctx, d)
	opened()
	if ctx.Err() != nil && n == nil { // asked to stop meanwhile
		return d.Close()
	}
	if err != nil {
		return errors.Join(err, d.Close())
	}
	defer n.Close()
	n.recent, n.Launcher, n.comesBack, n.backFrom = r.Recent, r.Report, true, r.backFrom
	n.Trying = &Practice{Dir: filepath.Join(n.Dir, config.PracticeDir), Unit: n.Store().Genesis().Unit, Log: r.Log, level: n.Store().Level}
	if n.Care, err = NewCare(r, n); err != nil { // the book comes first
		n.log.Error("nobody looks after copies, machine and program until the next start", "error", err)
		n.Care = nil
	}
	if d == nil {
		if d, err = httpserver.Open(n.Config, n.Dir, n.Config.Place(n.Store().Genesis().Unit), r.Log, r.Out); err != nil {
			return err
		}
	}
	return Serve(ctx, n, d, r.Out)
}

// openPatience bounds stayAlive: what takes longer hangs.
const openPatience = 10 * time.Minute

// stayAlive keeps telling the launcher that the process lives while a station that
// was just set up is opened, until the returned function is called: the launcher
// has heard that it is ready, and a restored book may take minutes.
func (r *Running) stayAlive(ctx context.Context, d *httpserver.Doors) (opened func()) {
	if d == nil || r.Report == nil {
		return func() {}
	}
	ctx, stop := context.WithTimeout(ctx, openPatience)
	done := make(chan struct{})
	go func() {
		defer close(done)
		r.Report.Health(ctx, []service.Probe{{Name: "page", Ask: httpserver.PageAnswers(d.Page)}}, service.HealthOptions{Log: r.Log.For("health", r.Dir)})
	}()
	return func() { stop(); <-done }
}

// FullPatience is how long to wait before looking again for room on the disk;
// tests shorten it.
var FullPatience = 15 * time.Second

// open opens the station. Where not even reading it has room on the disk, an
// installed one does not end, to be started again and again without a word: the
// pages say what is the matter, and it goes on by itself when there is room. A
// program on trial gives up, the one before may need less.
func (r *Running) open(ctx context.Context, d *httpserver.Doors) (*Node, *httpserver.Doors, error) {
	for {
		n, err := Open(ctx, r.Dir, r.Log, r.Tune)
		if !errors.Is(err, store.ErrFull) || r.Base == "" || r.Report.Trial() {
			return n, d, err
		}
		r.Log.Error("the station waits for room on the disk", "error", err)
		if d == nil {
			c, cerr := config.StationPart(r.Dir)
			if cerr != nil {
				return nil, nil, errors.Join(err, cerr)
			}
			if d, cerr = httpserver.Open(c, r.Dir, c.Name, r.Log, r.Out); cerr != nil {
				return nil, nil, errors.Join(err, cerr)
			}
		}
		d.Show(fullPage)
		r.Report.Starting("the disk is full")
		select {
		case <-ctx.Done():
			return nil, d, ctx.Err()
		case <-time.After(FullPatience):
		}
	}
}

// fullPage is what all addresses answer meanwhile.
var fullPage = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Retry-After", "15")
	http.Error(w, "Ổ đĩa của máy trạm đã đầy, nên sổ chưa mở được. Không mất gì. Hãy xóa bớt tệp không phải của trạm (phim, ảnh, tệp tải về); trạm tự mở khi có chỗ.\n"+
		"The disk of the station's PC is full, so the book cannot be opened. Nothing is lost. Remove files that are not the station's (films, pictures, downloads); it opens by itself when there is room.", http.StatusServiceUnavailable)
})

// Serve runs all parts of a station until ctx ends or one fails. The
// station itself stays open for the caller to close; the doors are closed.
func Serve(ctx context.Context, n *Node, d *httpserver.Doors, out io.Writer) error {
	defer d.Close()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	n.Restart = func(why string) {
		n.Launcher.Restart(why)
		stop(cliout.ErrRestart)
	}
	stopControl, err := control.Serve(n.Dir, Handler(n))
	if err != nil {
		return err
	}
	defer stopControl()
	lists, parts, err := n.lists()
	if err != nil { // the book comes first
		n.log.Error("no lists are taken in on the pages until the next start", "error", err)
	}
	if err := n.showPages(d, lists, out); err != nil {
		return err
	}
	n.Launcher.Ready()
	parts = append(parts, n.Exchange, n.visitGate, n.followHub, n.Run, n.checkItems, n.health, circulars{n}.watch, n.watchCalendar)
	if m, err := n.phones(); err == nil {
		parts = append(parts, m.run, m.compareApp)
	}
	if n.Trying != nil {
		parts = append(parts, n.Trying.Run)
	}
	if n.Care != nil {
		parts = append(parts, n.Care.Run)
	}
	if n.comesBack {
		parts = append(parts, n.lookBehind, n.left.writeAgain)
	}
	done := make(chan struct{}, len(parts))
	for _, part := range parts {
		go func() {
			defer func() { done <- struct{}{} }()
			if err := part(ctx); err != nil && ctx.Err() == nil {
				stop(err)
			}
		}()
	}
	<-ctx.Done()
	for range parts {
		<-done
	}
	if err := context.Cause(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}
