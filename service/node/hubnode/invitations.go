package hubnode

import (
	"context"
	"fmt"
	"io"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/replication/province/stations"
	"tramxa/service/node/cliout"
	"tramxa/service/node/op"
)

// InviteCommand is 'hub invite'.
var InviteCommand = op.Op{Use: "invite", Short: "Create an invitation code, valid for one PC and 72 hours", Example: "--unit 23764 --dir hub",
	Route: "POST /v1/invitations", Action: op.Do((*Node).invite, showInvitation), Sub: []op.Op{
		{Use: "list", Short: "List the unused invitations", Example: "--dir hub", Route: "GET /v1/invitations", Action: op.Do((*Node).listInvited, showInvited)},
		{Use: "withdraw STATION", Short: "Withdraw a station's invitation", Example: "7 --dir hub",
			Route: "POST /v1/invitations/withdraw", Action: op.Do((*Node).withdraw, showInvited)},
	}}

type inviteRequest struct {
	Unit     string          `name:"unit" help:"five-digit code of the commune"`
	Name     string          `name:"name" help:"name of the station on the pages"`
	Station  journal.Station `name:"station" help:"number of a station that was invited or set up before (default: a new station)"`
	Succeeds journal.Station `name:"succeeds" help:"number of the station that the new one will replace"`
}

func (q *inviteRequest) Prepare(op.Client) error {
	if q.Unit == "" && q.Station == 0 && q.Succeeds == 0 {
		return cliout.Usagef("hub invite takes --unit CODE, --succeeds STATION, list, or withdraw STATION")
	}
	return nil
}

func (n *Node) invite(ctx context.Context, q inviteRequest) (stations.NewInvitation, error) {
	return n.StationService().Invite(ctx, n.console(), stations.InviteRequest{Station: q.Station, Unit: q.Unit, Name: q.Name, Succeeds: q.Succeeds})
}

func (n *Node) listInvited(context.Context, struct{}) ([]stations.PendingInvitation, error) {
	return n.StationService().PendingInvitations()
}

func (n *Node) withdraw(ctx context.Context, q stationArg) ([]stations.PendingInvitation, error) {
	if err := n.StationService().WithdrawInvitation(ctx, n.console(), q.Station); err != nil {
		return nil, err
	}
	return n.StationService().PendingInvitations()
}

func showInvitation(w io.Writer, l stations.NewInvitation) error {
	_, err := fmt.Fprintf(w, "station %d of commune %s is invited until %s\ncode: %s\nhub:  %s\n"+
		"hint: the code is shown this once; type both in the station's setup, or 'tramxa station join %[4]s --hub %[5]s --dir D'\n",
		l.Station, l.Unit, cliout.ShortTime(l.Until.Local()), l.Code, strings.Join(l.Hub, ","))
	return err
}

func showInvited(w io.Writer, list []stations.PendingInvitation) error {
	for _, i := range list {
		fmt.Fprintf(w, "station %d\t%s\tuntil %s\t%s\n", i.Station, i.Unit, cliout.ShortTime(i.Until.Local()), i.Name)
	}
	_, err := fmt.Fprintf(w, "invitations not used: %d\n", len(list))
	return err
}
