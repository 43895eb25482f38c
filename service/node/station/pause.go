package station

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/store"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
	"tramxa/service/node/process/httpserver"
	"tramxa/service/node/recovery"
	"tramxa/service/node/station/lock"
)

// A running station closes its book for 'tramxa recover', which may read disks that the service cannot. The command
// holds one request open meanwhile, so the station reopens even if the command is killed.

// pausePath is the control route of a pause. POST asks for one. GET fails until the book is closed, and then lasts as long as the pause.
const pausePath = "/v1/pause"

// pauseTimeout is how long a closed station waits for the command's second request.
const pauseTimeout = 30 * time.Second

var errPaused = errors.New("a command needs the book closed")

// errRepairing means that a running station refuses to pause, because it might not open again.
var errRepairing = i18n.NewError("Sổ đang hỏng và trạm tự sửa khi có bản sao. Đừng tắt máy; cắm USB sao lưu hoặc nối mạng.",
	"The running station's book is damaged, and it repairs itself once it has a copy. Leave it on, and connect the backup drive or the network.")

// pauseRequest is the body of a request for a pause.
type pauseRequest struct {
	Roots []string `json:"roots"` // folders with further copies, for a damaged journal
}

// handlePause closes a station with a damaged journal only with a patch, because its memory may have the only copy of some records.
func (n *Node) handlePause(w http.ResponseWriter, r *http.Request) error {
	var q pauseRequest
	if err := json.NewDecoder(io.LimitReader(r.Body, 64<<10)).Decode(&q); err != nil {
		return err
	}
	if !n.canRejoin {
		return hint.Wrap(store.ErrLocked, "stop the station first")
	}
	if n.Store().VerifyJournal(r.Context()) != nil {
		p, err := recovery.Find(r.Context(), recovery.Request{Dir: n.Dir, KeyFile: n.Config.Key, Roots: q.Roots, Log: n.log})
		if err != nil {
			return err
		}
		patch, _ := n.Store().FindPatch(r.Context(), p.SourcesOf(n.Store(), n.Config))
		if patch == nil {
			return errRepairing
		}
		n.safety.patch.Store(patch) // Close applies it
	}
	select {
	case n.pause <- struct{}{}:
	default: // a pause is pending
	}
	return cliout.WriteJSON(w, struct{}{})
}

// watchPause returns errPaused once a command has asked for a pause and no long task is running.
func (n *Node) watchPause(ctx context.Context) error {
	select {
	case <-ctx.Done():
	case <-n.pause:
		if n.awaitIdle(ctx) {
			return errPaused
		}
	}
	return nil
}

// servePause serves a placeholder page until the command is done.
func (r *Process) servePause(ctx context.Context) (d *httpserver.StationServer) {
	if c, err := config.ReadStation(r.Dir); err == nil { // reopening reports the errors
		if d, _ = httpserver.Open(c, r.Dir, c.Name, r.Log, r.Out); d != nil {
			d.SetHandler(pausePage)
			// The command may work or wait for its user for any time.
			defer runner.Start(ctx, func(ctx context.Context) { r.reportHealth(ctx, d) })()
		}
	}
	paused, resume := context.WithCancel(ctx)
	defer resume()
	unclaimed := runner.AfterFunc(pauseTimeout, resume)
	defer unclaimed.Stop()
	stop, err := control.Serve(r.Dir, control.HandlerFunc(func(w http.ResponseWriter, q *http.Request) error {
		if q.Method != http.MethodGet || q.URL.Path != pausePath || !unclaimed.Stop() {
			return lock.ErrStillOpening
		}
		defer resume()
		if err := errors.Join(cliout.WriteJSON(w, struct{}{}), http.NewResponseController(w).Flush()); err == nil {
			select {
			case <-q.Context().Done():
			case <-paused.Done():
			}
		}
		return nil
	}))
	if err != nil {
		r.Log.Error("cannot pause", "error", err)
		return d
	}
	defer stop()
	<-paused.Done()
	return d
}

var pausePage = waitingPage("Đang lấy lại sổ. Trang tự mở lại sau ít phút; đừng tắt máy.\n" +
	"The book is being recovered. This page opens again within minutes; leave the PC on.")

// Pause makes the running station in dir close its book until resume is called or ctx is done.
func Pause(ctx context.Context, running *control.Client, dir string, roots []string) (resume func(), err error) {
	if err := running.Post(ctx, pausePath, pauseRequest{roots}, new(struct{})); err != nil {
		return nil, err
	}
	ctx, resume = context.WithCancel(ctx)
	for end := time.Now().Add(openTimeout); time.Now().Before(end) && ctxtime.Sleep(ctx, 100*time.Millisecond); {
		c, _ := control.Dial(ctx, dir) // the closed station listens on another port
		if c == nil || c.Token == running.Token {
			continue
		}
		answer, w := io.Pipe()
		runner.Go(func() { w.CloseWithError(c.Call(ctx, http.MethodGet, pausePath, nil, nil, w)) })
		if json.NewDecoder(answer).Decode(new(struct{})) == nil {
			return resume, nil
		}
		break // the station has reopened for a reason of its own
	}
	resume()
	return nil, hint.Wrap(store.ErrLocked, "the station is busy; run this again")
}
