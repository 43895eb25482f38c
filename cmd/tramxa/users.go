package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/station"
)

func stationUserCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("user", "Manage the station's users")
	cmd.Long = `add and reset read the password from standard input and print JSON. Common passwords are rejected.`
	dir := nodecli.DirFlag(f, "station")
	name := f.String("name", "", "the user's full name")
	role := f.String("role", "officer", "head, officer, collaborator, technician or auditor")
	as := f.String("as", "", "login of the head under whose name the user is added (default: the first active head)")
	asJSON := jsonFlag(f)
	cli.LimitFlagsTo(f, "add", "name", "role", "as")
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List the users", "--dir station", func(ctx context.Context, _ []string) error {
		return nodecli.WithStation(ctx, *dir, std, func(c *control.Client) error {
			return nodecli.PrintOrJSON(ctx, c, "/v1/users", *asJSON, std.Out, showUsers)
		})
	}))
	send := func(path string) cli.Action {
		return func(ctx context.Context, args []string) error {
			return nodecli.WithStation(ctx, *dir, std, func(c *control.Client) error {
				password, err := nodecli.ReadSecret(std.In)
				if err != nil {
					return err
				}
				b, err := json.Marshal(station.UserRequest{Login: args[0], Name: *name, Role: *role, Password: password, As: *as})
				if err != nil {
					return err
				}
				return c.Call(ctx, http.MethodPost, path, nil, bytes.NewReader(b), std.Out)
			})
		}
	}
	cli.AddSubcommand(cmd, "add LOGIN", "Add a user; reads the password from standard input", "lan --name 'Trần Thị Lan' --role head --dir station < password.txt", send("/v1/users"))
	cli.AddSubcommand(cmd, "reset LOGIN", "Set a new password, read from standard input", "lan --dir station", send("/v1/password"))
	return cmd
}

func showUsers(w io.Writer, list []station.UserInfo) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "number\tlogin\trole\tstate")
	for _, u := range list {
		state := "may log in"
		switch {
		case u.Disabled:
			state = "disabled"
		case !u.Account:
			state = "no password here"
		}
		fmt.Fprintf(t, "%d\t%s\t%s\t%s\n", u.Number, u.Login, u.Role, state)
	}
	return t.Flush()
}
