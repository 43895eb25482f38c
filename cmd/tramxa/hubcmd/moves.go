package hubcmd

import (
	"context"
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/movers"
	"tramxa/service/node/cliout"
)

func Moves(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("moves", "List households that moved with a slip: who left, arrived or is expected", "--dir hub")
	cmd.Long = `In JSON, a move is "confirmed" once both sides agree.`
	c := nodecli.NewHubCall(f, std)
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		return nodecli.Get(ctx, c, "/v1/moves", showMoves)
	})
}

func showMoves(w io.Writer, list []movers.Handover) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "slip\tfrom station\tleft\tpersons\tto station\tarrived\tpersons\tstate")
	for _, m := range list {
		state := "arrived"
		switch {
		case m.Altered:
			state = "not what was signed"
		case m.Also != 0:
			state = fmt.Sprintf("station %d took them in too", m.Also)
		case !m.Accepted():
			state = "awaited"
		case m.Place != "" && m.From == 0:
			state = "arrived from " + m.Place
		case m.Place != "" && m.To == 0:
			state = "arrived in " + m.Place
		case m.From == 0:
			state = "from another province, not confirmed"
		}
		fmt.Fprintf(t, "%s\t%d\t%s\t%d\t%d\t%s\t%d\t%s\n", m.Slip, m.From, m.Given, m.Persons, m.To, m.Taken, m.Arrived, state)
	}
	return t.Flush()
}
