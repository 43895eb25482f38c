package hubnode

import (
	"context"

	"tramxa/replication/link"
)

var _ link.PersonFinder = auditedLink{}

// Counted implements link.PersonFinder.
func (a auditedLink) Counted(ctx context.Context, p link.Peer, q link.CountedQuery) (link.CountedAnswer, error) {
	if err := a.CheckPeer(p); err != nil {
		return link.CountedAnswer{}, err
	}
	return a.movers().Counted(ctx, p.Station, q)
}
