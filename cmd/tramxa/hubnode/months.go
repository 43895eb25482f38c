package hubnode

func (n *Node) openMonths(w *work) {}
