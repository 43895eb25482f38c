package districtnode

import (
	"context"
	"time"

	"tramxa/replication/netcheck"
	"tramxa/replication/province/staff"
)

// CheckConnection tests the uplink.
func (n *Node) CheckConnection(ctx context.Context) netcheck.Result {
	var targets []netcheck.Target
	for _, addr := range n.Uplink().Addresses() {
		targets = append(targets, netcheck.Target{Address: addr, Probe: func(ctx context.Context, addr string) (time.Time, error) {
			return time.Time{}, n.Uplink().Probe(ctx, addr)
		}})
	}
	return netcheck.Run(ctx, n.o.Now, targets)
}

// Proxy returns the proxy setting, without its password.
func (n *Node) Proxy() netcheck.ProxySetting { return netcheck.LoadProxy(n.Dir) }

// SetProxyAtConsole implements netctl.Node.
func (n *Node) SetProxyAtConsole(ctx context.Context, s netcheck.ProxySetting) error {
	return n.relay().SetProxy(ctx, staff.AtConsole, n.Dir, s)
}
