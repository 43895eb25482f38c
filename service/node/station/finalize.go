package station

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/register"
	"tramxa/appliance/store"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/replication/spoke"
	"tramxa/service/installdir"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/updater"
	"tramxa/service/update"
)

const (
	askHubTimeout = 20 * time.Second // for a welcome, when a user finalizes
	orderInterval = 5 * time.Second  // between checks for the hub's finalize request
	orderRetry    = time.Hour        // after a requested finalize failed
)

// Errors returned by Node.finalize.
var (
	errHubNotFinal = i18n.NewError(
		"Máy chủ tỉnh chưa hoàn tất cập nhật. Hãy báo người vận hành ở tỉnh.",
		"The province's hub is not finalized yet. Its operator must run 'tramxa hub finalize' first.")
	errHubUnreachable = i18n.NewError(
		"Trạm chưa liên lạc được với tỉnh. Hãy xem đường truyền, hoặc gửi tỉnh bằng USB, rồi làm lại.",
		"The station cannot reach the province's hub. Check the connection or exchange a courier file, then try again.")
	errNoBackup = i18n.NewError(
		"Trạm không sao lưu được nên chưa thay đổi gì. Hãy xem ổ đĩa còn chỗ không rồi làm lại.",
		"The backup failed, so nothing was changed. Check the free disk space, then try again.")
)

// FinalizeResponse is the output of 'update finalize' on a station.
type FinalizeResponse struct {
	Level  uint8  `json:"level"`
	Newest uint8  `json:"newest"`           // the highest level that this version can write
	Backup string `json:"backup,omitempty"` // folder of the verified backup; "" if the level was in force before
}

// finalizeTarget returns the data level that finalizing would reach: the highest that this version
// supports, but not above the hub's. It is 0 until the hub's level is known.
func (n *Node) finalizeTarget() uint8 {
	if len(n.Config.Hub) == 0 {
		return register.MaxLevel()
	}
	hub, _ := n.hubLevel()
	return min(hub.Level, register.MaxLevel())
}

func (n *Node) finalizeState() pagekit.FinalizeState {
	level := n.Store().Level()
	if level >= register.MaxLevel() {
		return pagekit.FinalizeDone
	}
	switch target := n.finalizeTarget(); {
	case target == 0:
		return pagekit.FinalizeContact
	case target <= level:
		return pagekit.FinalizeHub
	default:
		if slots, _ := config.OpenSlots(n.Dir); n.Tasks.RestartPending() || slots != nil && update.AsRefusal(slots.CanFinalize(int(target))) != nil {
			return pagekit.FinalizeTrial
		}
	}
	return pagekit.FinalizeReady // finalize reports unreadable slots
}

// finalize backs up the station to the given folder and raises its data level as far as the hub allows.
// The default folder is next to the nightly backups and is not pruned.
func (n *Node) finalize(ctx context.Context, to string) (a FinalizeResponse, err error) {
	n.finalizing.Lock()
	defer n.finalizing.Unlock()
	if n.Store().Level() < register.MaxLevel() && n.finalizeTarget() < register.MaxLevel() {
		n.askHub(ctx)
	}
	a = FinalizeResponse{Level: n.Store().Level(), Newest: register.MaxLevel()}
	target := n.finalizeTarget()
	switch {
	case a.Level >= a.Newest:
		return a, nil
	case target == 0:
		return a, errHubUnreachable
	case target <= a.Level:
		return a, errHubNotFinal
	case n.Tasks.RestartPending():
		return a, ErrRestartPending
	}
	end, err := n.Tasks.Begin("backup")
	if err != nil {
		return a, err
	}
	defer end()
	slots, err := config.OpenSlots(n.Dir)
	if err != nil {
		return a, err
	}
	if to == "" {
		home := filepath.Join(n.Dir, "backups")
		if slots != nil {
			home = installdir.Base(filepath.Dir(n.Dir)).Backups()
		}
		to = filepath.Join(home, fmt.Sprintf("before-level-%d", target))
	}
	err = raiseLevel(ctx, n.Store(), slots, target, backups.Options{
		FS: vfs.OS, Home: to, KeyFile: n.Config.Key, EncryptedKeys: filepath.Join(n.Dir, backups.KeysFileName), Info: n.BackupInfo,
		Targets: func() []backups.Target { return []backups.Target{{Dir: to, Kind: backups.Local}} },
		Reserve: n.Status().Reserve, Now: n.Clock().Time, Log: n.log.For("backups", n.Dir),
	})
	if err != nil {
		return a, updater.ExplainRefusal(err)
	}
	n.log.Info("the update is finalized", "data_level", target, "backup", to)
	a.Level, a.Backup = target, to
	return a, nil
}

