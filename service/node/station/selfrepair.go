package station

import (
	"context"
	"errors"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/store"
	"tramxa/service/node/config"
	"tramxa/service/node/httpserver"
	"tramxa/service/node/stationbackup"
)

// A damagedError reports that the journal is damaged and a patch is ready. The station closes, applies it and
// reopens. It never closes without one, because it might not open again.
type damagedError struct {
	config config.Station
	place  string
	patch  *store.Patch
}

func (*damagedError) Error() string { return "the journal is damaged and can be repaired" }

// A disk that fails a repair, or keeps damaging the journal, interrupts the pages only once in repairRetry.
const (
	promptRepairs = 3
	repairRetry   = 6 * time.Hour
)

// watchDamage returns a *damagedError once a patch is ready and no long task is running.
func (n *Node) watchDamage(ctx context.Context) error {
	patch := n.safety.AwaitPatch(ctx, n.safety.repairAfter)
	n.safety.patch.Store(patch) // in case the station stops first
	// The pause lets the request that met the damage send its response.
	if !ctxtime.Sleep(ctx, 300*time.Millisecond) || n.Tasks.RestartPending() || !n.awaitIdle(ctx) {
		return nil
	}
	return &damagedError{n.Config, n.Config.Place(n.Store().Genesis().Unit), n.safety.patch.Swap(nil)}
}

// applyPatch repairs the closed station while serving a placeholder page. A failure changes nothing.
func (r *Process) applyPatch(ctx context.Context, e *damagedError) *httpserver.StationServer {
	d, err := httpserver.Open(e.config, r.Dir, e.place, r.Log, r.Out)
	if err == nil { // otherwise reopening reports it
		d.SetHandler(patchPage)
		defer r.keepAlive(ctx, d)()
	}
	err = stationbackup.ApplyPatch(context.WithoutCancel(ctx), r.Dir, r.Log, e.patch) // it may have the only copy of the newest records
	if r.repairs++; err != nil && !errors.Is(err, store.ErrLocked) || r.repairs >= promptRepairs {
		r.repairAfter = time.Now().Add(repairRetry)
	}
	return d
}

var patchPage = waitingPage("Trạm đang tự sửa một phần sổ bị hỏng. Trang tự mở lại sau ít phút; đừng tắt máy.\n" +
	"The station is repairing a damaged part of the book. This page opens again within minutes; leave the PC on.")
