package snapsend

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"tramxa/appliance/lib/stall"
)

// pipes is a stream layer in memory, so that a test can run on synctest's clock.
type pipes chan net.Conn

func (p pipes) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	client, server := net.Pipe()
	p <- server
	return client, nil
}

func (p pipes) Accept() (net.Conn, error) {
	if c, ok := <-p; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (p pipes) Close() error   { close(p); return nil }
func (p pipes) Addr() net.Addr { return &net.TCPAddr{} }

// Raft alone would allow this snapshot 8 minutes, whatever happens.
func TestInstallSnapshot(t *testing.T) {
	const pieces, piece = 16, raft.DefaultTimeoutScale
	for _, tt := range []struct {
		name          string
		receive, load time.Duration // for each piece
		old           bool          // the follower reports no progress
		want          error
		within        time.Duration
	}{
		{name: "slow transfer", receive: time.Minute, within: 17 * time.Minute},
		{name: "slow loading", load: time.Minute, within: 17 * time.Minute},
		{name: "stalled transfer", receive: time.Hour, want: stall.ErrStalled, within: 3 * time.Minute},
		{name: "stalled loading", load: time.Hour, want: stall.ErrStalled, within: 3 * time.Minute},
		{name: "old follower", old: true, load: 25 * time.Second, within: 7 * time.Minute},
		{name: "stalled old follower", old: true, load: time.Hour, want: stall.ErrStalled, within: 9 * time.Minute},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				stream := make(pipes)
				follower := raft.NewNetworkTransport(stream, 1, 0, io.Discard)
				defer follower.Close()
				var loaded stall.Meter
				done := make(chan struct{})
				go func() {
					defer close(done)
					call := <-follower.Consumer()
					var size int64
					for range pieces {
						time.Sleep(tt.receive)
						n, _ := io.CopyN(io.Discard, call.Reader, piece)
						size += n
					}
					for range pieces {
						time.Sleep(tt.load)
						loaded.Step()
					}
					call.Respond(&raft.InstallSnapshotResponse{Success: size == pieces*piece}, nil)
				}()
				s := Sender{Config: raft.NetworkTransportConfig{Stream: stream, Timeout: 30 * time.Second}, MaxTimeout: 2 * time.Minute}
				s.Progress = func(context.Context, raft.ServerID) (uint64, error) {
					if tt.old {
						return 0, nil
					}
					return loaded.Steps() + 1, nil
				}
				var resp raft.InstallSnapshotResponse
				began := time.Now()
				err := s.InstallSnapshot("n2", "n2", &raft.InstallSnapshotRequest{Size: pieces * piece}, &resp, bytes.NewReader(make([]byte, pieces*piece)))
				if took := time.Since(began); !errors.Is(err, tt.want) || resp.Success != (tt.want == nil) || took > tt.within {
					t.Errorf("got error %v and success %t after %v, want error %v within %v", err, resp.Success, took, tt.want, tt.within)
				}
				<-done
			})
		})
	}
}
