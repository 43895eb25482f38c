package hub

import (
	"cmp"
	"net"
	"net/url"

	"tramxa/replication/downlink"
	"tramxa/replication/enrolment"
	"tramxa/replication/fsm"
)

// Addresses returns where stations and district servers reach the hub. public is false if the hub has no
// public addresses; the list then has that of the phones' site, if any, and those of the nodes' link ports.
func (h *Hub) Addresses() (list []string, public bool) {
	_ = h.View(func(v *fsm.View) error { // a node that cannot read its state stops
		doc, err := downlink.Addresses.Collection.Get(v, StationDocumentKey)
		list = doc.Value.List
		return err
	})
	if len(list) > 0 {
		return list, true
	}
	if site, err := url.Parse(h.PhoneSite()); err == nil && site.Scheme == "https" {
		list = append(list, net.JoinHostPort(site.Hostname(), cmp.Or(site.Port(), "443")))
	}
	for _, p := range h.Peers() {
		list = append(list, p.Link)
	}
	return enrolment.MergeAddresses(list), false
}

// SignAddresses signs a with this node's key.
func (h *Hub) SignAddresses(a *downlink.PublicAddresses) error { return a.Sign(h.o.Node) }
