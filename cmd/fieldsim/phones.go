package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"tramxa/cmd/fieldsim/phones"
	"tramxa/cmd/internal/cli"
)

// nodeCommand runs this program as a hub node for the phones command.
const nodeCommand = "phones-node"

func phonesCommand(stdout io.Writer) *cobra.Command {
	cmd, f := cli.New("phones", "Measure a hub on a Monday morning after a month offline", "--phones 600 --stations 14")
	o := phones.Options{}
	f.IntVar(&o.Phones, "phones", 6000, "phones of collaborators")
	f.IntVar(&o.Stations, "stations", 135, "stations")
	f.DurationVar(&o.Within, "within", 2*time.Minute, "period over which the phones connect, evenly spaced")
	f.IntVar(&o.Book, "book", 25_000, "bytes pending for each phone")
	f.Bool("json", true, "the output is always JSON lines")
	return cli.Run(cmd, func(ctx context.Context, _ []string) (err error) {
		if o.Phones < 1 || o.Stations < 1 || o.Book < 1 {
			return errors.New("fieldsim phones [--phones N] [--stations N] [--within 2m] [--book N]")
		}
		self, err := os.Executable()
		if err != nil {
			return err
		}
		o.Node = []string{self, nodeCommand}
		dir, err := os.MkdirTemp("", "fieldsim-")
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
		return phones.Measure(ctx, dir, o, func(r phones.Row) error { return json.NewEncoder(stdout).Encode(r) })
	})
}

func phonesNodeCommand(stdout io.Writer) *cobra.Command {
	cmd, _ := cli.New(nodeCommand+" DIR SITE", "Run a hub node for 'fieldsim phones'")
	cmd.Hidden = true
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		return phones.RunNode(ctx, args[0], args[1], os.Stdin, stdout)
	})
}
