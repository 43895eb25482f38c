package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tramxa/appliance/recovery/backups"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/firstrun/join"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/control"
	"tramxa/service/node/station/commands"
)

// rekeyFlag is the flag --invitation of the commands that restore a station, and the recovery code that it leads to.
type rekeyFlag struct {
	std        cliout.Stdio
	invitation string
	code       string
	typedBack  bool
}

func newRekeyFlag(f *pflag.FlagSet, std cliout.Stdio) *rekeyFlag {
	k := &rekeyFlag{std: std}
	f.StringVar(&k.invitation, "invitation", "", "after a theft: the code from 'hub station stolen'; the station gets new keys and a new recovery code")
	return k
}

// lookupText is like lookup for an invitation that the user has typed at a prompt.
func (k *rekeyFlag) lookupText(ctx context.Context, dir, invitation, addresses string) (*join.Rekey, error) {
	k.invitation = invitation
	return k.lookup(ctx, dir, addresses)
}

// lookup returns nil if no invitation was given.
func (k *rekeyFlag) lookup(ctx context.Context, dir, addresses string) (*join.Rekey, error) {
	if k.invitation == "" {
		return nil, nil
	}
	r, err := join.LookupRekey(ctx, dir, k.invitation, addresses)
	if err != nil {
		return nil, join.ExplainError(err)
	}
	r.NewCode = func() (backups.RecoveryCode, error) {
		code, err := k.newCode()
		r.TypedBack = k.typedBack
		return code, err
	}
	return r, nil
}

const confirmHint = "hint: the old sheet is replaced; type the new code from the paper into 'tramxa station confirm-sheet'"

const typeBackPrompt = "gõ lại mã mới từ giấy / type the new code from the paper:"

// newCode prints the code before it is used, so that a failure cannot leave keys under an unseen code. On a terminal
// the user must also type it back, because a power cut clears the screen.
func (k *rekeyFlag) newCode() (backups.RecoveryCode, error) {
	code, err := backups.NewRecoveryCode(rand.Reader)
	if err != nil {
		return code, err
	}
	k.code = code.Reveal()
	_, err = fmt.Fprintf(k.std.Err, "new recovery code: %s\nhint: write it on paper now. Keep the old sheet until every drive has a new backup\n", k.code)
	if err != nil || !cliout.IsTerminal(k.std.In) {
		return code, err
	}
	in, err := k.std.Ask(typeBackPrompt, cliout.Shown)
	if err != nil {
		return code, err
	}
	line := bufio.NewScanner(in)
	if !line.Scan() { // no input is no confirmation
		return code, nil
	}
	if typed, _ := backups.ParseRecoveryCode(line.Text()); typed != code {
		return code, cliout.Usagef("that is not the new code; the keys are unchanged, so discard it and try again with UniKey off")
	}
	k.typedBack = true
	return code, nil
}

// withCode adds the new recovery code, if there is one, to a command's JSON.
func (k *rekeyFlag) withCode(out map[string]any) map[string]any {
	if k.code != "" {
		out["recovery_code"] = k.code
	}
	return out
}

// show prints the new recovery code, if there is one.
func (k *rekeyFlag) show() {
	if k.code != "" {
		fmt.Fprintf(k.std.Out, "the station has new keys\nrecovery code: %s\nhint: make a backup, and pair the phones again\n", k.code)
		if !k.typedBack {
			fmt.Fprintln(k.std.Out, confirmHint)
		}
	}
}

func stationRekeyCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("rekey CODE", "Replace the station's access keys and recovery code", "CODE --dir station")
	cmd.Long = `CODE is the invitation from 'hub station rekey' or 'hub station stolen'. A station that knows no address of its hub needs CODE@HOST:PORT.`
	dir, asJSON := nodecli.DirFlag(f, "station"), jsonFlag(f)
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		return nodecli.WithStation(ctx, *dir, std, func(c *control.Client) error {
			var done commands.RekeyResponse
			if err := c.Post(ctx, "/v1/rekey", commands.RekeyRequest{Invitation: args[0]}, &done); err != nil {
				return err
			}
			k := rekeyFlag{std: std}
			if _, err := k.newCode(); err != nil {
				return err
			}
			if err := c.Post(ctx, "/v1/rekey", commands.RekeyRequest{Invitation: args[0], NewCode: k.code, TypedBack: k.typedBack}, &done); err != nil {
				return err
			}
			if *asJSON {
				return cliout.WriteJSON(std.Out, done)
			}
			k.show()
			return nil
		})
	})
}
