package spoke

import (
	"context"
	"errors"
	"io"
	"net"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tramxa/replication/tunnel"
)

func TestFirewallIsNotBlamedOnTheProvince(t *testing.T) {
	node := newNode(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, node)
		defer w.stop()
		out := newOutbox(t, filepath.Join(t.TempDir(), "j"))
		defer out.Close()
		out.write(t, 5, "x")
		o := w.options(t, out, 1, 1)
		o.Log, o.Dialer.NetDial = nil, func(context.Context, string, string) (net.Conn, error) {
			c, wall := net.Pipe()
			go io.Copy(io.Discard, wall)
			go io.WriteString(wall, "\x15\x03\x03\x00\x02\x02\x31") // access_denied
			return c, nil
		}
		s, stop := start(t, o)
		defer stop()
		time.Sleep(2 * time.Minute)
		if err := s.Status().LastError; !errors.Is(err, tunnel.ErrFirewall) || errors.Is(err, ErrUnregistered) {
			t.Errorf("got %v, want %v", err, tunnel.ErrFirewall)
		}
	})
}

// forgetfulConn ends a connection after 30 s without traffic.
type forgetfulConn struct {
	net.Conn
	idle *time.Timer
}

func (c forgetfulConn) Write(b []byte) (int, error) {
	c.idle.Reset(30 * time.Second)
	return c.Conn.Write(b)
}

func TestLinkSurvivesAForgetfulNAT(t *testing.T) {
	node := newNode(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, node)
		defer w.stop()
		out := newOutbox(t, filepath.Join(t.TempDir(), "j"))
		defer out.Close()
		out.write(t, 5, "x")
		var dials atomic.Int32
		o := w.options(t, out, 1, 1)
		o.Log, o.Dialer.NetDial = nil, func(ctx context.Context, network, addr string) (net.Conn, error) {
			dials.Add(1)
			c, err := w.net.dial(ctx, network, addr)
			return forgetfulConn{c, time.AfterFunc(30*time.Second, func() { c.Close() })}, err
		}
		s, stop := start(t, o)
		defer stop()
		for range 6 {
			time.Sleep(30 * time.Minute)
			s.SyncNow()
		}
		time.Sleep(30 * time.Minute)
		if got := dials.Load(); got != 3 || !s.Status().Connected {
			t.Errorf("got %d links and connected %v, want 3 and true", got, s.Status().Connected)
		}
	})
}
