// Package snapsend sends raft's snapshots with a timeout on progress.
//
// Raft's transport sets one deadline in proportion to a snapshot's size. That cuts off a slow transfer,
// and waits days for a large one that has stalled.
package snapsend

import (
	"context"
	"io"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"tramxa/appliance/lib/runner"
	"tramxa/appliance/lib/stall"
)

// A Sender sends snapshots to followers. All fields are required.
type Sender struct {
	Config     raft.NetworkTransportConfig // of the transport for all other requests
	MaxTimeout time.Duration

	// Progress asks a follower for a number that changes while it stores or loads a snapshot.
	// A version that does not report its progress yields 0.
	Progress func(context.Context, raft.ServerID) (uint64, error)
}

// InstallSnapshot is like [raft.NetworkTransport.InstallSnapshot], but raft's timeout, limited to
// MaxTimeout, begins again whenever either side makes progress.
func (s Sender) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, req *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	began, scaled := time.Now(), s.Config.Timeout*time.Duration(max(1, req.Size/raft.DefaultTimeoutScale))
	timeout := min(scaled, s.MaxTimeout)
	var progress stall.Meter
	var last uint64
	probe := func(ctx context.Context) uint64 {
		n, err := s.Progress(ctx, id)
		mayBeLoading := n == 0 && time.Since(began) < scaled-timeout // an older version gets the time that raft allows
		if err == nil && (n != last || mayBeLoading) {
			last = n
			progress.Step()
		}
		return progress.Steps()
	}
	return stall.Do(context.Background(), timeout, probe, func(ctx context.Context) error {
		config := s.Config
		config.Stream, config.Timeout = dialer{config.Stream, ctx, make(chan struct{})}, 0
		transport := raft.NewNetworkTransportWithConfig(&config)
		defer transport.Close()
		return transport.InstallSnapshot(id, target, req, resp, stall.Reader(data, progress.Step))
	})
}

// A dialer is a stream layer that accepts nothing, and whose connections fail once ctx is done.
type dialer struct {
	raft.StreamLayer
	ctx    context.Context
	closed chan struct{}
}

func (d dialer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	c, err := d.StreamLayer.Dial(address, timeout)
	if err == nil {
		runner.OnDone(d.ctx, func() { _ = c.Close() })
	}
	return c, err
}

func (d dialer) Accept() (net.Conn, error) {
	<-d.closed
	return nil, net.ErrClosed
}

func (d dialer) Close() error {
	close(d.closed)
	return nil
}
