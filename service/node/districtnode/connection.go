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
		targets = append(targets, netcheck.Target{Address: addr, Tunnel: n.Tunnel, Probe: func(ctx context.Context, addr string) (time.Time, error) {
			err := n.Uplink().Probe(ctx, addr)
			if err == nil && n.ClockSkew() != 0 { // only an exchange compares the clocks again
				err = n.Server.Sync(ctx)
			}
			if err != nil || n.Server.Status().LastSync.IsZero() {
				return time.Time{}, err
			}
			return n.o.Now().Add(-n.ClockSkew()), nil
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
