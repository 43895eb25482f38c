package main

import (
	"context"
	"net"
	"sync"

	"tramxa/cmd/fieldsim/badline"
)

// network connects the two ends of one measurement and counts the traffic.
type network interface {
	listen() (net.Listener, error)
	dial(ctx context.Context, network, addr string) (net.Conn, error)
	count() badline.Count
	quiet() // waits until no packets are in flight
	close()
}

type loopback struct {
	mu   sync.Mutex
	taps []*tap
}

func (l *loopback) listen() (net.Listener, error) { return listen() }

func (l *loopback) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	t, err := dialTap(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.taps = append(l.taps, t)
	return t, nil
}

func (l *loopback) count() (sum badline.Count) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, t := range l.taps {
		sum = sum.Plus(t.count())
	}
	return sum
}

func (l *loopback) quiet() {}
func (l *loopback) close() {}
