package hubnode

import (
	"cmp"
	"context"
	"errors"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/replication/province/access"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/pgfeed"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
)

// AccessRequest lists the items that 'hub access' confirms or revokes.
type AccessRequest struct {
	Kind access.Kind `json:"kind"`
	Keys []string    `json:"keys"`
	Why  string      `json:"why"`
}

// closePhonesEvery is the number of seconds between the leader's checks for reopened mailboxes.
const closePhonesEvery = 5

func (n *Node) openAccess(w *components) {
	o := &access.Service{Staff: n.accounts, Agency: agency.Service{Hub: n.Hub, Now: n.Hub.Now}, Stations: n.StationService(),
		Feed: pgfeed.Feed{Hub: n.Hub, Pin: n.Backups.pin, Now: n.Hub.Now}, Started: n.Hub.Now()}
	w.pages.Staff.Access = o
	handleJSON(w, "access/list", func(context.Context, struct{}) (any, error) {
		s, err := o.Status()
		return cmp.Or(s, &access.Status{Waiting: []access.Group{}}), err
	})
	for name, do := range map[string]func(context.Context, staff.Actor, access.Kind, []string) error{"confirm": o.Confirm, "revoke": o.Revoke} {
		handleJSON(w, "access/"+name, func(ctx context.Context, q AccessRequest) (any, error) {
			err := do(ctx, staff.Actor{Login: staff.Console, From: n.Config.ID, Why: q.Why}, q.Kind, q.Keys)
			if errors.As(err, new(staff.RequestError)) {
				return nil, cliout.Refusedf("%w", err)
			} else if err != nil {
				return nil, err
			}
			return o.Status()
		})
	}
	w.run(func(ctx context.Context) {
		for second := 1; ctxtime.Sleep(ctx, time.Second); second++ {
			err := n.writeQueuedAudit(ctx)
			if second%closePhonesEvery == 0 && n.IsLeader() {
				err = errors.Join(err, o.RecloseMailboxes(ctx))
			}
			if err != nil {
				w.log.For("access", n.Config.ID).Debug("cannot write queued audit entries or close phone mailboxes yet", "error", err)
			}
		}
	})
}
