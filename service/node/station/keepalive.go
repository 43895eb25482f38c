package station

import (
	"context"
	"io/fs"
	"math"
	"os"
	"sync/atomic"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/lib/stall"
	"tramxa/service"
	"tramxa/service/node/process/httpserver"
)

// openTimeout is how long a station that is not open may show no progress before it stops reporting to the launcher.
const openTimeout = 10 * time.Minute

// keepAlive sends health reports to the launcher until opened is called or progress stalls. The launcher expects
// them once the setup or the lock has reported ready, and an old PC needs half an hour to rebuild a ward's view.
func (r *Process) keepAlive(ctx context.Context, d *httpserver.StationServer) (opened func()) {
	if d == nil || r.Report == nil {
		return func() {}
	}
	return r.untilStalled(ctx, func(ctx context.Context) { r.reportHealth(ctx, d) })
}

// reportHealth tells the launcher, if there is one, whether d responds, until ctx is done.
func (r *Process) reportHealth(ctx context.Context, d *httpserver.StationServer) {
	if r.Report == nil {
		return
	}
	o := service.HealthOptions{Rounds: math.MaxInt, Log: r.Log.For("health", r.Dir)} // only an open station passes a trial
	r.Report.Health(ctx, []service.Probe{{Name: "page", Check: httpserver.HealthCheck(d.Page)}}, o)
}

// slowStep runs a step of the start that may be silent for longer than the launcher allows.
func (r *Process) slowStep(ctx context.Context, text string, step func()) {
	if r.Report != nil {
		defer r.untilStalled(ctx, func(ctx context.Context) {
			for ctxtime.Sleep(ctx, 15*time.Second) {
				r.Report.Starting(text)
			}
		})()
	}
	step()
}

// untilStalled runs report in the background until stop is called, or the store has made no progress for openTimeout.
func (r *Process) untilStalled(ctx context.Context, report func(context.Context)) (stop func()) {
	// A repair or a rejoin copies the whole journal without reporting progress, so its new segments count too.
	var segments atomic.Uint64
	count := stall.Abandon(func() error {
		names, err := fs.Glob(os.DirFS(r.Dir), "journal/*/*/*")
		segments.Store(uint64(len(names)))
		return err
	})
	probe := func(ctx context.Context) uint64 {
		_ = count(ctx) // a disk that hangs makes no progress
		return r.progress.Steps() + segments.Load()
	}
	return runner.Start(ctx, func(ctx context.Context) {
		_ = stall.Do(ctx, openTimeout, probe, func(ctx context.Context) error {
			report(ctx)
			return nil
		})
	})
}
