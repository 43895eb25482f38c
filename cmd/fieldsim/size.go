package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"

	"tramxa/cmd/fieldsim/size"
)

// measureSize loads a province into a hub, and asks it.
func measureSize(ctx context.Context, args []string, stdout io.Writer) (err error) {
	f := flag.NewFlagSet("fieldsim size", flag.ContinueOnError)
	o := size.Options{Emit: func(r size.Row) error { return json.NewEncoder(stdout).Encode(r) }}
	f.StringVar(&o.Dir, "dir", "", "folder of the hub; it is kept, and the next run goes on with it")
	f.StringVar(&o.Books.Dir, "books", "", "folder of the stations' packed books, which several hubs may share; empty: in --dir")
	f.StringVar(&o.Program, "program", "", "the tramxa to measure; empty: it is built from the source here")
	f.IntVar(&o.Stations, "stations", 135, "stations; 324 have 3.6 million persons")
	f.IntVar(&o.Books.Persons, "persons", 11112, "persons of each")
	f.IntVar(&o.Books.Months, "months", 11, "months of events from January 2026 on; 0: the first registration alone")
	f.IntVar(&o.Nodes, "nodes", 3, "nodes of a new hub, 1 or 3")
	f.IntVar(&o.Together, "together", 8, "stations that send at the same time")
	f.IntVar(&o.Kills, "kills", 0, "how often the node that feeds is killed in a transaction")
	steps := f.String("steps", "load,rest,ask,feed", "load the books; let the nodes come to rest; ask for roll-up and dashboards; feed a PostgreSQL of its own and count there")
	f.Bool("json", true, "it always answers JSON, one object a line")
	if err := f.Parse(args); err != nil {
		return err
	}
	if f.NArg() > 0 || o.Dir == "" || o.Stations < 1 || o.Stations > 9999 || o.Together < 1 || o.Books.Persons < 50 || o.Books.Months < 0 || o.Nodes != 1 && o.Nodes != 3 {
		return errors.New("fieldsim size --dir D [--stations 1…9999] [--persons 50…] [--months N] [--nodes 1|3] [--together N] [--steps load,rest,ask,feed] [--kills N]")
	}
	if o.Dir, err = filepath.Abs(o.Dir); err != nil {
		return err
	}
	o.Steps, o.Books.Dir = strings.Split(*steps, ","), cmp.Or(o.Books.Dir, filepath.Join(o.Dir, "books"))
	if o.Program == "" {
		o.Program = filepath.Join(o.Dir, "tramxa.exe") // Windows wants the ending, others do not mind it
		if out, err := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-o", o.Program, "tramxa/cmd/tramxa").CombinedOutput(); err != nil {
			return fmt.Errorf("build tramxa: %w\n%s", err, out)
		}
	}
	return size.Measure(ctx, o)
}
