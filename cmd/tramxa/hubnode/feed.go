package hubnode

func (n *Node) openFeed(w *work) {}
