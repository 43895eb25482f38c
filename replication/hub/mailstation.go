package hub

import (
	"context"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
	"tramxa/replication/link"
)

// The methods in this file implement link.Mailboxes.

// mailStation checks that a peer may use mailboxes, and returns its station row.
func (h *Hub) station(p link.Peer) (st fsm.StationRow, err error) {
	err = h.fsm.View(func(v *fsm.View) error {
		if err := mailThere(v); err != nil {
			return err
		}
		st, err = present(v, p)
		return err
	})
	return st, h.heldBack(err)
}

// forwardMail runs a station's mail command on the leader.
func (h *Hub) orderFor(ctx context.Context, c fsm.Command) error {
	v, _, err := h.orderMail(ctx, c)
	if err != nil {
		return h.heldBack(err)
	}
	return mailVerdict(v)
}

// OpenBox opens a mailbox of a station.
func (h *Hub) OpenBox(ctx context.Context, p link.Peer, b link.Box) error {
	st, err := h.station(p)
	if err != nil {
		return err
	}
	c := fsm.OpenBox{At: h.now(), Box: fsm.BoxID(b.ID), Station: p.Station, Epoch: st.Epoch, Access: b.Access}
	if !b.Until.IsZero() {
		c.Until = max(b.Until.Unix(), 1)
	}
	return h.orderFor(ctx, c)
}

// CloseBox permanently closes a mailbox that a station owns.
func (h *Hub) ShutBox(ctx context.Context, p link.Peer, id link.BoxID) error {
	if _, err := h.station(p); err != nil {
		return err
	}
	return h.orderFor(ctx, fsm.ShutBox{At: h.now(), Box: fsm.BoxID(id), Station: p.Station})
}

// PutMessage adds a station's message to a mailbox.
func (h *Hub) PutLetter(ctx context.Context, p link.Peer, to link.BoxID, number uint64, sealed []byte) error {
	if _, err := h.station(p); err != nil {
		return err
	}
	return h.orderFor(ctx, fsm.PutLetter{At: h.now(), To: fsm.BoxID(to), From: fsm.StationBox(p.Station), Sent: number, Sealed: sealed})
}

// ReadMessages returns the next page of messages in a station's own mailbox.
func (h *Hub) TakeLetters(ctx context.Context, p link.Peer, after uint64, first bool) ([]link.Letter, error) {
	if first {
		h.catchUp(ctx) // the leader may have announced a message that this node has not applied yet
	}
	if _, err := h.station(p); err != nil {
		return nil, err
	}
	var b fsm.BoxRow
	err := h.fsm.View(func(v *fsm.View) (err error) {
		b, _, err = v.Box(fsm.StationBox(p.Station))
		return err
	})
	if err != nil {
		return nil, h.heldBack(err)
	}
	return h.take(b, after, letterBytes, first)
}

// Newest returns the number of a station's newest message, or 0 if there is none or the state
// cannot be read.
func (h *Hub) Newest(s journal.Station) (number uint64) {
	_ = h.fsm.View(func(v *fsm.View) error { // the caller polls again
		b, _, err := v.Box(fsm.StationBox(s))
		number = b.Last
		return err
	})
	return number
}

// Site returns the address of the phone site, or "" if there is none.
func (h *Hub) Site() string {
	if h.o.Site == nil {
		return ""
	}
	return h.o.Site()
}

// Watch registers tell to be called for each message to a station that this node commits as leader.
func (h *Hub) Watch(tell func(s journal.Station, number uint64)) {
	h.post.mu.Lock()
	defer h.post.mu.Unlock()
	h.post.watchers = append(h.post.watchers, tell)
}

// mailCapabilities returns the welcome capability that announces a station's newest message, or
// nil if the hub has no mailboxes.
func mailName(v *fsm.View, fold uint32, s journal.Station) ([]string, error) {
	if fold < mailFold {
		return nil, nil
	}
	b, _, err := v.Box(fsm.StationBox(s))
	return []string{link.MailName(b.Last)}, err
}
