package hubnode

import (
	"errors"
	"net/http"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/hub"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
)

// MemberResponse is the output of 'hub member add', 'remove' and 'replace'.
type MemberResponse struct {
	Added   string             `json:"added,omitempty"`
	Removed string             `json:"removed,omitempty"`
	Members []hub.MemberStatus `json:"members"`
}

// changeMembers serves 'hub member add', 'remove' and 'replace'.
func changeMembers(h *hub.Hub, w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	p, old := hub.Peer{ID: q.Get("id"), Raft: q.Get("raft"), Link: q.Get("link")}, q.Get("remove")
	if old == "" && p.ID == "" {
		return cliout.Usagef("name a node to add or to remove")
	}
	c := hub.Change{Remove: old, Add: p}
	if _, led := h.Leader(); led && h.HasDocuments() { // a degraded hub must be repairable even if the audit log cannot be written
		_ = staff.Record(r.Context(), h, staff.Entry{Who: staff.Console, What: "member.change", About: c.String(), From: h.Status().Node})
	}
	err := h.ChangeMembers(r.Context(), c)
	if errors.Is(err, hub.ErrMajority) {
		return &cliout.ExitError{Err: hint.Wrap(err, "'tramxa hub member list' shows which nodes respond"), Code: cliout.ExitRefused}
	}
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, MemberResponse{Added: p.ID, Removed: old, Members: h.Members(r.Context())})
}

// savePeers writes the hub's members to the node's configuration file for the next start, which
// may be of an older version.
func savePeers(dir string, peers []hub.Peer) error {
	return config.UpdateHub(dir, func(c *config.Hub) {
		c.Peers = nil
		for _, p := range peers {
			c.Peers = append(c.Peers, config.Peer(p))
		}
	})
}
