package main

import (
	"context"
	"io"
	"log/slog"

	"tramxa/service"
	"tramxa/service/installdir"
	"tramxa/service/machine"
	"tramxa/service/node/cliout"
	"tramxa/service/node/station"
)

func runStationRun(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("station run", std)
	dir := dirFlag(f, "station")
	key := f.String("key", "", "file for the keys of a station that is set up now; empty: beside the directory")
	base := f.String("base", "", "directory of an installed tramxa: with it the setup pages are served while there is no station yet")
	if _, err := f.parse(args, 0); err != nil {
		return err
	}
	r := &station.Running{Dir: *dir, Key: *key, Base: installdir.Base(*base), Report: service.Supervised(), Out: std.Out, Recent: station.NewRecentLog()}
	if r.Report != nil {
		r.Out = std.Err // the standard output is the launcher's
	}
	if r.Base != "" {
		r.AtBase(f.given("dir"))
	}
	r.Log = cliout.NewLogger(io.MultiWriter(std.Err, r.Recent), slog.LevelInfo)
	if err := r.LookAround(ctx); err != nil {
		return err
	}
	r.PC.BeFit()
	ctx, stop := station.UntilStopped(ctx, r.Report)
	defer stop()
	err := r.Run(ctx)
	r.PC.Note(machine.Stopped{})
	return err
}
