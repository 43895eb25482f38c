package hubnode

import (
	"context"
	"net/http"
	"sync"

	"tramxa/localui/hubpages"
	"tramxa/service/node/cliout"
)

// components collects the node's features other than record replication. Each feature adds its
// page options, control handlers and background jobs.
type work struct {
	dir      string
	log      cliout.Logger
	pages    hubpages.Options
	requests map[string]request
	jobs     []func(context.Context)
	running  sync.WaitGroup
}

// controlHandler serves a command on the control port.
type request = func(http.ResponseWriter, *http.Request) error

// startComponents opens all features and runs their jobs until ctx is done.
func (n *Node) startWork(ctx context.Context, dir string, log cliout.Logger) {
	w := &work{dir: dir, log: log, requests: make(map[string]request), pages: hubpages.Options{Hub: n.Hub}}
	n.work = w
	for _, open := range []func(*work){n.openClock, n.openStaff, n.openAccess, n.openStations, n.openMonths, n.openMovers, n.openFigures, n.openSharing, n.openFeed, n.openSigners, n.openFinalize,
		n.openACME, n.openAlerts, n.openMetrics} {
		open(w)
	}
	for _, job := range w.jobs {
		w.running.Go(func() { job(ctx) })
	}
}

// handle registers a handler on the control port.
func (w *work) handle(pattern string, r request) { w.requests[pattern] = r }

// run registers a job that starts once all features are open. The job must return soon after
// its context is canceled.
func (w *work) run(job func(context.Context)) { w.jobs = append(w.jobs, job) }
