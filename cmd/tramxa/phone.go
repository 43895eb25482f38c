package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/station"
)

func stationPhoneCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("phone", "Manage the collaborators' phones")
	dir := nodecli.DirFlag(f, "station")
	as := f.String("as", "", "login of the officer who does this")
	health := f.Bool("health", false, "also send the health tables to the phone")
	asJSON := jsonFlag(f)
	cli.LimitFlagsTo(f, "invite", "health")
	cli.LimitFlagsTo(f, "invite close", "as")
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List the phones", "--dir station", func(ctx context.Context, _ []string) error {
		return nodecli.WithStation(ctx, *dir, std, func(c *control.Client) error {
			return nodecli.PrintOrJSON(ctx, c, "/v1/phones", *asJSON, std.Out, showPhones)
		})
	}))
	cli.AddSubcommand(cmd, "invite LOGIN", "Create an invitation, valid for one phone and seven days",
		"hoa --dir station", func(ctx context.Context, args []string) error {
			q := url.Values{"as": {*as}, "user": args}
			if *health {
				q.Set("health", "1")
			}
			return nodecli.WithStation(ctx, *dir, std, func(c *control.Client) error {
				return c.Call(ctx, http.MethodPost, "/v1/phones", q, nil, std.Out)
			})
		})
	cli.AddSubcommand(cmd, "close ID", "Revoke a phone's access, for example when it is lost",
		"ID --dir station", func(ctx context.Context, args []string) error {
			return nodecli.WithStation(ctx, *dir, std, func(c *control.Client) error {
				return c.Call(ctx, http.MethodPost, "/v1/phones/close", url.Values{"as": {*as}, "id": args}, nil, std.Out)
			})
		})
	cli.AddSubcommand(cmd, "take FILE", "Import the slips that a phone saved to a file",
		"FILE --dir station", func(ctx context.Context, args []string) error {
			return nodecli.WithStation(ctx, *dir, std, func(c *control.Client) error {
				file, err := os.Open(args[0])
				if err != nil {
					return err
				}
				defer file.Close()
				return c.Call(ctx, http.MethodPost, "/v1/phones/letters", nil, file, std.Out)
			})
		})
	return cmd
}

func showPhones(w io.Writer, list []station.PhoneInfo) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "id\tcollaborator\tphone\tstate\tlast letter\trows that came late")
	for _, p := range list {
		fmt.Fprintf(t, "%.8s\t%s\t%s\t%s\t%s\t%d\n", p.ID, p.User, p.Device, p.State, cliout.ShortTime(p.Heard.Local()), p.Late)
	}
	return t.Flush()
}
