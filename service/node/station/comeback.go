package station

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"tramxa/appliance/store"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/replication/spoke"
	"tramxa/service/node/config"
	"tramxa/service/node/httpserver"
	"tramxa/service/node/restoresource"
)

// A restored station lacks what the lost one has sent after its last copy. Once the
// operator has let it take the other's place the hub says so, and it fetches those
// records, beside its work, closes for a moment, and goes on after them.

// behind ends one opening of a station: the hub holds records of it that are not here.
type behind struct {
	config config.Station
	place  string
	hub    store.Source // has given them already
}

func (*behind) Error() string { return "the province holds records of this station that are not here" }

// fetchAgain is the wait after a fetch that failed; a way back that failed costs the
// pages a moment, so backAgain is longer.
const (
	fetchAgain = time.Minute
	backAgain  = 15 * time.Minute
)

// lookBehind returns *behind when the missing records are here and nothing runs that
// would be broken off.
func (n *Node) lookBehind(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-time.After(time.Until(n.backFrom)):
	}
	for {
		changed := n.Changed()
		var again <-chan time.Time
		if sp := n.Spoke.Load(); sp != nil && isBehind(sp.Status().LastError) {
			switch hub, err := n.fetchMissing(ctx); {
			case err != nil:
				n.log.Warn("the province's records of this station cannot be fetched now", "error", err, "again", fetchAgain)
			case hub == nil: // it was right again meanwhile
				sp.Now()
			default:
				idle := make(chan struct{})
				n.Works.WhenIdle(func([]string) { close(idle) })
				select {
				case <-ctx.Done():
					return nil
				case <-idle:
					return &behind{config: n.Config, place: n.Config.Place(n.Store().Genesis().Unit), hub: hub}
				}
			}
			changed, again = nil, time.After(fetchAgain)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		case <-again:
		}
	}
}

// isBehind tells of a line that stopped because the hub holds more, or other records.
func isBehind(err error) bool {
	return errors.Is(err, spoke.ErrRewound) || errors.Is(err, spoke.ErrForked)
}

// isUnknown tells of a hub that does not know the station. A node that is being filled says so
// too, so a station that has sent before waits a little before it believes that.
func isUnknown(line spoke.Status, acked uint64) bool {
	return errors.Is(line.LastError, spoke.ErrUnregistered) && !line.Down.IsZero() && (acked == 0 || time.Since(line.Down) > offlineAfter)
}

// stoppedBy tells the pages why the line has stopped.
func stoppedBy(err error) string {
	switch {
	case isBehind(err):
		return pagekit.StoppedBehind
	case errors.Is(err, spoke.ErrUnregistered):
		return pagekit.StoppedUnknown
	case errors.Is(err, spoke.ErrClosed):
		return pagekit.StoppedClosed
	case errors.Is(err, spoke.ErrReplaced):
		return pagekit.StoppedReplaced
	case errors.Is(err, spoke.ErrFenced):
		return pagekit.StoppedCopy
	}
	return ""
}

// fetchMissing asks the hub for all that this station lacks; nil when that is nothing.
func (n *Node) fetchMissing(ctx context.Context) (store.Source, error) {
	id, err := os.ReadFile(filepath.Join(n.Dir, config.InstallFile))
	if err != nil {
		return nil, err
	}
	hub, err := restoresource.HubRecords(n.Config, n.Store().Keys(), id, n.log.For("fetch", n.Dir))
	if err != nil {
		return nil, err
	}
	kept := &store.Kept{From: hub}
	if ahead, err := n.Store().Ahead(ctx, kept); err != nil || !ahead {
		return nil, err
	}
	return kept, nil
}

// comeBack leads the closed station to the hub's history, behind doors that say so. What
// fails changes nothing: the station opens as it was, and tries again later.
func (r *Running) comeBack(ctx context.Context, b *behind) (*httpserver.Doors, error) {
	d, err := httpserver.Open(b.config, r.Dir, b.place, r.Log, io.Discard)
	if err != nil {
		return nil, err
	}
	d.Show(comingBack)
	done := r.stayAlive(ctx, d)
	defer done()
	o := store.Options{Dir: r.Dir, KeyFile: b.config.Key, Reserve: b.config.Reserve << 20, Log: r.Log.For("station", r.Dir)}
	var lanes []store.RejoinedLane
	for end := time.Now().Add(lockPatience); ; time.Sleep(100 * time.Millisecond) {
		if err = BeforeRejoin(o); err == nil {
			lanes, err = store.Rejoin(ctx, store.RejoinOptions{Options: o, Hub: b.hub})
		}
		if !errors.Is(err, store.ErrLocked) || time.Now().After(end) { // by a verb
			break
		}
	}
	for _, l := range lanes {
		r.Log.Info("records came back from the province", "lane", uint8(l.Lane), "taken", l.Taken, "beside", l.Branched)
	}
	if err != nil {
		r.Log.Error("the station goes on without the province's records for now", "error", err, "again", backAgain)
		r.backFrom = time.Now().Add(backAgain)
	}
	return d, nil
}

// comingBack is what all addresses answer meanwhile.
var comingBack = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/healthz" {
		return
	}
	w.Header().Set("Retry-After", "5")
	w.Header().Set("Refresh", "5")
	http.Error(w, "Trạm đang nhận lại những gì máy cũ đã gửi lên tỉnh. Trang tự mở lại sau ít phút; không mất gì.\n"+
		"The station is taking back what the old machine had sent to the province. This page opens again within minutes; nothing is lost.", http.StatusServiceUnavailable)
})
