package main

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/synthetic"
	"tramxa/cmd/internal/cli"
)

func bookCommand(stdout io.Writer) *cobra.Command {
	cmd, f := cli.New("book", "Write the register of a synthetic commune as CSV, for testing imports", "--persons 500 --out so.csv")
	persons := f.Int("persons", 27000, "persons in the commune")
	seed := f.Int64("seed", 1, "seed of the synthetic commune")
	unit := f.Uint("unit", 0, "commune code (default: one in the synthetic province)")
	broken := f.Float64("broken", 0.01, "share of invalid rows")
	errors := f.Bool("errors", false, "add the errors of real registers: duplicates, wrong dates and tones")
	out := f.String("out", "", "file to write (default: standard output)")
	return cli.Run(cmd, func(_ context.Context, _ []string) error {
		o := synthetic.Options{Seed: *seed, Persons: *persons, Unit: uint32(*unit)}
		if *errors {
			o.Errors = synthetic.TypicalErrorRates()
		}
		c := synthetic.New(o)
		write := func(w io.Writer) error {
			rows, bad, err := c.WriteCSV(w, synthetic.CSVOptions{BrokenShare: *broken})
			if err == nil {
				fmt.Fprintf(os.Stderr, "%d lines, %d of them broken\n", rows, bad)
			}
			return err
		}
		if *out == "" {
			return write(stdout)
		}
		return vfs.WriteOutput(*out, 0o644, write)
	})
}
