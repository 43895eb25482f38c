package hubnode

import (
	"context"
	"fmt"
	"time"

	"tramxa/service"
	"tramxa/service/node/cliout"
	"tramxa/service/node/httpserver"
)

// Life is the hub node's end of the launcher's protocol; a nil report, in the
// foreground, says nothing.
type Life struct{ Report *service.Reporter }

// UntilStopped ends the context when the launcher wants the node to stop too.
func (l Life) UntilStopped(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, stop := context.WithCancel(ctx)
	if l.Report != nil {
		go func() {
			select {
			case <-l.Report.Stopped():
				l.Report.Stopping()
				stop()
			case <-ctx.Done():
			}
		}()
	}
	return ctx, stop
}

// openLimit bounds how long a node may be opening before the launcher takes it
// for hung: raft loads the newest snapshot and says nothing meanwhile, and that of
// a large province takes minutes on a slow disk.
const openLimit = 30 * time.Minute

// Opening keeps the launcher patient until the returned function is called.
func (l Life) Opening(ctx context.Context) (opened func()) {
	ctx, opened = context.WithTimeout(ctx, openLimit)
	began := time.Now()
	go func() {
		tick := time.NewTicker(15 * time.Second)
		defer tick.Stop()
		for ctx.Err() == nil {
			l.Report.Starting(fmt.Sprintf("opening the hub node for %s", time.Since(began).Round(time.Second)))
			select {
			case <-ctx.Done():
			case <-tick.C:
			}
		}
	}()
	return opened
}

// Serve tells the launcher that the node serves, and keeps it told. A node
// without a leader is alive: only its peers can mend that.
func (l Life) Serve(ctx context.Context, n *Node, page string, log cliout.Logger) {
	l.Report.Ready()
	probes := []service.Probe{
		{Name: "page", Ask: httpserver.PageAnswers(page)},
		{Name: "state", Ask: func(context.Context) error { _, err := n.Stations(); return err }},
	}
	l.Report.Health(ctx, probes, service.HealthOptions{Log: log.For("health", n.Config.ID)})
}
