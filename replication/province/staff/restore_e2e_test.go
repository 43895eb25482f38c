//go:build e2e

package staff_test

import (
	"testing"

	"tramxa/appliance/auth"
	"tramxa/replication/fsm"
	"tramxa/replication/province/staff"
)

// Below fold version 4, each node confirms its own accounts.
func TestSuspendedLocalAccounts(t *testing.T) {
	p, ctx := newProvince(t, fsm.DocumentsFold-1), t.Context()
	for _, file := range p.files {
		p.want(file.AddAccount(ctx, 1, "lan", password), nil)
		p.want(file.SetSuspended("lan", true), nil)
	}
	p.login(0, "lan", password, "", auth.ErrSuspended)
	p.want(p.at[0].Confirm(ctx, console, "lan"), nil)
	p.login(0, "lan", password, "", nil)
	p.login(1, "lan", password, "", auth.ErrSuspended)

	const next = "mưa rơi ba bến"
	lan := staff.Actor{Login: "lan"}
	p.want(p.at[0].SetPassword(ctx, lan, "lan", next), staff.ErrSelf)
	_, err := p.at[0].ChangeOwnPassword(ctx, lan, "not her password", next)
	p.want(err, auth.ErrBadCredentials)
	_, err = p.at[0].ChangeOwnPassword(ctx, lan, password, next)
	p.want(err, nil)

	// In the desk the confirmed account wins, whether a suspended one moves in before or after it.
	for _, n := range p.Nodes {
		p.want(n.Hub().AllowLevel(fsm.DocumentsFold), nil)
	}
	p.open(fsm.DocumentsFold)
	for _, node := range []int{1, 0, 2} {
		p.want(p.at[node].Maintain(ctx), nil)
	}
	p.login(2, "lan", next, "", nil)
	p.login(2, "lan", password, "", auth.ErrBadCredentials)
}
