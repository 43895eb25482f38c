package appliance

import (
	"context"
	"fmt"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
)

// An AccessRecord is an AccessEvent read from the access log, with its time and user.
type AccessRecord struct {
	At    time.Time
	Actor uint32 // 0: the command line
	AccessEvent
}

// AccessHistory returns the logged accesses to the given persons and households, oldest first.
// The id 0 selects the accesses to lists, questions and pages.
// It scans the whole access log, so it suits a data subject's request, not a frequently used
// page.
func (s *Station) AccessHistory(ctx context.Context, of ...population.ID) (list []AccessRecord, err error) {
	wanted := make(map[population.ID]bool)
	for _, id := range of {
		wanted[id] = true
	}
	_ = s.writePages(ctx, true) // on a full disk, the log stays readable
	log := s.store.Journal(journal.LaneAccess)
	err = log.Read(ctx, 1, func(r journal.Record) error {
		e, err := r.Envelope()
		if err != nil || e.Kind != KindAccess {
			return err
		}
		l, err := ParseAccessEvent(r.Body)
		if err != nil {
			return fmt.Errorf("record %d of the access log: %w", r.Seq, err)
		}
		if _, _, page := access.ParsePage(l.What); wanted[l.Of] || page && wanted[0] {
			list = append(list, AccessRecord{time.Unix(e.At, 0), e.Actor, l})
		}
		return nil
	})
	return list, err
}
