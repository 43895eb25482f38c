package hubnode

import (
	"context"
	"net/http"
	"sync"

	"tramxa/localui/hubpages"
	"tramxa/service/node/cliout"
)

// work is what a node does for the province beside keeping records. Each part adds its
// pages, the requests of its verbs and what it does in the background.
type work struct {
	dir      string
	log      cliout.Logger
	pages    hubpages.Options
	requests map[string]request
	jobs     []func(context.Context)
	running  sync.WaitGroup
}

// request answers a verb on the control socket.
type request = func(http.ResponseWriter, *http.Request) error

// startWork runs the parts until ctx ends.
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

// handle answers a pattern on the control socket.
func (w *work) handle(pattern string, r request) { w.requests[pattern] = r }

// run starts a job when all parts are open. It must return soon after its context ends.
func (w *work) run(job func(context.Context)) { w.jobs = append(w.jobs, job) }
