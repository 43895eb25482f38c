package hub

import (
	"tramxa/replication/fsm"
	"tramxa/replication/link"
)

// CheckPeer returns link.ErrFenced unless p is a registered station that may send.
func (h *Hub) CheckPeer(p link.Peer) error {
	return h.stationError(h.fsm.View(func(v *fsm.View) error {
		_, err := activeStation(v, p)
		return err
	}))
}
