// Package nationcmd defines the commands of 'tramxa nation'.
package nationcmd

import (
	"context"
	"log/slog"
	"net/url"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/hubcmd"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/nationnode"
	"tramxa/service/node/office/officeapi"
	"tramxa/service/node/office/papercmd"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

// Command returns the command group.
func Command(std cliout.Stdio) *cobra.Command {
	office := hubcmd.Office{Level: "nation", Node: "nation", Open: nationnode.Opener, Flags: scopeFlags}
	of := func(o op.Op) *cobra.Command { return nodecli.Command(o, std, "nation", nationnode.Opener) }
	return cli.Group("nation", "The server that adds up the provinces, in PostgreSQL", slices.Concat(
		[]*cobra.Command{initCommand(std), runCommand(std), of(nationnode.StatusCommand)},
		office.Commands(std),
		[]*cobra.Command{of(papercmd.NationCommand)},
		[]*cobra.Command{nodecli.Strict(of(officeapi.EditionsCommand)), of(nationnode.MatchCommand), of(nationnode.MigrationCommand), nodecli.Strict(of(nationnode.RegionsCommand))},
		[]*cobra.Command{pagesCommand(std), passwordCommand(std), of(nationnode.AcceptKeyCommand)},
		[]*cobra.Command{nodecli.Operator(std, "nation", nationnode.Opener), of(nationnode.AccessCommand), nodecli.Audit(std, "nation", nationnode.Opener)},
	)...)
}

// scopeFlags defines the flags that select a part of the nation.
func scopeFlags(f *pflag.FlagSet, q url.Values) {
	set := func(name string) func(string) error {
		return func(value string) error {
			q.Set(name, value)
			return nil
		}
	}
	f.Func("province", "only the province with this `code`, by communes", set("province"))
	f.Func("region", "only the region with this `code`, by provinces", set("region"))
	f.BoolFunc("by-region", "the nation by regions instead of by provinces", set("by-region"))
}

func newCall(f *pflag.FlagSet, std cliout.Stdio) nodecli.Call {
	return nodecli.NewCall(f, std, "nation", nationnode.Opener)
}

func runCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("run", "Serve the national pages until stopped; waits for PostgreSQL if it is down", "--dir nation")
	dir := nodecli.DirFlag(f, "nation")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		log := cliout.NewLogger(std.Err, slog.LevelInfo)
		defer log.RecordPanics(*dir)()
		n, err := nationnode.Open(*dir, nationnode.Options{Log: log})
		if err != nil {
			return err
		}
		defer n.Close()
		if err := n.Start(ctx, std.Out); err != nil {
			return err
		}
		<-ctx.Done()
		return nil
	})
}
