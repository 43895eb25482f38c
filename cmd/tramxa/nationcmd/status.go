package nationcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/hint"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/nation"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/nationnode"
	"tramxa/service/node/staffctl"
)

func statusCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("status", "Show the database servers and each province's feed", "--dir nation")
	cmd.Long = "The exit code is 4 if the main server is down, and 1 if a province's figures were received but cannot be shown."
	c := newCall(f, std)
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		var s nationnode.Status
		err := c.With(ctx, func(node *control.Client) error { return node.Get(ctx, "/v1/status", nil, &s) })
		if err == nil {
			err = printStatus(c, s)
		}
		if err != nil {
			return err
		}
		return failure(s)
	})
}

func acceptKeyCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("accept-key PROVINCE KEY", "Accept the new key with which a province signs its summaries", "52 3fa85f6457174562 --dir nation")
	cmd.Long = "Ask the province's operator for the key in 'tramxa hub feed status'. Its first 16 digits are enough."
	c := newCall(f, std)
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		code, err := nation.ParseCode(args[0])
		if err != nil {
			return cliout.Usagef("%v", err)
		}
		var s nationnode.Status
		err = c.With(ctx, func(node *control.Client) error {
			return node.Post(ctx, "/v1/key", nationnode.KeyRequest{Province: code, Key: args[1]}, &s)
		})
		if err != nil {
			return err
		}
		return printStatus(c, s)
	})
}

var advice = map[nation.State]string{
	nation.Silent:      "counted as missing; give these provinces their files from feed-urls",
	nation.Late:        "their last figures are shown; ask them to check 'tramxa hub feed status'",
	nation.NoSummaries: "counted as missing; their hubs must update tramxa",
	nation.KeyChanged:  "counted as missing; ask each for the key in 'tramxa hub feed status', then run 'tramxa nation accept-key'",
	nation.Invalid:     "counted as missing; ask them to run 'tramxa hub feed run --anew'",
	nation.Unavailable: "counted as missing until their tables can be read again",
	nation.Misplaced: "another province's hub fed it, so it is neither counted nor matched. To clear province NN: stop that hub's feed; run 'tramxa nation match'; " +
		"as the PostgreSQL administrator, run DROP SCHEMA tramxa_NN CASCADE on its server and UPDATE tramxa_nation.province SET key = NULL WHERE code = NN " +
		"on the main server; run 'tramxa nation init' again, and 'tramxa nation password NN'",
}

func printStatus(c nodecli.Call, s nationnode.Status) error {
	if *c.JSON {
		return cliout.WriteJSON(c.Out, s)
	}
	var b strings.Builder
	if s.Running {
		fmt.Fprintf(&b, "the national server is running, with pages at http://%s\n", s.Page)
	} else {
		b.WriteString("the national server is not running\n")
	}
	_ = nationnode.ShowSites(&b, s.Sites) // a Builder does not fail
	for _, server := range s.Servers {
		kind, state := "main server", fmt.Sprintf("up, %d provinces", len(server.Provinces))
		if server.Worker {
			kind = "worker"
		}
		if !server.Up {
			state = "DOWN"
		} else if server.Outdated {
			state += "; its tables are those of another release: run 'tramxa nation init' again"
		}
		fmt.Fprintf(&b, "%s %s: %s\n", kind, server.Location, state)
	}
	showProvinces(&b, s.Provinces)
	for _, state := range nation.States {
		if codes := inState(s, state); codes != "" && advice[state] != "" {
			fmt.Fprintf(&b, "%s (%s): %s\n", state, codes, advice[state])
		}
	}
	showMatchingStatus(&b, s.Matching)
	_ = cliout.WriteChecks(&b, s.Checks)
	_ = staffctl.ShowRestore(&b, "nation", s.Restore)
	_, err := io.WriteString(c.Out, b.String())
	return err
}

func showProvinces(b *strings.Builder, list []nation.ProvinceStatus) {
	if len(list) == 0 {
		return
	}
	t := tabwriter.NewWriter(b, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "code\tprovince\tstate\tlast sync\tstations\tpinned key")
	for _, p := range list {
		fed, stations := "-", "-"
		if !p.FedAt.IsZero() {
			fed, stations = cliout.ShortTime(p.FedAt), strconv.Itoa(p.Stations)
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%.16s\n", p.Code, p.Name, p.State, fed, stations, p.Key)
	}
	_ = t.Flush() // a Builder does not fail
}

func inState(s nationnode.Status, state nation.State) string {
	var codes []string
	for _, p := range s.Provinces {
		if p.State == state {
			codes = append(codes, p.Code)
		}
	}
	return strings.Join(codes, " ")
}

// failure returns the first problem that the nation's own operator must act on.
func failure(s nationnode.Status) error {
	if s.Problem != nil {
		text, _ := json.Marshal(s.Problem) // it has only strings and a number
		return control.DecodeProblem(text)
	}
	for _, server := range s.Servers {
		if !server.Up {
			return hint.Wrap(fmt.Errorf("the worker %s is down, so provinces %s are missing: %s", server.Location, strings.Join(server.Provinces, " "), server.Error),
				"start it; the national server and the hubs reconnect by themselves")
		}
	}
	for _, p := range s.Provinces {
		if p.State == nation.KeyChanged || p.State == nation.Invalid || p.State == nation.Unavailable || p.State == nation.Misplaced {
			return hint.Wrap(errors.New(strings.TrimSpace(fmt.Sprintf("province %s is %s %s", p.Code, p.State, p.Error))), advice[p.State])
		}
	}
	return nil
}
