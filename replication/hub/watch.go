package hub

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/schedule"
	"tramxa/appliance/lib/stall"
	"tramxa/appliance/lib/vfs"
)

// A leader whose disk hangs keeps sending heartbeats and blocks the hub (hashicorp/raft issues
// 503 and 614). So the node probes its disk. If a probe takes longer than slowDisk, it
// transfers leadership; after deadDisk, it stops.
const (
	slowDisk = 10 * time.Second
	deadDisk = 30 * time.Second
)

// watch checks the state machine and the disk every second.
func (h *Hub) watch() {
	start := time.Now()    // monotonic, so that a clock change does not look like a hung disk
	var begun atomic.Int64 // when the current probe began, in nanoseconds since start; 0: none
	if h.o.WatchDisk > 0 {
		go h.probeDisk(start, &begun) // not waited for: it may hang with the disk
	}
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-h.stop:
			return
		case <-h.down:
			return
		case <-tick.C:
		}
		if err := h.fsm.Err(); err != nil {
			h.fail(err)
			return
		}
		if h.logs.sealed.Load() {
			h.fail(fmt.Errorf("cannot start a new raft log file in %s; check the disk and restart the node", h.o.Dir))
			return
		}
		h.watchSpace()
		h.syncMembers()
		h.repairLog()
		if err := h.fsm.CheckBadBlocks(); err != nil {
			h.fail(err)
			return
		}
		at := begun.Load()
		if at == 0 {
			continue
		}
		switch hung := time.Since(start) - time.Duration(at); {
		case hung > deadDisk:
			h.fail(fmt.Errorf("disk of %s has not answered for %v", h.o.Dir, hung.Round(time.Second)))
			return
		case hung > slowDisk && h.raft.State() == raft.Leader:
			h.o.Log.Warn("disk hangs; transferring leadership", "for", hung)
			h.raft.LeadershipTransfer()
		}
	}
}

// watchSpace recreates the ballast file when there is space, and transfers leadership when
// there is not.
func (h *Hub) watchSpace() {
	if h.disk.Check() == nil {
		if err := h.disk.CreateBallast(); err != nil {
			h.o.Log.Warn("cannot create the ballast file", "error", err)
		}
		return
	}
	if h.raft.State() == raft.Leader && len(h.others()) > 0 && time.Since(h.transferredAt) > time.Minute {
		h.transferredAt = time.Now()
		h.o.Log.Warn("disk is nearly full; transferring leadership")
		h.raft.LeadershipTransfer()
	}
}

func (h *Hub) probeDisk(start time.Time, begun *atomic.Int64) {
	f, err := os.OpenFile(filepath.Join(h.o.Dir, "disk.try"), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		h.fail(err)
		return
	}
	defer f.Close()
	tick := time.NewTicker(h.o.WatchDisk)
	defer tick.Stop()
	for block := make([]byte, 4096); ; {
		begun.Store(int64(time.Since(start)))
		if _, err = f.WriteAt(block, 0); err == nil {
			err = f.Sync()
		}
		begun.Store(0)
		if err != nil && !vfs.IsNoSpace(err) { // watchSpace handles a full disk
			h.fail(fmt.Errorf("disk: %w", err))
			return
		}
		select {
		case <-h.stop:
			return
		case <-h.down:
			return
		case <-tick.C:
		}
	}
}

// NightlyJob returns the job that verifies the state and the facts and takes a snapshot. The leader
// also compares the states of all nodes.
func (h *Hub) NightlyJob() schedule.Job {
	return schedule.Job{Name: "check", At: 2 * time.Hour, Retry: 6 * time.Hour, Title: i18n.Text{Vi: "Kiểm tra dữ liệu hằng đêm", En: "Nightly data check"}, Run: func(ctx context.Context) error {
		return errors.Join(h.runNightly(ctx), h.verifyFactsNightly(ctx))
	}}
}

func (h *Hub) runNightly(ctx context.Context) error {
	if err := h.untilStalled(ctx, stall.Abandon(h.Verify)); err != nil {
		return fmt.Errorf("verify the state: %w", err) // watch stops a damaged node
	}
	err := h.Snapshot(ctx)
	if h.IsLeader() {
		if _, _, failed := h.CompareStates(ctx); !errors.Is(failed, ErrNotLeader) { // an election is no fault
			err = errors.Join(err, failed)
		}
	}
	return err
}
