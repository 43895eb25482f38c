package hubcmd

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"tramxa/appliance/clock"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

func Operator(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("operator", "Manage the accounts that can log in to the hub")
	c := nodecli.NewHubCall(f, std)
	var q hubnode.OperatorRequest
	f.StringVar(&q.Name, "name", "", "the user's full name")
	f.StringVar((*string)(&q.Role), "role", string(staff.Operator), "operator, analyst, auditor or agency")
	f.BoolVar(&q.MustFactor, "factor", true, "require the user to set up a second factor at the first login")
	f.StringVar(&q.Why, "why", "", "reason to record in the audit log")
	cli.LimitFlagsTo(f, "add", "name", "role", "factor")
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List the accounts", "--dir hub", func(ctx context.Context, _ []string) error {
		return nodecli.Get(ctx, c, "/v1/operators", showOperators)
	}))
	change := func(do string) cli.Action {
		return func(ctx context.Context, args []string) error {
			if q.Do, q.Login = do, args[0]; do == "role" {
				q.Role = staff.Role(args[1])
			}
			return c.With(ctx, func(node *control.Client) error { return sendOperator(ctx, node, q, *c.JSON, std) })
		}
	}
	cli.AddSubcommand(cmd, "add LOGIN", "Create an account on all nodes; reads the password from standard input", "lan --name 'Trần Thị Lan' --dir hub", change("add"))
	cli.AddSubcommand(cmd, "reset LOGIN", "Set a new password, read from standard input, and remove the second factor", "lan --dir hub", change("reset")).
		Long = "This is how the only operator regains access."
	cli.AddSubcommand(cmd, "role LOGIN ROLE", "Set the role: operator, analyst, auditor or agency", "lan analyst --dir hub", change("role"))
	cli.AddSubcommand(cmd, "disable LOGIN", "Disable an account and end its sessions; refused for the last operator", "lan --dir hub", change("disable"))
	cli.AddSubcommand(cmd, "enable LOGIN", "Enable a disabled account", "lan --dir hub", change("enable"))
	cli.AddSubcommand(cmd, "confirm LOGIN", "Reactivate an account that a restore suspended", "lan --dir hub", change("confirm"))
	return cmd
}

func sendOperator(ctx context.Context, c *control.Client, q hubnode.OperatorRequest, asJSON bool, std cliout.Stdio) (err error) {
	if q.Do == "add" || q.Do == "reset" {
		if !asJSON {
			fmt.Fprintln(std.Err, "mật khẩu mới / new password:")
		}
		if q.Password, err = nodecli.ReadSecret(std.In); err != nil {
			return err
		}
	}
	var list []hubnode.OperatorInfo
	if err := c.Post(ctx, "/v1/operators", q, &list); err != nil {
		return err
	}
	if asJSON {
		return cliout.WriteJSON(std.Out, list)
	}
	return showOperators(std.Out, list)
}

func showOperators(w io.Writer, list []hubnode.OperatorInfo) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "login\tname\trole\tstate")
	for _, l := range list {
		state := "password alone"
		switch {
		case l.Disabled:
			state = "disabled"
		case l.Suspended:
			state = "suspended since the restore"
		case l.Local:
			state = "on this node only, until all nodes are updated"
		case l.Factor:
			state = "password and second factor"
		case l.MustFactor:
			state = "sets up a second factor at the next login"
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", l.Login, l.Name, l.Role, state)
	}
	return t.Flush()
}

func Audit(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("audit", "Show the audit log, newest entry first", "--who lan --from 2027-01-01 --dir hub")
	dir := nodecli.DirFlag(f, "hub node")
	who := f.String("who", "", "only entries of this login")
	find := f.String("find", "", "only entries that contain this text, such as a person's ID")
	from := f.String("from", "", "first day, such as 2027-01-01")
	to := f.String("to", "", "last day")
	persons := f.Bool("persons", false, "only accesses to personal data")
	limit := f.Int("limit", 200, "maximum number of entries")
	asJSON := nodecli.JSONFlag(f)
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		q := url.Values{"who": {*who}, "find": {*find}, "from": {*from}, "to": {*to}, "persons": {strconv.FormatBool(*persons)}, "limit": {strconv.Itoa(*limit)}}
		return nodecli.WithHub(ctx, *dir, func(c *control.Client) error {
			return nodecli.CallAndShow(ctx, c, http.MethodGet, "/v1/audit", q, nil, *asJSON, std.Out, func(w io.Writer, list []staff.Entry) error {
				t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
				fmt.Fprintln(t, "when\twho\tfrom\twhat\twhy\tabout")
				for _, e := range list {
					fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\n", e.At.In(clock.Country).Format(time.DateTime), e.Who, e.From, e.What, e.Why, e.About)
				}
				if len(list) == *limit {
					fmt.Fprintln(t, "hint: there may be older lines; raise --limit")
				}
				return t.Flush()
			})
		})
	})
}
