package hubnode

func (n *Node) openFigures(w *work) {}
