package replicationtest

import (
	"time"

	"tramxa/appliance/journal"
)

// Settle gives a station that has written nothing another mint number, commune and beginning.
func (s *Station) Settle(mint uint32, unit string, created time.Time) {
	s.Origin.Mint = mint
	s.Genesis = journal.Genesis{Origin: s.Origin, Unit: unit, Created: created.Unix()}
	s.Genesis.Sign(s.Key)
	for l := range s.lanes {
		s.lanes[l].hashes = []journal.Hash{journal.Base(s.Genesis, journal.Lane(l))}
	}
}
