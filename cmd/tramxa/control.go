package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"os"

	"github.com/spf13/pflag"

	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/control"
	"tramxa/service/node/station"
)

// withControl calls fn with a client of the process that serves dir. If there is none, it calls open.
func withControl(ctx context.Context, dir string, open control.Opener, fn func(*control.Client) error) (err error) {
	c, err := control.Open(ctx, dir, open)
	if err != nil {
		return err
	}
	defer func() {
		if e := c.Close(); err == nil {
			err = e
		}
	}()
	return fn(c)
}

func withStation(ctx context.Context, dir string, std cliout.Stdio, fn func(*control.Client) error) error {
	return withControl(ctx, dir, station.Opener(dir, cliout.NewLogger(std.Err, slog.LevelWarn)), fn)
}

func withHub(ctx context.Context, dir string, fn func(*control.Client) error) error {
	return withControl(ctx, dir, hubOpener(dir), fn)
}

// hubOpener returns an Opener that always fails. Hub commands need a running node, because a
// stopped one cannot speak for its cluster.
func hubOpener(dir string) control.Opener {
	return func(context.Context) (http.Handler, func() error, error) {
		if _, err := config.ReadHub(dir); err != nil {
			return nil, nil, err
		}
		return nil, nil, cliout.UnreachableError(fmt.Errorf("no hub node runs in %s", dir), "start it with 'tramxa hub run --dir "+dir+"'")
	}
}

func sendFile(ctx context.Context, c *control.Client, path string, q url.Values, name string, out io.Writer) error {
	file := os.Stdin
	if name != "-" {
		var err error
		if file, err = os.Open(name); err != nil {
			return err
		}
		defer file.Close()
	}
	return c.Call(ctx, http.MethodPost, path, q, file, out)
}

func printOrJSON[T any](ctx context.Context, c *control.Client, path string, asJSON bool, out io.Writer, show func(io.Writer, T) error) error {
	return callAndShow(ctx, c, http.MethodGet, path, nil, nil, asJSON, out, show)
}

// callAndShow sends a request and prints the response, unchanged if asJSON is set and otherwise with show.
func callAndShow[T any](ctx context.Context, c *control.Client, method, path string, q url.Values, body io.Reader,
	asJSON bool, out io.Writer, show func(io.Writer, T) error) error {
	if asJSON {
		return c.Call(ctx, method, path, q, body, out)
	}
	var v T
	if err := c.Decode(ctx, method, path, q, body, &v); err != nil {
		return err
	}
	return show(out, v)
}

type hubCall struct {
	dir    *string
	asJSON *bool
	out    io.Writer
}

func newHubCall(f *pflag.FlagSet, std cliout.Stdio) hubCall {
	return hubCall{dirFlag(f, "hub node"), jsonFlag(f), std.Out}
}

func (c hubCall) post(ctx context.Context, path string, q url.Values) error {
	return withHub(ctx, *c.dir, func(node *control.Client) error { return node.Call(ctx, http.MethodPost, path, q, nil, c.out) })
}

func (c hubCall) postFile(ctx context.Context, path string, q url.Values, name string) error {
	return withHub(ctx, *c.dir, func(node *control.Client) error { return sendFile(ctx, node, path, q, name, c.out) })
}

func getFromHub[T any](ctx context.Context, c hubCall, path string, show func(io.Writer, T) error) error {
	return withHub(ctx, *c.dir, func(node *control.Client) error { return printOrJSON(ctx, node, path, *c.asJSON, c.out, show) })
}

// postQuery sends a POST request with the parameters q to the hub node and prints the response.
func postQuery[T any](ctx context.Context, c hubCall, path string, q url.Values, show func(io.Writer, T) error) error {
	return withHub(ctx, *c.dir, func(node *control.Client) error {
		return callAndShow(ctx, node, http.MethodPost, path, q, nil, *c.asJSON, c.out, show)
	})
}

func callHub[T any](ctx context.Context, c hubCall, path string, request any) (result T, err error) {
	err = withHub(ctx, *c.dir, func(node *control.Client) error { return node.Post(ctx, "/v1/"+path, request, &result) })
	return result, err
}

func callAndPrint[T any](ctx context.Context, c hubCall, path string, request any, show func(io.Writer, T) error) error {
	result, err := callHub[T](ctx, c, path, request)
	if err != nil {
		return err
	}
	return printResult(c, result, show)
}

func printResult[T any](c hubCall, result T, show func(io.Writer, T) error) error {
	if *c.asJSON {
		return cliout.WriteJSON(c.out, result)
	}
	return show(c.out, result)
}

// postToHub posts request as JSON and prints the result. An error from show is the command's
// error, also with --json.
func postToHub[T any](ctx context.Context, dir, path string, query url.Values, request any, asJSON bool, out io.Writer, show func(io.Writer, T) error) error {
	return withHub(ctx, dir, func(node *control.Client) error {
		var body, response bytes.Buffer
		var result T
		if err := cliout.WriteJSON(&body, request); err != nil {
			return err
		}
		if err := node.Call(ctx, http.MethodPost, path, query, &body, &response); err != nil {
			return err
		}
		if err := json.Unmarshal(response.Bytes(), &result); err != nil {
			return err
		}
		if !asJSON {
			return show(out, result)
		}
		_, err := response.WriteTo(out)
		return cmp.Or(err, show(io.Discard, result))
	})
}
