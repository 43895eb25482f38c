package hubcmd

import (
	"errors"
	"fmt"
	"io/fs"
	"time"

	"tramxa/appliance/lib/typedcode"
	"tramxa/appliance/recovery/backups"
	"tramxa/replication/hubbackup"
	"tramxa/replication/province/staff"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
)

// confirmCode is 'hub backup confirm'.
func confirmCode(dir string, asJSON bool, std cliout.Stdio) error {
	c, err := config.ReadHub(dir)
	if err != nil {
		return err
	}
	typed, err := std.AskRecoveryCode(cliout.PromptRecoveryCode)
	if err != nil {
		return err
	}
	code, err := backups.ParseRecoveryCode(typed)
	if err != nil {
		return cliout.Refusedf("%w", err)
	}
	if err := hubnode.BecomeOwner(dir); err != nil {
		return err
	}
	switch err := hubbackup.Confirm(dir, code); {
	case errors.Is(err, hubbackup.ErrWrongCode), errors.Is(err, fs.ErrNotExist):
		return cliout.Refusedf("this is not the node's newest recovery code; %s, or make another with 'tramxa hub backup code --ca FILE'", typedcode.Advice)
	case err != nil:
		return err
	}
	if err := hubnode.QueueAudit(dir, staff.Entry{At: time.Now(), Who: staff.Console, What: "hub.backup.confirm", From: c.ID}); err != nil {
		return err
	}
	if asJSON {
		return cliout.WriteJSON(std.Out, map[string]bool{"confirmed": true})
	}
	_, err = fmt.Fprintln(std.Out, "this is the node's newest recovery code; lock it away")
	return err
}
