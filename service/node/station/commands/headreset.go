package commands

import (
	"context"
	"io"
	"strings"

	"tramxa/appliance/auth"
	"tramxa/appliance/recovery/headreset"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/op"
	"tramxa/service/node/station/keylock"
	"tramxa/service/node/station/lock"
)

var recoverCommand = op.Op{
	Use: "recover LOGIN", Short: "Set the head's password with the recovery sheet; reads the code and the password from standard input, one line each",
	Example: "lan --dir station", Route: "POST /v1/password/recover", JSONBody: true, PipesJSON: true, Action: op.Do(Users.recoverPassword, showPasswordSet),
}

type recoverRequest struct {
	Login          string `arg:""`
	Code, Password string
}

func (q *recoverRequest) Prepare(c op.Client) (err error) {
	if !cliout.IsTerminal(c.In) {
		c.In = cliout.NewTextReader(c.In) // only the first line shows the encoding of both
	}
	in, err := c.Ask(cliout.PromptRecoveryCode, cliout.Shown)
	if err != nil {
		return err
	}
	var b [1]byte // unbuffered, so that the password stays in c.In
	for len(q.Code) < 1<<10 && !strings.HasSuffix(q.Code, "\n") {
		if _, err := io.ReadFull(in, b[:]); err != nil {
			return cliout.Usagef("expected the recovery code and a new password on standard input, one line each")
		}
		q.Code += string(b[:])
	}
	q.Code = cliout.TrimLine(q.Code)
	if q.Password, err = c.AskNewPassword(); err != nil || !config.HasLock(c.Dir) {
		return err
	}
	l, err := healedLock(c)
	if err != nil || keylock.Admit(l.Dir, l.KeyFile) == nil {
		return err
	}
	return lock.UnlockAndWait(l, "", q.Code)
}

func (h Users) recoverPassword(ctx context.Context, q recoverRequest) (map[string]string, error) {
	err := h.HeadReset.Reset(ctx, headreset.Request{Login: q.Login, Code: q.Code, Password: q.Password, Local: true})
	return map[string]string{"login": auth.NormalizeLogin(q.Login)}, err
}
