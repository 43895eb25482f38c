package hub

// PretendRestored gives the hub the lineage that a restore would.
func (h *Hub) PretendRestored() { h.stream.setLineage(Lineage{1}) }
