package hubnode

func (n *Node) openStations(w *work) {}
