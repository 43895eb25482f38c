package tunnel

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
)

// maxStreams limits a node's wrapped streams. No limit applies to one address, because a whole province
// may come from one reverse proxy.
const maxStreams = 1024

// A Server is a net.Listener for the streams of stations, however they arrive: at the link port, at a
// port that Share watches, or wrapped at its HTTP endpoint.
type Server struct {
	*queue
	port     net.Listener
	id       string                // begins the IDs of this process's sessions
	slots    chan struct{}         // holds a value for each wrapped stream
	site     atomic.Pointer[queue] // see Borrow
	sessions sync.Map              // ID to *session
}

// NewServer takes over the link port. It also serves the endpoint there, over plain HTTP for a reverse
// proxy and over HTTPS with cert.
func NewServer(port net.Listener, cert tls.Certificate) *Server {
	s := &Server{queue: newQueue(port.Addr()), port: port, id: rand.Text()[:6], slots: make(chan struct{}, maxStreams)}
	web := &http.Server{Handler: s.Handler(http.NotFoundHandler()), MaxHeaderBytes: maxHeader, ErrorLog: log.New(io.Discard, "", 0),
		ReadTimeout: quietInterval, WriteTimeout: writeTimeout, IdleTimeout: time.Minute}
	context.AfterFunc(s.ctx, func() { web.Close() })
	go web.Serve(s.share(port, &tls.Config{Certificates: []tls.Certificate{cert}}))
	return s
}

// Close closes the link port and the wrapped streams.
func (s *Server) Close() error {
	s.cancel()
	return s.port.Close()
}

// Handler serves the endpoint at Path, and passes other requests to next.
func (s *Server) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != Path {
			next.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("Content-Type", chunkType)
		upgrade := websocket.IsWebSocketUpgrade(r)
		switch {
		case r.Header.Get("Origin") != "", !upgrade && r.Method != http.MethodPost:
			http.Error(w, "tramxa: đường truyền của trạm / the stations' tunnel", http.StatusBadRequest)
		case !upgrade && r.URL.Query().Has("s"):
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(writeTimeout)) // else the server's applies
			status, body := s.serveSession(r)
			w.Header().Set("Content-Length", strconv.Itoa(len(body)))
			w.WriteHeader(status)
			_, _ = w.Write(body) // the station repeats the request
		case !s.acquire():
			w.WriteHeader(http.StatusServiceUnavailable)
		case upgrade:
			defer func() { <-s.slots }()
			s.serveWebSocket(w, r)
		default:
			s.openSession(w, r)
		}
	})
}

func (s *Server) acquire() bool {
	select {
	case s.slots <- struct{}{}:
		return true
	default:
		return false
	}
}

// Share takes the connections of stations from l, and returns a listener for all others.
func (s *Server) Share(l net.Listener) net.Listener { return s.share(l, nil) }

// Borrow returns a listener for the HTTPS connections of the link port, for a site that is configured with
// the same port. It returns nil if addr is another port.
func (s *Server) Borrow(addr string) net.Listener {
	own, ok := s.addr.(*net.TCPAddr)
	a, err := net.ResolveTCPAddr("tcp", addr)
	if !ok || err != nil || a.Port != own.Port || a.IP != nil && !a.IP.IsUnspecified() && !own.IP.IsUnspecified() && !a.IP.Equal(own.IP) {
		return nil
	}
	q := newQueue(s.addr)
	s.site.Store(q)
	return q
}

// share is like Share. If secure is not nil, it ends the TLS of the other connections that use it.
func (s *Server) share(l net.Listener, secure *tls.Config) net.Listener {
	others := newQueue(l.Addr())
	go func() {
		defer others.cancel()
		for {
			c, err := l.Accept()
			if errors.Is(err, net.ErrClosed) || err != nil && others.ctx.Err() != nil {
				return
			} else if err != nil {
				time.Sleep(100 * time.Millisecond) // temporary, such as too many open files
				continue
			}
			go func() {
				switch c, hello := peek(others.ctx, c); {
				case c == nil:
				case hello != nil && isStation(hello):
					disableKeepAlive(c)
					s.deliver(c)
				case hello != nil && secure != nil:
					if site := s.site.Load(); site != nil && site.ctx.Err() == nil {
						site.deliver(c)
					} else {
						others.deliver(tls.Server(c, secure))
					}
				default:
					others.deliver(c)
				}
			}()
		}
	}()
	return sharedPort{others, l}
}

