package replicationtest

import (
	"tramxa/replication/spoke"
)

// Mail returns a station's mail client for the given nodes, or for all if none are given. It
// needs Options.Links.
func (w *Cluster) Mail(s *Station, nodes ...*Node) *spoke.Mail {
	w.T.Helper()
	u := w.Updates(s, nodes...)
	return &spoke.Mail{Dialer: u.Dialer, Addresses: u.Addresses}
}

// Link returns the address of the node's link port.
func (n *Node) Link() string { return n.link }
