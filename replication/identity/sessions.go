package identity

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"sync"
)

// SessionCache is a TLS session cache that can be saved across restarts. Resumption saves about 800
// bytes per connection. A saved session lets its holder connect once as the station, so it must
// be stored encrypted. A lost, used or expired session only costs a full handshake. The zero
// value is ready to use and safe for concurrent use.
type SessionCache struct {
	mu   sync.Mutex
	byID map[string]*tls.ClientSessionState
	last []string // nodes, the newest last
}

// maxSessions limits the cached TLS sessions, one per node. No hub has that many nodes.
const maxSessions = 9

func (s *SessionCache) Get(node string) (*tls.ClientSessionState, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	cs := s.byID[node]
	return cs, cs != nil
}

func (s *SessionCache) Put(node string, cs *tls.ClientSessionState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.drop(node)
	if cs == nil {
		return
	}
	if s.byID == nil {
		s.byID = make(map[string]*tls.ClientSessionState)
	}
	s.byID[node], s.last = cs, append(s.last, node)
	if len(s.last) > maxSessions {
		s.drop(s.last[0])
	}
}

// drop removes a node's session. The caller holds s.mu.
func (s *SessionCache) drop(node string) {
	delete(s.byID, node)
	for i, n := range s.last {
		if n == node {
			s.last = append(s.last[:i:i], s.last[i+1:]...)
			return
		}
	}
}

type savedSession struct {
	Node   string `json:"node"`
	Ticket []byte `json:"ticket"`
	State  []byte `json:"state"`
}

// Marshal encodes the sessions for Load. The result contains secrets.
func (s *SessionCache) Marshal() ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := []savedSession{}
	for _, node := range s.last {
		ticket, state, err := s.byID[node].ResumptionState()
		if err != nil || state == nil {
			return nil, fmt.Errorf("encode the TLS session with node %s: %w", node, err)
		}
		b, err := state.Bytes()
		if err != nil {
			return nil, err
		}
		list = append(list, savedSession{node, ticket, b})
	}
	return json.Marshal(list)
}

// Load adds the sessions encoded by Marshal. After ErrFormat, the cache is unchanged.
func (s *SessionCache) Load(b []byte) error {
	var list []savedSession
	if err := json.Unmarshal(b, &list); err != nil || len(list) > maxSessions {
		return fmt.Errorf("%w: sessions", ErrFormat)
	}
	states := make([]*tls.ClientSessionState, len(list))
	for i, k := range list {
		state, err := tls.ParseSessionState(k.State)
		if err != nil {
			return fmt.Errorf("%w: sessions: %w", ErrFormat, err)
		}
		if states[i], err = tls.NewResumptionState(k.Ticket, state); err != nil {
			return fmt.Errorf("%w: sessions: %w", ErrFormat, err)
		}
	}
	for i, k := range list {
		s.Put(k.Node, states[i])
	}
	return nil
}

var _ tls.ClientSessionCache = (*SessionCache)(nil)
