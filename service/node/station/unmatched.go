package station

import "tramxa/appliance/exchange/unmatched"

// unmatchedMoves returns the hub's list of unmatched moves and duplicates, or nil if the
// station has no hub.
func (n *Node) unmatchedMoves() *unmatched.List {
	n.lazy.mu.Lock()
	defer n.lazy.mu.Unlock()
	if n.lazy.suspense == nil && (len(n.Config.Hub) > 0 || n.Config.HubPin != "") {
		key := n.Store().Keys().Data.Bytes
		n.lazy.suspense = unmatched.Open(n.Dir, key[:])
	}
	return n.lazy.suspense
}
