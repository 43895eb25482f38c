package station

import (
	"context"
	"errors"
	"sync/atomic"

	"tramxa/service"
	"tramxa/service/node/cliout"
	"tramxa/service/node/httpserver"
)

// health asks the parts of the station again and again, and tells the launcher
// while they answer. On a trial start the journal is written too.
func (n *Node) health(ctx context.Context) error {
	probes := []service.Probe{
		{Name: "page", Ask: httpserver.PageAnswers(n.PageAddr)},
		{Name: "station", Ask: n.Answers},
	}
	if n.Launcher.Trial() {
		probes = append(probes, service.Probe{Name: "trial", Ask: n.trial()})
	}
	n.Launcher.Health(ctx, probes, service.HealthOptions{Log: n.log.For("health", n.Dir)})
	return ctx.Err()
}

// trial is the probe of a program that is not confirmed yet: it writes its
// version into the access lane once, reads that back, and later only reads.
func (n *Node) trial() func(context.Context) error {
	var written atomic.Bool
	return func(ctx context.Context) error {
		if !written.Load() {
			if err := n.Try(ctx, cliout.ReadVersion().Version); err != nil {
				return err
			}
			written.Store(true)
		}
		if st := n.Status(); st.Rebuilding {
			return errors.New("the register is still being made again")
		}
		return nil
	}
}
