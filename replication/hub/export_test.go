package hub

// PretendRestored gives the hub the lineage that a restore would.
func (h *Hub) PretendRestored() { h.stream.setLineage(Lineage{1}) }

// HandOver makes another node the leader.
func (h *Hub) HandOver() error { return h.raft.LeadershipTransfer().Error() }

// PretendJustElected makes the leader wait for earlier entries until ready is called.
func (h *Hub) PretendJustElected() (ready func()) {
	term := h.ready.Swap(0)
	return func() { h.ready.Store(term) }
}
