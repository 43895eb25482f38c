package link

import (
	"context"
	"crypto/tls"
	"net"
)

// reset closes c with a single TCP reset. An orderly close takes six packets, which are
// retransmitted if the network is down. Data that the peer has not read may be lost, so use
// reset only if that data can be sent again or the connection is dead.
func reset(c net.Conn) {
	for {
		if t, ok := c.(interface{ SetLinger(sec int) error }); ok {
			_ = t.SetLinger(0) // best effort
			break
		}
		inner, ok := c.(interface{ NetConn() net.Conn })
		if !ok {
			break
		}
		c = inner.NetConn()
	}
	c.Close()
}

// stationConn is a station's connection to a node. Close sends a TCP reset, which is safe
// because the station retains all data until the hub acknowledges it.
type stationConn struct{ *tls.Conn }

func (c stationConn) Close() error {
	reset(c.Conn)
	return nil
}

// noKeepAliveListener disables TCP keep-alives, each of which costs as much as a ping. Pings
// and deadlines detect dead peers instead.
type noKeepAliveListener struct{ net.Listener }

func (l noKeepAliveListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if t, ok := c.(*net.TCPConn); ok {
		_ = t.SetKeepAlive(false) // a failure only costs a few bytes
	}
	return c, err
}

var netDialer = &net.Dialer{KeepAlive: -1, Control: DelayACKs}

// Listen listens for stations at a TCP address. Its connections delay their acknowledgments.
func Listen(addr string) (net.Listener, error) {
	var c net.ListenConfig
	c.SetMultipathTCP(false) // a multipath socket lacks the option
	ln, err := c.Listen(context.Background(), "tcp", addr)
	if err != nil {
		return nil, err
	}
	if raw, err := ln.(*net.TCPListener).SyscallConn(); err == nil {
		_ = DelayACKs("", "", raw) // not earlier, because listening resets the option
	}
	return ln, nil
}
