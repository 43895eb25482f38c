package district

import (
	"bytes"
	"context"
	"net/http"
	"time"

	"tramxa/appliance/lib/bounded"
	"tramxa/replication/health"
)

const healthPath = "/v1/health"

// takeBackAfter is how long a station's newer PC must have sent no record before the district accepts one
// from the PC before it. Only the hub knows which is current, and the newer one may have been a clone.
const takeBackAfter = 7 * 24 * time.Hour

// stationHealth is a station's record, and the installation that reported before its sender.
type stationHealth struct {
	health.Stored
	Former []byte `json:"former,omitempty"`
	PC     ID     `json:"pc,omitzero"` // the sender, as in Member.PC
}

// PutHealth gives the district the station's encoded health record, unless st shows that the district
// has it or takes none.
func (c *Client) PutHealth(ctx context.Context, st State, record []byte) error {
	if record == nil || st.Health == nil || bytes.Equal(st.Health, health.Sum(record)) {
		return nil
	}
	return c.call(ctx, http.MethodPut, healthPath, "", record, nil)
}

func (s *Server) serveHealth(w http.ResponseWriter, r *http.Request, v visitor) {
	body, release := s.turns.Take(uint32(v.Station), w, r)
	defer release()
	b, _ := bounded.ReadAll(body, health.MaxSize, errMalformed) // Parse refuses the nil result
	record, err := health.Parse(b)
	if err != nil {
		Refuse(w, Invalid)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	old, from := s.state.Health[v.Station], v.install[:4]
	replaced := bytes.Equal(from, old.Former) && (record.Error == health.ErrorReplaced || s.now().Sub(old.At) < takeBackAfter)
	if next, changed := old.Merge(health.Arrival{Data: b, Install: from, Live: true, At: s.now()}); changed && !replaced {
		if !bytes.Equal(from, old.Install) {
			old.Former = old.Install
		}
		s.state.Health[v.Station] = stationHealth{next, old.Former, IDOf(v.install[:])}
		s.saveState()
	}
	w.WriteHeader(http.StatusNoContent)
}

// forgetFormerPCs marks the record of another PC as stale, and forgets its sender, if next names a new PC of that
// station. A lost PC would otherwise seem to ask for a replacement; one that runs sends its record again. s.mu must be held.
func (s *Server) forgetFormerPCs(next Roster) {
	for _, m := range next.Stations {
		h, ok := s.state.Health[m.Station]
		if old, _ := s.roster.Member(m.Station); ok && m.PC != old.PC && m.PC != (ID{}) && m.PC != h.PC {
			h.PC, h.Stale = ID{}, true
			s.state.Health[m.Station] = h
		}
	}
}

// noteClock compares the clock with the hub's time in the reply to a request that began at the given time.
func (s *Server) noteClock(hub, began time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.Skew = (max(began.Sub(hub), 0) + min(s.now().Sub(hub), 0)).Round(time.Minute)
}

// ClockSkew returns how far the clock was ahead of the hub's at the last exchange over the uplink.
func (s *Server) ClockSkew() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.Skew
}
