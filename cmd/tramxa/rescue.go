package main

import (
	"context"
	"path/filepath"
	"strings"
	"time"

	"tramxa/appliance/recovery/rescue"
	"tramxa/service/installdir"
	"tramxa/service/node/cliout"
	"tramxa/service/node/rescuedialog"
	"tramxa/service/node/restoresource"
)

func rescueVerb() verb {
	return verb{name: "rescue", args: "[find|check PATH|takeoff PATH TO|rebuild PATH|move PATH --dir D] [--roots A,B] [--lang vi|en] [--json]",
		about: "find stations and copies on all disks, check them, save them, move them here; without a word: a dialog on the screen", run: runRescue}
}

func runRescue(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("rescue", std)
	c := rescuedialog.Call{Std: std, Log: &rescue.Log{}, Now: time.Now, Keys: restoresource.KeysWanted{In: std.In}, Volume: rescuedialog.RemovableVolumes}
	base := f.String("base", string(installdir.Default()), "directory of the installed tramxa on this PC")
	roots := f.String("roots", "", "folders to look in, with commas between; empty: all disks")
	f.StringVar(&c.Lang, "lang", "vi", "vi or en")
	f.BoolVar(&c.JSON, "json", false, "answer as JSON")
	f.StringVar(&c.Dir, "dir", "", "with move: directory of the station to be made")
	f.BoolVar(&c.Aside, "set-aside", false, "with move: rename the station that is in --dir; nothing is deleted")
	f.StringVar(&c.From, "from", "", "with move: a copy that has the records a damaged journal lacks")
	f.StringVar(&c.Keys.File, "key", "", "the station's key file; empty: the one found near it")
	f.BoolVar(&c.Keys.Code, "code", false, "the recovery code opens the sealed keys; it is read from the standard input")
	f.StringVar(&c.KeyTo, "key-to", "", "with move: where the key file is put; empty: beside --dir")
	to := f.String("to", "", "folder for what is taken off and for the log, instead of a stick")
	f.BoolVar(&c.With, "with-key", false, "with takeoff: copy the key file too; who has the copy can then read the book")
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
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
	if len(words) == 0 {
		return c.Menu(ctx)
	}
	return c.Scripted(ctx, words)
}
