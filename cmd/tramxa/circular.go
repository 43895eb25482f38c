package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"strconv"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/identity"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

// runHubCircular signs the forms and code lists of a circular, or gives a signed one to the
// stations.
func runHubCircular(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub circular", std)
	dir := dirFlag(f, "hub node")
	ca := f.String("ca", "", "file with the hub's authority, whose key stations know")
	out := f.String("out", "", "the signed file to make, such as tt-05-2027"+circular.Extension)
	by := f.String("by", operatorName(), "who does it, for the others to see")
	asJSON := f.Bool("json", false, "answer as JSON")
	words, err := f.parse(args, 2)
	if err != nil {
		return err
	}
	switch words[0] {
	case "sign":
		return signCircular(words[1], *ca, *out, *asJSON, std)
	case "publish":
		return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
			return sendFile(ctx, c, "/v1/circulars", url.Values{"by": {*by}}, words[1], std.Out)
		})
	}
	return cliout.Usagef("hub circular takes: sign FILE.json, or publish FILE%s", circular.Extension)
}

func signCircular(name, ca, out string, asJSON bool, std cliout.Stdio) error {
	if ca == "" || out == "" {
		return cliout.Usagef("--ca names the file of the hub's authority, --out the file to make")
	}
	data, err := readSmall(name)
	if err != nil {
		return err
	}
	c, err := circular.Parse(data)
	if err == nil {
		_, err = report.LayoutsOf(c)
	}
	if err != nil {
		return cliout.Refusedf("%s: %w", name, err)
	}
	authority, err := identity.LoadCA(ca)
	if err != nil {
		return err
	}
	signed, err := circular.Sign(data, authority.Sign)
	if err != nil {
		return cliout.Refusedf("%s: %w", name, err)
	}
	if err := writeNewFile(out, signed); err != nil {
		return err
	}
	if asJSON {
		return cliout.WriteJSON(std.Out, map[string]string{"signed": c.Name, "file": out})
	}
	_, err = fmt.Fprintf(std.Out, "%s is signed: %s\nhint: 'tramxa station adopt %s --preview' says what it changes at a station, 'tramxa hub circular publish %s' gives it to all\n", c.Name, out, out, out)
	return err
}

// runStationAdopt puts a signed circular in force, or says what it would change.
func runStationAdopt(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("station adopt", std)
	dir := dirFlag(f, "station")
	as := f.String("as", "", "login of the user who adopts it")
	preview := f.Bool("preview", false, "say what would change and write nothing")
	f.Bool("json", true, "it always answers JSON")
	words, err := f.parse(args, 1)
	if err != nil {
		return err
	}
	file, err := os.Open(words[0])
	if err != nil {
		return err
	}
	defer file.Close()
	q := url.Values{"as": {*as}, "preview": {strconv.FormatBool(*preview)}}
	return stationVerbControl(ctx, *dir, std, func(c *control.Client) error {
		_, err := c.Send(ctx, http.MethodPost, "/v1/circular", q, file, std.Out)
		return err
	})
}

// readSmall reads a file that is no longer than a circular may be.
func readSmall(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, circular.MaxFile+1))
}

// writeNewFile makes a file that must not exist.
func writeNewFile(name string, data []byte) error {
	err := vfs.CreateOutputFile(name, data, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return cliout.Refusedf("%s exists; nothing was changed", name)
	}
	return err
}
