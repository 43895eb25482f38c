//go:build e2e

package main

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"tramxa/cmd/fieldsim/badline"
)

// pipes is an in-memory network for simulated time. It counts payload only, unless tcp is set.
type pipes struct {
	// tcp, if not nil, carries the connections, so that the kernel counts their packets. Simulated
	// time stops while such a connection is open.
	tcp  *loopback
	port net.Listener // the hub's end of tcp

	calls         chan net.Conn
	dials, passed atomic.Int64
}

func newPipes() *pipes { return &pipes{calls: make(chan net.Conn)} }

func (p *pipes) listen() (net.Listener, error) {
	return &exchange{p: p, done: make(chan struct{})}, nil
}

func (p *pipes) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	a, b, err := p.pair(ctx)
	if err != nil {
		return nil, err
	}
	select {
	case p.calls <- b:
		p.dials.Add(1)
		return a, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// pair returns the two ends of a new connection.
func (p *pipes) pair(ctx context.Context) (station, hub net.Conn, err error) {
	if p.tcp == nil {
		a, b := net.Pipe()
		return newPipe(a, &p.passed), newPipe(b, &p.passed), nil
	}
	if station, err = p.tcp.dial(ctx, "tcp", p.port.Addr().String()); err == nil {
		hub, err = p.port.Accept()
	}
	return station, hub, err
}

func (p *pipes) count() badline.Count {
	if p.tcp != nil {
		return p.tcp.count()
	}
	return badline.Count{Payload: p.passed.Load()}
}
func (p *pipes) quiet() {}
func (p *pipes) close() {}

type exchange struct {
	p    *pipes
	done chan struct{}
	once sync.Once
}

func (e *exchange) Accept() (net.Conn, error) {
	select {
	case c := <-e.p.calls:
		return c, nil
	case <-e.done:
		return nil, net.ErrClosed
	}
}

func (e *exchange) Close() error { e.once.Do(func() { close(e.done) }); return nil }
func (*exchange) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

// pipe is a connection whose writes are buffered, like a socket's.
type pipe struct {
	net.Conn
	passed *atomic.Int64
	queue  chan []byte
	closed chan struct{}
	once   sync.Once
}

func newPipe(c net.Conn, passed *atomic.Int64) *pipe {
	p := &pipe{Conn: c, passed: passed, queue: make(chan []byte, 256), closed: make(chan struct{})}
	go p.pump()
	return p
}

// pump forwards buffered writes. After Close it drops those that are not read soon.
func (p *pipe) pump() {
	defer p.Conn.Close()
	for {
		select {
		case b := <-p.queue:
			if _, err := p.Conn.Write(b); err != nil {
				return
			}
		case <-p.closed:
			_ = p.Conn.SetWriteDeadline(time.Now().Add(time.Second)) // a pipe takes any
			for len(p.queue) > 0 {
				if _, err := p.Conn.Write(<-p.queue); err != nil {
					return
				}
			}
			return
		}
	}
}

func (p *pipe) Write(b []byte) (int, error) {
	select {
	case <-p.closed:
		return 0, net.ErrClosed
	case p.queue <- append([]byte(nil), b...):
		p.passed.Add(int64(len(b)))
		return len(b), nil
	}
}

func (p *pipe) SetDeadline(t time.Time) error    { return p.Conn.SetReadDeadline(t) }
func (p *pipe) SetWriteDeadline(time.Time) error { return nil }

func (p *pipe) Close() error {
	p.once.Do(func() { close(p.closed) })
	return p.Conn.SetReadDeadline(time.Unix(1, 0)) // who reads here sees the end at once
}
