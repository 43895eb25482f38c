package hub

import (
	"slices"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/link"
)

// clockOff is how far a station's clock may be from the hub's before it counts as dead.
const clockOff = 24 * 60 * 60

// Word is how a station was at its last hello.
type Word struct {
	At      time.Time   `json:"at,omitzero"`       // by the hub's clock
	Stopped string      `json:"stopped,omitempty"` // why it sends nothing: "rewound", "forked" or "rejected"
	Clock   bool        `json:"clock,omitempty"`   // its clock is wrong
	Ails    link.Ails   `json:"ails,omitempty"`
	Carried bool        `json:"carried,omitempty"` // the hello came in a courier's file
	Head    journal.Seq `json:"head,omitempty"`    // the newest record that it had
	Mark    journal.Seq `json:"mark,omitempty"`    // the watermark, if that was below Head
	Since   time.Time   `json:"since,omitzero"`    // the first hello that found it so
	Other   time.Time   `json:"other,omitzero"`    // when another machine last wanted to be this station
}

// noteWord keeps what a hello says of a station. A machine that is not let in says nothing of it.
func (h *Hub) noteWord(hello link.Hello, welcome link.Welcome) {
	if slices.Contains(hello.Capabilities, link.CapFetch) {
		return
	}
	w := Word{At: h.o.Now().UTC(), Ails: hello.Ails(), Carried: len(hello.Heads) == 0, Clock: !hello.ClockTrusted}
	switch status := welcome.Status; {
	case status == link.StatusRewound:
		w.Stopped = "rewound"
	case status == link.StatusForked:
		w.Stopped = "forked"
	case status != link.StatusWelcome:
		return
	case w.Ails&link.AilForked != 0:
		w.Stopped = "forked"
	case w.Ails&link.AilRejected != 0:
		w.Stopped = "rejected"
	}
	if now := h.now(); hello.Clock > now+clockOff || hello.Clock < now-clockOff && !w.Carried { // a file is days on its way
		w.Clock = true
	}
	if !w.Carried && hello.Heads[0].Lane == journal.LaneRegister {
		w.Head = hello.Heads[0].Seq
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	c := h.contacts[hello.Station]
	if c.other == hello.Install { // it was let in meanwhile
		c.otherAt = time.Time{}
	}
	if mark := welcome.Mark(journal.LaneRegister).Seq; w.Head > mark {
		if w.Mark, w.Since = mark, c.word.Since; c.word.Mark != mark || w.Since.IsZero() {
			w.Since = w.At
		}
	}
	c.word = w
	h.contacts[hello.Station] = c
}

// Words returns what this node has heard of stations since it started. Only a leader hears them.
func (h *Hub) Words() map[journal.Station]Word {
	h.mu.Lock()
	defer h.mu.Unlock()
	words := make(map[journal.Station]Word)
	for s, c := range h.contacts {
		if c.word.Other = c.otherAt.UTC(); c.word != (Word{}) {
			words[s] = c.word
		}
	}
	return words
}
