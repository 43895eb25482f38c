package hubcmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/dhis2"
	"tramxa/service/node/cliout"
	"tramxa/service/node/hubnode"
)

func DHIS2(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("dhis2", "Export the communes' reports to DHIS2")
	c := nodecli.NewHubCall(f, std)
	var p hubnode.DHIS2PushRequest
	f.StringVar(&p.Period, "period", "", "2026-03, 2026-Q1 or 2026 (default: last month)")
	f.StringVar(&p.Address, "to", "", "HTTPS address of DHIS2 (default: the one used last)")
	f.BoolVar(&p.DryRun, "dry-run", false, "let DHIS2 validate the values without saving them")
	cli.LimitFlagsTo(f, "file push", "period")
	cli.LimitFlagsTo(f, "push", "to", "dry-run")
	cli.AddSubcommand(cmd, "mapping", "Print the table of communes and report rows as CSV",
		"--dir hub > mapping.csv", func(ctx context.Context, _ []string) error {
			return nodecli.PostAndPrint(ctx, c, "dhis2/mapping", nil, func(w io.Writer, m dhis2.Mapping) error { return m.Write(w, "csv") })
		})
	cli.AddSubcommand(cmd, "import FILE", "Import that table, filled in with DHIS2 IDs",
		"mapping.csv --dir hub", func(ctx context.Context, args []string) error {
			return importMapping(ctx, c, args[0])
		})
	cli.AddSubcommand(cmd, "file", "Print a period's dataValueSets", "--period 2026-03 --dir hub", func(ctx context.Context, _ []string) error {
		return writeValueSet(ctx, c, p.Period, std)
	})
	cli.AddSubcommand(cmd, "push", "Send each commune's values and register completion; reads a token or user:password from standard input",
		"--to https://dhis2.example --dir hub < token.txt", func(ctx context.Context, _ []string) error {
			return pushValueSet(ctx, c, p, std)
		})
	return cmd
}

func importMapping(ctx context.Context, c nodecli.Call, name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	file, err := io.ReadAll(io.LimitReader(f, dhis2.MaxFileSize+1))
	if err != nil {
		return err
	}
	return nodecli.PostAndPrint(ctx, c, "dhis2/import", file, func(w io.Writer, m dhis2.Mapping) error {
		units, rows := m.Filled()
		_, err := fmt.Fprintf(w, "the mapping has %d communes and %d rows\n", units, rows)
		return err
	})
}

func writeValueSet(ctx context.Context, c nodecli.Call, period string, std cliout.Stdio) error {
	set, err := nodecli.Post[hubnode.ValueSet](ctx, c, "dhis2/file", period)
	if err == nil {
		err = showValueSet(std.Err, set.Export)
	}
	if err != nil {
		return err
	}
	return cliout.WriteJSON(std.Out, set.File)
}

func pushValueSet(ctx context.Context, c nodecli.Call, p hubnode.DHIS2PushRequest, std cliout.Stdio) (err error) {
	if !*c.JSON {
		fmt.Fprintln(std.Err, "mã truy cập DHIS2 / token or user:password:")
	}
	if p.Secret, err = cliout.ReadSecret(std.In); err != nil {
		return err
	}
	e, err := nodecli.Post[dhis2.Export](ctx, c, "dhis2/push", p)
	if err == nil {
		err = nodecli.Print(c, e, showValueSet)
	}
	if err == nil && e.Outcome.Refused {
		return cliout.Refusedf("DHIS2 refuses values: correct the listed values and push again")
	}
	return err
}

func showValueSet(w io.Writer, e dhis2.Export) error {
	var b strings.Builder
	some := func(what string, names []string) {
		if len(names) > 0 {
			fmt.Fprintf(&b, "%s: %s\n", what, strings.Join(names, "; "))
		}
	}
	fmt.Fprintf(&b, "%s by %s: %d values of %d of %d communes\n", e.Period, e.Layout, e.Values, e.Taken, e.Communes)
	some("not closed", e.Open)
	some("sent, but not registered as complete because the register opened within the first month", e.PartMonth)
	if some("closed but incomplete", e.Partial); len(e.Partial) > 0 {
		fmt.Fprintf(&b, "  %s\n", dhis2.PartialAdvice)
	}
	some("not joined", e.NotJoined)
	some("communes without an id", e.NoUnit)
	some("rows without an id", e.NoRow)
	if o := e.Outcome; o != nil {
		if some("refused", o.Conflicts); o.DryRun {
			b.WriteString("dry run: DHIS2 saved nothing\n")
		} else {
			fmt.Fprintf(&b, "DHIS2: %d imported, %d updated, %d deleted, %d ignored\n", o.Imported, o.Updated, o.Deleted, o.Ignored)
		}
		fmt.Fprintf(&b, "%d of %d communes accepted, %d registered as complete\n", o.Accepted, len(o.Communes), o.Completed)
		if e.NoDataSet {
			b.WriteString("to register completion, fill in the form's dataset line in the mapping\n")
		}
		for _, p := range o.Problems {
			fmt.Fprintf(&b, "%s: %s\n", p.Cause, p.Advice)
			some("  communes", p.Communes)
			some("  rows", p.Rows)
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}
