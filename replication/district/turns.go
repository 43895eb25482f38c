package district

import (
	"context"
	"io"
	"net/http"
	"sync"
	"time"

	"tramxa/appliance/lib/runner"
)

// Turns lets a server handle one request at a time for each peer. A new request interrupts the
// current one, whose connection has probably been lost. The zero Turns is ready for use.
type Turns struct {
	mu      sync.Mutex
	current map[uint32]*turn
}

type turn struct {
	interrupt context.CancelFunc
	done      chan struct{}
}

// Take waits until peer has no other request. It returns the body of r, whose Read fails after an
// interruption or when no data arrives, and a function that the handler must call before it returns.
func (t *Turns) Take(peer uint32, w http.ResponseWriter, r *http.Request) (body io.Reader, release func()) {
	ctx, cancel := context.WithCancel(r.Context())
	own := &turn{cancel, make(chan struct{})}
	t.mu.Lock()
	if t.current == nil {
		t.current = map[uint32]*turn{}
	}
	previous := t.current[peer]
	t.current[peer] = own
	t.mu.Unlock()
	if previous != nil {
		previous.interrupt()
		<-previous.done
	}
	reader := &deadlineReader{ctx: ctx, body: r.Body, conn: http.NewResponseController(w)}
	stop := runner.OnDone(ctx, reader.setDeadline)
	return reader, func() {
		stop()
		reader.mu.Lock()
		reader.conn = nil
		reader.mu.Unlock()
		cancel()
		t.mu.Lock()
		if t.current[peer] == own {
			delete(t.current, peer)
		}
		t.mu.Unlock()
		close(own.done)
	}
}

// deadlineReader resets the connection's read deadline before each Read.
type deadlineReader struct {
	ctx  context.Context
	body io.Reader

	mu   sync.Mutex
	conn *http.ResponseController // nil at the end of the body or the turn
}

func (d *deadlineReader) setDeadline() {
	d.mu.Lock()
	defer d.mu.Unlock()
	deadline := time.Now()
	if d.ctx.Err() == nil {
		deadline = deadline.Add(idleTimeout)
	}
	if d.conn != nil {
		_ = d.conn.SetReadDeadline(deadline) // Read reports a closed connection
	}
}

func (d *deadlineReader) Read(b []byte) (int, error) {
	d.setDeadline()
	n, err := d.body.Read(b)
	if err == io.EOF {
		d.mu.Lock()
		defer d.mu.Unlock()
		if d.conn != nil { // a deadline would cancel the request's context while it is handled
			_ = d.conn.SetReadDeadline(time.Time{})
			d.conn = nil
		}
	}
	return n, err
}
