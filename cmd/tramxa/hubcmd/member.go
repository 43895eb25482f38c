package hubcmd

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/hub"
	"tramxa/service/node/cliout"
	"tramxa/service/node/hubnode"
)

func Member(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("member", "Add, remove and replace the hub's nodes")
	c := nodecli.NewHubCall(f, std)
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List the nodes and their state", "--dir hub", func(ctx context.Context, _ []string) error {
		return nodecli.Show(ctx, c, "GET /v1/members", nil, showMembers)
	}))
	cli.AddSubcommand(cmd, "add ID=RAFT,LINK", "Add a running node with an empty disk; it receives the state, then votes",
		"n4=10.52.0.14:8491,10.52.0.14:8492 --dir hub", func(ctx context.Context, args []string) error {
			return addMember(ctx, c, args[0], url.Values{})
		})
	cli.AddSubcommand(cmd, "remove ID", "Remove a node permanently; refused if the rest would have no majority",
		"n3 --dir hub", func(ctx context.Context, args []string) error {
			return nodecli.Show(ctx, c, "POST /v1/members", url.Values{"remove": args}, showMemberDone)
		})
	cli.AddSubcommand(cmd, "replace OLD ID=RAFT,LINK", "Replace a node whose disk is lost",
		"n3 n4=10.52.0.14:8491,10.52.0.14:8492 --dir hub", func(ctx context.Context, args []string) error {
			return addMember(ctx, c, args[1], url.Values{"remove": {args[0]}})
		})
	return cmd
}

// addMember adds node, given as ID=RAFT,LINK, to the request q and sends it.
func addMember(ctx context.Context, c nodecli.Call, node string, q url.Values) error {
	var p peerList
	if err := p.Set(node); err != nil {
		return cliout.Usagef("%v", err)
	}
	q.Set("id", p[0].ID)
	q.Set("raft", p[0].Raft)
	q.Set("link", p[0].Link)
	return nodecli.Show(ctx, c, "POST /v1/members", q, showMemberDone)
}

func showMemberDone(w io.Writer, d hubnode.MemberResponse) error {
	if d.Added != "" {
		fmt.Fprintf(w, "node %s has the state of the hub and votes\n", d.Added)
	}
	if d.Removed != "" {
		fmt.Fprintf(w, "node %s is out of the hub; do not start it again, and never give its name to another\n", d.Removed)
	}
	return showMembers(w, d.Members)
}

func showMembers(w io.Writer, list []hub.MemberStatus) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "node\tfor the others\tfor stations\tapplied\tstate")
	for _, m := range list {
		state := "ok"
		switch {
		case m.Problem != "":
			state = m.Problem
		case m.Leader:
			state = "leads"
		case !m.Voter:
			state = "is being added"
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%d\t%s\n", m.ID, m.Raft, m.Link, m.Applied, state)
	}
	return t.Flush()
}
