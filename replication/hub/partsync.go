package hub

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/replication/fsm"
)

// requiredParts returns the hashes and sizes of the release files that this node must store: those of
// every release that two fully rolled out releases have not superseded on each of its platforms.
func requiredParts(v *fsm.View) (map[hash]int64, error) {
	list, err := currentReleases(v, 2, func(r fsm.ReleaseRow) bool { return r.Ring == fsm.RingAll && !r.Stopped })
	want := map[hash]int64{}
	for _, r := range list {
		for _, p := range r.parts {
			want[p.Hash] = p.Size
		}
	}
	return want, err
}

// syncParts runs until the node stops. It fetches missing release files from other nodes and deletes
// those that are no longer required.
func (h *Hub) syncParts() {
	tick := time.NewTicker(h.o.PartsSyncEvery)
	defer tick.Stop()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var failed error // retry until it succeeds
	for seen := uint64(0); ; {
		at := h.fsm.Applied().Index
		if at != seen || failed != nil || h.missingParts() > 0 {
			if failed = h.syncPartsOnce(ctx); failed != nil {
				h.o.Log.Warn("cannot sync release parts", "error", failed)
			}
			h.setPartsError(failed)
			h.NoteJob("release-files", i18n.Text{Vi: "Chép tệp cập nhật", En: "Copying release files"}, failed)
			seen = at
		}
		select {
		case <-h.stop:
			return
		case <-h.down:
			return
		case <-h.wake:
		case <-tick.C:
		}
	}
}

func (h *Hub) syncPartsOnce(ctx context.Context) error {
	var want map[hash]int64
	err := h.parts.Sweep(func() (map[hash]int64, error) {
		err := h.fsm.View(func(v *fsm.View) (err error) { want, err = requiredParts(v); return err })
		return want, err
	})
	if err != nil {
		return err
	}
	var errs []error
	missing := map[hash]int64{}
	for x, size := range want {
		here, err := h.parts.Check(x, size)
		if err != nil {
			errs = append(errs, err)
		}
		if !here {
			missing[x] = size
		}
	}
	h.setMissingParts(len(missing))
	if len(missing) > 0 {
		errs = append(errs, h.fetchParts(ctx, missing))
	}
	return errors.Join(errs...)
}

func (h *Hub) fetchParts(ctx context.Context, missing map[hash]int64) error {
	peers := h.others()
	rand.Shuffle(len(peers), func(i, k int) { peers[i], peers[k] = peers[k], peers[i] })
	var errs []error
	for _, p := range peers {
		if len(missing) == 0 {
			break
		}
		a, err := h.dialParts(ctx, p)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		errs = append(errs, h.fetchFromPeer(a, missing))
		_ = a.Close() // only read from
		h.setMissingParts(len(missing))
	}
	if len(missing) == 0 {
		return nil
	}
	return errors.Join(errs...)
}

func (h *Hub) fetchFromPeer(a *partClient, missing map[hash]int64) error {
	for x, size := range missing {
		err := h.fetchPart(a, x, size)
		switch {
		case err == nil:
			delete(missing, x)
		case errors.Is(err, errNotHeld), errors.Is(err, errClaimed):
		default:
			return err
		}
	}
	return nil
}

var errClaimed = errors.New("release file is already being written")

func (h *Hub) fetchPart(a *partClient, x hash, size int64) error {
	if !h.parts.Claim(x) {
		return errClaimed
	}
	defer h.parts.Unclaim(x)
	f, have, err := h.parts.Begin(x, size)
	if err != nil {
		return err
	}
	if err := a.download(x, size, have, f); err != nil {
		return errors.Join(err, f.Close())
	}
	return h.parts.Finish(f, x, size)
}

func (h *Hub) missingParts() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.partsMissing
}

func (h *Hub) setPartsError(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.partsError = ""
	if err != nil {
		h.partsError = err.Error()
	}
}

func (h *Hub) setMissingParts(n int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.partsMissing = n
}
