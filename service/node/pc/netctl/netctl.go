// Package netctl declares the commands for the connection of a station or district server.
package netctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"tramxa/replication/netcheck"
	"tramxa/replication/tunnel"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

// A Node is a station or district server.
type Node interface {
	CheckConnection(context.Context) netcheck.Result
	Proxy() netcheck.ProxySetting
	SetProxyAtConsole(context.Context, netcheck.ProxySetting) error
}

// The commands of a Node.
var (
	ConnectionCommand = op.Op{
		Use: "connection", Short: "Test the connection to the province, and name the first step that fails", Example: "--dir DIR",
		Long:  "It contacts only the configured hub, district and proxy. The exit code is 4 if the test fails.",
		Route: "POST /v1/connection", Action: op.Do(func(n Node, ctx context.Context, _ struct{}) (netcheck.Result, error) {
			return n.CheckConnection(ctx), nil
		}, showResult),
	}
	ProxyCommand = op.Op{
		Use: "proxy", Short: "Show or set the office's proxy", Sub: []op.Op{{
			Use: "show", Short: "Show the setting, without its password", Example: "--dir DIR",
			Route: "GET /v1/proxy", Action: op.Do(func(n Node, _ context.Context, _ struct{}) (netcheck.ProxySetting, error) { return n.Proxy(), nil }, showProxy),
		}, {
			Use: "set ADDRESS|auto|none", Short: "Set the proxy; auto uses that of HTTPS_PROXY or Windows", Example: "10.0.0.1:3128 --user tram --dir DIR < password.txt",
			Route: "POST /v1/proxy", JSONBody: true, Action: op.Do(setProxy, showProxy),
		}},
	}
)

func showResult(w io.Writer, r netcheck.Result) error {
	for _, s := range r.Steps {
		fmt.Fprintf(w, "%-9s %s\n", s.Step, s.State)
	}
	for _, a := range r.Attempts {
		fmt.Fprintf(w, "%s: %s\n", strings.TrimSpace(a.Address+" "+a.Route), cmp.Or(a.Detail, "works"))
	}
	if r.Warning.Vi != "" {
		fmt.Fprintln(w, r.Warning.Vi, "/", r.Warning.En)
	}
	if !r.OK {
		return cliout.UnreachableError(errors.New(r.Advice.Vi), r.Advice.En)
	}
	_, err := fmt.Fprintln(w, r.Advice.Vi, "/", r.Advice.En)
	return err
}

type proxyRequest struct {
	Address  string `arg:""`
	User     string `flag:"user" help:"the proxy's user {name}; the password is read from standard input"`
	Password string
}

func (q *proxyRequest) Prepare(c op.Client) (err error) {
	if q.Address == "auto" {
		q.Address = ""
	}
	if _, err := tunnel.ParseProxy(q.Address); err != nil {
		return &cliout.ExitError{Err: err, Code: cliout.ExitUsage}
	}
	if q.User != "" {
		q.Password, err = c.AskSecret("mật khẩu proxy / proxy password:", cliout.Hidden)
	}
	return err
}

func setProxy(n Node, ctx context.Context, q proxyRequest) (netcheck.ProxySetting, error) {
	err := n.SetProxyAtConsole(ctx, netcheck.ProxySetting(q))
	return n.Proxy(), err
}

func showProxy(w io.Writer, s netcheck.ProxySetting) error {
	switch {
	case s.Address == "":
		s.Address = "auto"
	case s.User != "":
		s.Address += ", user " + s.User
	}
	_, err := fmt.Fprintln(w, "proxy:", s.Address)
	return err
}
