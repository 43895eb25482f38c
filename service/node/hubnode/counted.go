package hubnode

import (
	"context"

	"tramxa/replication/link"
	"tramxa/replication/province/movers"
)

var _ link.PersonFinder = auditedLink{}

// Counted implements link.PersonFinder.
func (a auditedLink) Counted(ctx context.Context, p link.Peer, q link.CountedQuery) (link.CountedAnswer, error) {
	if err := a.CheckPeer(p); err != nil {
		return link.CountedAnswer{}, err
	}
	return movers.Counted(ctx, a.Hub, p.Station, q)
}
