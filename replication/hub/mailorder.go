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

// Phones and stations bring letters to any node; the leader alone decides. A node that
// does not lead passes the commands about mailboxes to it on the raft port after the
// purpose byte 5, one after the other on one line:
//
//	be32 length · command as in the raft log, whose At is given anew
//
// The answer is be32 length · JSON (mailAnswer). A command of no bytes only asks how far
// the leader is. Operators' commands (Order) go the same way.
const (
	mailLines = 16              // to the leader at once
	mailIdle  = time.Minute     // a line nobody used for so long is not used again
	mailWait  = 2 * time.Second // to apply here what the leader has
)

// mailAnswer is what became of a command.
type mailAnswer struct {
	Outcome fsm.Outcome `json:"outcome"`
	Seq     journal.Seq `json:"seq,omitempty"`
	Want    journal.Seq `json:"want,omitempty"`
	Reason  string      `json:"reason,omitempty"`
	Index   uint64      `json:"index"`           // the leader has applied it
	Trouble string      `json:"error,omitempty"` // one of mailTroubles: nothing was decided
}

var mailTroubles = map[string]error{"leader": ErrNotLeader, "busy": ErrBusy, "unknown": ErrUnknownOutcome}

// mailLine is a line to the leader that waits for its next command.
type mailLine struct {
	net.Conn
	to   string // node
	used time.Time
}

// decideMail proposes a command about mailboxes on the leader, and lets stations hear of
// their letters.
func (h *Hub) decideMail(ctx context.Context, c fsm.Command) (fsm.Verdict, uint64, error) {
	v, index, err := h.propose(ctx, c)
	if l, ok := c.(fsm.PutLetter); ok && err == nil && v.Outcome == fsm.Done {
		if s, own := l.To.Owner(); own {
			h.post.tell(s, uint64(v.Seq))
		}
	}
	return v, index, err
}

// orderMail has the leader decide about a command, wherever it is. Every command may be
// repeated, so a line that broke is tried once more.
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

// askLeader sends a command over a line that was used before, else over a new one.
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
		_ = l.Close() // the error of the question is the one to tell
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

// serveMail decides for a node that does not lead, until it hangs up.
func (h *Hub) serveMail(c net.Conn) {
	defer c.Close()
	for {
		if err := h.answerMail(c); err != nil {
			if !errors.Is(err, io.EOF) {
				h.o.Log.Debug("a node's orders about mail ended", "error", err)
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
		return fmt.Errorf("an order of %d bytes", size)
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

// mailFor decides about a command of another node.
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
		return a, errors.New("an order that is neither about mail nor an operator's")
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

// reach waits a little until this node has applied what the leader had at an index, so
// that who asks it next finds what it was told.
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

// catchUp reaches what the leader has applied now. Without a leader it does nothing. Those
// who want it at the same time wait for one question.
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
