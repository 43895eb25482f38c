package hubnode

func (n *Node) openMovers(w *work) {}
