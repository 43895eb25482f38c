package tunnel

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/formbody"
)

const (
	maxChunk       = 64 << 10 // bytes of the stream in one request or response
	chunkType      = "application/octet-stream"
	formHeader     = "Tx-Form" // in a session's first response: the hub reads the bodies of package formbody
	sessionPrefix  = "tramxa-tunnel/1 "
	sessionTimeout = writeTimeout + quietInterval // without a request
	retryTimeout   = 30 * time.Second             // how long a request is repeated
)

var sessionReply = regexp.MustCompile(`^` + sessionPrefix + `([A-Z2-7]{1,64})$`)

// readChunk waits for bytes from c until the deadline, and adds those that follow at once.
func readChunk(c net.Conn, deadline time.Time) ([]byte, error) {
	var chunk []byte
	for buf := make([]byte, 4<<10); len(chunk) < maxChunk; deadline = time.Now().Add(2 * time.Millisecond) {
		_ = c.SetReadDeadline(deadline) // Read reports a closed pipe
		n, err := c.Read(buf[:min(len(buf), maxChunk-len(chunk))])
		if chunk = append(chunk, buf[:n]...); err != nil && len(chunk) == 0 {
			return nil, err
		} else if err != nil {
			break
		}
	}
	return chunk, nil
}

// A postClient is the station's end of a session. It has one request in flight for each direction.
type postClient struct {
	http    http.Client
	url     string
	form    bool // the hub has sent formHeader
	carrier net.Conn
}

func dialPost(ctx context.Context, addr string, dial dialFunc) (net.Conn, error) {
	jar, _ := cookiejar.New(nil) // it never fails; a load balancer may bind the session to a node by a cookie
	p := &postClient{url: endpoint("https", addr), http: http.Client{Jar: jar,
		Transport:     &http.Transport{DialTLSContext: dial, DisableCompression: true, MaxResponseHeaderBytes: maxHeader, ResponseHeaderTimeout: writeTimeout},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}}
	if err := p.open(ctx); err != nil {
		p.http.CloseIdleConnections()
		return nil, err
	}
	var user net.Conn
	user, p.carrier = newStream(addr)
	ended := make(chan struct{})
	go func() {
		defer p.http.CloseIdleConnections()
		defer close(ended)
		p.run()
	}()
	return postStream{user, ended}, nil
}

// A postStream waits briefly in Close until the hub has ended the session. If the program exited first, the
// hub would take the station's next process for a second copy, and delay it.
type postStream struct {
	net.Conn
	ended <-chan struct{}
}

func (s postStream) Close() error {
	err := s.Conn.Close()
	select {
	case <-s.ended:
	case <-time.After(time.Second):
	}
	return err
}

func (p *postClient) post(ctx context.Context, query string, body []byte) (*http.Response, error) {
	header := http.Header{"User-Agent": {userAgent}}
	if len(body) > 0 && p.form {
		body = formbody.Encode(body)
		header.Set("Content-Type", formbody.ContentType)
	} else if len(body) > 0 {
		header.Set("Content-Type", chunkType)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, p.url+query, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header = header
	return p.http.Do(req)
}

func (p *postClient) open(ctx context.Context) error {
	resp, err := p.post(ctx, "", nil)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxPage))
	if err != nil {
		return err
	}
	id := sessionReply.FindSubmatch(b)
	if id == nil {
		return siteError(resp, b)
	}
	p.url += "?s=" + string(id[1])
	p.form = resp.Header.Get(formHeader) != ""
	return nil
}

// run carries the stream until either end closes it or a request fails for good.
func (p *postClient) run() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		defer cancel()
		defer p.carrier.Close()
		for at := int64(0); ; {
			if !p.retry(ctx, fmt.Sprint("&r=", at), nil, func(body io.Reader) bool {
				n, err := io.Copy(p.carrier, io.LimitReader(body, maxChunk))
				at += n
				return n > 0 || err == nil
			}) {
				return
			}
		}
	}()
	for at := 0; ; {
		chunk, err := readChunk(p.carrier, time.Time{})
		if err != nil {
			break
		}
		if !p.retry(ctx, fmt.Sprint("&w=", at), chunk, nil) {
			ctxtime.Sleep(ctx, drainTimeout) // the hub's last bytes may still be on their way
			break
		}
		at += len(chunk)
	}
	p.carrier.Close()
	end, stop := context.WithTimeout(context.Background(), drainTimeout)
	defer stop()
	p.retry(end, "&end", nil, nil) // otherwise the session expires
}

