package link

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gorilla/websocket"
)

// Timing of an open link.
const (
	pingEvery  = 2 * time.Minute   // hub to station, unless the connection is metered
	deadAfter  = 150 * time.Second // without a byte from the peer
	writeLimit = time.Minute       // for one message
	beatEvery  = time.Second       // hub to station, while the hub processes a batch
	silentWork = 30 * time.Second  // how long a hub without CapHeartbeat may take to process a batch
)

// CapHeartbeat is the capability of a hub that repeats its acknowledgment every second while it
// processes a complete batch.
const CapBeat = "beat"

// ErrStalled means that the hub did not respond in time during a transfer.
var ErrStalled = errors.New("timeout waiting for the hub")

// Conn is the station's end of an open link. Send is for one goroutine; Close
// and Done may be called from any.
type Conn struct {
	ws      *websocket.Conn
	welcome Welcome
	client  *Client
	reader  *Reader // for a read-only link; set by the first Fetch
	start   time.Time
	line    *Dialer
	in      chan []byte
	done    chan struct{} // closed when reading has ended
	err     error         // the read error; set before done is closed
}

func newConn(ws *websocket.Conn, w Welcome, line *Dialer) *Conn {
	c := &Conn{
		ws: ws, welcome: w, client: NewClient(w), start: time.Now(), line: line,
		in: make(chan []byte, 2*maxWindow/haveEvery), done: make(chan struct{}),
	}
	ws.SetReadLimit(maxMessage)
	ping := ws.PingHandler()
	ws.SetPingHandler(func(s string) error { c.alive(); return ping(s) })
	c.alive()
	go c.read()
	return c
}

func (c *Conn) alive() {
	// An error here also fails the next read.
	_ = c.ws.SetReadDeadline(time.Now().Add(deadAfter))
}

func (c *Conn) read() {
	defer close(c.done)
	for {
		kind, b, err := c.ws.ReadMessage()
		if err == nil && kind != websocket.BinaryMessage {
			err = fmt.Errorf("%w: unexpected text message", ErrProtocol)
		}
		if err != nil {
			c.err = err
			c.ws.Close()
			return
		}
		c.alive()
		if m, err := ParseMessage(b); err == nil && m.Type == TypeMail && c.line.Mail != nil {
			c.line.Mail(m.Letter) // a notification, not a response
			continue
		}
		select {
		case c.in <- b:
		default:
			c.err = fmt.Errorf("%w: more responses than requests", ErrProtocol)
			c.ws.Close()
			return
		}
	}
}

// Welcome returns the hub's response to the hello.
func (c *Conn) Welcome() Welcome { return c.welcome }

// Done returns a channel that is closed when the link has closed or failed.
func (c *Conn) Done() <-chan struct{} { return c.done }

// Send sends one batch and returns the hub's result. After an error the outcome is unknown and
// the link is closed; the caller must send the same batch again over a new link.
func (c *Conn) Send(ctx context.Context, o Outgoing) (Verdict, error) {
	v, err := c.send(ctx, o)
	if err != nil {
		c.ws.Close()
	}
	return v, err
}

func (c *Conn) send(ctx context.Context, o Outgoing) (Verdict, error) {
	asked := time.Now()
	stalled := time.NewTimer(c.patience())
	defer stalled.Stop()
	stop := context.AfterFunc(ctx, func() { c.ws.Close() }) // interrupts a blocked write
	defer stop()
	c.alive()
	effects := c.client.Step(ClientEvent{At: time.Since(c.start), Offer: &o})
	for {
		for _, e := range effects {
			switch {
			case e.Err != nil:
				return Verdict{}, e.Err
			case e.Verdict != nil:
				return *e.Verdict, nil
			}
			if err := c.write(e.Send); err != nil {
				return Verdict{}, cause(ctx, err)
			}
		}
		select {
		case b := <-c.in:
			c.line.answers.learn(time.Since(asked))
			asked = time.Now()
			effects = c.client.Step(ClientEvent{At: time.Since(c.start), Message: b})
			stalled.Reset(c.patience())
		case <-c.done:
			return Verdict{}, cause(ctx, c.err)
		case <-stalled.C:
			c.line.answers.miss()
			return Verdict{}, ErrStalled
		case <-ctx.Done():
			return Verdict{}, ctx.Err()
		}
	}
}

// responseTimeout returns how long to wait for the next response. A hub without CapHeartbeat
// sends nothing while it processes a batch.
func (c *Conn) patience() time.Duration {
	p := c.line.patience()
	if c.client.allSent() && !slices.Contains(c.welcome.Capabilities, CapBeat) {
		p = max(p, silentWork)
	}
	return p
}

// AckedBytes returns how many bytes of the last batch the hub has acknowledged.
func (c *Conn) There() int { return c.client.there }

func (c *Conn) write(b []byte) error {
	if err := c.ws.SetWriteDeadline(time.Now().Add(writeLimit)); err != nil {
		return err
	}
	return c.ws.WriteMessage(websocket.BinaryMessage, b)
}

func cause(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

// Close closes the link and waits for its read loop to exit. The hub retains a partly received batch.
func (c *Conn) Close() {
	c.ws.Close()
	<-c.done
}
