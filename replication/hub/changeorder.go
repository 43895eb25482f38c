package hub

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"time"
)

// Change is a membership change. It adds a node, removes one or, if both fields are set, replaces one.
type Change struct {
	Remove string `json:"remove,omitempty"`
	Add    Peer   `json:"add,omitzero"`
}

// String formats c as the arguments of 'tramxa hub member'.
func (c Change) String() string {
	node := c.Add.ID + "=" + c.Add.Raft + "," + c.Add.Link
	switch {
	case c.Remove == "":
		return "add " + node
	case c.Add == Peer{}:
		return "remove " + c.Remove
	}
	return "replace " + c.Remove + " " + node
}

// Reason is a code for why a membership change failed, so that callers can translate the error.
type Why string

// The reasons.
const (
	WhyAddress    Why = "address"     // the new node lacks a name, or an address is not host:port
	WhyNameUsed   Why = "name_used"   // a node had this name before
	WhyTaken      Why = "taken"       // a member has this name or address
	WhyNoMember   Why = "no_member"   // the node is not in the hub
	WhyOldProgram Why = "old_program" // a member must be updated first
	WhySilent     Why = "silent"      // the new node does not respond
	WhyNotEmpty   Why = "not_empty"   // the new node has a state
	WhyLast       Why = "last"        // no other node can lead
	WhyMajority   Why = "majority"    // ErrMajority
	WhyNoLeader   Why = "no_leader"   // ErrNotLeader
	WhyUnknown    Why = "unknown"     // ErrUnknownOutcome
)

// changeError is a failed membership change. It is also the leader's response to rpcChange, in
// which an empty Why means success.
type changeError struct {
	Why  Why    `json:"why,omitempty"`
	Text string `json:"text,omitempty"`
}

func (e changeError) Error() string { return e.Text }

func (e changeError) Unwrap() error {
	switch e.Why {
	case WhyMajority:
		return ErrMajority
	case WhyNoLeader:
		return ErrNotLeader
	case WhyUnknown:
		return ErrUnknownOutcome
	}
	return ErrRefused
}

// refuseChange returns an ErrRefused with a Reason.
func because(why Why, format string, args ...any) error {
	return changeError{why, ErrRefused.Error() + ": " + fmt.Errorf(format, args...).Error()}
}

// ReasonOf returns the Reason of an error from ChangeMembers, or "" for nil.
func WhyOf(err error) Why {
	var e changeError
	switch {
	case err == nil:
		return ""
	case errors.As(err, &e):
		return e.Why
	case errors.Is(err, ErrMajority):
		return WhyMajority
	case errors.Is(err, ErrNotLeader):
		return WhyNoLeader
	}
	return WhyUnknown
}

func answerOf(err error) changeError { return changeError{WhyOf(err), text(err)} }

// Check returns an error if c names no node or the new node has an invalid name or address.
func (c Change) Check() error {
	if c.Remove != "" && c.Add == (Peer{}) {
		return nil
	}
	for _, address := range []string{c.Add.Raft, c.Add.Link} {
		_, port, _ := net.SplitHostPort(address)
		if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 || c.Add.ID == "" || len(c.Add.ID)+len(address) > 320 {
			return because(WhyAddress, "a node needs a name, a raft address and an address for stations, each address as HOST:PORT")
		}
	}
	return nil
}

// ChangeMembers retries changeTries times, changePause apart, which is long enough for an election.
const (
	changeTries = 40
	changePause = 250 * time.Millisecond
)

// ChangeMembers makes a membership change from any node by forwarding it to the leader. It
// returns when the new node has the whole state, which takes minutes in a large province. An
// interrupted change can be repeated. Errors include ErrNotLeader, ErrRefused, ErrMajority and
// ErrUnknownOutcome.
func (h *Hub) ChangeMembers(ctx context.Context, c Change) error {
	if err := c.Check(); err != nil {
		return err
	}
	for try := 1; ; try++ {
		err := h.orderChange(ctx, c)
		if !errors.Is(err, ErrNotLeader) || errors.Is(err, errOldNode) || try == changeTries {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(changePause):
		}
	}
}

func (h *Hub) orderChange(ctx context.Context, c Change) error {
	leader, ok := h.Leader()
	if !ok {
		return ErrNotLeader
	}
	if leader.ID == h.o.Node.ID {
		return h.makeChange(ctx, c)
	}
	line, err := h.question(ctx, leader, askChange)
	if err != nil {
		return fmt.Errorf("%w: node %s does not answer: %w", ErrNotLeader, leader.ID, err)
	}
	defer line.Close()
	defer context.AfterFunc(ctx, func() { _ = line.Close() })()
	var a changeError
	if err = errors.Join(writeAnswer(line, c), line.SetDeadline(time.Time{})); err == nil {
		err = readAnswer(line, &a)
	}
	switch {
	case errors.Is(err, errOldNode):
		return fmt.Errorf("%w: node %s has stopped, or %w", ErrNotLeader, leader.ID, err)
	case err != nil:
		return fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	case a.Why != "":
		return a
	}
	return nil
}

func (h *Hub) makeChange(ctx context.Context, c Change) error {
	switch {
	case c.Remove == "":
		return h.AddMember(ctx, c.Add)
	case c.Add == Peer{}:
		return h.RemoveMember(ctx, c.Remove)
	}
	return h.ReplaceMember(ctx, c.Remove, c.Add)
}

// serveChange makes a change forwarded by another member. It cancels the change if the
// connection closes.
func (h *Hub) answerChange(line net.Conn) error {
	var c Change
	if err := errors.Join(readAnswer(line, &c), c.Check(), line.SetDeadline(time.Time{})); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		_, _ = line.Read(make([]byte, 1)) // returns when either end closes
		cancel()
	}()
	return writeAnswer(line, answerOf(h.makeChange(ctx, c)))
}
