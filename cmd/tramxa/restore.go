package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/recovery/rescue"
	"tramxa/appliance/store"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/identity"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/recovery"
	"tramxa/service/node/station"
	"tramxa/service/node/station/uplink"
)

type restoreOptions struct {
	from    string
	dir     string
	shown   string // dir as the user gave it
	copy    int
	fromHub bool
	hub     string
	pin     string
	aside   bool
	keys    recovery.KeySource
	rekey   *rekeyFlag
}

func restoreCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("restore FROM", "Restore a station to a new directory from a backup or from the hub", "/media/usb/backup --code --dir station")
	cmd.Long = `Backups hold no passwords. Set them again with 'tramxa station user reset'.`
	dir := nodecli.DirFlag(f, "new station")
	r := restoreOptions{keys: recovery.KeySource{Std: std}, rekey: newRekeyFlag(f, std)}
	f.StringVar(&r.keys.File, "key", "", "the station's key file; with --code, where to create it")
	f.BoolVar(&r.keys.Code, "code", false, "read the recovery code from standard input and decrypt the keys in the backup with it")
	f.IntVar(&r.copy, "copy", 0, "number of the backup (default: the newest)")
	f.BoolVar(&r.aside, "set-aside", false, "rename the station that is already in --dir; nothing is deleted")
	f.BoolVar(&r.fromHub, "from-hub", false, "fetch the records from the hub; FROM is a backup or the station's registration.json")
	f.StringVar(&r.hub, "hub", "", "with --from-hub or --invitation: comma-separated hub addresses (default: those in the backup)")
	f.StringVar(&r.pin, "hub-pin", "", "with --from-hub: public key of the hub (default: the one in the backup)")
	asJSON := jsonFlag(f)
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		r.from, r.dir, r.shown = args[0], *dir, *dir
		if r.keys.File == "" && !r.keys.Code {
			return cliout.Usagef("give --key with the station's key file, or --code to enter the code from the recovery sheet")
		}
		if r.fromHub && r.rekey.invitation != "" {
			return cliout.Usagef("omit --from-hub: with new keys, the running station fetches the hub's later records itself")
		}
		s, files, err := r.run(ctx, std)
		if err != nil {
			return err
		}
		incomplete := itemsError("the station is restored and can be used, but it is not whole", s.Items,
			"'tramxa recover BACKUP --dir "+r.shown+"' takes the rest from another backup")
		var fetched *uplink.RestoredFiles
		if r.fromHub { // the hub stores files separately
			incomplete = nil
			fetched = new(station.FetchFiles(ctx, r.dir, cliout.NewLogger(std.Err, slog.LevelWarn)))
		}
		if *asJSON {
			out := map[string]any{"files": files, "sequence": s.Seq, "rows": s.State.Rows, "state": fmt.Sprintf("%x", s.State.Hash[:]),
				"compared": s.Matches, "differs": s.Differs != nil, "taken": s.Fetched, "aside": s.Aside, "key": r.keys.File, "from_hub": fetched}
			out["lock"] = config.HasLock(r.dir)
			if len(s.Lost) > 0 {
				out["lost_records"] = s.Lost
			}
			if incomplete != nil {
				out["damaged_items"] = s.Items
			}
			return cmp.Or(cliout.WriteJSON(std.Out, r.rekey.withCode(out)), incomplete)
		}
		for _, a := range s.Aside {
			fmt.Fprintf(std.Out, "set aside: %s\n", a)
		}
		if r.fromHub {
			fmt.Fprintf(std.Out, "taken from the province: %d records into %s\n", s.Fetched, r.shown)
			fetched.Show(std.Out)
		} else {
			fmt.Fprintf(std.Out, "restored %d files into %s\n", files, r.shown)
		}
		fmt.Fprintf(std.Out, "%d records, %d rows, state %x%s\n", s.Seq, s.State.Rows, s.State.Hash[:8], compared(s.Matches))
		r.rekey.show()
		showLosses(std.Out, s.Lost)
		if s.Differs != nil {
			fmt.Fprintf(std.Out, "%s\n%s\n", differsText.Vi, differsText.En)
		}
		warnWithoutLock(std, r.dir)
		_, err = fmt.Fprintf(std.Out, "hint: give passwords with 'tramxa station user reset LOGIN --dir %s'\n", r.shown)
		return cmp.Or(err, incomplete)
	})
}

