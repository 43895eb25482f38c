package stations

import (
	"context"
	"fmt"

	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/replication/province/staff"
)

// RevokeNode tells stations, districts and nodes to refuse a former node. Unless force is set, this node must
// have known it, because a mistyped name would leave the lost node trusted.
func (o *Service) RevokeNode(ctx context.Context, by staff.Actor, r identity.Revocation, force bool) error {
	if err := by.MayManage(); err != nil {
		return err
	}
	if err := o.Hub.SyncWithLeader(ctx); err != nil {
		return err
	}
	list := identity.Revocations{r}.Of(o.Pin)
	have, err := o.Hub.Revocations()
	switch {
	case err != nil:
		return err
	case len(list) == 0:
		return fmt.Errorf("%w: the key is not that of this hub's authority; give the file that created the nodes", hub.ErrRefused)
	case o.Hub.IsMember(r.Node):
		return fmt.Errorf("%w: node %s is a member; run 'tramxa hub member remove' or 'replace' first", hub.ErrRefused, r.Node)
	case have.Has(r.Node):
		return nil
	case !force && !o.Hub.HasSeen(r.Node):
		return fmt.Errorf("%w: this node has never heard from %s; check the name, and add --force if it is right", hub.ErrRefused, r.Node)
	}
	return o.Hub.AddRevocations(ctx, list, by.Entry(o.Hub.Now(), "member.change", "revoke "+r.Node).Edit())
}
