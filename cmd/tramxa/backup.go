package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
	"tramxa/service/node/recovery"
	"tramxa/service/node/recovery/stationbackup"
	"tramxa/service/node/recovery/verifydir"
	"tramxa/service/node/station/keylock"
)

func backupCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("backup TO", "Back up the station to a new or empty folder and verify the backup", "/media/usb/backup --dir station")
	cmd.Long = `'station status' counts only the nightly backups, not this one.`
	dir := nodecli.DirFlag(f, "station")
	key := f.String("key", "", "the station's key file (default: that of --dir)")
	code := f.Bool("code", false, "read the recovery code from standard input and decrypt the keys in the backup with it")
	number := f.Int("copy", 0, "number of the backup (default: the newest)")
	asJSON := jsonFlag(f)
	cli.LimitFlagsTo(f, "verify", "key", "code", "copy")
	cli.AddSubcommand(cmd, "verify FROM", "Verify a backup by restoring it to a temporary folder",
		"/media/usb/backup --dir station", func(ctx context.Context, args []string) error {
			return verifyBackup(ctx, args[0], *number, recovery.KeySource{File: *key, Code: *code, Dir: *dir, Std: std}, *asJSON, std)
		})
	cli.AddSubcommand(cmd, "code", "Create a new recovery code for the station's keys and print it once; a station with a lock needs it typed back",
		"--dir station", func(_ context.Context, _ []string) error {
			return runNewCode(*dir, *asJSON, std)
		})
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		if *key != "" || *code || *number != 0 {
			return cliout.Usagef("--key, --code and --copy apply only to 'backup verify'")
		}
		return backupTo(ctx, args[0], *dir, *asJSON, std)
	})
}

func backupTo(ctx context.Context, to, dir string, asJSON bool, std cliout.Stdio) error {
	to, err := filepath.Abs(to)
	if err != nil {
		return err
	}
	return nodecli.WithStation(ctx, dir, std, func(c *control.Client) error {
		var b bytes.Buffer
		if err := c.Call(ctx, http.MethodPost, "/v1/backup", url.Values{"to": {to}}, nil, &b); err != nil {
			return err
		}
		var m stationbackup.Result
		if err := json.Unmarshal(b.Bytes(), &m); err != nil {
			return err
		}
		incomplete := itemsError("the backup is incomplete, because the station is damaged", m.Items,
			"everything else is in it; keep the earlier backups, run 'tramxa recover', then back up again")
		if asJSON {
			_, err := std.Out.Write(b.Bytes())
			return cmp.Or(err, incomplete)
		}
		if incomplete != nil {
			showProblems(std.Out, m.Items)
			return incomplete
		}
		fmt.Fprintf(std.Out, "copied and read back: %d files, up to record %d\n", m.Files, m.Sequence)
		if m.Sealed {
			_, err = fmt.Fprintln(std.Out, "hint: the recovery code on the sheet opens it; without the code or the key file it cannot be read")
		} else {
			_, err = fmt.Fprintf(std.Out, "hint: the key file %s is not in it; keep a copy of that elsewhere, without it the backup cannot be read\n", m.Key)
		}
		return err
	})
}

// newCode encrypts the station's keys with a new recovery code. The previous code still opens
// earlier backups, but not later ones. At a station with a lock the user must first type the code back;
// at any other, a check asks for it afterwards.
func newCode(dir string, std cliout.Stdio) (code backups.RecoveryCode, err error) {
	c, err := config.ReadStation(dir)
	if err == nil {
		err = keylock.Admit(dir, c.Key)
	}
	if err != nil {
		return code, err
	}
	keys, err := store.ReadKeys(vfs.OS, c.Key)
	if err != nil {
		return code, err
	}
	if code, err = backups.NewRecoveryCode(rand.Reader); err != nil {
		return code, err
	}
	if keys.Locked {
		fmt.Fprintf(std.Err, "new recovery code: %s\n%s\n", code.Reveal(), typeBackPrompt)
		line, _ := std.AskRecoveryCode("") // no input is no confirmation
		if typed, _ := backups.ParseRecoveryCode(line); typed != code {
			return code, cliout.Refusedf("the new code was not typed back, so the old sheet stays valid; discard the new code and try again with UniKey off")
		}
	}
	b, err := backups.SealKeys(keys, code, rand.Reader)
	if err != nil {
		return code, err
	}
	sheet := backups.Sheet{FS: vfs.OS, Dir: dir}
	return code, sheet.Replace(b, keys.Locked || !sheet.Issued()) // a first code voids no sheet
}

func runNewCode(dir string, asJSON bool, std cliout.Stdio) error {
	code, err := newCode(dir, std)
	if err != nil {
		return err
	}
	if asJSON {
		return cliout.WriteJSON(std.Out, map[string]string{"recovery_code": code.Reveal()})
	}
	_, err = fmt.Fprintf(std.Out, "recovery code: %s\nhint: write it on paper and lock it away; it is shown this once and kept nowhere. Make a copy now, so that the new code opens one\n", code.Reveal())
	if err == nil && (backups.Sheet{FS: vfs.OS, Dir: dir}).Status().Unconfirmed {
		_, err = fmt.Fprintln(std.Out, confirmHint)
	}
	return err
}

// verifyBackup verifies a backup by restoring it to a temporary folder.
func verifyBackup(ctx context.Context, from string, number int, want recovery.KeySource, asJSON bool, std cliout.Stdio) error {
	found, err := recovery.FindBackup(from, number)
	if err != nil {
		return err
	}
	keys, err := want.Open(found)
	if err != nil {
		return err
	}
	work, done, err := verifydir.New(os.TempDir())
	if err != nil {
		return err
	}
	defer done()
	file := filepath.Join(work, "station.key")
	if err := store.PutKeys(vfs.OS, file, keys); err != nil {
		return err
	}
	p, err := backups.VerifyByRestore(ctx, found.Backup, backups.VerifyOptions{KeyFile: file, Work: work, Progress: cliout.StoreProgress(&cliout.ProgressPrinter{W: std.Err})})
	if errors.Is(err, journal.ErrNewer) {
		return recovery.ExplainNewerBackup(err, found.Backup)
	}
	if err != nil {
		return hint.Wrap(err, "this backup is unreliable; make a new one now, and verify the older ones")
	}
	incomplete := itemsError("this copy is incomplete", p.Items, "its journal is intact; 'tramxa recover' takes the rest from an older backup")
	if asJSON {
		out := map[string]any{"whole": incomplete == nil, "sequence": p.Seq, "rows": p.State.Rows, "state": hex.EncodeToString(p.State.Hash[:]),
			"compared": p.Compared, "made": found.Backup.Manifest.Made}
		if incomplete != nil {
			out["damaged_items"] = p.Items
		}
		return cmp.Or(cliout.WriteJSON(std.Out, out), incomplete)
	}
	if incomplete != nil {
		showProblems(std.Out, p.Items)
		return incomplete
	}
	_, err = fmt.Fprintf(std.Out, "restored and folded anew: %d records, %d rows, state %x%s\n", p.Seq, p.State.Rows, p.State.Hash[:8], compared(p.Compared))
	return err
}
