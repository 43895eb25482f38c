package hub

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"tramxa/appliance/lib/hint"
)

// ErrMajority: after the change the living nodes would be no majority, and the hub
// would stand still.
var ErrMajority = errors.New("the hub would lose its majority")

// MemberStatus is a node of the hub as another one sees it.
type MemberStatus struct {
	Peer
	Voter   bool   `json:"voter"` // false: it is being added
	Leader  bool   `json:"leader,omitempty"`
	Applied uint64 `json:"applied"`
	Problem string `json:"problem,omitempty"` // why it does not answer, or takes no part
	Silent  bool   `json:"silent,omitempty"`  // it does not answer

	About json.RawMessage `json:"-"` // see Describe; nil of an older program
}

// Members returns the nodes of the hub and how each is, asked just now.
func (h *Hub) Members(ctx context.Context) []MemberStatus {
	answers, silent := h.survey(ctx, h.others())
	answers[h.o.Node.ID] = h.asNeighbour(h.o.Node.ID)
	leader, _ := h.Leader()
	servers := h.configuration()
	if len(servers) == 0 { // this node waits for the others
		servers = h.o.servers().Servers
	}
	list := []MemberStatus{}
	for _, s := range servers {
		id := string(s.ID)
		p, ok := h.members.peer(id)
		if !ok {
			p = Peer{ID: id, Raft: string(s.Address)}
		}
		n := answers[id]
		m := MemberStatus{Peer: p, Voter: s.Suffrage == raft.Voter, Leader: id == leader.ID, Applied: n.Applied, Problem: n.Waits, About: n.About}
		if err := silent[id]; err != nil {
			m.Problem, m.Silent = err.Error(), !errors.Is(err, errOldNode)
		}
		list = append(list, m)
	}
	return list
}

// AddMember lets a new node in: it gets the state first and votes then. The node must
// run, with an empty disk and a name that was never used. Called again it goes on.
// ErrNotLeader, ErrRefused, ErrMajority.
func (h *Hub) AddMember(ctx context.Context, p Peer) error {
	if err := h.mayAdd(ctx, p); err != nil {
		return err
	}
	if err := h.teach(ctx, p); err != nil {
		return err
	}
	return h.promote(ctx, p)
}

// ReplaceMember puts a new node in the place of one that is lost. The new one gets the
// state while the old one still counts, so no moment is weaker than it has to be.
func (h *Hub) ReplaceMember(ctx context.Context, old string, p Peer) error {
	if old == p.ID {
		return because(WhyNameUsed, "the new node needs another name than %s: it has forgotten what that one promised", old)
	}
	if s, err := h.server(old); err == nil && string(s.Address) == p.Raft {
		return h.replaceInPlace(ctx, old, p)
	}
	if err := h.mayAdd(ctx, p); err != nil {
		return err
	}
	if _, err := h.server(old); err == nil {
		if s, err := h.server(p.ID); err == nil && s.Suffrage == raft.Voter {
			return because(WhyTaken, "node %s at %s is a member already", s.ID, s.Address)
		}
		if err := h.mayRemove(ctx, old); err != nil {
			return err
		}
	} else if _, on := h.server(p.ID); on != nil { // else removed by an earlier call
		return err
	}
	if err := h.teach(ctx, p); err != nil {
		return err
	}
	if _, err := h.server(old); err == nil {
		if err := h.RemoveMember(ctx, old); err != nil {
			return err
		}
	}
	return h.promote(ctx, p)
}

// replaceInPlace is for the same machine with a new disk. Two members cannot have one
// address, so the old one goes first; it is dead, since the new one answers there.
func (h *Hub) replaceInPlace(ctx context.Context, old string, p Peer) error {
	if err := h.isNew(ctx, p); err != nil {
		return err
	}
	if err := h.RemoveMember(ctx, old); err != nil {
		return err
	}
	return h.AddMember(ctx, p)
}

