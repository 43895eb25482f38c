package districtcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/vfs"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/localui/districtpages"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/districtnode"
)

func statusCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("status", "Show the connection to the province, and what waits for each station", "--dir district")
	c := nodecli.NewCall(f, std, node, opener(std))
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		return nodecli.Get(ctx, c, "/v1/district/status", showStatus)
	})
}

func syncCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("sync", "Forward the waiting files to the province now", "--dir district")
	c := nodecli.NewCall(f, std, node, opener(std))
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		return nodecli.PostQuery(ctx, c, "/v1/district/sync", nil, showStatus)
	})
}

func showTime(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.In(clock.Country).Format("2006-01-02 15:04")
}

func showStatus(w io.Writer, s districtpages.Status) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintf(t, "district %d: %s\nstations connect to: %s\nlast exchange with the province: %s\n", s.District, s.Name, s.Address, showTime(s.LastSync))
	if !s.CutOff.IsZero() {
		fmt.Fprintf(t, "cut off since: %s\n", showTime(s.CutOff))
	}
	if s.Error.En != "" {
		fmt.Fprintf(t, "problem: %s\n", s.Error.En)
	}
	for _, p := range s.Problems {
		fmt.Fprintf(t, "problem: %s\n", p.Text.En)
	}
	fmt.Fprintf(t, "waiting: %d records in %d files, %d bytes\nfree disk: %d MB\n", s.Waiting, s.Files, s.Bytes, s.FreeMB)
	if len(s.Stations) == 0 {
		fmt.Fprintln(t, "hint: there is no station yet; the province assigns them with 'tramxa hub districts assign'")
		return t.Flush()
	}
	fmt.Fprintln(t, "station\tcommune\tlast contact\twaiting\tsince\tthe province has\tfigures up to")
	for _, m := range s.Stations {
		month := "none"
		if m.Summary != 0 {
			month = m.Summary.String()
		}
		fmt.Fprintf(t, "%d\t%s\t%s\t%d\t%s\t%d\t%s\n", m.Station, m.Commune, showTime(m.Contact), m.Waiting, showTime(m.Oldest), m.Confirmed.Seq, month)
	}
	for _, m := range s.Stations {
		if m.Refused != "" {
			fmt.Fprintf(t, "refused, station %d: %s\n", m.Station, m.Refused.Err().En)
		}
	}
	return t.Flush()
}

func exportCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("export", "Write the waiting files to a bundle that is carried to the province", "--out /media/usb/khu-vuc-3.tramxa-goi --dir district")
	c, out := nodecli.NewCall(f, std, node, opener(std)), f.String("out", "", "file to write")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		return download(ctx, c, http.MethodPost, "/v1/district/export", *out, "at the province: 'tramxa hub districts import'; bring its response back to 'tramxa district import'")
	})
}

func importCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("import FILE", "Import the province's response to a bundle", "/media/usb/tra-loi.tramxa-goi --dir district")
	c := nodecli.NewCall(f, std, node, opener(std))
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		var response bytes.Buffer
		var result districtnode.ImportResult
		err := c.With(ctx, func(server *control.Client) error {
			return nodecli.SendFile(ctx, server, "/v1/district/import", nil, args[0], &response)
		})
		if err == nil {
			err = json.Unmarshal(response.Bytes(), &result)
		}
		if err != nil {
			return err
		}
		return nodecli.Print(c, result, func(w io.Writer, r districtnode.ImportResult) error {
			if r.Confirmed == 0 {
				_, err := fmt.Fprintf(w, "nothing new: the bundle confirms no waiting file; %d wait\n", r.Files)
				return err
			}
			_, err := fmt.Fprintf(w, "the province confirmed %d files; %d wait\n", r.Confirmed, r.Files)
			return err
		})
	})
}

func refusedCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("refused", "Save or delete the files that the province has refused")
	c := nodecli.NewCall(f, std, node, opener(std))
	cli.AddSubcommand(cmd, "save FOLDER", "Write them to a folder, for 'tramxa courier import' on the station's new PC", "/media/usb --dir district",
		func(ctx context.Context, args []string) error { return saveRefused(ctx, c, args[0]) })
	cli.AddSubcommand(cmd, "discard STATION", "Delete those of one station", "7 --dir district", func(ctx context.Context, args []string) error {
		return nodecli.PostQuery(ctx, c, "/v1/district/discard", url.Values{"station": args}, func(w io.Writer, r map[string]int) error {
			_, err := fmt.Fprintf(w, "deleted %d files\n", r["discarded"])
			return err
		})
	})
	return cmd
}

func saveRefused(ctx context.Context, c nodecli.Call, folder string) error {
	var files []districtnode.RefusedFile
	if err := c.With(ctx, func(server *control.Client) error { return server.Get(ctx, "/v1/district/refused", nil, &files) }); err != nil {
		return err
	}
	names := []string{}
	for _, file := range files {
		name := filepath.Join(folder, filepath.Base(file.Name))
		if err := vfs.WriteOutputFile(name, file.Content, 0o600); err != nil {
			return err
		}
		names = append(names, name)
	}
	if *c.JSON {
		return cliout.WriteJSON(c.Out, map[string][]string{"files": names})
	}
	for _, name := range names {
		fmt.Fprintln(c.Out, name)
	}
	_, err := fmt.Fprintf(c.Out, "saved %d files; import them in this order\n", len(names))
	return err
}
