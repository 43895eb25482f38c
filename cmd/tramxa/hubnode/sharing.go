package hubnode

func (n *Node) openSharing(w *work) {}
