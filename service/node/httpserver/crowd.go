package httpserver

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// stallGrace is how far a connection may fall behind minRate before a new one may
	// replace it.
	stallGrace = 5 * time.Second
	minRate    = 200 // bytes a second

	// A connection is closed if its client does not accept writeChunk bytes within writeTimeout.
	writeChunk   = 32 << 10
	writeTimeout = 3 * time.Minute
)

// limitListener limits the number of open connections. Above half the limit, connections close
// after each response. At the limit, a new connection replaces the one that has been idle
// longest, or else the most stalled one.
type crowd struct {
	net.Listener
	room         chan struct{} // holds a value for each open connection
	grace        time.Duration
	writeTimeout time.Duration
	start        time.Time

	mu     sync.Mutex
	guests map[*guest]struct{}
}

func newCrowd(l net.Listener, most int) *crowd {
	return &crowd{Listener: l, room: make(chan struct{}, most), grace: stallGrace, writeTimeout: writeTimeout,
		start: time.Now(), guests: make(map[*guest]struct{})}
}

// now returns a monotonic time that fits in an atomic integer and is never 0.
func (c *crowd) now() int64 { return int64(time.Since(c.start)) + 1 }

func (c *crowd) Accept() (net.Conn, error) {
	conn, err := c.Listener.Accept()
	if err != nil {
		return nil, err
	}
	c.waitForRoom()
	g := &guest{Conn: conn, crowd: c}
	g.progress.Store(c.now())
	c.mu.Lock()
	defer c.mu.Unlock()
	c.guests[g] = struct{}{}
	return g, nil
}

func (c *crowd) waitForRoom() {
	const poll = 50 * time.Millisecond
	for wait := time.Duration(0); ; {
		select {
		case c.room <- struct{}{}:
			return
		default:
		}
		if g := c.victim(); g != nil {
			_ = g.Close() // without a TLS alert, which could block on a bad connection
			continue
		}
		wait = min(2*wait+time.Millisecond, poll)
		time.Sleep(wait)
	}
}

// victim returns the connection to close for a new one, or nil if all are in use.
func (c *crowd) victim() *guest {
	c.mu.Lock()
	defer c.mu.Unlock()
	var idle, stalled *guest
	idleSince, stalledSince := c.now()+1, c.now()-int64(c.grace)
	for g := range c.guests {
		// A connection without a response yet is not idle: its first request is on the way.
		if at := g.idle.Load(); at != 0 && at < idleSince && g.answered.Load() {
			idle, idleSince = g, at
		}
		if at := g.progress.Load(); at < stalledSince {
			stalled, stalledSince = g, at
		}
	}
	if idle != nil {
		return idle
	}
	return stalled
}

type connKey struct{}

func guestOf(conn net.Conn) *guest {
	if t, ok := conn.(*tls.Conn); ok {
		conn = t.NetConn()
	}
	return conn.(*guest)
}

// serve installs the listener's hooks in a server that accepts from it.
func (c *crowd) serve(srv *http.Server) {
	h := srv.Handler
	srv.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(c.room) > cap(c.room)/2 {
			w.Header().Set("Connection", "close") // with HTTP/2 too
		}
		h.ServeHTTP(w, r)
		r.Context().Value(connKey{}).(*guest).answered.Store(true)
	})
	srv.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		return context.WithValue(ctx, connKey{}, guestOf(conn))
	}
	srv.ConnState = func(conn net.Conn, state http.ConnState) {
		var since int64
		if state == http.StateIdle {
			since = c.now()
		}
		guestOf(conn).idle.Store(since)
	}
}

// limitConn is a connection of a limitListener. Its times come from limitListener.now.
type guest struct {
	net.Conn
	crowd    *crowd
	answered atomic.Bool
	idle     atomic.Int64 // since when; 0 during a request
	progress atomic.Int64 // the time up to which the connection has kept minRate
}

// advance credits n transferred bytes, so that a trickle does not count as progress.
func (g *guest) advance(n int) {
	if n > 0 {
		g.progress.Store(min(g.crowd.now(), g.progress.Load()+int64(n)*int64(time.Second/minRate)))
	}
}

func (g *guest) Read(b []byte) (int, error) {
	n, err := g.Conn.Read(b)
	if n > 0 && g.idle.Load() != 0 {
		g.progress.Store(g.crowd.now()) // the pause between requests was no stall
	}
	g.advance(n)
	return n, err
}

// Write uses a timer because the connection's deadlines belong to the HTTP server.
func (g *guest) Write(b []byte) (written int, err error) {
	timer := time.AfterFunc(g.crowd.writeTimeout, func() { _ = g.Close() })
	defer timer.Stop()
	for written < len(b) && err == nil {
		var n int
		n, err = g.Conn.Write(b[written:min(written+writeChunk, len(b))])
		written += n
		g.advance(n)
		timer.Reset(g.crowd.writeTimeout)
	}
	return written, err
}

// CloseWrite lets net/http deliver an error response before it drops an unread body.
func (g *guest) CloseWrite() error {
	if tcp, ok := g.Conn.(*net.TCPConn); ok {
		return tcp.CloseWrite()
	}
	return nil
}

func (g *guest) Close() error {
	c := g.crowd
	c.mu.Lock()
	if _, open := c.guests[g]; open {
		delete(c.guests, g)
		<-c.room
	}
	c.mu.Unlock()
	return g.Conn.Close()
}
