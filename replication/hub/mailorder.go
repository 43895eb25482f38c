package hub

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
	"tramxa/replication/link"
)

// Any node accepts mail and operator commands (see Execute). A follower forwards them to the
// leader on the raft port, after purpose byte 5, one at a time per connection:
//
//	be32 length · command as in the raft log
//
// The leader sets the time of a mail command. The response is be32 length · JSON
// (forwardResponse). An empty command requests only the leader's applied index.
const (
	mailLines = 16              // concurrent connections to the leader
	mailIdle  = time.Minute     // an idle connection is not reused after this time
	mailWait  = 2 * time.Second // how long to wait for this node to catch up with the leader
)

// forwardResponse is the leader's result for a forwarded command.
type mailAnswer struct {
	Outcome fsm.Outcome `json:"outcome"`
	Seq     journal.Seq `json:"seq,omitempty"`
	Want    journal.Seq `json:"want,omitempty"`
	Reason  string      `json:"reason,omitempty"`
	Index   uint64      `json:"index"`           // raft index that the leader has applied
	Trouble string      `json:"error,omitempty"` // a key of forwardErrors, if there is no result
}

var mailTroubles = map[string]error{"leader": ErrNotLeader, "busy": ErrBusy, "unknown": ErrUnknownOutcome}

// forwardConn is a reusable connection to the leader.
type mailLine struct {
	net.Conn
	to   string // node
	used time.Time
}

// proposeAndNotify proposes a command and, if it adds mail for a station, notifies the watchers.
func (h *Hub) decideMail(ctx context.Context, c fsm.Command) (fsm.Verdict, uint64, error) {
	v, index, err := h.propose(ctx, c)
	if l, ok := c.(fsm.PutLetter); ok && err == nil && v.Outcome == fsm.Done {
		if s, own := l.To.Owner(); own {
			h.post.tell(s, uint64(v.Seq))
		}
	}
	return v, index, err
}

// forward runs a command on the leader, which may be this node, and returns the result and its
// raft index. A nil command returns only the leader's applied index.
func (h *Hub) orderMail(ctx context.Context, c fsm.Command) (fsm.Verdict, uint64, error) {
	if h.Leads() && c != nil {
		return h.decideMail(ctx, c)
	}
	var command []byte
	if c != nil {
		var err error
		if command, err = fsm.EncodeCommand(c); err != nil {
			return fsm.Verdict{}, 0, err
		}
	}
	a, err := h.askLeader(ctx, command)
	switch {
	case err != nil:
		return fsm.Verdict{}, 0, fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	case a.Trouble != "":
		err = mailTroubles[a.Trouble]
		if err == nil {
			err = ErrUnknownOutcome
		}
		return fsm.Verdict{}, 0, err
	}
	return fsm.Verdict{Outcome: a.Outcome, Seq: a.Seq, Want: a.Want, Reason: a.Reason}, a.Index, nil
}

// askLeader sends a command to the leader. Commands are idempotent, so if a reused connection
// fails, it retries on another.
func (h *Hub) askLeader(ctx context.Context, command []byte) (a mailAnswer, err error) {
	select {
	case h.post.lines <- struct{}{}:
		defer func() { <-h.post.lines }()
	case <-ctx.Done():
		return a, ctx.Err()
	}
	p, ok := h.Leader()
	if !ok || p.ID == h.o.Node.ID {
		return a, ErrNotLeader
	}
	for {
		l := h.post.line(p.ID)
		fresh := l == nil
		if fresh {
			one, cancel := context.WithTimeout(ctx, handshakeTime)
			c, err := h.stream.dial(one, p, purposeMail)
			cancel()
			if err != nil {
				return a, err
			}
			l = &mailLine{Conn: c, to: p.ID}
		}
		if a, err = l.ask(ctx, command); err == nil {
			h.post.keep(l)
			return a, nil
		}
		_ = l.Close() // err is the more useful error
		if fresh || ctx.Err() != nil {
			return a, err
		}
	}
}

func (l *mailLine) ask(ctx context.Context, command []byte) (a mailAnswer, err error) {
	if err := l.SetDeadline(time.Now().Add(peerPatience)); err != nil {
		return a, err
	}
	stop := context.AfterFunc(ctx, func() { _ = l.Close() })
	defer stop()
	if _, err := l.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(command))), command...)); err != nil {
		return a, err
	}
	return a, readAnswer(l, &a)
}

// serveForwarded handles a follower's forwarded commands until it disconnects.
func (h *Hub) serveMail(c net.Conn) {
	defer c.Close()
	for {
		if err := h.answerMail(c); err != nil {
			if !errors.Is(err, io.EOF) {
				h.o.Log.Debug("forwarding connection ended", "error", err)
			}
			return
		}
	}
}

func (h *Hub) answerMail(c net.Conn) error {
	if err := c.SetDeadline(time.Now().Add(2 * mailIdle)); err != nil {
		return err
	}
	var n [4]byte
	if _, err := io.ReadFull(c, n[:]); err != nil {
		return err
	}
	size := binary.BigEndian.Uint32(n[:])
	if size > fsm.MaxCommand {
		return fmt.Errorf("forwarded command of %d bytes is too large", size)
	}
	b := make([]byte, size)
	if err := c.SetDeadline(time.Now().Add(peerPatience)); err != nil {
		return err
	}
	if _, err := io.ReadFull(c, b); err != nil {
		return err
	}
	a, err := h.mailFor(b)
	if err != nil {
		return err
	}
	return writeAnswer(c, a)
}

// applyForwarded decodes and proposes a forwarded command.
func (h *Hub) mailFor(b []byte) (a mailAnswer, err error) {
	if !h.Leads() {
		return mailAnswer{Trouble: "leader"}, nil
	}
	if len(b) == 0 {
		return mailAnswer{Index: h.fsm.Applied().Index}, nil
	}
	c, err := fsm.DecodeCommand(b)
	if err != nil {
		return a, err
	}
	if mail := fsm.MailAt(c, h.now()); mail != nil {
		c = mail
	} else if !operators(c) {
		return a, errors.New("forwarded command is neither a mail nor an operator command")
	}
	ctx, cancel := context.WithTimeout(context.Background(), peerPatience/2)
	defer cancel()
	v, index, err := h.decideMail(ctx, c)
	for name, trouble := range mailTroubles {
		if errors.Is(err, trouble) {
			return mailAnswer{Trouble: name}, nil
		}
	}
	return mailAnswer{Outcome: v.Outcome, Seq: v.Seq, Want: v.Want, Reason: v.Reason, Index: index}, err
}

// waitApplied waits up to applyWait for this node to apply index, so that clients read their
// own writes.
func (h *Hub) reach(ctx context.Context, index uint64) {
	ctx, cancel := context.WithTimeout(ctx, mailWait)
	defer cancel()
	for h.fsm.Applied().Index < index {
		select {
		case <-time.After(5 * time.Millisecond):
		case <-ctx.Done():
			return
		}
	}
}

// catchUp waits briefly for this node to reach the leader's applied index. Without a leader it
// does nothing. Concurrent callers share one request.
func (h *Hub) catchUp(ctx context.Context) {
	if h.Leads() {
		return
	}
	came := time.Now()
	h.post.asking.Lock()
	defer h.post.asking.Unlock()
	if h.post.asked.After(came) {
		return
	}
	h.post.asked = time.Now()
	if _, index, err := h.orderMail(ctx, nil); err == nil {
		h.reach(ctx, index)
	}
}

var _ link.Post = (*Hub)(nil)
