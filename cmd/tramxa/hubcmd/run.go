package hubcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/diskspace"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/lib/stall"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/fleet"
	"tramxa/replication/province/stations"
	"tramxa/service"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/hubnode/hubcommands"
	"tramxa/service/node/office/tlssite"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
)

func Run(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("run", "Serve stations and pages until stopped", "--dir hub")
	dir := nodecli.DirFlag(f, "hub node")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error { return serve(ctx, *dir, std) })
}

// serve runs the node in dir until it is stopped.
func serve(ctx context.Context, dir string, std cliout.Stdio) error {
	log := cliout.NewLogger(std.Err, slog.LevelInfo)
	defer log.RecordPanics(dir)()
	hubnode.TuneGC()
	warnLeftover(dir, "remove it", log)
	life, out := hubnode.Supervision{Report: service.Supervised()}, std.Out
	if life.Report != nil {
		out = std.Err // the launcher reads standard output
	}
	ctx, stop := control.UntilStopped(ctx, life.Report)
	defer stop()
	for {
		err := runNode(ctx, dir, life, out, log)
		wait := repairDelay
		switch {
		case errors.Is(err, diskspace.ErrFull):
			log.Error("the hub node is waiting for disk space", "error", err)
			wait = diskFullDelay
		case errors.Is(err, fsm.ErrDamaged):
			log.Error("the state of this node is damaged: it serves no requests until it has fetched the state from another node", "error", err)
		default:
			return err
		}
		waited := life.ReportStartup(ctx, dir, new(stall.Meter))
		slept := ctxtime.Sleep(ctx, wait)
		waited()
		if !slept {
			return err
		}
	}
}

// Delays before a node is opened again: after its state was found damaged, so that it fetches the
// state from another node, and after the disk was full.
const (
	repairDelay   = 2 * time.Second
	diskFullDelay = 15 * time.Second
)

func runNode(ctx context.Context, dir string, life hubnode.Supervision, out io.Writer, log cliout.Logger) error {
	c, err := config.ReadHub(dir)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	progress := new(stall.Meter)
	opened := life.ReportStartup(ctx, dir, progress)
	n, err := hubnode.Open(ctx, dir, c, hubnode.Tuning{Progress: progress}, log)
	opened()
	if err != nil {
		return explainLost(c.ID, err)
	}
	defer n.Shutdown()
	n.Volume = hubnode.DetectEncryption(dir)
	again := make(chan struct{}, 1)
	stopControl, err := control.Serve(dir, control.WithRestart(life.Report, hubnode.Handler(n), again))
	if err != nil {
		return err
	}
	defer stopControl()
	pages, err := hubnode.ServePages(dir, n, false, out, log)
	if err != nil {
		return err
	}
	defer pages.Close()
	var background runner.Group
	background.Loop(ctx, func(ctx context.Context) { life.Serve(ctx, n, pages.Addr, log) })
	background.Loop(ctx, n.RunJobs)
	defer func() { // stop the probes and backups before the node closes
		stop()
		n.CancelWork()
		background.Wait()
	}()
	fmt.Fprintf(out, "hub node %s: stations at %s, pages at http://%s\n", c.ID, c.Link, pages.Addr)
	if err := tlssite.Show(out, pages.Sites()); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return nil
	case <-again:
		return cliout.ErrRestart
	case <-n.Failed():
		return fmt.Errorf("hub node stopped: %w", n.Err())
	}
}

// explainLost adds recovery instructions to err if the node has lost its raft log or state.
func explainLost(id string, err error) error {
	if errors.Is(err, hub.ErrLogLost) || errors.Is(err, hub.ErrStateLost) {
		return hint.Wrap(err, "start the other nodes first, and this one again; if the error persists, create a new node under another name and run "+
			"'tramxa hub member replace "+id+" NEW=RAFT,LINK' on the leader; a hub of one node needs 'tramxa hub setup --from' or 'tramxa hub restore' with its newest backup")
	}
	return err
}

func Stations(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("stations", "List and register stations")
	c := nodecli.NewHubCall(f, std)
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List the stations, including unregistered ones that tried to connect",
		"--dir hub", func(ctx context.Context, _ []string) error {
			if err := nodecli.Show(ctx, c, "GET /v1/stations", nil, showStations); err != nil || *c.JSON {
				return err
			}
			return nodecli.Show(ctx, c, "GET /v1/stations/unknown", nil, hubcommands.ShowUnknownStations)
		}))
	c.AddOps(cmd, hubcommands.StationsCommands...)
	return cmd
}

func showStations(w io.Writer, list []fleet.Station) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "station\tunit\tname\tlast contact\trecords\twaiting\tstate")
	var hints []string
	for _, s := range fleet.ByRank(list) {
		state := cmp.Or(s.Problems(), "ok")
		switch {
		case s.Fenced:
			state = "fenced"
		case !s.Other.IsZero():
			state = "another machine asks to take its place"
		case s.Quarantined > 0:
			state = fmt.Sprintf("%d quarantined", s.Quarantined)
		case s.LastContact.IsZero():
			state = "never seen"
		}
		name := cmp.Or(s.Name, s.UnitName)
		fmt.Fprintf(t, "%d\t%s\t%s\t%s\t%d\t%d\t%s\n", s.Station, s.Unit, name, cliout.ShortTime(s.LastContact.Round(time.Second)), s.Watermark, s.Waiting, state)
		if s.Level == fleet.Bad || s.Level == fleet.Warn || s.Has(fleet.Unchecked, fleet.DistrictCutOff, fleet.Problem(stations.Silent)) {
			hints = append(hints, strings.TrimSpace(fmt.Sprintf("station %d: %s %s", s.Station, s.Findings[0].Advice, s.Call.Phone)))
			for _, f := range s.Findings[1:] {
				hints = append(hints, fmt.Sprintf("  %s: %s", f.Problem, f.Advice))
			}
		}
	}
	for _, line := range append(hints, systemLines(list)...) {
		fmt.Fprintln(t, line)
	}
	return t.Flush()
}

// systemLines lists the stations by operating system, if any has reported one. The systems are not a column,
// because scripts take the rest of a station's line for its state.
func systemLines(list []fleet.Station) (lines []string) {
	if !slices.ContainsFunc(list, func(s fleet.Station) bool { return s.System != "" }) {
		return nil
	}
	stations := make(map[string][]string)
	for _, s := range list {
		system := cmp.Or(s.System, "unknown")
		stations[system] = append(stations[system], fmt.Sprint(s.Station))
	}
	for _, system := range slices.Sorted(maps.Keys(stations)) {
		lines = append(lines, fmt.Sprintf("system %s: %s", system, strings.Join(stations[system], " ")))
	}
	return lines
}
