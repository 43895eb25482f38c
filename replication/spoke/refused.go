package spoke

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"syscall"
	"time"
)

// errRefused means that every node refused the connection of a metered station. The network
// works then, and each attempt costs two packets for each node.
var errRefused = errors.New("every node of the hub refuses connections")

const (
	// refusedWait is the minimum wait for each node once refusals persist: 20 connections an hour.
	refusedWait = 3 * time.Minute
	// networkPoll is how often the machine's addresses are compared during that wait.
	networkPoll = 5 * time.Second

	wsaeConnRefused = syscall.Errno(10061) // ECONNREFUSED on Windows
)

// AllNodesRefused reports whether the station is metered and every node refused its last attempt.
// Other periodic requests to the hub should wait then.
func (st Status) AllNodesRefused() bool { return errors.Is(st.LastError, errRefused) }

// isRefused reports whether a host answered a connection request with a reset.
func isRefused(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, wsaeConnRefused)
}

// refusedBackoff returns the wait after n refused attempts. It starts short, because a
// restart of the hub is the usual cause, and grows fourfold.
func (s *Spoke) refusedBackoff(n int) time.Duration {
	d := min(s.o.MinBackoff<<(2*min(n-1, 10)), refusedWait) * time.Duration(len(s.o.Addresses))
	return d + rand.N(d/4+1)
}

// sleepUntilNetworkChanges sleeps for d, but returns early when the machine's IP addresses change.
func (s *Spoke) sleepUntilNetworkChanges(ctx context.Context, d time.Duration) {
	network := s.o.Network()
	for ; d > 0 && ctx.Err() == nil && s.o.Network() == network; d -= networkPoll {
		if s.sleep(ctx, min(d, networkPoll)) {
			return
		}
	}
}

// localAddresses returns the machine's IP addresses as text. It is the default of Options.Network.
func localAddresses() string {
	addrs, _ := net.InterfaceAddrs() // an error is a state like any other
	return fmt.Sprint(addrs)
}
