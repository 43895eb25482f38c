package main

import (
	"context"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"tramxa/appliance/recovery/rescue"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/installdir"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/recovery"
	"tramxa/service/node/recovery/rescuedialog"
)

func rescueCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("rescue", "Find, verify, save and move stations and backups on any disk", "--lang en")
	cmd.Long = `Without a subcommand, it starts an interactive dialog.`
	c := rescuedialog.Command{Std: std, Log: &rescue.Log{}, Now: time.Now, Keys: recovery.KeySource{Std: std}, Volume: rescuedialog.RemovableVolumes}
	c.LookupRekey = (&rekeyFlag{std: std}).lookupText
	base := f.String("base", string(installdir.Default()), "installation directory on this PC")
	roots := f.String("roots", "", "comma-separated folders to search (default: all disks)")
	f.StringVar(&c.Lang, "lang", "vi", "language: vi or en")
	f.BoolVar(&c.JSON, "json", false, nodecli.JSONUsage)
	f.StringVar(&c.Dir, "dir", "", "directory of the new station")
	f.BoolVar(&c.SetAside, "set-aside", false, "rename the station that is already in --dir; nothing is deleted")
	f.StringVar(&c.From, "from", "", "backup with the records that a damaged journal lacks")
	f.StringVar(&c.Keys.File, "key", "", "the station's key file (default: the one found near it)")
	f.BoolVar(&c.Keys.Code, "code", false, "read the recovery code from standard input and decrypt the keys with it")
	f.StringVar(&c.KeyTo, "key-to", "", "where to put the key file (default: next to --dir)")
	to := f.String("to", "", "folder for saved data and the log, instead of a USB drive")
	f.BoolVar(&c.WithKey, "with-key", false, "also copy the key file; anyone with the copy can then read the register")
	cli.LimitFlagsTo(f, "move", "dir", "set-aside", "from", "key-to")
	cli.LimitFlagsTo(f, "takeoff", "with-key")
	cmd.PersistentPreRunE = func(*cobra.Command, []string) error {
		if c.Lang != "vi" && c.Lang != "en" {
			return cliout.Usagef("--lang is vi or en")
		}
		abs, err := filepath.Abs(*base)
		if err != nil {
			return err
		}
		c.Base = installdir.Base(abs)
		if *to != "" {
			c.Volume = func(context.Context) []rescuedialog.Volume { return []rescuedialog.Volume{{Dir: *to}} }
		}
		if *roots != "" {
			c.Roots = strings.Split(*roots, ",")
		}
		return nil
	}
	step := func(name string) cli.Action {
		return func(ctx context.Context, args []string) error { return c.Run(ctx, name, args) }
	}
	cli.AddSubcommand(cmd, "find", "List the stations and backups on all disks", "--roots /mnt/old", step("find"))
	cli.AddSubcommand(cmd, "check PATH", "Verify a station or backup", "/mnt/old/station", step("check"))
	cli.AddSubcommand(cmd, "takeoff PATH TO", "Copy a station or backup to another disk", "/mnt/old/station /media/usb", step("takeoff"))
	cli.AddSubcommand(cmd, "rebuild PATH", "Rebuild a station's register from its journal", "/mnt/old/station", step("rebuild"))
	cli.AddSubcommand(cmd, "move PATH", "Set up a station on this PC from a station or backup", "/mnt/old/station --dir station", step("move"))
	return cli.Run(cmd, func(ctx context.Context, _ []string) error { return c.Menu(ctx) })
}
