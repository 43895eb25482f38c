package replicationtest

import "tramxa/appliance/journal"

// NewStationOf is NewStation for the commune with the given code.
func NewStationOf(number journal.Station, seed uint64, unit string) *Station {
	s := NewStation(number, seed)
	s.Genesis.Unit = unit
	s.Genesis.Sign(s.Key)
	for l := range s.lanes {
		s.lanes[l].hashes[0] = journal.Base(s.Genesis, journal.Lane(l))
	}
	return s
}
