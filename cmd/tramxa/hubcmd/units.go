package hubcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"

	"github.com/spf13/cobra"

	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/tablereader"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/hubnode/hubcommands"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/control"
)

func Units(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("units", "Manage the dated list of communes")
	c := nodecli.NewHubCall(f, std)
	preview := f.Bool("preview", false, "list the units, skipped rows and unused columns, and write nothing")
	cli.LimitFlagsTo(f, "import", "preview")
	c.AddOps(cmd, hubcommands.ListUnitsCommand)
	cli.SetDefault(cmd.Commands()[0])
	c.AddOps(cmd, hubcommands.AdoptUnitsCommand, hubcommands.UnitCorrectionsCommand, hubcommands.CorrectUnitsCommand)
	cli.AddSubcommand(cmd, "import FILE", "Import communes from an Excel or CSV file",
		"units.xlsx --dir hub", func(ctx context.Context, args []string) error {
			return importUnits(ctx, args[0], *c.Dir, *preview, *c.JSON, std)
		})
	return cmd
}

// importUnits sends a file of current or former communes to the hub, unless a line is invalid.
// With preview, it only prints what it has read.
func importUnits(ctx context.Context, name, dir string, preview, asJSON bool, std cliout.Stdio) error {
	file, result, err := readUnitFile(name, std.In)
	if err != nil {
		return err
	}
	if preview {
		if asJSON {
			return cliout.WriteJSON(std.Out, result)
		}
		if file.Units != nil {
			for _, u := range file.Units.All() {
				fmt.Fprintf(std.Out, "%s\t%s\t%s\t%s\n", u.Code, u.Kind, u.Name, u.ProvinceCode)
			}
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
	var body, response bytes.Buffer
	path := "/v1/units"
	if file.Units != nil {
		_, err = file.Units.WriteTo(&body)
	} else {
		path = "/v1/units/former"
		err = json.NewEncoder(&body).Encode(file.List)
	}
	if err != nil {
		return err
	}
	err = nodecli.WithHub(ctx, dir, func(c *control.Client) error {
		return c.Call(ctx, http.MethodPost, path, nil, &body, &response)
	})
	if err != nil {
		return err
	}
	if err := json.Unmarshal(response.Bytes(), &result); err != nil {
		return err
	}
	if result.Ended > 0 && !asJSON {
		fmt.Fprintf(std.Err, "built-in communes ended because the file lacks them: %d; to bring them back, import a full list\n", result.Ended)
	}
	result.Taken = file.Valid
	if !asJSON && result.National.Communes == 0 {
		fmt.Fprintln(std.Err, "stations can pick communes in their forms once you import the list of the whole country")
	}
	return cliout.WriteJSON(std.Out, result)
}

type unitImport struct {
	Taken   int                     `json:"taken"`
	Valid   int                     `json:"valid"`
	Invalid []string                `json:"invalid,omitempty"`
	Review  tablereader.ListSummary `json:"review"`
	// Ended counts the built-in communes that ended because the file lacks them.
	Ended int `json:"ended,omitempty"`
	// National is the size of the list that stations receive.
	National communes.Size `json:"national,omitzero"`
}

func readUnitFile(name string, stdin io.Reader) (communes.File, unitImport, error) {
	r := stdin
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return communes.File{}, unitImport{}, err
		}
		defer file.Close()
		r = file
	}
	f, err := communes.Read(r)
	if err != nil {
		return communes.File{}, unitImport{}, err
	}
	result := unitImport{Valid: f.Valid, Review: f.Review}
	for _, line := range f.Invalid {
		result.Invalid = append(result.Invalid, line.Error())
	}
	return f, result, nil
}

func (u unitImport) show(w io.Writer) {
	fmt.Fprintf(w, "%d rows: %d valid units, %d invalid, %d skipped\n", u.Review.Rows, u.Valid, len(u.Invalid), u.Review.Rows-u.Review.Records)
	for _, line := range append(u.Review.Notes("en"), u.Invalid...) {
		fmt.Fprintln(w, line)
	}
}
