package hub

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"time"
)

// Change is one change of the members: Add alone, Remove alone, or Add in the place of Remove.
type Change struct {
	Remove string `json:"remove,omitempty"`
	Add    Peer   `json:"add,omitzero"`
}

// String writes a change as the words of the verb 'hub member'.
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

// Why names the reason for which a change failed, for whoever says it in other words.
type Why string

// The reasons.
const (
	WhyAddress    Why = "address"     // the new node lacks a name, or an address is not host:port
	WhyNameUsed   Why = "name_used"   // a node had this name before
	WhyTaken      Why = "taken"       // a member has this name or address
	WhyNoMember   Why = "no_member"   // the node is not in the hub
	WhyOldProgram Why = "old_program" // a member must be updated first
	WhySilent     Why = "silent"      // the new node does not answer
	WhyNotEmpty   Why = "not_empty"   // the new node has a state
	WhyLast       Why = "last"        // no other node can lead
	WhyMajority   Why = "majority"    // ErrMajority
	WhyNoLeader   Why = "no_leader"   // ErrNotLeader
	WhyUnknown    Why = "unknown"     // ErrUnknownOutcome
)

// changeError is a failed change, and the leader's answer to askChange; no Why: it is done.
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

// because is an ErrRefused with its reason.
func because(why Why, format string, args ...any) error {
	return changeError{why, ErrRefused.Error() + ": " + fmt.Errorf(format, args...).Error()}
}

// WhyOf returns the reason of an error of ChangeMembers; "" of nil.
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

// Check refuses a change that names no node, or a new node that nobody could dial.
func (c Change) Check() error {
	if c.Remove != "" && c.Add == (Peer{}) {
		return nil
	}
	for _, address := range []string{c.Add.Raft, c.Add.Link} {
		_, port, _ := net.SplitHostPort(address)
		if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 || c.Add.ID == "" || len(c.Add.ID)+len(address) > 320 {
			return because(WhyAddress, "a node has a name, an address for the others and one for stations, each as HOST:PORT")
		}
	}
	return nil
}

// A change asks for the leader so often, with a pause between: an election fits in.
const (
	changeTries = 40
	changePause = 250 * time.Millisecond
)

// ChangeMembers has the leader make a change, wherever it is. It returns when the new node
// has the whole state, which takes minutes in a large province. A change that was cut off
// goes on when it is asked again. ErrNotLeader, ErrRefused, ErrMajority, ErrUnknownOutcome.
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

// answerChange makes another member's change, for as long as that one keeps the line open.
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
