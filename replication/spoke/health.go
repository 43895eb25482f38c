package spoke

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"tramxa/replication/health"
	"tramxa/replication/link"
)

// health returns the station's encoded health record, or nil if Options.Health is nil. It gives a
// changed record the next serial.
func (s *Spoke) health() []byte {
	if s.o.Health == nil {
		return nil
	}
	r, now := s.o.Health(), s.now()
	l := lane{Outbox: s.o.Outbox, done: s.o.Outbox.Acked()}
	if head, _ := l.Head(); head > l.done && now.Sub(l.oldestUnsent(context.Background(), now)) > 24*time.Hour {
		r.Head = uint64(head)
	}
	s.o.State.healthMu.Lock()
	defer s.o.State.healthMu.Unlock()
	stored := s.o.State.get().Health
	last, _ := health.Parse(stored) // zero if there is none
	if r.Serial, r.Version, r.ErrorOn = last.Serial, s.o.App, now.Truncate(24*time.Hour); r.Error == "" {
		r.Error, r.ErrorOn = last.Error, last.ErrorOn
	}
	if !bytes.Equal(r.Marshal(), stored) {
		r.Serial++
		s.save(func(v *stateFile) { v.Health = r.Marshal() })
	}
	return r.Marshal()
}

// offerHealth returns link.Hello.Health: the record, or only its checksum if the hub has confirmed it.
func (s *Spoke) offerHealth() []byte {
	record := s.health()
	if sum := health.Sum(record); record != nil && bytes.Equal(sum, s.o.State.get().HealthReceipt) {
		return sum
	}
	return record
}

// noteReceipt remembers which health record the hub has. A nil receipt changes nothing.
func (s *Spoke) noteReceipt(receipt []byte) {
	if receipt != nil && !bytes.Equal(receipt, s.o.State.get().HealthReceipt) {
		s.save(func(v *stateFile) { v.HealthReceipt = receipt })
	}
}

// sendHealth sends a changed health record on conn. If conn is nil, it asks for a contact only when
// the record has a new alarm; any other change waits for the next hello.
func (s *Spoke) sendHealth(conn *link.Conn) error {
	offer := s.offerHealth()
	if len(offer) <= health.SumSize || bytes.Equal(offer, s.offered) {
		return nil
	}
	if conn == nil {
		s.wanted = s.wanted || hasAlarm(offer) && !hasAlarm(s.offered)
		return nil
	}
	s.offered = offer
	if err := conn.SendHealth(offer); !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	return nil
}

// hasAlarm reports whether an encoded record shows that data are at risk today.
func hasAlarm(record []byte) bool {
	r, _ := health.Parse(record)
	return r.Damaged > 0 || r.Smart == "failing" || slices.Contains(r.Warnings, health.WarnWrites) || slices.Contains(r.Warnings, "space.full")
}
