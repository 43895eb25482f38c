package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/auth"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/lib/volatile"
	"tramxa/appliance/store"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/op"
	"tramxa/service/node/recovery/repair"
	"tramxa/service/node/station/keylock"
	"tramxa/service/node/station/lock"
)

// Lock serves the commands about the station's lock, keys and recovery sheet.
type Lock struct{ *lock.Keeper }

var lockCommand = op.Op{Use: "lock", Short: "Show or switch the lock that protects a stolen PC",
	Long: "After power-on, a station with a lock neither syncs nor backs up until the head or an officer logs in.",
	Sub: []op.Op{
		{Use: "status", Short: "Show whether the station has a lock, and what unlocks it", Example: "--dir station", Route: "GET /v1/lock",
			Action: op.Do(func(h Lock, _ context.Context, _ struct{}) (adminpages.LockStatus, error) {
				return h.LockStatus(), nil
			}, showLock)},
		{Use: "on", Short: "Verify a backup and switch the lock on; reads the recovery code from standard input", Example: "--dir station",
			Route: "POST /v1/lock/on", JSONBody: true, Action: op.Do(Lock.lockOn, showLock)},
		{Use: "off", Short: "Store the keys in clear, so that the station opens by itself", Example: "--dir station",
			Route: "POST /v1/lock/off", Action: op.Do(Lock.lockOff, showLock)},
	}}

var unlockCommand = op.Op{Use: "unlock [LOGIN]", Short: "Unlock the station until power-off; reads a password or a code from standard input",
	Long:    "With LOGIN, it reads that head's or officer's password. Without, it reads the recovery sheet's code or the province's.",
	Example: "lan --dir station < password.txt\n--request --dir station", Action: op.Local(unlock)}

var registrationCommand = op.Op{Use: "registration", Short: "Print the registration file, which holds a secret; a station with a lock stores none",
	Example: "--dir station", Route: "GET /v1/registration", Action: op.Do(func(h Lock, _ context.Context, _ struct{}) (op.Raw, error) {
		return config.Registration(vfs.OS, h.Uplink.Dir, h.Keys())
	}, nil)}

type lockRequest struct {
	Code     string // of the recovery sheet
	SameDisk bool   `flag:"same-disk" help:"accept a backup on the register's own disk, if other software copies that disk"`
}

// Prepare reads the code.
func (q *lockRequest) Prepare(c op.Client) (err error) {
	q.Code, err = c.AskRecoveryCode(cliout.PromptRecoveryCode)
	return err
}

func (h Lock) lockOn(ctx context.Context, q lockRequest) (adminpages.LockStatus, error) {
	err := h.LockAfterBackup(ctx, access.Console, lock.Request(q))
	if errors.As(err, new(*i18n.Error)) {
		err = cliout.Refusedf("%w", err)
	}
	return h.LockStatus(), err
}

func (h Lock) lockOff(ctx context.Context, _ struct{}) (adminpages.LockStatus, error) {
	err := h.SwitchLockOff(ctx, access.Console)
	return h.LockStatus(), err
}

func showLock(w io.Writer, s adminpages.LockStatus) error {
	if !s.On {
		_, err := fmt.Fprintln(w, "lock: off; whoever takes the disk can read the register")
		return err
	}
	ways := append(s.Logins, "the recovery sheet")
	if s.Province {
		ways = append(ways, "the province's code")
	}
	fmt.Fprintf(w, "lock: on; after power-on the station neither syncs nor backs up until it is unlocked\nunlocked by: %s\n", strings.Join(ways, ", "))
	if len(s.Waiting) > 0 {
		fmt.Fprintf(w, "after their next login also by: %s\n", strings.Join(s.Waiting, ", "))
	}
	if volatile.Hibernates() {
		fmt.Fprintln(w, "warning: Windows saves the keys to the disk when it shuts down; run 'powercfg /hibernate off'")
	}
	_, err := fmt.Fprintln(w, "hint: an SSD or USB drive may retain keys that it once held in clear; to be sure, restore to a new drive")
	return err
}

type unlockRequest struct {
	Login   []string `arg:""`
	Request bool     `flag:"request" help:"print the request from which the province gets its code"`
}

// unlock unlocks the station with a user's password or, without a login, with the recovery code or
// the province's code. If q.Request is set, it only prints the request for the province's code.
func unlock(c op.Client, q unlockRequest) error {
	l, err := healedLock(c)
	switch {
	case len(q.Login) > 1:
		return cliout.Usagef("give at most one login")
	case err != nil:
		return err
	case q.Request && l.Request() == "":
		return cliout.Refusedf("the province has no code: the station has no lock or no hub")
	case q.Request:
		return c.Print(map[string]string{"request": l.Request()}, "%s\n", l.Request())
	case keylock.Admit(l.Dir, l.KeyFile) == nil:
		if _, err := store.ReadKeys(vfs.OS, l.KeyFile); err != nil {
			return err
		}
		return c.Print(map[string]bool{"unlocked": true}, "the station is not locked\n")
	}
	prompt, echo := "mã khôi phục hoặc mã của tỉnh / recovery code or the province's code:", cliout.Shown
	if len(q.Login) > 0 {
		prompt, echo = "(tắt UniKey / turn off UniKey) mật khẩu / password:", cliout.Hidden
	}
	spellings, err := c.AskExistingSecret(prompt, echo)
	if err != nil {
		return err
	}
	login := strings.Join(q.Login, "")
	err = lock.UnlockAndWait(l, login, spellings[0])
	if len(spellings) > 1 && errors.Is(err, auth.ErrBadCredentials) {
		err = lock.UnlockAndWait(l, login, spellings[1])
	}
	if err != nil {
		return err
	}
	return c.Print(map[string]bool{"unlocked": true}, "unlocked until the PC is switched off\n")
}

func healedLock(c op.Client) (*keylock.Lock, error) {
	if !store.InUse(c.Dir) {
		repair.Heal(c.Dir, cliout.NewLogger(c.Err, slog.LevelWarn).For("station", c.Dir))
	}
	return keylock.Open(c.Dir)
}
