package main

import (
	"context"
	"sync"
	"time"

	"tramxa/appliance/journal"
)

// An outbox is the measured station's journal. The spoke sees its records only up to head.
type outbox struct {
	*province
	mu          sync.Mutex
	head, acked journal.Seq
	grown       chan struct{} // closed when the head moves
	allAcked    chan struct{} // closed when the hub has acknowledged the head; nil without a waiter
}

func newOutbox(p *province, head journal.Seq) *outbox {
	return &outbox{province: p, head: head, acked: head, grown: make(chan struct{})}
}

// grow advances the head. The returned channel is closed when the hub has acknowledged the new records.
func (o *outbox) grow(to journal.Seq) <-chan struct{} {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.head, o.allAcked = to, make(chan struct{})
	close(o.grown)
	o.grown = make(chan struct{})
	return o.allAcked
}

func (o *outbox) Head() (journal.Seq, journal.Hash) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.head, o.hashes[o.head]
}

func (o *outbox) HashAt(at journal.Seq) (journal.Hash, error) {
	if head, _ := o.Head(); at > head {
		return journal.Hash{}, journal.ErrNotFound
	}
	return o.hashes[at], nil
}

func (o *outbox) Read(ctx context.Context, from journal.Seq, fn func(journal.Record) error) error {
	head, _ := o.Head()
	for _, r := range o.records[from-1 : head] {
		if err := fn(r); err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (o *outbox) Wait(ctx context.Context, after journal.Seq) error {
	for {
		o.mu.Lock()
		head, grown := o.head, o.grown
		o.mu.Unlock()
		if head > after {
			return nil
		}
		select {
		case <-grown:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (o *outbox) Acked() journal.Seq {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.acked
}

func (o *outbox) SetAcked(_ context.Context, seq journal.Seq, _ journal.Hash, _ time.Time) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.acked = seq
	if o.allAcked != nil && seq == o.head {
		close(o.allAcked)
		o.allAcked = nil
	}
	return nil
}
