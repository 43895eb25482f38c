package hubcmd

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"

	"github.com/spf13/cobra"

	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/tablereader"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/fsm"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

func Units(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("units", "Manage the dated list of communes")
	c := nodecli.NewHubCall(f, std)
	preview := f.Bool("preview", false, "list the units, skipped rows and unused columns, and write nothing")
	cli.LimitFlagsTo(f, "import", "preview")
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List the communes", "--dir hub", func(ctx context.Context, _ []string) error {
		return nodecli.Get(ctx, c, "/v1/units", showUnits)
	}))
	cli.AddSubcommand(cmd, "import FILE", "Import communes from an Excel or CSV file",
		"units.xlsx --dir hub", func(ctx context.Context, args []string) error {
			return importUnits(ctx, args[0], *c.Dir, *preview, *c.JSON, std)
		})
	return cmd
}

func importUnits(ctx context.Context, name, dir string, preview, asJSON bool, std cliout.Stdio) error {
	units, result, err := readUnitFile(name, std.In)
	if err != nil {
		return err
	}
	if preview {
		if asJSON {
			return cliout.WriteJSON(std.Out, result)
		}
		for _, u := range units.All() {
			fmt.Fprintf(std.Out, "%s\t%s\t%s\t%s\n", u.Code, u.Kind, u.Name, u.ProvinceCode)
		}
		result.show(std.Out)
		_, err := fmt.Fprintln(std.Out, "preview: nothing was written")
		return err
	}
	if !asJSON {
		result.show(std.Err)
	}
	if n := len(result.Invalid); n > 0 {
		return hint.Wrap(fmt.Errorf("%d lines are invalid, the first: %s", n, result.Invalid[0]),
			"nothing was taken; correct the file and import it again; --preview lists every invalid line")
	}
	var body bytes.Buffer
	if _, err := units.WriteTo(&body); err != nil {
		return err
	}
	err = nodecli.WithHub(ctx, dir, func(c *control.Client) error {
		return c.Call(ctx, http.MethodPost, "/v1/units", nil, &body, io.Discard)
	})
	if err != nil {
		return err
	}
	result.Taken = units.Len()
	return cliout.WriteJSON(std.Out, result)
}

type unitImport struct {
	Taken   int                     `json:"taken"`
	Valid   int                     `json:"valid"`
	Invalid []string                `json:"invalid,omitempty"`
	Review  tablereader.ListSummary `json:"review"`
}

func readUnitFile(name string, stdin io.Reader) (*codelist.Units, unitImport, error) {
	r := stdin
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return nil, unitImport{}, err
		}
		defer file.Close()
		r = file
	}
	units, invalid, err := codelist.ReadUnits(r)
	if err != nil {
		return nil, unitImport{}, err
	}
	result := unitImport{Valid: units.Len(), Review: units.Review()}
	for _, line := range invalid {
		result.Invalid = append(result.Invalid, line.Error())
	}
	return units, result, nil
}

func (u unitImport) show(w io.Writer) {
	fmt.Fprintf(w, "%d rows: %d valid units, %d invalid, %d skipped\n", u.Review.Rows, u.Valid, len(u.Invalid), u.Review.Rows-u.Review.Records)
	for _, line := range append(u.Review.Notes("en"), u.Invalid...) {
		fmt.Fprintln(w, line)
	}
}

func showUnits(w io.Writer, list []fsm.UnitRow) error {
	for _, u := range list {
		if _, err := fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", u.Code, u.Kind, u.Name, u.Province); err != nil {
			return err
		}
	}
	return nil
}
