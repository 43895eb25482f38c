package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/cmd/internal/cli"
	"tramxa/replication/batch"
)

func dictionaryCommand() *cobra.Command {
	cmd, f := cli.New("dictionary", "Write the records that prime the batch codec's model", "-o dictionary.bin")
	cmd.Long = "They come from synthetic communes that no measurement uses. A released dictionary never changes; a new one gets a new number."
	out := f.String("o", "", "file to write")
	return cli.Run(cmd, func(_ context.Context, _ []string) error {
		if *out == "" {
			return errors.New("fieldsim dictionary -o FILE")
		}
		var all workload
		for seed := range int64(dictionaryCommunes) {
			w, err := sample(1_000+seed, synthetic.Region(seed%3))
			if err != nil {
				return err
			}
			all.records = append(all.records, w.records...)
		}
		b := batch.MarshalDictionary(all.records)
		fmt.Fprintf(os.Stderr, "%d records, %d bytes\n", len(all.records), len(b))
		return vfs.WriteOutputFile(*out, b, 0o644)
	})
}

const (
	dictionaryCommunes   = 9
	dictionaryHouseholds = 8
	dictionaryChanges    = 60
)

// sample returns a few records of each kind that a station commonly writes.
func sample(seed int64, flavour synthetic.Region) (workload, error) {
	c := synthetic.New(synthetic.Options{Seed: seed, Persons: 4000, Flavour: flavour, Mint: 1, Errors: synthetic.TypicalErrorRates()})
	m := &recordBuilder{mint: c.Options().Mint, at: time.Date(2026, 1, 5+int(seed%20), 8, 0, 0, 0, time.UTC)}
	var w workload
	for _, a := range c.Areas[:2] {
		m.at = m.at.Add(time.Minute)
		if err := m.add(&w, a); err != nil {
			return w, err
		}
	}
	if err := m.add(&w, c.Users[len(c.Users)-1]); err != nil {
		return w, err
	}
	for i := range dictionaryHouseholds {
		m.at = m.at.Add(2 * time.Minute)
		if err := m.add(&w, c.Households[i*37%len(c.Households)]); err != nil {
			return w, err
		}
	}
	period := population.PeriodOf(c.Options().Start)
	var left []synthetic.Event
	m.at = time.Date(2026, 2, 2, 8, 0, 0, 0, time.UTC)
	m.seq += 500 // as if the first registration had been recorded
	changes, err := m.changes("", c, &period, &left, dictionaryChanges)
	w.records = append(w.records, changes.records...)
	return w, err
}
