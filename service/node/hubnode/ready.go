package hubnode

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"tramxa/replication/hub"
)

const (
	readyTimeout = 3 * time.Second
	readyCache   = 500 * time.Millisecond // bounds the raft traffic that anonymous requests cause
)

// Reasons for which /readyz answers 503. Scripts match the word before the colon.
// They are fixed texts because the public site shows them.
const (
	notRunning  = "stopped: máy chủ đã dừng vì lỗi / the node has stopped after an error"
	diskFull    = "disk_full: ổ dữ liệu đã đầy / the data disk is full"
	diverged    = "diverged: dữ liệu của máy này khác máy dẫn / the node's state differs from the leader's"
	noQuorum    = "no_quorum: không liên lạc được với quá nửa số máy chủ / the node reaches no majority"
	notCaughtUp = "not_caught_up: máy này chưa theo kịp máy dẫn / the node is behind the leader"
)

// readiness serves /readyz.
type readiness struct {
	hub *hub.Hub

	mu      sync.Mutex
	checked time.Time
	reason  string
}

// notReady returns why the node cannot accept records, or "" if it can. A follower is ready if
// the leader to which it redirects stations responds.
func notReady(h *hub.Hub) string {
	switch s := h.Status(); {
	case s.Error != "":
		return notRunning
	case s.Disk != "":
		return diskFull
	case s.Diverged != "":
		return diverged
	case s.Leader == "":
		return noQuorum
	}
	ctx, cancel := context.WithTimeout(context.Background(), readyTimeout)
	defer cancel()
	// A partitioned leader may not know that it has lost its majority, so make it check.
	switch err := h.SyncWithLeader(ctx); {
	case errors.Is(err, hub.ErrBusy):
		return notCaughtUp
	case err != nil:
		return noQuorum
	}
	return ""
}

func (c *readiness) check() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.checked) > readyCache {
		c.reason = notReady(c.hub)
		c.checked = time.Now()
	}
	return c.reason
}

func (c *readiness) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	if reason := c.check(); reason != "" {
		http.Error(w, reason, http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ok")
}

func withReadyz(ready, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/readyz" {
			ready.ServeHTTP(w, r)
		} else {
			next.ServeHTTP(w, r)
		}
	})
}
