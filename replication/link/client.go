package link

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/batch"
)

// ErrProtocol means that the peer violated the protocol. The link cannot be used any more.
var ErrProtocol = errors.New("link protocol violation")

// The send window doubles when an acknowledgment arrives within fastAck and halves when it
// takes longer than slowAck.
const (
	fastAck    = 500 * time.Millisecond
	slowAck    = 2 * time.Second
	smallSlice = 2 << 10

	// minWindow fills a connection of 64 kbit/s and 600 ms. It is small because bytes in flight
	// are lost when a connection drops.
	minWindow = 8 << 10
)

// OutgoingBatch is a batch to be sent.
type OutgoingBatch struct {
	Lane     journal.Lane
	Last     journal.Seq
	PostHash journal.Hash
	Batch    []byte
	id       [16]byte
}

// NewOutgoingBatch prepares an encoded batch for sending.
func NewOutgoingBatch(b []byte) (OutgoingBatch, error) {
	h, err := batch.PeekHeader(b)
	if err != nil {
		return OutgoingBatch{}, err
	}
	return OutgoingBatch{Lane: h.Origin.Lane, Last: h.Last, PostHash: h.PostHash, Batch: b, id: batch.ID(b)}, nil
}

// Client is the state machine for the station's end of one link. It sends one batch at a time.
// It is not safe for concurrent use.
type Client struct {
	have      *PartialBatch
	limit     int // largest window, from the welcome
	minWindow int
	window    int
	out       *OutgoingBatch
	sent      int // bytes of out that were sent or that the hub already has
	acked     int // bytes of out that the hub acknowledged
	marks     []mark
}

// A mark records when a batch's bytes up to an offset were sent, to time their acknowledgment.
type mark struct {
	offset int
	at     time.Duration
}

// NewClient returns a Client for a link that the hub accepted with w.
func NewClient(w Welcome) *Client {
	limit := int(w.Window)
	if limit == 0 || limit > maxWindow {
		limit = FirstSlice
	}
	least := min(minWindow, limit)
	if !slices.Contains(w.Capabilities, CapHeartbeat) { // such a hub acknowledges half as often
		least = min(FirstSlice, limit)
	}
	return &Client{have: w.Have, limit: limit, minWindow: least, window: least}
}

// ClientEvent is either a batch to send or a received message. At is the time since the link
// was opened; it only affects the window size.
type ClientEvent struct {
	At      time.Duration
	Offer   *OutgoingBatch
	Message []byte
}

// ClientEffect is exactly one of: a message to send, the result for the current batch, or an
// error that closes the link.
type ClientEffect struct {
	Send   []byte
	Result *Result
	Err    error
}

// Step processes one event and returns the effects for the caller to perform.
func (c *Client) Step(ev ClientEvent) []ClientEffect {
	if ev.Offer != nil {
		return c.offer(ev.Offer, ev.At)
	}
	m, err := ParseMessage(ev.Message)
	switch {
	case err != nil:
		return failed(err)
	case c.out == nil || m.Stream != c.out.Lane:
		return failed(fmt.Errorf("%w: unsolicited response", ErrProtocol))
	case m.Type == TypeHave:
		return c.handleHave(int(m.Offset), ev.At)
	case m.Type == TypeResult:
		return c.handleResult(m)
	}
	return failed(fmt.Errorf("%w: the hub sent a message of unexpected type %d", ErrProtocol, m.Type))
}

func failed(err error) []ClientEffect { return []ClientEffect{{Err: err}} }

func (c *Client) offer(o *OutgoingBatch, at time.Duration) []ClientEffect {
	if c.out != nil {
		return failed(errors.New("link: internal error: a batch is already in flight"))
	}
	c.out, c.sent, c.acked, c.marks = o, 0, 0, nil
	m := Message{Type: TypeOffer, Stream: o.Lane, Size: uint32(len(o.Batch)), ID: o.id}
	if c.have != nil && c.have.ID == o.id && int(c.have.Offset) <= len(o.Batch) {
		c.sent = int(c.have.Offset)
		c.acked = c.sent
	} else {
		m.Data = o.Batch[:min(len(o.Batch), c.sliceSize(), c.window)]
		c.sent = len(m.Data)
		c.marks = append(c.marks, mark{c.sent, at})
	}
	c.have = nil
	return append([]ClientEffect{{Send: m.Marshal()}}, c.sendSlices(at)...)
}

// sliceSize returns the number of batch bytes per message. Slow connections use small slices,
// so that a disconnect loses little.
func (c *Client) sliceSize() int {
	if c.window <= FirstSlice {
		return smallSlice
	}
	return maxSlice
}

// sendSlices sends as much of the current batch as the flow control window allows.
func (c *Client) sendSlices(at time.Duration) (effects []ClientEffect) {
	for c.sent < len(c.out.Batch) && c.sent < c.acked+c.window {
		n := min(c.sliceSize(), len(c.out.Batch)-c.sent, c.acked+c.window-c.sent)
		m := Message{Type: TypeSlice, Stream: c.out.Lane, Offset: uint32(c.sent), Data: c.out.Batch[c.sent : c.sent+n]}
		c.sent += n
		c.marks = append(c.marks, mark{c.sent, at})
		effects = append(effects, ClientEffect{Send: m.Marshal()})
	}
	return effects
}

func (c *Client) allSent() bool { return c.out == nil || c.sent == len(c.out.Batch) }

func (c *Client) handleHave(have int, at time.Duration) []ClientEffect {
	if have < c.acked || have > len(c.out.Batch) {
		return failed(fmt.Errorf("%w: hub acknowledged %d of %d bytes", ErrProtocol, have, len(c.out.Batch)))
	}
	c.acked = have
	c.sent = max(c.sent, have) // the hub may have bytes from an earlier link
	for len(c.marks) > 0 && c.marks[0].offset <= have {
		switch took := at - c.marks[0].at; {
		case took <= fastAck:
			c.window = min(c.window*2, c.limit)
		case took > slowAck:
			c.window = max(c.window/2, c.minWindow)
		}
		c.marks = c.marks[1:]
	}
	return c.sendSlices(at)
}

func (c *Client) handleResult(m Message) []ClientEffect {
	v := m.Result
	if m.ShortHash {
		if v.Seq != c.out.Last || HashPrefixOf(v.Hash) != HashPrefixOf(c.out.PostHash) {
			return failed(fmt.Errorf("%w: acknowledgment does not match the batch", ErrProtocol))
		}
		v.Hash = c.out.PostHash
	}
	c.out = nil
	return []ClientEffect{{Result: &v}}
}
