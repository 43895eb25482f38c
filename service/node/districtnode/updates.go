package districtnode

import (
	"context"
	"time"

	"tramxa/service/node/station"
	"tramxa/service/node/updater"
)

// openUpdates sets n.updates if the server is installed and a launcher has run.
func (n *Node) openUpdates() {
	if n.o.Base == "" {
		return
	}
	slots, err := station.OpenSlots(n.o.Base)
	if err == nil {
		_, err = slots.State()
	}
	if err != nil {
		n.o.Log.Info("updates are not available", "cause", err)
		return
	}
	n.updates = updater.New(updater.Node{
		Launcher: n.o.Launcher, Restart: n.restart, RestartPending: n.restarting.Load, CheckHealth: n.checkHealth, Log: n.o.Log,
		Now:    func() (time.Time, bool) { return n.o.Now(), !n.clockIsBehind() },
		Source: func() (updater.Source, error) { return n.releases, nil },
	}, slots)
}

func (n *Node) runUpdates(ctx context.Context) {
	if n.updates != nil {
		_ = n.updates.Run(ctx) // only returns ctx's error
	}
}
