package main

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/installdir"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
	"tramxa/service/node/recovery"
	"tramxa/service/node/recovery/rescuedialog"
	"tramxa/service/node/station"
)

func recoverCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("recover [FOLDER...]", "Get the book back from every copy that is left", "--dir station", "/mnt/old-disk --dir station",
		"--station 7 --hub hub.example:8492 --dir station")
	cmd.Long = `It searches this PC, its drives and the given folders, and asks the district and the hub. It then repairs the
station in --dir or installs one. A running station closes its book meanwhile. No copy is changed.
If needed, it reads a secret from standard input: the recovery code, the province's code, an invitation, or a
password of the old disk. The head's new password follows, twice. The exit code is 1 if something is still missing.`
	dir, asJSON, rekey := nodecli.DirFlag(f, "station"), jsonFlag(f), newRekeyFlag(f, std)
	q := recovery.Request{Log: cliout.NewLogger(std.Err, slog.LevelError), Progress: cliout.StoreProgress(&cliout.ProgressPrinter{W: std.Err})}
	m := &rescuedialog.Menu{Command: &rescuedialog.Command{Std: std, LookupRekey: rekey.lookupText}, Out: std.Out}
	key := f.String("key", "", "file for the keys on a PC without a station (default: next to the directory)")
	f.StringArrayVar(&q.KeyFiles, "old-key", nil, "a key file that opens the copies; it is only read")
	number := f.Uint32("station", 0, "station number from the recovery sheet (default: that of the copies)")
	f.StringVar(&q.Server, "hub", "", "address of the hub or the district (default: those in the copies)")
	f.StringVar(&q.Source, "source", "", "start from this copy: hub, district, its folder, or FOLDER#NUMBER for an older backup")
	f.StringVar(&q.Settings.Listen, "listen", config.DefaultPage, "address of the pages on a PC without a station")
	f.StringVar(&m.Lang, "lang", "vi", "language: vi or en")
	preview := f.Bool("preview", false, "only show the copies; a PC without a station asks the servers only if it is given --hub")
	return cli.Run(cmd, func(ctx context.Context, folders []string) (err error) {
		if m.Lang != "vi" && m.Lang != "en" {
			return cliout.Usagef("--lang is vi or en")
		}
		m.In = bufio.NewReader(cliout.NewTextReader(std.In))
		if *asJSON {
			m.Out = std.Err
		}
		q.Station = journal.Station(*number)
		if err := locate(&q, *dir, *key, folders); err != nil {
			return err
		}
		if q.Rekey, err = rekey.lookup(ctx, q.Dir, q.Server); err != nil {
			return err
		}
		p, err := m.Plan(ctx, q)
		if err != nil {
			return m.Localize(err)
		}
		if *preview {
			return showPreview(ctx, m, p, *asJSON)
		}
		r, err := applyPaused(ctx, m, p)
		if err != nil {
			return m.Localize(err)
		}
		if *asJSON {
			err = cliout.WriteJSON(std.Out, struct {
				recovery.Result
				Code string `json:"recovery_code,omitempty"` // of the new recovery sheet
			}{r, rekey.code})
		} else {
			rekey.show()
		}
		if err == nil && !r.Whole() {
			err = i18n.NewError("Sổ dùng được, nhưng còn thiếu. Có bản sao khác thì cắm vào và chạy lại.",
				"the book can be used, but it is not whole; attach any other copy and run this again")
		}
		return m.Localize(err)
	})
}

// showPreview adds the servers to the copies that the dialog has printed.
func showPreview(ctx context.Context, m *rescuedialog.Menu, p *recovery.Plan, asJSON bool) error {
	servers := append([]i18n.Text{}, p.PreviewServers(ctx, p.Server != "")...)
	if asJSON {
		return cliout.WriteJSON(m.Std.Out, map[string]any{"copies": p.Lines(), "servers": servers})
	}
	for _, line := range servers {
		fmt.Fprintln(m.Out, "-", line.In(m.Lang))
	}
	return ctx.Err()
}

// locate sets the paths of q, which must be absolute.
func locate(q *recovery.Request, dir, key string, folders []string) (err error) {
	abs := func(name string) string {
		name, failed := filepath.Abs(name)
		err = cmp.Or(err, failed)
		return name
	}
	q.Dir = abs(dir)
	if base := installdir.Base(filepath.Dir(q.Dir)); q.Dir == base.Station() && present(base.Keys()) {
		key = cmp.Or(key, base.StationKey()) // the service can read only its own key directory
	}
	q.KeyFile, q.Settings = abs(cmp.Or(key, q.Dir+".key")), withLAN(q.Settings, q.Dir)
	if q.Source != "" && q.Source != recovery.FromHub && q.Source != recovery.FromDistrict {
		q.Source = abs(q.Source)
		if i := strings.LastIndex(q.Source, "#"); i >= 0 && !present(q.Source) {
			folders = append(folders, q.Source[:i])
		} else {
			q.SourceIsFolder, folders = true, append(folders, q.Source)
		}
	}
	for _, name := range slices.Concat(folders, q.KeyFiles) {
		if !present(name) {
			return cliout.Usagef("%s does not exist; is its drive attached?", name)
		}
	}
	for _, name := range folders {
		q.Roots = append(q.Roots, abs(name))
	}
	return err
}

// applyPaused applies p while the process that serves its directory, if any, leaves the book alone.
func applyPaused(ctx context.Context, m *rescuedialog.Menu, p *recovery.Plan) (r recovery.Result, err error) {
	running, err := control.Dial(ctx, p.Dir)
	if err != nil {
		return r, err
	}
	paused := running != nil && store.InUse(p.Dir)
	if paused {
		resume, err := station.Pause(ctx, running, p.Dir, p.Roots)
		if err != nil {
			return r, err
		}
		defer resume()
	}
	r, err = m.Apply(ctx, p)
	if base := installedBase(false); within(p.Dir, string(base)) { // before the service opens the files
		err = cmp.Or(err, installdir.ChownLike(string(base), string(base), base.Keys()))
	}
	if paused || err != nil {
		return r, err
	}
	next := "hint: chạy tiếp / then run: tramxa station run --dir " + p.Dir
	if within(p.Dir, installedBase(false).Station()) {
		next = "hint: chạy tiếp / then run: tramxa service restart"
	}
	// A setup or a locked station goes on once it has the key, because it may not share this process's memory.
	keys, err := store.ReadKeys(vfs.OS, p.KeyFile)
	if err == nil && (running == nil || running.Post(ctx, "/v1/unlock", keys.LockKey(), new(struct{})) != nil && !store.InUse(p.Dir)) {
		fmt.Fprintln(m.Std.Err, next)
	}
	return r, err
}
