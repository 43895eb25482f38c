package spoke

import (
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/link"
)

// hubRecord identifies a record of the register's lane at the hub.
type hubRecord struct {
	Epoch journal.Epoch   `json:"epoch"`
	Seq   journal.Seq     `json:"seq"`
	Hash  link.HashPrefix `json:"hash"` // of the chain at Seq
}

func (r hubRecord) missingFrom(out Outbox) bool {
	if r.Seq == 0 {
		return false
	}
	hash, err := out.HashAt(r.Seq)
	return err != nil || link.HashPrefixOf(hash) != r.Hash
}

// Behind reports whether the hub is known to have a record that out, the register's lane in the given
// epoch, lacks. It reads the journal, so the result changes after a rejoin without another contact.
func (s *State) Behind(epoch journal.Epoch, out Outbox) bool {
	r := s.get().Missing
	return r.Epoch == epoch && r.missingFrom(out)
}

// noteHubRecord stores the hub's last record as of the given time if the station lacks it, and
// otherwise clears the stored one.
func (s *Spoke) noteHubRecord(seq journal.Seq, hash link.HashPrefix, at time.Time) {
	r := hubRecord{s.o.Origin.Epoch, seq, hash}
	if !r.missingFrom(s.o.Outbox) {
		r, at = hubRecord{}, time.Time{}
	}
	if r != s.o.State.get().Missing {
		s.save(func(v *stateFile) { v.Missing, v.MissingAt = r, at })
	}
}

// noteWatermark calls noteHubRecord if w has the hub's watermarks.
func (s *Spoke) noteWatermark(w link.Welcome) {
	switch w.Status {
	case link.StatusWelcome, link.StatusRewound, link.StatusForked:
		m := w.Watermark(journal.LaneRegister)
		s.noteHubRecord(m.Seq, link.HashPrefixOf(m.Hash), w.Time())
	}
}
