package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"tramxa/cmd/fieldsim/quality"
	"tramxa/cmd/internal/cli"
)

func qualityCommand(stdout io.Writer) *cobra.Command {
	cmd, f := cli.New("quality", "Plant errors in a register and count those that a station finds", "--persons 5000")
	persons := f.Int("persons", 27000, "persons in the commune")
	seed := f.Int64("seed", 2, "seed of the synthetic commune; the weights were fitted on seed 1")
	asJSON := f.Bool("json", false, "print one JSON line per kind of error")
	return cli.Run(cmd, func(ctx context.Context, _ []string) (err error) {
		if *seed == quality.WeightsSeed {
			fmt.Fprintln(os.Stderr, "warning: the weights were fitted on this commune, so the results are too optimistic")
		}
		dir, err := os.MkdirTemp("", "fieldsim-")
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
		list, err := quality.Measure(ctx, dir, *seed, *persons)
		if err != nil {
			return err
		}
		if !*asJSON {
			fmt.Fprintf(stdout, "%-17s %8s %8s %13s  %s\n", "kind", "planted", "found", "false alarms", "by")
		}
		enc := json.NewEncoder(stdout)
		for _, r := range list {
			if *asJSON {
				err = enc.Encode(r)
			} else {
				_, err = fmt.Fprintf(stdout, "%-17s %8d %8d %13d  %s\n", r.Kind, r.Planted, r.Found, r.FalseAlarms, r.By)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}
