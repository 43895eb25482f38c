package main

import (
	"flag"
	"fmt"
	"io"
	"os"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/synthetic"
)

// book writes the spreadsheet of an invented commune, for trying imports.
func book(args []string, stdout io.Writer) error {
	f := flag.NewFlagSet("fieldsim book", flag.ContinueOnError)
	persons := f.Int("persons", 27000, "persons in the commune")
	seed := f.Int64("seed", 1, "which commune")
	unit := f.Uint("unit", 0, "commune code; 0: one of the flavour's province")
	broken := f.Float64("broken", 0.01, "share of lines that must be refused")
	errors := f.Bool("errors", false, "with the errors of real books: persons and households written twice, wrong dates and tones")
	out := f.String("out", "", "file to write; empty: the standard output")
	if err := f.Parse(args); err != nil {
		return err
	}
	o := synthetic.Options{Seed: *seed, Persons: *persons, Unit: uint32(*unit)}
	if *errors {
		o.Errors = synthetic.Published()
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
}
