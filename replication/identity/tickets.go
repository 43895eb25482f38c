package identity

import (
	"crypto/rand"
	"crypto/tls"
	"sync"
)

// maxTickets limits the TLS sessions, about 1 kB each, that a node stores for resumption.
const maxTickets = 4096

// tickets stores TLS session state, including the client's certificate, on the server and gives
// the client a short ID as its ticket. That saves about 750 bytes in each direction of a
// resumed connection. After a restart, clients need a full handshake.
type tickets struct {
	mu    sync.Mutex
	max   int
	state map[ticket][]byte
	order []ticket // oldest first
}

type ticket [16]byte

func newTickets(max int) *tickets { return &tickets{max: max, state: map[ticket][]byte{}} }

func (t *tickets) wrap(_ tls.ConnectionState, s *tls.SessionState) ([]byte, error) {
	b, err := s.Bytes()
	if err != nil {
		return nil, err
	}
	var id ticket
	if _, err := rand.Read(id[:]); err != nil {
		return nil, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.order) >= t.max {
		delete(t.state, t.order[0])
		t.order = t.order[1:]
	}
	t.state[id] = b
	t.order = append(t.order, id)
	return id[:], nil
}

// unwrap returns the TLS session for a ticket, which is valid once, or nil to cause a full handshake.
func (t *tickets) unwrap(identity []byte, _ tls.ConnectionState) (*tls.SessionState, error) {
	if len(identity) != len(ticket{}) {
		return nil, nil
	}
	id := ticket(identity)
	t.mu.Lock()
	b := t.state[id]
	delete(t.state, id)
	t.mu.Unlock()
	if b == nil {
		return nil, nil
	}
	return tls.ParseSessionState(b)
}