// RemoveMember takes a node out of the hub for good. ErrNotLeader, ErrRefused,
// ErrMajority.
func (h *Hub) RemoveMember(ctx context.Context, id string) error {
	if err := h.mayRemove(ctx, id); err != nil {
		return err
	}
	return h.change(ctx, h.raft.RemoveServer(raft.ServerID(id), 0, h.o.ProposeTimeout))
}

// server returns a node of raft's configuration.
func (h *Hub) server(id string) (raft.Server, error) {
	for _, s := range h.configuration() {
		if string(s.ID) == id {
			return s, nil
		}
	}
	return raft.Server{}, because(WhyNoMember, "node %s is no member of this hub", id)
}

func (h *Hub) mayAdd(ctx context.Context, p Peer) error {
	if !h.stillLeads(ctx) {
		return ErrNotLeader
	}
	if p.ID == "" || p.Raft == "" || p.Link == "" {
		return fmt.Errorf("%w: a node has a name, an address for the others and one for stations", ErrRefused)
	}
	for _, s := range h.configuration() {
		switch {
		case string(s.ID) == p.ID && string(s.Address) == p.Raft:
			return nil // an earlier call was cut off
		case string(s.ID) == p.ID || string(s.Address) == p.Raft:
			return because(WhyTaken, "node %s at %s is a member already", s.ID, s.Address)
		}
	}
	return h.isNew(ctx, p)
}

// isNew wants a node that runs, with an empty disk and a name that was never used.
func (h *Hub) isNew(ctx context.Context, p Peer) error {
	if h.notes.knows(p.ID) {
		return because(WhyNameUsed, "there was a node %s in this hub, and no name is used twice; make the new node under another", p.ID)
	}
	for id, err := range second(h.survey(ctx, h.others())) {
		if errors.Is(err, errOldNode) {
			return because(WhyOldProgram, "node %s %w; update it first", id, err)
		}
	}
	n, err := h.askAbout(ctx, p)
	switch {
	case err != nil:
		return because(WhySilent, "the new node %s does not answer at %s: start it first ('tramxa hub run'): %w", p.ID, p.Raft, err)
	case n.Begun:
		return because(WhyNotEmpty, "node %s has a state already; a new member starts with an empty disk", p.ID)
	}
	return nil
}

func second[A, B any](_ A, b B) B { return b }

// mayRemove wants a majority of living nodes among those that stay.
func (h *Hub) mayRemove(ctx context.Context, id string) error {
	if !h.stillLeads(ctx) {
		return ErrNotLeader
	}
	if _, err := h.server(id); err != nil {
		return err
	}
	if id == h.o.Node.ID {
		if err := h.await(ctx, h.raft.LeadershipTransfer()); err != nil {
			return because(WhyLast, "this node leads, and no other takes over: %w", err)
		}
		return fmt.Errorf("%w: this node led and has handed that on: run it again on the one that leads now", ErrNotLeader)
	}
	return h.wantMajority(ctx, func(s raft.Server) bool { return s.Suffrage == raft.Voter && string(s.ID) != id })
}

// wantMajority wants more than half of the servers that will vote to be alive now.
func (h *Hub) wantMajority(ctx context.Context, votes func(raft.Server) bool) error {
	answers, _ := h.survey(ctx, h.others())
	voters, alive := 0, 0
	for _, s := range h.configuration() {
		if !votes(s) {
			continue
		}
		voters++
		if n, ok := answers[string(s.ID)]; string(s.ID) == h.o.Node.ID || ok && n.Waits == "" {
			alive++
		}
	}
	if alive <= voters/2 {
		return hint.Wrap(fmt.Errorf("%w: of the %d nodes that would vote %d answer", ErrMajority, voters, alive), "start the others, or add a node, first")
	}
	return nil
}

