package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/stationstatus"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

func stationDistrictCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("district [ADDRESS|auto|none]", "Show or set the station's district server", "10.52.3.2:7445 --dir station")
	cmd.Long = `A station that cannot reach the province sends through its district server. By default (auto) it uses
the one that the province assigns. A station without the province's key needs ADDRESS#KEY.`
	dir := nodecli.DirFlag(f, "station")
	asJSON := jsonFlag(f)
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		method, body := http.MethodGet, io.Reader(nil)
		if len(args) > 0 {
			method, body = http.MethodPost, strings.NewReader(args[0])
		}
		return nodecli.WithStation(ctx, *dir, std, func(c *control.Client) error {
			return nodecli.CallAndShow(ctx, c, method, "/v1/district", nil, body, *asJSON, std.Out, showDistrict)
		})
	})
}

func showDistrict(w io.Writer, d stationstatus.District) error {
	if d.Address == "" {
		_, err := fmt.Fprintf(w, "district: none (setting: %s)\n", d.Setting)
		return err
	}
	_, err := fmt.Fprintf(w, "district: %s, last contact: %s\n", strings.TrimSpace(d.Name+" "+d.Address), cliout.ShortTime(d.Contact))
	if !d.CutOff.IsZero() {
		_, err = fmt.Fprintf(w, "district cut off from the province since: %s\n", cliout.ShortTime(d.CutOff))
	}
	if d.Error != "" {
		_, err = fmt.Fprintf(w, "district problem: %s\n", d.Error)
	}
	return err
}