// isStation recognizes the ClientHello of a station or district of any version: TLS 1.3 only, no host
// name, and no ALPN protocol but tramxa's. Browsers and proxies also offer TLS 1.2. If one is set not
// to, OpenSSL's preference for AES-256 still tells it from Go.
func isStation(h *tls.ClientHelloInfo) bool {
	return h.ServerName == "" && slices.Equal(h.SupportedVersions, []uint16{tls.VersionTLS13}) &&
		slices.Index(h.CipherSuites, tls.TLS_AES_256_GCM_SHA384) != 0 &&
		!slices.ContainsFunc(h.SupportedProtos, func(p string) bool { return !strings.HasPrefix(p, "tramxa") })
}

// disableKeepAlive saves the bytes of TCP keep-alives. The link has its own pings.
func disableKeepAlive(c net.Conn) {
	switch c := c.(type) {
	case *net.TCPConn:
		_ = c.SetKeepAlive(false) // a failure only costs a few bytes
	case interface{ NetConn() net.Conn }:
		disableKeepAlive(c.NetConn())
	}
}

// peek reads a ClientHello, if c begins with one, and returns a connection that reads those bytes again.
// If c fails or stays silent, peek closes it and returns nil.
func peek(ctx context.Context, c net.Conn) (_ net.Conn, hello *tls.ClientHelloInfo) {
	ctx, cancel := context.WithTimeout(ctx, quietInterval)
	defer cancel()
	r := &recorder{Conn: c}
	err := tls.Server(r, &tls.Config{GetConfigForClient: func(h *tls.ClientHelloInfo) (*tls.Config, error) {
		hello = h
		return nil, errors.ErrUnsupported // ends the handshake
	}}).HandshakeContext(ctx)
	if ctx.Err() != nil || hello == nil && !errors.As(err, new(tls.RecordHeaderError)) {
		c.Close()
		return nil, nil
	}
	return &replayConn{Conn: c, head: r.read.Bytes()}, hello
}

// A recorder keeps what is read from a connection, and discards writes.
type recorder struct {
	net.Conn
	read bytes.Buffer
}

func (r *recorder) Read(b []byte) (int, error)  { return io.TeeReader(r.Conn, &r.read).Read(b) }
func (r *recorder) Write(b []byte) (int, error) { return len(b), nil }

// A replayConn returns head before the connection's further bytes.
type replayConn struct {
	net.Conn
	head []byte
}

func (c *replayConn) NetConn() net.Conn { return c.Conn }

// CloseWrite lets net/http deliver an error response before it drops an unread body.
func (c *replayConn) CloseWrite() error {
	if tcp, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return tcp.CloseWrite()
	}
	return nil
}

func (c *replayConn) Read(b []byte) (int, error) {
	if len(c.head) == 0 {
		return c.Conn.Read(b)
	}
	n := copy(b, c.head)
	c.head = c.head[n:]
	return n, nil
}

// A queue is a listener for the connections that are passed to deliver.
type queue struct {
	addr   net.Addr
	conns  chan net.Conn
	ctx    context.Context
	cancel context.CancelFunc
}

func newQueue(addr net.Addr) *queue {
	ctx, cancel := context.WithCancel(context.Background())
	return &queue{addr, make(chan net.Conn), ctx, cancel}
}

func (q *queue) deliver(c net.Conn) {
	select {
	case q.conns <- c:
	case <-q.ctx.Done():
		c.Close()
	}
}

func (q *queue) Accept() (net.Conn, error) {
	select {
	case c := <-q.conns:
		return c, nil
	case <-q.ctx.Done():
		return nil, net.ErrClosed
	}
}

func (q *queue) Close() error {
	q.cancel()
	return nil
}

func (q *queue) Addr() net.Addr { return q.addr }

// A sharedPort is the listener that Share returns.
type sharedPort struct {
	*queue
	port net.Listener
}

func (p sharedPort) Close() error {
	p.cancel()
	return p.port.Close()
}
