package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/appliance/registrar"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/station"
)

func stationOverwrittenCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("overwritten", "List or separate persons whom an import overwrote with another", "--dir station")
	dir := nodecli.DirFlag(f, "station")
	as := f.String("as", "", "login of the user (default: the only one who may write)")
	separate := f.String("separate", "", "restore the record with this id, and add the other person to the household")
	same := f.String("same", "", "confirm that the record with this id describes one person")
	asJSON := f.Bool("json", false, "print JSON")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		if *separate != "" && *same != "" {
			return cliout.Usagef("give either --separate or --same")
		}
		query := url.Values{"as": {*as}, "separate": {*separate}, "same": {*same}}
		return nodecli.WithStation(ctx, *dir, std, func(c *control.Client) error {
			method := http.MethodGet
			if *separate+*same != "" {
				method = http.MethodPost
			}
			if *asJSON {
				return c.Call(ctx, method, "/v1/overwritten", query, nil, std.Out)
			}
			if method == http.MethodPost {
				var a registrar.Result
				if err := c.Decode(ctx, method, "/v1/overwritten", query, nil, &a); err != nil {
					return err
				}
				_, err := fmt.Fprintf(std.Out, "recorded as entry %d\n", a.Seqs[0])
				return err
			}
			var list []station.OverwrittenRecord
			if err := c.Get(ctx, "/v1/overwritten", query, &list); err != nil {
				return err
			}
			_, err := fmt.Fprint(std.Out, overwrittenTable(list))
			return err
		})
	})
}

func overwrittenTable(list []station.OverwrittenRecord) string {
	var b strings.Builder
	for _, c := range list {
		fmt.Fprintf(&b, "%s  import of %q, %s\n", c.ID, c.File, c.Date.Vi())
		label := "old"
		for _, p := range append([]station.OverwrittenPerson{c.Old}, c.Others...) {
			fmt.Fprintf(&b, "  %s  %-10s %-12s %s\n", label, p.Born.Vi(), p.Number, p.Name)
			label = "new"
		}
		if len(c.Since) > 0 {
			fmt.Fprintf(&b, "  later entries that stay with the old person: %v\n", c.Since)
		}
	}
	if fmt.Fprintf(&b, "records: %d\n", len(list)); len(list) > 0 {
		b.WriteString("hint: answer each with --separate ID or --same ID\n")
	}
	return b.String()
}
