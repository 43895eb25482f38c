package district

import (
	"path/filepath"

	"tramxa/replication/identity"
)

// loadRevocations enforces the stored revocations. They have their own file because the roster of a
// restored hub may lack some.
func (s *Server) loadRevocations() {
	var err error
	if s.revoked, err = s.id.Pin.ReadRevocations(s.o.FS, filepath.Join(s.o.Dir, identity.RevokedFile)); err != nil {
		s.o.Log.Warn("cannot read the revoked nodes; using those of the roster", "error", err)
	}
	s.revoked.Enforce()
}

// newRevocations returns the valid revocations of a roster that the server lacks. s.mu must be held.
func (s *Server) newRevocations(r Roster) identity.Revocations {
	return r.Revoked.Without(s.revoked).Of(s.id.Pin)
}

// addRevocations enforces and stores the revocations of a roster. s.mu must be held.
func (s *Server) addRevocations(r Roster) {
	added := s.newRevocations(r)
	if len(added) == 0 {
		return
	}
	added.Enforce()
	s.revoked = s.revoked.Union(added)
	if err := s.revoked.Write(s.o.FS, filepath.Join(s.o.Dir, identity.RevokedFile)); err != nil {
		s.o.Log.Warn("cannot save the revoked nodes", "error", err)
	}
}

// isCurrent reports whether a bundle's reply is at least as new as the last one. A new revocation proves
// that, because the revoked node may have dated its last reply in the future. s.mu must be held.
func (s *Server) isCurrent(reply Reply) bool {
	roster, _ := parseRoster(reply.Roster, s.id) // an invalid roster is empty
	return !reply.At.Before(s.state.HubTime) || len(s.newRevocations(roster)) > 0
}
