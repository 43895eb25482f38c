package station

import "tramxa/appliance/exchange/unmatched"

// unmatchedMoves returns the hub's list of unmatched moves and duplicates, or nil if the
// station has no hub.
func (n *Node) suspense() *unmatched.List {
	n.beside.mu.Lock()
	defer n.beside.mu.Unlock()
	if n.beside.suspense == nil && len(n.Config.Hub) > 0 {
		key := n.Store().Keys().Data.Bytes
		n.beside.suspense = unmatched.Open(n.Dir, key[:])
	}
	return n.beside.suspense
}
