package tunnel

import (
	"bufio"
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/formbody"
	"tramxa/replication/identity"
)

// hubAddr is the address that stations dial. An office maps it to a listener of the test.
const hubAddr = "tinh.test:443"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newNode(t *testing.T) *identity.Node {
	return must(must(identity.CreateCA(filepath.Join(t.TempDir(), "ca"))).CreateNode(t.TempDir(), "n1", time.Now()))
}

func stationTLS(node *identity.Node) *tls.Config {
	return must(identity.ClientTLS(identity.ClientOptions{Station: 7, Key: ed25519.NewKeyFromSeed(make([]byte, 32)), Pin: node.Pin, Metered: true}))
}

// serve calls handle for each connection of l, and returns its address.
func serve(t *testing.T, l net.Listener, handle func(net.Conn)) string {
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				handle(c)
			}()
		}
	}()
	return l.Addr().String()
}

func listen() net.Listener { return must(net.Listen("tcp", "127.0.0.1:0")) }

// newHub returns a Server whose streams end in the pinned TLS and are echoed.
func newHub(t *testing.T, node *identity.Node) *Server {
	s := NewServer(listen(), node.Cert)
	conf := identity.ServerTLS(node, func(journal.Station, ed25519.PublicKey) bool { return true })
	serve(t, s, func(c net.Conn) {
		c = tls.Server(c, conf)
		_, _ = io.Copy(c, c)
	})
	return s
}

// An office is a network that leads names to listeners and refuses all other connections.
type office struct {
	names sync.Map
	dials atomic.Int32
}

func newOffice(pairs ...string) *office {
	o := new(office)
	for i := 0; i < len(pairs); i += 2 {
		o.names.Store(pairs[i], pairs[i+1])
	}
	return o
}

func (o *office) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	o.dials.Add(1)
	if to, ok := o.names.Load(addr); ok {
		return new(net.Dialer).DialContext(ctx, network, to.(string))
	}
	return nil, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
}

// newProxy returns the address of a proxy that leads hubAddr to next, for the user tram with the password "m@t/khẩu".
func newProxy(t *testing.T, next string) string {
	return serve(t, listen(), func(c net.Conn) {
		r, err := http.ReadRequest(bufio.NewReader(c))
		if err != nil || r.Method != http.MethodConnect || r.Host != hubAddr || r.Header.Get("Proxy-Authorization") != "Basic dHJhbTptQHQva2jhuql1" {
			_, _ = io.WriteString(c, "HTTP/1.1 407 Login\r\nProxy-Authenticate: NTLM\r\nProxy-Authenticate: Basic realm=x\r\n\r\n")
			return
		}
		if far, err := net.Dial("tcp", next); err == nil {
			_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\n\r\n")
			Pipe(t.Context(), c, far)
		}
	})
}

// endTLS serves h with a certificate that is not the hub's.
func endTLS(t *testing.T, h http.Handler) string {
	s := httptest.NewUnstartedServer(h)
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.StartTLS()
	t.Cleanup(func() { s.Config.Close() })
	return s.Listener.Addr().String()
}

// A relay ends TLS, records every byte in the clear, and passes requests to its nodes in turn. It buffers
// whole bodies, as nginx does.
type relay struct {
	nodes     []string
	noUpgrade bool
	formsOnly bool // it refuses other bodies; without this it drops formHeader, so the hub looks like one of 0.4.0
	// fault, if not nil, handles a POST in place of forward, which sends it and returns the response.
	fault func(n int32, r *http.Request, forward func() (int, []byte)) (int, []byte)

	requests atomic.Int32
	mu       sync.Mutex
	seen     []byte
}

func (m *relay) record(b []byte) []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.seen = append(m.seen, b...)
	return b
}

func (m *relay) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	n := m.requests.Add(1)
	url := "://" + m.nodes[int(n)%len(m.nodes)] + r.URL.RequestURI()
	if websocket.IsWebSocketUpgrade(r) && !m.noUpgrade {
		near, err1 := new(websocket.Upgrader).Upgrade(w, r, nil)
		far, _, err2 := new(websocket.Dialer).Dial("ws"+url, nil)
		if err1 != nil || err2 != nil {
			return
		}
		forward := func(dst, src *websocket.Conn) {
			defer dst.Close()
			for {
				if kind, b, err := src.ReadMessage(); err != nil || dst.WriteMessage(kind, m.record(b)) != nil {
					return
				}
			}
		}
		go forward(near, far)
		forward(far, near)
		return
	}
	body, _ := io.ReadAll(r.Body)
	kind := r.Header.Get("Content-Type")
	if m.formsOnly && kind != "" && kind != formbody.ContentType {
		w.WriteHeader(http.StatusForbidden)
		return
	}
	data, _ := formbody.Read(bytes.NewReader(body), kind, maxChunk)
	m.record(data)
	forward := func() (int, []byte) {
		req := must(http.NewRequest(r.Method, "http"+url, bytes.NewReader(body)))
		req.Header.Set("Content-Type", kind)
		resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
		if err != nil {
			return http.StatusBadGateway, nil
		}
		defer resp.Body.Close()
		if value := resp.Header.Get(formHeader); m.formsOnly && value != "" {
			w.Header().Set(formHeader, value)
		}
		b, _ := io.ReadAll(resp.Body)
		return resp.StatusCode, m.record(b)
	}
	var status int
	var reply []byte
	if m.fault != nil && r.URL.Query().Has("s") {
		status, reply = m.fault(n, r, forward)
	} else {
		status, reply = forward()
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.WriteHeader(status)
	_, _ = w.Write(reply)
}

// echo sends text to the hub and returns what comes back.
func echo(c net.Conn, text []byte) ([]byte, error) {
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(time.Minute))
	go c.Write(text)
	got := make([]byte, len(text))
	n, err := io.ReadFull(c, got)
	return got[:n], err
}
