package stations

import (
	"cmp"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
)

// mintsFold is the data level from which an invitation can carry a nationally unique mint. A station
// that is invited earlier gets such a mint when it first connects.
const mintsFold = 5

// mint returns the mint of a station that is created with the invitation.
func (i invitation) mint() uint32 { return cmp.Or(i.Mint, uint32(i.Station)) }

// mintFor returns a nationally unique mint for an invitation to a commune, or 0 if the hub cannot grant one.
func (o *Service) mintFor(v *fsm.View, unit string) (uint32, error) {
	if fold, err := v.FoldVersion(); err != nil || fold < mintsFold {
		return 0, err
	}
	return o.Hub.FreeMint(v, unit)
}

// CreatedByInvitation reports whether a station was created from an invitation that gave it a mint
// unique only within the province. It is false for a station older than its invitation. See
// hub.Options.Invited.
func CreatedByInvitation(v *fsm.View, s fsm.StationRow) (bool, error) {
	doc, err1 := invitations.Get(v, keyOf(s.Station))
	epoch, _, err2 := v.Epoch(s.Station, s.Epoch)
	if err := cmp.Or(err1, err2); err != nil || doc.Value.Used == nil || doc.Value.Mint != 0 {
		return false, err
	}
	g, err := journal.ParseGenesis(epoch.Genesis)
	return err == nil && g.Created >= doc.Value.Until.Add(-doc.Value.ttl()).Unix(), err
}