// raiseLevel takes and verifies a backup in backup.Home, disables rollback, and raises the data level,
// in that order. Each step is durable before the next begins, so the launcher never starts a program
// that cannot read the journal. slots may be nil.
func raiseLevel(ctx context.Context, s *store.Store, slots *update.Store, level uint8, backup backups.Options) error {
	if slots != nil {
		if err := slots.CanFinalize(int(level)); err != nil {
			return err
		}
	}
	backup.Station = s
	if err := backUpOnce(ctx, backup); err != nil {
		return fmt.Errorf("%w (%w)", errNoBackup, err)
	}
	if slots != nil {
		if err := slots.Finalize(int(level)); err != nil {
			return err
		}
	}
	return s.RaiseLevel(level)
}

// backUpOnce takes one backup and verifies it by restoring it.
func backUpOnce(ctx context.Context, o backups.Options) error {
	for _, t := range o.Targets() {
		if err := o.FS.MkdirAll(t.Dir, 0o700); err != nil {
			return err
		}
	}
	b, err := backups.New(o)
	if err != nil {
		return err
	}
	_, err = b.RunOnce(ctx)
	return err
}

// askHub reconnects to the hub and waits for its welcome, at most askHubTimeout.
func (n *Node) askHub(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, askHubTimeout)
	defer cancel()
	_, before := n.hubLevel()
	old := n.Spoke.Load()
	current := n.Spoke.Load
	if old != nil {
		n.conn.reconnect()
	} else { // the station is not serving
		sp, err := n.newSpoke()
		if err != nil {
			n.log.Warn("cannot query the hub's data level", "error", err)
			return
		}
		ended := make(chan struct{})
		go func() { defer close(ended); _ = sp.Run(ctx) }()
		defer func() { cancel(); <-ended }()
		current = func() *spoke.Spoke { return sp }
	}
	for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		if _, welcomes := n.hubLevel(); welcomes != before {
			return
		}
		if sp := current(); sp != old {
			old = sp
			sp.SyncNow() // a metered connection does not dial by itself
		}
	}
}

// followHub finalizes the station when the hub requests it. It also disables rollback if the data level
// is above the one recorded in the update slots, as after a restore. It returns when ctx is done or
// nothing is left to do.
func (n *Node) followHub(ctx context.Context) error {
	for wait := orderInterval; ctxtime.Sleep(ctx, wait); {
		wait = orderInterval
		level := n.Store().Level()
		if err := n.recordLevel(level); err == nil && level >= register.MaxLevel() {
			return nil
		}
		if sp := n.Spoke.Load(); sp != nil && level < register.MaxLevel() && !n.Metered() {
			// The hub closes the connection when its level or finalize request changes, and an
			// idle spoke does not reconnect by itself.
			if st := sp.Status(); st.Stage == spoke.StageIdle && !st.Connected {
				sp.SyncNow()
			}
		}
		if hub, _ := n.hubLevel(); hub.Ordered <= level || hub.Ordered < n.finalizeTarget() || n.finalizeState() != pagekit.FinalizeReady {
			continue
		}
		if _, err := n.finalize(ctx, ""); err != nil && ctx.Err() == nil {
			n.log.Error("the finalize requested by the hub failed", "error", err, "retry_in", orderRetry)
			wait = orderRetry
		}
	}
	return nil
}

// recordLevel stores the station's data level in the update slots, to prevent a rollback to a version
// that cannot read the data. It fails during a trial.
func (n *Node) recordLevel(level uint8) error {
	if level <= config.MaxDataLevel(n.Dir) {
		return nil
	}
	slots, err := config.OpenSlots(n.Dir)
	if slots == nil {
		return err
	}
	return slots.Finalize(int(level))
}

func (n *Node) handleFinalize(r *http.Request) (any, error) {
	to := r.URL.Query().Get("to")
	if to != "" && !filepath.IsAbs(to) {
		return nil, cliout.Usagef("the backup folder must be an absolute path")
	}
	a, err := n.finalize(r.Context(), to)
	if no, ok := errors.AsType[*i18n.Error](err); ok {
		code := cliout.ExitRefused
		if no == errNoBackup {
			code = cliout.ExitFailed
		}
		return nil, &cliout.ExitError{Err: fmt.Errorf("%s\n%w", no.Vi, err), Code: code}
	}
	return a, err
}