// teach makes a node a member without a vote and waits until it has the state.
func (h *Hub) teach(ctx context.Context, p Peer) error {
	list := slices.DeleteFunc(h.members.all(), func(o Peer) bool { return o.ID == p.ID })
	h.members.set(append(list, p)) // raft dials members only
	if s, err := h.server(p.ID); err != nil {
		if err := h.change(ctx, h.raft.AddNonvoter(raft.ServerID(p.ID), raft.ServerAddress(p.Raft), 0, h.o.ProposeTimeout)); err != nil {
			return err
		}
	} else if s.Suffrage == raft.Voter {
		return nil
	}
	goal := h.fsm.Applied().Index
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for {
		if n, err := h.askAbout(ctx, p); err == nil && n.Applied >= goal {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w: node %s has not got the whole state yet: %w", ErrUnknownOutcome, p.ID, ctx.Err())
		case <-h.down:
			return h.Err()
		case <-h.stop:
			return ErrUnknownOutcome
		case <-tick.C:
		}
		if !h.Leads() {
			return ErrNotLeader
		}
	}
}

// promote gives a member its vote.
func (h *Hub) promote(ctx context.Context, p Peer) error {
	if s, err := h.server(p.ID); err != nil || s.Suffrage == raft.Voter {
		return err
	}
	err := h.wantMajority(ctx, func(s raft.Server) bool { return s.Suffrage == raft.Voter || string(s.ID) == p.ID })
	if err != nil {
		return err
	}
	return h.change(ctx, h.raft.AddVoter(raft.ServerID(p.ID), raft.ServerAddress(p.Raft), 0, h.o.ProposeTimeout))
}

// change waits for a change of raft's configuration.
func (h *Hub) change(ctx context.Context, f raft.IndexFuture) error {
	switch err := h.await(ctx, f); {
	case err == nil:
		h.follow()
		return nil
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return ErrNotLeader
	case errors.Is(err, ErrUnknownOutcome):
		return err
	default:
		return fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	}
}

const takenOut = "this node was taken out of the hub; its directory can be removed"

// follow keeps the members as raft's configuration has them. What it lacks, the
// address for stations, the other nodes know.
func (h *Hub) follow() {
	servers := h.configuration()
	if len(servers) == 0 {
		return
	}
	list, lacks := make([]Peer, 0, len(servers)), false
	for _, s := range servers {
		p, ok := h.members.peer(string(s.ID))
		if !ok || p.Raft != string(s.Address) {
			p = Peer{ID: string(s.ID), Raft: string(s.Address)}
		}
		lacks = lacks || p.Link == "" && p.ID != h.o.Node.ID
		list = append(list, p)
	}
	if !slices.ContainsFunc(servers, func(s raft.Server) bool { return string(s.ID) == h.o.Node.ID }) {
		if h.begun() {
			h.setWaits(takenOut)
		}
		return
	}
	if h.Waits() == takenOut { // a new node comes through the members of before its time
		h.setWaits("")
	}
	if lacks {
		h.learn(list)
	}
	h.members.set(list)
	if !h.members.changed(list) {
		return
	}
	h.o.Log.Info("the members of the hub have changed", "nodes", len(list))
	if h.o.KeepPeers == nil {
		return
	}
	if err := h.o.KeepPeers(list); err != nil {
		h.o.Log.Error("the members of the hub could not be written down", "error", err)
	}
}

// learn asks the members for addresses that are not known here.
func (h *Hub) learn(list []Peer) {
	ctx, cancel := context.WithTimeout(context.Background(), handshakeTime)
	defer cancel()
	answers, _ := h.survey(ctx, slices.DeleteFunc(slices.Clone(list), func(p Peer) bool { return p.ID == h.o.Node.ID }))
	for i := range list {
		for _, n := range answers {
			for _, p := range n.Members {
				if p.ID == list[i].ID && p.Raft == list[i].Raft && list[i].Link == "" {
					list[i].Link = p.Link
				}
			}
		}
	}
}
