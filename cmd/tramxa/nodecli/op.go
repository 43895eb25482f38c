package nodecli

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tramxa/cmd/internal/cli"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/control"
	"tramxa/service/node/process/op"
)

// Command returns the command that o declares. The other parameters are those of NewCall.
func Command(o op.Op, std cliout.Stdio, of string, open func(dir string) control.Opener) *cobra.Command {
	cmd, f := cli.New(o.Use, o.Short, o.Example)
	cmd.Long = o.Long
	c := NewCall(f, std, of, open)
	runs := o.Route != "" || o.Local != nil
	if runs {
		cli.Run(cmd, c.action(f, o, o.Sub != nil))
	}
	asJSON := f.Lookup("json")
	if o.Sub == nil && o.Show == nil && o.Local == nil {
		asJSON.Usage, asJSON.DefValue = "the output is always JSON", "true"
	}
	c.AddOps(cmd, o.Sub...)
	if !runs && !o.NoDefault {
		cli.SetDefault(cmd.Commands()[0])
	}
	return cmd
}

// AddOps adds ops to parent as subcommands. c must have been made with the flags of parent.
func (c Call) AddOps(parent *cobra.Command, ops ...op.Op) {
	for _, o := range ops {
		cli.AddSubcommand(parent, o.Use, o.Short, o.Example, c.action(parent.PersistentFlags(), o, true)).Long = o.Long
	}
}

// Run runs o on the node in dir, for a command that chooses among several nodes. f has the flags of o and --json.
func Run(ctx context.Context, o op.Op, f *pflag.FlagSet, std cliout.Stdio, dir string, open func(dir string) control.Opener) error {
	return Call{&dir, new(f.Lookup("json").Value.String() == "true"), std.Out, std, open}.action(f, o, false)(ctx, nil)
}

// A textFlag collects the values of a flag. Package op parses them.
type textFlag struct {
	kind   string
	values []string
	users  string // the commands that take it
}

func (t *textFlag) String() string     { return "" }
func (t *textFlag) Type() string       { return t.kind }
func (t *textFlag) Set(s string) error { t.values = append(t.values, s); return nil }

// action defines those flags of o that f lacks, and returns the action that runs o. If other
// commands share f, their help leaves out the flags that they do not take.
func (c Call) action(f *pflag.FlagSet, o op.Op, shared bool) cli.Action {
	flags := make(map[string]pflag.Value)
	for _, p := range op.Params(o.Request) {
		name := p.Flag()
		if name == "" {
			continue
		}
		if f.Lookup(name) == nil {
			defineFlag(f, p, o.HelpArgs[name])
		}
		flags[name] = f.Lookup(name).Value
		if t, ok := flags[name].(*textFlag); ok && shared && !p.Has("all") {
			t.users += " " + strings.Fields(o.Use)[0]
			cli.LimitFlagsTo(f, t.users, name)
		}
	}
	return func(ctx context.Context, args []string) error {
		values := url.Values{}
		for name, v := range flags {
			if t, ok := v.(*textFlag); ok {
				values[name] = t.values
			} else { // a hand-written command has defined the flag
				values.Set(name, v.String())
			}
		}
		client := op.Client{Stdio: c.std, Dir: *c.Dir, JSON: *c.JSON}
		m, err := o.NewMessage(client, values, args)
		if err != nil {
			return err
		}
		defer m.Close()
		if o.Local != nil {
			return o.Local(client, m.Request)
		}
		if m.Saver != nil {
			return m.Saver.Save(client, func() ([]byte, error) {
				var response bytes.Buffer
				err := c.With(ctx, func(node *control.Client) error { return node.Call(ctx, m.Method, m.Path, m.Query, m.Body, &response) })
				return response.Bytes(), err
			})
		}
		return c.With(ctx, func(node *control.Client) error { return c.send(ctx, node, m, o) })
	}
}

func defineFlag(f *pflag.FlagSet, p op.Param, helpArgs []any) {
	kind := cmp.Or(map[string]string{"bool": "bool", "int": "int", "time.Duration": "duration"}[p.Type.String()], "string")
	help := strings.NewReplacer("{", "`", "}", "`").Replace(p.Tag.Get("help"))
	if helpArgs != nil {
		help = fmt.Sprintf(help, helpArgs...)
	}
	g := f.VarPF(&textFlag{kind: kind}, p.Flag(), "", help)
	if kind == "bool" {
		g.NoOptDefVal, g.DefValue = "true", "false"
	}
	if value := p.Tag.Get("default"); value != "" { // pflag prints the default only of its own types
		if kind == "string" {
			value = `"` + value + `"`
		}
		g.Usage += " (default " + value + ")"
	}
}

// send sends m to the node and prints the response, with o.Show or as JSON.
func (c Call) send(ctx context.Context, node *control.Client, m *op.Message, o op.Op) error {
	var response bytes.Buffer
	if err := node.Call(ctx, m.Method, m.Path, m.Query, m.Body, &response); err != nil {
		return err
	}
	asJSON := *c.JSON || o.PipesJSON && !cliout.IsTerminal(c.Out)
	if o.Show != nil && (!asJSON || o.ShowJSON) {
		return o.Show(op.Output{Writer: c.Out, Err: c.std.Err, Request: m.Request}, response.Bytes())
	}
	if _, err := c.Out.Write(response.Bytes()); err != nil {
		return err
	}
	canFail := m.Method == http.MethodPost || o.JSONFails
	if o.Show == nil || !canFail {
		return nil
	}
	// The JSON is printed. Show still runs, for its error and its warnings.
	out := op.Output{Writer: io.Discard, Err: io.Discard, Request: m.Request}
	if o.JSONWarns {
		out.Err = c.std.Err
	}
	return o.Show(out, response.Bytes())
}

// Strict makes the subcommands of cmd reject the flags that their help leaves out, and returns cmd.
func Strict(cmd *cobra.Command) *cobra.Command {
	cmd.PersistentPreRunE = func(sub *cobra.Command, _ []string) (err error) {
		sub = cli.DefaultOf(sub)
		cmd.PersistentFlags().VisitAll(func(g *pflag.Flag) {
			if t, ok := g.Value.(*textFlag); ok && t.values != nil && !slices.Contains(strings.Fields(t.users), sub.Name()) {
				err = cliout.Usagef("%s does not take --%s", sub.Name(), g.Name)
			}
		})
		return err
	}
	return cmd
}
