package main

import (
	"context"
	"errors"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/health"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/spoke"
)

// sender is the measured station: a real spoke that reads an in-memory journal.
type sender struct {
	box    *outbox
	hub    string
	dial   *link.Dialer
	pace   spoke.Schedule       // zero sends records without delay
	files  spoke.FileReplicator // may be nil
	health func() health.Record // may be nil
	sp     *spoke.Spoke
	stop   func()
}

// newSender returns a simulated station whose records the hub has acknowledged up to head.
func (p *province) newSender(r network, hub string, head journal.Seq) (*sender, error) {
	conf, err := identity.ClientTLS(identity.ClientOptions{Station: origin.Station, Key: p.key, Pin: p.node.Pin, Metered: true})
	if err != nil {
		return nil, err
	}
	return &sender{box: newOutbox(p, head), hub: hub, dial: &link.Dialer{TLS: conf, NetDial: r.dial}}, nil
}

// run starts the spoke. If metered is set, the spoke closes the link after each contact.
func (s *sender) run(metered bool) error {
	var err error
	s.sp, err = spoke.New(spoke.Options{Outbox: s.box, Origin: origin, Secret: s.box.secret, Signer: s.box.key, Dialer: s.dial,
		Addresses: []string{s.hub}, Install: [16]byte{1}, Boot: [8]byte{1}, App: "1.0.0", Metered: metered, Schedule: s.pace, Files: s.files, Health: s.health})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() { defer close(ended); _ = s.sp.Run(ctx) }()
	s.stop = func() { cancel(); <-ended }
	return nil
}

// primeSession opens and closes a link to obtain a TLS session ticket.
func (s *sender) primeSession(ctx context.Context) error {
	seq, hash := s.box.Head()
	conn, err := s.dial.Dial(ctx, s.hub, link.Hello{
		ProtocolMin: link.ProtocolMin, ProtocolMax: link.ProtocolMax, Station: origin.Station, Epoch: origin.Epoch,
		Install: [16]byte{1}, Boot: [8]byte{1}, Metered: true, Clock: time.Now().Unix(), App: "1.0.0",
		Heads: []link.Head{{Lane: journal.LaneRegister, Seq: seq, Hash: link.HashPrefixOf(hash)}},
	})
	if err == nil {
		conn.Close()
		return nil
	}
	if ctx.Err() != nil {
		return err
	}
	return s.primeSession(ctx) // the connection was cut; retry
}

func (s *sender) waitConnected(ctx context.Context) error {
	s.sp.SyncNow()
	for !s.sp.Status().Connected {
		select {
		case <-time.After(time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// contact sends the workload with index at to a hub over r and measures the traffic.
func (p *province) contact(ctx context.Context, r network, at int, state string) (row, error) {
	head := journal.Seq(0)
	for _, w := range p.works[:at] {
		head += journal.Seq(len(w.records))
	}
	w := p.works[at]
	hub, stop, err := p.openHub(r, head)
	if err != nil {
		return row{}, err
	}
	defer stop()
	s, err := p.newSender(r, hub, head)
	if err != nil {
		return row{}, err
	}
	if state == "resumed" {
		if err := s.primeSession(ctx); err != nil {
			return row{}, err
		}
	}
	if state == "open" {
		if err := errors.Join(s.run(false), s.waitConnected(ctx)); err != nil {
			return row{}, err
		}
		defer s.stop()
	}
	m := startMeter(r)
	there := s.box.grow(head + journal.Seq(len(w.records)))
	if state != "open" {
		if err := s.run(true); err != nil {
			return row{}, err
		}
		defer s.stop()
	}
	s.sp.SyncNow()
	select {
	case <-there:
	case <-ctx.Done():
	}
	return m.end(ctx, w, "tramxa", state), nil
}

// post sends a workload to the baseline HTTPS server over r, with retries, and measures the traffic.
func post(ctx context.Context, r network, w workload, state string) (row, error) {
	p, err := newHTTPSPeer(r)
	if err != nil {
		return row{}, err
	}
	defer p.stop()
	defer p.close()
	if state != "fresh" {
		if err := p.postWithRetry(ctx, nil); err != nil {
			return row{}, err
		}
	}
	if state == "resumed" {
		p.close()
	}
	m := startMeter(r)
	if err := p.postWithRetry(ctx, w.json); err != nil && ctx.Err() == nil {
		return row{}, err
	}
	return m.end(ctx, w, "https-gzip", state), nil
}
