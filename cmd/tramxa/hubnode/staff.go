package hubnode

func (n *Node) openStaff(w *work) {}
