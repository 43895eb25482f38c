package station

import "tramxa/appliance/exchange/unmatched"

// suspense opens what the province has said about movers and doubles; nil without a province.
func (n *Node) suspense() *unmatched.List {
	n.beside.mu.Lock()
	defer n.beside.mu.Unlock()
	if n.beside.suspense == nil && len(n.Config.Hub) > 0 {
		key := n.Store().Keys().Data.Bytes
		n.beside.suspense = unmatched.Open(n.Dir, key[:])
	}
	return n.beside.suspense
}
