package main

import (
	"context"
	"net"
	"time"

	"tramxa/cmd/fieldsim/badline"
)

// shaped is a network between two namespaces, with simulated delay and loss.
type shaped struct{ *badline.Line }

func openNetwork(q badline.Quality, seed uint64) (network, error) {
	l, err := badline.Open(q, seed)
	if err != nil {
		return nil, err
	}
	return shaped{l}, nil
}

func (s shaped) listen() (net.Listener, error) { return s.Hub.Listen(badline.HubAddress + ":0") }

func (s shaped) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	return s.Station.Dial(ctx, network, addr)
}

func (s shaped) count() badline.Count { return s.Traffic() }
func (s shaped) close()               { s.Close() }

func (s shaped) quiet() {
	for before := (badline.Count{}); before != s.Traffic(); time.Sleep(time.Second) {
		before = s.Traffic()
	}
}
