package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"text/tabwriter"

	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/station"
)

func runStationUser(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("station user", std)
	dir := dirFlag(f, "station")
	name := f.String("name", "", "name of the user, as on paper")
	role := f.String("role", "officer", "head, officer, collaborator, technician or auditor")
	as := f.String("as", "", "login of the head who adds; nobody for the first")
	asJSON := f.Bool("json", false, "answer as JSON")
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
	if len(words) == 0 {
		words = []string{"list"}
	}
	return stationVerbControl(ctx, *dir, std, func(c *control.Client) error {
		switch {
		case words[0] == "list" && len(words) == 1:
			return printOrJSON(ctx, c, "/v1/users", *asJSON, std.Out, showUsers)
		case words[0] == "add" && len(words) == 2, words[0] == "reset" && len(words) == 2:
			password, err := readSecret(std.In)
			if err != nil {
				return err
			}
			b, err := json.Marshal(station.UserRequest{Login: words[1], Name: *name, Role: *role, Password: password, As: *as})
			if err != nil {
				return err
			}
			path := map[string]string{"add": "/v1/users", "reset": "/v1/password"}[words[0]]
			return c.Call(ctx, http.MethodPost, path, url.Values{}, bytes.NewReader(b), std.Out)
		}
		return cliout.Usagef("station user takes: list, add LOGIN, or reset LOGIN")
	})
}

func showUsers(w io.Writer, list []station.UserLine) error {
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