// retry repeats a request until it succeeds, and reports whether it did. If read is not nil, the response
// must have a chunk that read accepts.
func (p *postClient) retry(ctx context.Context, query string, body []byte, read func(io.Reader) bool) bool {
	var giveUp time.Time
	for n := 0; ; n++ {
		if resp, err := p.post(ctx, query, body); err == nil {
			ok := read == nil && resp.StatusCode == http.StatusNoContent ||
				read != nil && resp.StatusCode == http.StatusOK && resp.Header.Get("Content-Type") == chunkType && read(resp.Body)
			resp.Body.Close()
			switch code := resp.StatusCode; {
			case ok:
				return true
			case code == http.StatusMisdirectedRequest && n < 16:
				continue // a load balancer chooses another node next time
			case code < 500 && code != http.StatusOK && code != http.StatusMisdirectedRequest && code != http.StatusRequestTimeout && code != http.StatusTooManyRequests:
				return false
			}
		}
		if giveUp.IsZero() {
			giveUp = time.Now().Add(retryTimeout)
		}
		if time.Now().After(giveUp) || !ctxtime.Sleep(ctx, 20*time.Millisecond<<min(n, 6)) {
			return false
		}
	}
}

// A session is the hub's end of a stream in POST requests. Each request names its offset in the stream,
// so a repeated or late one changes nothing.
type session struct {
	carrier net.Conn
	expiry  *time.Timer

	writing  sync.Mutex
	received int64 // bytes from the station

	reading sync.Mutex
	acked   int64  // bytes that the station has confirmed
	pending []byte // the bytes after those, kept for a repeated request
}

// openSession takes over a slot that the caller has acquired.
func (s *Server) openSession(w http.ResponseWriter, r *http.Request) {
	id := s.id + rand.Text()
	user, carrier := newStream(r.RemoteAddr)
	ctx, end := context.WithCancel(s.ctx)
	// A station sends its first request at once, so an unused session expires sooner.
	s.sessions.Store(id, &session{carrier: carrier, expiry: time.AfterFunc(retryTimeout, end)})
	context.AfterFunc(ctx, func() {
		carrier.Close()
		s.sessions.Delete(id)
		<-s.slots
	})
	s.deliver(user)
	w.Header().Set(formHeader, "1")
	_, _ = io.WriteString(w, sessionPrefix+id) // if it is lost, the session expires
}

// serveSession handles a request of a session and returns the status and body of the response.
func (s *Server) serveSession(r *http.Request) (int, []byte) {
	q := r.URL.Query()
	found, ok := s.sessions.Load(q.Get("s"))
	switch {
	case !strings.HasPrefix(q.Get("s"), s.id):
		return http.StatusMisdirectedRequest, nil
	case !ok:
		return http.StatusGone, nil
	}
	c := found.(*session)
	if q.Has("end") {
		c.carrier.Close() // a concurrent read may postpone the expiry
		c.expiry.Reset(0)
		return http.StatusNoContent, nil
	}
	at, err := strconv.ParseInt(q.Get("r")+q.Get("w"), 10, 64)
	if err != nil || at < 0 || q.Has("r") == q.Has("w") {
		return http.StatusBadRequest, nil
	}
	if q.Has("w") {
		return c.write(at, r), nil
	}
	return c.read(at)
}

func (c *session) write(at int64, r *http.Request) int {
	if !c.writing.TryLock() { // waiting requests would hold memory
		return http.StatusServiceUnavailable
	}
	defer c.writing.Unlock()
	chunk, err := formbody.Read(r.Body, r.Header.Get("Content-Type"), maxChunk)
	switch {
	case errors.As(err, new(bounded.LimitError)):
		return http.StatusRequestEntityTooLarge
	case err != nil:
		return http.StatusRequestTimeout
	case at > c.received:
		return http.StatusConflict
	case c.received-at >= int64(len(chunk)):
		return http.StatusNoContent
	}
	_ = c.carrier.SetWriteDeadline(time.Now().Add(quietInterval)) // Write reports a closed pipe
	n, err := c.carrier.Write(chunk[c.received-at:])
	switch c.received += int64(n); {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return http.StatusServiceUnavailable
	case err != nil:
		return http.StatusGone
	}
	return http.StatusNoContent
}

func (c *session) read(at int64) (int, []byte) {
	if !c.reading.TryLock() {
		return http.StatusServiceUnavailable, nil
	}
	defer c.reading.Unlock()
	if at < c.acked || at > c.acked+int64(len(c.pending)) {
		return http.StatusConflict, nil
	}
	c.expiry.Reset(sessionTimeout)
	if c.acked, c.pending = at, c.pending[at-c.acked:]; len(c.pending) == 0 {
		var err error
		if c.pending, err = readChunk(c.carrier, time.Now().Add(quietInterval)); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
			c.expiry.Reset(0)
			return http.StatusGone, nil
		}
	}
	return http.StatusOK, c.pending
}
