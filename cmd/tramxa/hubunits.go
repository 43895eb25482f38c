package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"

	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/tablereader"
	"tramxa/replication/fsm"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

func runHubUnits(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub units", std)
	dir := dirFlag(f, "hub node")
	asJSON := f.Bool("json", false, "answer as JSON")
	preview := f.Bool("preview", false, "with import: show what the file holds, and write nothing")
	words, err := f.parse(args, -1)
	switch {
	case err != nil:
		return err
	case len(words) == 0 || len(words) == 1 && words[0] == "list":
		return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
			return printOrJSON(ctx, c, "/v1/units", *asJSON, std.Out, showUnits)
		})
	case len(words) != 2 || words[0] != "import":
		return cliout.Usagef("hub units takes: list, or import FILE")
	}
	units, result, err := readUnitFile(words[1], std.In)
	if err != nil {
		return err
	}
	if *preview {
		if *asJSON {
			return cliout.WriteJSON(std.Out, result)
		}
		for _, u := range units.All() {
			fmt.Fprintf(std.Out, "%s\t%s\t%s\t%s\n", u.Code, u.Kind, u.Name, u.ProvinceCode)
		}
		result.show(std.Out)
		_, err := fmt.Fprintln(std.Out, "preview: nothing was written")
		return err
	}
	if !*asJSON {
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
	err = withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
		return c.Call(ctx, http.MethodPost, "/v1/units", nil, &body, io.Discard)
	})
	if err != nil {
		return err
	}
	result.Taken = units.Len()
	return cliout.WriteJSON(std.Out, result)
}

// unitImport is the output of hub units import.
type unitImport struct {
	Taken   int                `json:"taken"`
	Valid   int                `json:"valid"`
	Invalid []string           `json:"invalid,omitempty"`
	Review  tablereader.Review `json:"review"`
}

// readUnitFile reads a list of units from a file, or from stdin if name is "-".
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
