package identity

import (
	"crypto/ed25519"
	"crypto/tls"
	"errors"
	"testing"

	"tramxa/appliance/journal"
)

// TestSessionsSurviveRestart also checks that a reused session costs a full handshake and that
// damaged data is rejected.
func TestSessionsSurviveRestart(t *testing.T) {
	_, node := newNode(t)
	server := ServerTLS(node, func(journal.Station, ed25519.PublicKey) bool { return true })
	program := func(kept []byte, want bool) *SessionCache {
		t.Helper()
		s := new(SessionCache)
		if kept != nil {
			if err := s.Load(kept); err != nil {
				t.Fatal(err)
			}
		}
		client, err := ClientTLS(ClientOptions{Station: 7, Key: seedKey(7), Pin: node.Pin, Sessions: s})
		if err != nil {
			t.Fatal(err)
		}
		client.ServerName = "same" // loopback ports differ
		cs, err := shake(t, server, client)
		if err != nil || cs.DidResume != want {
			t.Fatalf("resumed %v, %v", cs.DidResume, err)
		}
		return s
	}
	kept, err := program(nil, false).Marshal()
	if err != nil {
		t.Fatal(err)
	}
	program(kept, true)
	program(kept, false)

	for _, bad := range []string{"", "{}", `[{"node":"a"}]`, string(kept[:len(kept)-2]), `[{"node":"a","ticket":"AAAA","state":"AAAA"}]`} {
		if s := new(SessionCache); !errors.Is(s.Load([]byte(bad)), ErrFormat) || len(s.last) != 0 {
			t.Errorf("%.40q was taken in", bad)
		}
	}
	s := new(SessionCache)
	for i := range 2 * maxSessions {
		s.Put(string(rune('a'+i)), new(tls.ClientSessionState))
		s.Put("a", nil)
	}
	if len(s.last) != maxSessions || len(s.byID) != maxSessions {
		t.Errorf("%d sessions are remembered", len(s.byID))
	}
}
