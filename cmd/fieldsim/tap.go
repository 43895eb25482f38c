package main

import (
	"context"
	"net"
	"sync/atomic"

	"tramxa/cmd/fieldsim/badline"
)

// segment is the TCP payload of a full Ethernet packet. packetHead is the header size: IP 20,
// TCP 20, timestamps 12.
const (
	segment    = 1448
	packetHead = 52
)

// tap is a TCP connection whose bytes and packets are counted.
type tap struct {
	*net.TCPConn
	in, out atomic.Int64
	writes  atomic.Int64 // packets, estimated from the sizes of reads and writes
	last    atomic.Pointer[badline.Count]
}

func dialTap(ctx context.Context, network, addr string) (*tap, error) {
	d := net.Dialer{Control: setEthernetMSS}
	c, err := d.DialContext(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	return &tap{TCPConn: c.(*net.TCPConn)}, nil
}

func listen() (net.Listener, error) {
	lc := net.ListenConfig{Control: setEthernetMSS}
	return lc.Listen(context.Background(), "tcp4", "127.0.0.1:0")
}

func (t *tap) Read(b []byte) (int, error) {
	n, err := t.TCPConn.Read(b)
	t.in.Add(int64(n))
	t.writes.Add(int64((n + segment - 1) / segment))
	return n, err
}

func (t *tap) Write(b []byte) (int, error) {
	n, err := t.TCPConn.Write(b)
	t.out.Add(int64(n))
	t.writes.Add(int64((n + segment - 1) / segment))
	return n, err
}

// Close saves the count first, because the kernel has no statistics for a closed connection.
func (t *tap) Close() error {
	c := t.count()
	t.last.CompareAndSwap(nil, &c)
	return t.TCPConn.Close()
}

// count returns the traffic so far. It uses the kernel's segment count if available. Otherwise
// it estimates packets from the sizes of reads and writes, plus three for the handshake.
func (t *tap) count() badline.Count {
	if c := t.last.Load(); c != nil {
		return *c
	}
	c := badline.Count{Payload: t.in.Load() + t.out.Load(), Packets: t.writes.Load() + 3}
	if n, ok := segments(t.TCPConn); ok {
		c.Packets = n
	}
	c.Bytes = c.Payload + packetHead*c.Packets
	return c
}