func (r *restoreOptions) run(ctx context.Context, std cliout.Stdio) (s rescue.Result, files int, err error) {
	src, err := r.source()
	if err != nil {
		return s, 0, err
	}
	keys, err := r.keys.Open(src.found)
	if err != nil {
		return s, 0, err
	}
	if r.dir, err = filepath.Abs(r.dir); err != nil {
		return s, 0, err
	}
	r.keys.File = cmp.Or(r.keys.File, r.dir+".key")
	if r.keys.File, err = filepath.Abs(r.keys.File); err != nil {
		return s, 0, err
	}
	c := withLAN(config.FromBackup(src.info, r.keys.File), r.dir)
	t := rescue.Target{Dir: r.dir, KeyFile: r.keys.File, SetAside: r.aside, Progress: cliout.StoreProgress(&cliout.ProgressPrinter{W: std.Err})}
	if r.fromHub {
		s, err = r.restoreFromHub(ctx, src, c, keys, t, std)
		return s, 0, recovery.ExplainRepairError(err)
	}
	invited, err := r.rekey.lookup(ctx, r.dir, cmp.Or(r.hub, strings.Join(c.Hub, ",")))
	if err != nil {
		return s, 0, err
	}
	s, err = recovery.InstallNamed(ctx, src.found, keys, c, invited, t)
	return s, len(src.found.Backup.Manifest.Files), err
}

// restoreSource describes the backup or registration that the FROM argument of a restore names.
type restoreSource struct {
	found rescue.Found // the backup; zero if FROM is a registration
	info  backups.Info // zero if the backup has none
	g     journal.Genesis
}

func (r *restoreOptions) source() (restoreSource, error) {
	if b, err := config.ReadIfExists(r.from, maxRegistration); r.fromHub && err == nil && b != nil {
		reg, err := identity.ParseRegistration(b)
		if err != nil {
			return restoreSource{}, err
		}
		g, err := journal.ParseGenesis(reg.Genesis)
		return restoreSource{g: g}, err
	}
	found, err := recovery.FindBackup(r.from, r.copy)
	if err != nil {
		return restoreSource{}, err
	}
	src := restoreSource{found: found, g: found.Genesis}
	if src.info, err = found.Backup.Info(); err != nil && !errors.Is(err, os.ErrNotExist) {
		src.info = backups.Info{} // the user can enter these settings again
	}
	return src, nil
}

const maxRegistration = 64 << 10

// restoreFromHub creates the station from the hub's records. It gets a new installation ID, so the
// hub decides whether it may send.
func (r *restoreOptions) restoreFromHub(ctx context.Context, src restoreSource, c config.Station, keys store.Keys, t rescue.Target, std cliout.Stdio) (rescue.Result, error) {
	if r.hub != "" {
		c.Hub = strings.Split(r.hub, ",")
	}
	c.HubPin = cmp.Or(r.pin, c.HubPin)
	if len(c.Hub) == 0 {
		return rescue.Result{}, cliout.Usagef("the backup does not name a hub; give --hub and --hub-pin")
	}
	return recovery.RestoreFromHub(ctx, src.g, c, keys, t, cliout.NewLogger(std.Err, 0).For("fetch", t.Dir))
}

// warnWithoutLock warns if the restored station in dir has no lock, because its source may be older than the lock.
func warnWithoutLock(std cliout.Stdio, dir string) {
	if !config.HasLock(dir) {
		fmt.Fprintln(std.Out, "lock: off; if the old PC had a lock, run 'tramxa station lock on' again")
	}
}

// compared returns the text to append to the output if the restored register matches the original.
func compared(agrees bool) string {
	if agrees {
		return ", the register the station had"
	}
	return ""
}

// differsText warns that the register rebuilt from a backup's journal differs from the one that
// the backup records.
var differsText = i18n.Text{
	Vi: "CHÚ Ý: nhật ký nguyên vẹn và trạm đã được khôi phục theo nhật ký, nhưng sổ dựng từ nhật ký khác với sổ mà bản sao ghi. Hãy báo tỉnh và giữ bản sao này.",
	En: "ATTENTION: the journal is intact and the station was restored from it, but the rebuilt register differs from the one recorded in the backup. Tell the province and keep this backup."}
