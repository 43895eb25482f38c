package appliance

import (
	"context"

	"tramxa/appliance/access"
	"tramxa/appliance/store"
)

// A Loss describes saved records that the station has lost.
type Loss = store.Loss

// Losses returns the losses that the head has not acknowledged.
func (s *Station) Losses() []Loss { return s.store.Losses() }

// AcknowledgeLosses records that the head knows of the losses, so that they are no longer reported.
func (s *Station) AcknowledgeLosses(ctx context.Context, by access.Caller) error {
	if err := by.Require(access.Head); err != nil || len(s.Losses()) == 0 {
		return err
	}
	if err := s.LogAccess(ctx, by.Number, AccessEvent{What: access.KindLossAcknowledged}); err != nil {
		return err
	}
	return s.store.AcknowledgeLosses()
}
