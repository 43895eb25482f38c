package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/textenc"
	"tramxa/appliance/recovery/rescue"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/fsm"
	"tramxa/service/node/firstrun/join"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
	"tramxa/service/node/recovery"
	"tramxa/service/node/station"
	"tramxa/service/node/station/commands"
)

// enrollFlags are the flags that 'station join' and 'station return' share.
type enrollFlags struct {
	std    cliout.Stdio
	dir    *string
	hub    string
	asJSON bool
	config config.Station
}

func newEnrollFlags(f *pflag.FlagSet, std cliout.Stdio) *enrollFlags {
	g := &enrollFlags{std: std, dir: nodecli.DirFlag(f, "station")}
	f.StringVar(&g.hub, "hub", "", "address of a hub node or of the district server, as HOST:PORT")
	f.StringVar(&g.config.Key, "key", "", "file for the station's keys, outside the directory (default: next to it)")
	f.StringVar(&g.config.Listen, "listen", config.DefaultPage, "address of the pages on this machine")
	f.BoolVar(&g.config.Metered, "metered", false, "the connection is charged by data volume")
	f.BoolVar(&g.asJSON, "json", false, nodecli.JSONUsage)
	return g
}

func readLine(std cliout.Stdio, prompt string) (string, error) {
	in, err := std.Ask(prompt, cliout.Shown)
	if err != nil {
		return "", err
	}
	s := bufio.NewScanner(textenc.NewReader(io.LimitReader(in, 8<<10)))
	s.Scan()
	return s.Text(), nil
}

func stationJoinCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("join CODE", "Create and register a station from the province's invitation", "CODE --hub hub.example:8492 --dir station")
	cmd.Long = `It prints the new station's recovery code. If --dir already holds a station, that station is registered.
If CODE is -, it is read from standard input.`
	g := newEnrollFlags(f, std)
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		text, redeem := args[0], g.joinNew
		if text == "-" {
			var err error
			if text, err = readLine(std, "mã mời của tỉnh / the province's invitation code:"); err != nil {
				return err
			}
			var letter struct{ Text string } // the output of 'hub invite --json'
			if json.Unmarshal([]byte(text), &letter) == nil {
				text = letter.Text
			}
		}
		if _, err := os.Stat(filepath.Join(*g.dir, config.FileName)); err == nil {
			redeem = g.joinExisting
		}
		j, err := redeem(ctx, text)
		switch {
		case err != nil:
			return join.ExplainError(err)
		case g.asJSON:
			return cliout.WriteJSON(std.Out, j)
		case j.Registered:
			fmt.Fprintf(std.Out, "station %d of commune %s is in %s, and the province knows it\n", j.Station, j.Unit, j.Dir)
		default:
			fmt.Fprintf(std.Out, "station %d of commune %s is in %s; the line was cut, so it tells the province when it runs\n", j.Station, j.Unit, j.Dir)
		}
		if j.RecoveryCode != "" {
			_, err = fmt.Fprintf(std.Out, "recovery code: %s\nhint: write it on paper with the station's number and the hub's address; it is shown this once. "+
				"Then 'tramxa station run --dir %s'\n", j.RecoveryCode, j.Dir)
		} else if j.Restart {
			_, err = fmt.Fprintln(std.Out, "hint: it sends from its next start on")
		}
		return err
	})
}

func (f *enrollFlags) joinNew(ctx context.Context, text string) (j commands.JoinResponse, err error) {
	i, err := join.ParseInvitation(text, f.hub)
	if err != nil {
		return j, err
	}
	p, err := join.AcceptInvitation(ctx, *f.dir, i)
	if err != nil {
		return j, err
	}
	c := withLAN(f.config, *f.dir)
	c.Name, c.Hub, c.HubPin = p.Name, p.Hub, p.Pin
	if _, err := config.InitStation(*f.dir, c, uint32(p.Station), p.Mint, p.Unit); err != nil {
		return j, err
	}
	j = commands.JoinResponse{Station: p.Station, Unit: p.Unit, Dir: *f.dir}
	if j.Registered, err = station.RedeemInvitation(ctx, *f.dir, cliout.NewLogger(f.std.Err, slog.LevelWarn), nil); err != nil && !join.IsTemporary(err) {
		return j, err
	}
	code, err := newCode(*f.dir, f.std) // last, so that an earlier failure cannot leave keys under an unseen code
	j.RecoveryCode = code.Reveal()
	return j, err
}

func (f *enrollFlags) joinExisting(ctx context.Context, text string) (j commands.JoinResponse, err error) {
	err = nodecli.WithStation(ctx, *f.dir, f.std, func(c *control.Client) error {
		return c.Post(ctx, "/v1/join", commands.JoinRequest{Text: text, Addresses: f.hub}, &j)
	})
	return j, err
}

func stationReturnCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("return", "Restore a lost station and its files from the hub", "--station 7 --hub hub.example:8492 --dir station")
	cmd.Long = `The recovery code is read from standard input.`
	g := newEnrollFlags(f, std)
	number := f.Uint("station", 0, "station number from the recovery sheet")
	rekey := newRekeyFlag(f, std)
	aside := f.Bool("set-aside", false, "rename the station that is already in --dir; nothing is deleted")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		if *number == 0 || *number > uint(fsm.MaxStation) || g.hub == "" {
			return cliout.Usagef("give --station and --hub from the recovery sheet; its code is read from the standard input")
		}
		dir, err1 := filepath.Abs(*g.dir)
		key, err2 := filepath.Abs(cmp.Or(g.config.Key, dir+".key"))
		if err := cmp.Or(err1, err2); err != nil {
			return err
		}
		invited, err := rekey.lookup(ctx, dir, g.hub)
		if err != nil {
			return err
		}
		fmt.Fprintln(std.Err, "mã khôi phục / recovery code:")
		code, err := readLine(std, "")
		if err != nil {
			return err
		}
		sheet := recovery.RecoverySheet{Station: journal.Station(*number), Code: code, Addresses: g.hub, Rekey: invited}
		t := rescue.Target{Dir: dir, KeyFile: key, SetAside: *aside, Progress: cliout.StoreProgress(&cliout.ProgressPrinter{W: std.Err})}
		s, err := sheet.Restore(ctx, withLAN(g.config, dir), t, cliout.NewLogger(std.Err, slog.LevelWarn).For("fetch", dir))
		if err != nil {
			return join.ExplainError(err)
		}
		files := station.FetchFiles(ctx, dir, cliout.NewLogger(std.Err, slog.LevelWarn))
		if g.asJSON {
			return cliout.WriteJSON(std.Out, rekey.withCode(map[string]any{"station": *number, "dir": dir, "key": key, "sequence": s.Seq, "rows": s.State.Rows,
				"state": fmt.Sprintf("%x", s.State.Hash[:]), "aside": s.Aside, "from_hub": files}))
		}
		for _, a := range s.Aside {
			fmt.Fprintf(std.Out, "set aside: %s\n", a)
		}
		warnWithoutLock(std, dir)
		files.Show(std.Out)
		rekey.show()
		_, err = fmt.Fprintf(std.Out, "station %d is back in %s with the %d records that the province had\n"+
			"hint: write again from paper what the lost PC had not sent; give passwords with 'tramxa station user reset LOGIN --dir %[2]s'\n", *number, *g.dir, s.Seq)
		return err
	})
}
