package district

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"path/filepath"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/lib/vfs"
	"tramxa/replication/health"
)

const healthPath = "/v1/health"

// recordsFile has the stations' encoded health records. Release 0.4.0 would refuse a stateFile with them.
const recordsFile = "district-health.json"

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
		next.Evidence = health.Evidence{Data: next.Data} // each contact confirms the record
		s.state.Health[v.Station] = stationHealth{next, old.Former, IDOf(v.install[:])}
		s.saveRecords()
		s.saveState()
	}
	w.WriteHeader(http.StatusNoContent)
}

// saveRecords only logs a failure, because the stations send a missing record again. s.mu must be held.
func (s *Server) saveRecords() {
	records := map[journal.Station][]byte{}
	for station, h := range s.state.Health {
		records[station] = h.Data
	}
	b, err := json.Marshal(records)
	if err == nil {
		err = vfs.WriteFileAtomic(s.o.FS, filepath.Join(s.o.Dir, recordsFile), b, 0o600)
	}
	if err != nil {
		s.o.Log.Warn("cannot save the stations' health records", "error", err)
	}
}

// loadRecords adds to the state the records whose checksums it has.
func (s *Server) loadRecords() {
	var records map[journal.Station][]byte
	if b, err := vfs.ReadFile(s.o.FS, filepath.Join(s.o.Dir, recordsFile), 2*maxMessage); err != nil || json.Unmarshal(b, &records) != nil {
		return
	}
	for station, h := range s.state.Health {
		if h.Data = records[station]; bytes.Equal(health.Sum(h.Data), h.Sum) {
			s.state.Health[station] = h
		}
	}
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
