package hubnode

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/lib/stall"
	"tramxa/appliance/lib/vfs"
	"tramxa/replication/hub"
	"tramxa/service"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/httpserver"
)

// Supervision reports a hub node's lifecycle to the launcher. If Report is nil, as in the
// foreground, nothing is reported.
type Supervision struct{ Report *service.Reporter }

// OpenTimeout is how long a node that is opening may show no progress. It leaves time to try
// a second source of the state after the first has stalled.
const OpenTimeout = hub.StallTimeout * 3 / 2

// progressName is the file in which a node that is slow to open shows its progress, since it has no control port yet.
const progressName = "opening.tmp"

// ReportStartup tells the launcher and StartupProbe that the node in dir is starting, until opened is called or progress stalls.
func (l Supervision) ReportStartup(ctx context.Context, dir string, progress *stall.Meter) (opened func()) {
	began, name := time.Now(), filepath.Join(dir, progressName)
	report := func(ctx context.Context) error {
		defer os.Remove(name)
		for {
			l.Report.Starting(fmt.Sprintf("opening the hub node for %s", time.Since(began).Round(time.Second)))
			if !ctxtime.Sleep(ctx, 15*time.Second) {
				return nil
			}
			_ = vfs.WriteFileAtomic(vfs.OS, name, fmt.Append(nil, progress.Steps()), 0o600) // at worst, a command stops waiting
		}
	}
	return runner.Start(ctx, func(ctx context.Context) { _ = stall.Do(ctx, OpenTimeout, progress.Probe, report) })
}

// StartupProbe returns a probe of the node in dir, which another process may be opening. It yields
// the furthest progress so far, so that a node that keeps restarting counts as stalled.
func StartupProbe(dir string) stall.Probe {
	var furthest uint64
	return func(context.Context) uint64 {
		b, _ := os.ReadFile(filepath.Join(dir, progressName))
		if n, err := strconv.ParseUint(string(b), 10, 64); err == nil {
			furthest = max(furthest, n)
		}
		return furthest
	}
}

// Serve reports to the launcher that the node is ready, and then sends health reports until ctx
// is done. A node without a leader counts as healthy, because a restart would not help.
func (l Supervision) Serve(ctx context.Context, n *Node, page string, log cliout.Logger) {
	l.Report.Ready()
	probes := []service.Probe{
		{Name: "page", Check: httpserver.HealthCheck(page)},
		{Name: "state", Check: func(context.Context) error { _, err := n.Stations(); return err }},
		{Name: "jobs", Check: runner.TrialProbe(l.Report.Trial)},
	}
	l.Report.Health(ctx, probes, service.HealthOptions{Log: log.For("health", n.Config.ID)})
}
