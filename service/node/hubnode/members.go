package hubnode

import (
	"errors"
	"net/http"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/hub"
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
func (n *Node) changeMembers(r *http.Request) (any, error) {
	q := r.URL.Query()
	p, old := hub.Peer{ID: q.Get("id"), Raft: q.Get("raft"), Link: q.Get("link")}, q.Get("remove")
	if old == "" && p.ID == "" {
		return nil, cliout.Usagef("name a node to add or to remove")
	}
	c := hub.Change{Remove: old, Add: p}
	if _, led := n.Leader(); led && c.Check() == nil {
		// The entry comes first, because a node that has removed itself can no longer write.
		// A degraded hub must be repairable even if it cannot be stored.
		_ = n.audit(r.Context(), n.console(), "member.change", c.String())
	}
	err := n.ChangeMembers(r.Context(), c)
	if errors.Is(err, hub.ErrMajority) {
		err = &cliout.ExitError{Err: hint.Wrap(err, "'tramxa hub member list' shows which nodes respond"), Code: cliout.ExitRefused}
	}
	if err != nil {
		return nil, err
	}
	return MemberResponse{Added: p.ID, Removed: old, Members: n.Members(r.Context())}, nil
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
