package replicationtest

import (
	"time"

	"tramxa/appliance/journal"
)

// SetGenesis sets the mint, commune and creation time of a station that has no records yet.
func (s *Station) SetGenesis(mint uint32, unit string, created time.Time) {
	s.Origin.Mint = mint
	s.Genesis = journal.Genesis{Origin: s.Origin, Unit: unit, Created: created.Unix()}
	s.Genesis.Sign(s.Key)
	for l := range s.lanes {
		s.lanes[l].hashes = []journal.Hash{journal.Base(s.Genesis, journal.Lane(l))}
	}
}
