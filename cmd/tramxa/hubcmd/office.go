package hubcmd

import (
	"net/url"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/control"
)

// An Office is a kind of server that serves the routes of package officeapi. Its methods return the commands that call them.
type Office struct {
	Level string // the command group, such as "district"
	Node  string // the server's name in the help, such as "district server"
	Open  func(dir string) control.Opener
	Flags func(*pflag.FlagSet, url.Values) // defines further flags, which set query parameters; may be nil
}

// Hub is the province's Office.
var Hub = Office{Level: "hub", Node: "hub node", Open: nodecli.HubOpener}

// Commands returns the commands board, report, figures, forecast and yearbook.
func (o Office) Commands(std cliout.Stdio) []*cobra.Command {
	return []*cobra.Command{o.Board(std), o.Report(std), o.Figures(std), o.Forecast(std), o.Yearbook(std)}
}

// call defines the common flags, which set parameters in q.
func (o Office) call(f *pflag.FlagSet, std cliout.Stdio, q url.Values) (nodecli.Call, url.Values) {
	if o.Flags != nil {
		o.Flags(f, q)
	}
	return nodecli.NewCall(f, std, o.Node, o.Open), q
}

func (o Office) Report(std cliout.Stdio) *cobra.Command {
	short := "Print a report form for one, some or all communes"
	if o.Level == Hub.Level {
		short = "Print a report form for a station, or for one, some or all communes"
	}
	cmd, f := cli.New("report", short, "--period 2026-03 --commune 23764 --dir "+o.Level,
		"--period 2026-01..2026-06 --format docx --dir "+o.Level+" > bao-cao.docx")
	r := nodecli.NewReportFlags(f, o.Node)
	if o.Level != "district" {
		queryFlag(f, r.Place, "edition", "print a signed edition: its `number`, or latest (default: the live sum)")
	}
	if o.Flags != nil {
		o.Flags(f, r.Place)
	}
	return cli.Run(cmd, r.Action(std, o.Open))
}

// queryFlag defines a flag that sets a parameter in q. Repeated values are joined with commas.
func queryFlag(f *pflag.FlagSet, q url.Values, name, usage string) {
	f.Func(name, usage, func(s string) error {
		q.Set(name, strings.Join(append(q[name], s), ","))
		return nil
	})
}
