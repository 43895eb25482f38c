package station

import "tramxa/appliance/suspense"

// suspense opens what the province has said about movers and doubles; nil without a province.
func (n *Node) suspense() *suspense.List {
	n.beside.mu.Lock()
	defer n.beside.mu.Unlock()
	if n.beside.suspense == nil && len(n.Config.Hub) > 0 {
		key := n.Store().Keys().Data.Bytes
		n.beside.suspense = suspense.Open(n.Dir, key[:])
	}
	return n.beside.suspense
}
