package district

import (
	"cmp"
	"crypto/ed25519"
	"crypto/tls"
	"net/http"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/tunnel"
)

// Package districtbackup adds its requests to a Server and a Client with the functions of this file.

// Options returns the server's options, with their defaults.
func (s *Server) Options() Options { return s.o }

// HandleAnonymous adds a handler that any peer may call. Call it before Serve.
func (s *Server) HandleAnonymous(pattern string, handle http.HandlerFunc) {
	s.mux.HandleFunc(pattern, handle)
}

// NewAnonymousClient returns a Client for a PC that has neither a station's key nor the pin. It does
// not authenticate the server, so the caller must authenticate the responses. dir is as in ClientOptions.
func NewAnonymousClient(address string, station journal.Station, dir string) (*Client, error) {
	_, key, _ := ed25519.GenerateKey(nil) // never fails
	conf, err := identity.ClientTLS(identity.ClientOptions{Station: station, Key: key})
	if err != nil {
		return nil, err
	}
	conf.VerifyConnection = func(cs tls.ConnectionState) error {
		if len(cs.PeerCertificates) != 2 { // a hub node, for example
			return identity.ErrUntrustedDistrict
		}
		return nil
	}
	return &Client{o: ClientOptions{Address: address}, transport: newTransport(&link.Dialer{TLS: conf, Tunnel: &tunnel.Dialer{Dir: dir}})}, nil
}

// WaitingFiles returns a station's records files that end after the given record and that the hub has
// not refused, in the order of their first records and up to the size of a message.
func (s *Server) WaitingFiles(station journal.Station, after journal.Seq) (contents [][]byte) {
	type queued struct {
		spooled
		q *queue
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var list []queued
	for _, q := range s.spool.queues {
		for _, f := range q.files {
			if q.station == station && f.Last > after && q.refusal(f.id) == "" {
				list = append(list, queued{f, q})
			}
		}
	}
	slices.SortStableFunc(list, func(a, b queued) int { return cmp.Compare(a.After, b.After) })
	var size int64
	for _, f := range list {
		if size += f.size; size > maxMessage/2 {
			break
		}
		if entry, ok := s.spool.read(f.q, f.spooled); ok {
			d := decoder{b: entry}
			d.entryHead()
			contents = append(contents, d.b)
		}
	}
	return contents
}
