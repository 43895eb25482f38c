package hubnode

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/hubbackup"
	"tramxa/replication/identity"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/control"
)

// hubCopies makes the copies of one node, running or not, one at a time.
type hubCopies struct {
	dir    string
	Config config.Hub
	pin    identity.Pin
	hub    hubbackup.Source
	Peers  func() []hub.Peer // nil: those of the configuration
	leader func() (hub.Peer, bool)
	Sick   func() string // why the state of the node is not to be copied; "": it may be
	log    cliout.Logger

	SameDisk func(a, b string) bool // nil: by the system

	making sync.Mutex
	mu     sync.Mutex
	failed map[string]string      // place → why its last copy failed
	seen   map[string]placeCopies // place → what was found there last
	asked  map[string]time.Time   // place → since when it has not answered
}

// copiesWork is where copies are proven, below the node's directory: in clear.
const copiesWork = "copies-work"

// CopyAnswer is what a copy says of itself.
type CopyAnswer struct {
	File      string    `json:"file"`
	Number    uint64    `json:"number"`
	Made      time.Time `json:"made"`
	Bytes     int64     `json:"bytes"`
	Index     uint64    `json:"index"`
	Stations  int       `json:"stations"`
	Records   uint64    `json:"records"`
	State     string    `json:"state"`
	CutOff    bool      `json:"cut_off,omitempty"`   // the node knew of no leader
	Authority bool      `json:"authority,omitempty"` // the hub's authority is in it, as far as was opened
	Proven    bool      `json:"proven"`
	SameDisk  bool      `json:"same_disk,omitempty"` // it lies where the hub's data do
}

// AnswerOf is what the verbs print of a copy.
func AnswerOf(c *hubbackup.Copy) CopyAnswer {
	m := c.Manifest
	return CopyAnswer{File: c.Path(), Number: c.Header.Number, Made: c.Header.Made, Bytes: c.Size(), Index: m.Index, Stations: m.Stations,
		Records: m.Records, State: m.State, CutOff: m.CutOff, Authority: c.CA != nil}
}

func (h *hubCopies) handle(w http.ResponseWriter, r *http.Request) error {
	to := r.URL.Query().Get("to")
	if !filepath.IsAbs(to) {
		return cliout.Usagef("a copy wants the whole path of where it goes")
	}
	c, err := h.take(r.Context(), to)
	if err != nil {
		return err
	}
	a := AnswerOf(c)
	a.Proven, a.SameDisk = true, h.besideData(to)
	return cliout.WriteJSON(w, a)
}

// besideData reports whether a place lies on the disk of the node's data: a copy
// there is lost with them.
func (h *hubCopies) besideData(place string) bool {
	if h.SameDisk != nil {
		return h.SameDisk(place, h.dir)
	}
	return sameDevice(place, h.dir)
}

// take makes a copy in a place and proves it.
func (h *hubCopies) take(ctx context.Context, place string) (*hubbackup.Copy, error) {
	return h.tell(place, func() (*hubbackup.Copy, error) { return h.make(ctx, place) })
}

// tell does one thing for a place at a time and remembers how it went.
func (h *hubCopies) tell(place string, do func() (*hubbackup.Copy, error)) (*hubbackup.Copy, error) {
	if !h.making.TryLock() {
		return nil, hint.New("a copy is being made", "wait until it is finished")
	}
	defer h.making.Unlock()
	c, err := do()
	h.audit(place, c, err)
	h.mu.Lock()
	if h.failed == nil {
		h.failed = map[string]string{}
	}
	delete(h.failed, place)
	if err != nil {
		h.failed[place] = err.Error()
	}
	h.mu.Unlock()
	h.read(place)
	return c, err
}

func (h *hubCopies) make(ctx context.Context, place string) (*hubbackup.Copy, error) {
	if why := h.Sick(); why != "" { // and so no older copy goes for this one
		return nil, hint.Wrap(fmt.Errorf("no copy is made of a state that is not to be relied on: %s", why),
			"earlier copies are kept; take a copy on another node, and restart this one")
	}
	k, err := hubbackup.LoadKeys(filepath.Join(h.dir, hubbackup.KeyName))
	if errors.Is(err, os.ErrNotExist) {
		return nil, hint.New("this node has no key for copies yet", "make it once with 'tramxa hub backup code --dir "+h.dir+" --ca FILE', and lock the paper away")
	}
	if err != nil {
		return nil, err
	}
	if k.Pin != h.pin {
		return nil, hint.Wrap(fmt.Errorf("%s is of another hub", hubbackup.KeyName), "make one with 'tramxa hub backup code --dir "+h.dir+"'")
	}
	accounts, err := usableAccounts(h.dir, h.hub)
	if err != nil {
		return nil, err
	}
	_, led := h.leader()
	work := filepath.Join(h.dir, copiesWork)
	o := hubbackup.TakeOptions{Hub: h.hub, Keys: k, Place: place, Work: work, Node: h.Config.ID, Program: cliout.ReadVersion().Version,
		Accounts: accounts, CutOff: !led, Log: h.log.For("copies", h.Config.ID)}
	for _, p := range h.members() {
		o.Peers = append(o.Peers, hubbackup.Peer(p))
	}
	began := time.Now()
	c, err := hubbackup.Take(ctx, o)
	if err != nil {
		return nil, ExplainCopy(err)
	}
	h.log.For("copies", h.Config.ID).Info("copy made and proven", "file", c.Path(), "bytes", c.Size(), "index", c.Manifest.Index, "took", time.Since(began).Round(time.Millisecond))
	return c, os.RemoveAll(work)
}

// ExplainCopy adds what to do.
func ExplainCopy(err error) error {
	switch {
	case errors.Is(err, fsm.ErrDamaged):
		return hint.Wrap(err, "nothing was copied; restart this node: it comes back from its snapshot and the others; take the copy on another node meanwhile")
	case errors.Is(err, fsm.ErrNewer):
		return hint.Wrap(err, "a newer tramxa made this copy: restore it with that version or a later one; nothing was changed")
	case errors.Is(err, os.ErrPermission) || isReadOnly(err):
		return hint.Wrap(err, "the service may write below /mnt, /media and its own directory; mount the disk there, writable for its user")
	case errors.Is(err, hubbackup.ErrDamaged), errors.Is(err, hubbackup.ErrDiffers):
		return hint.Wrap(err, "this copy cannot be relied on; take a new one on another disk, and try the older ones")
	}
	return err
}

// hourOfCopies is when nightly copies are made: an hour after the nodes have
// written their snapshots and compared their states. The nodes begin betweenNodes
// one after the other: a copy is work for a disk, and they may share one.
const (
	hourOfCopies = 3
	betweenNodes = 40 * time.Minute
)

// Nightly makes a copy in each configured place each night, and soon after a
// start when the newest is more than a day old.
func (h *hubCopies) Nightly(ctx context.Context) {
	if len(h.Config.Backup) == 0 {
		return
	}
	h.refresh()
	turn := h.Turn()
	wait := 10*time.Minute + turn
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		h.Night(ctx, time.Now(), 23*time.Hour)
		wait = time.Until(NextNight(time.Now(), turn))
	}
}

// members are the nodes of the hub.
func (h *hubCopies) members() (all []hub.Peer) {
	if h.Peers != nil {
		return h.Peers()
	}
	for _, p := range h.Config.Peers {
		all = append(all, hub.Peer(p))
	}
	return all
}

// Turn is how long after the first node this one begins.
func (h *hubCopies) Turn() (after time.Duration) {
	for _, p := range h.members() {
		if p.ID < h.Config.ID {
			after += betweenNodes
		}
	}
	return after
}

// NextNight is when a node whose turn comes that long after the first copies next.
func NextNight(now time.Time, turn time.Duration) time.Time {
	next := time.Date(now.Year(), now.Month(), now.Day(), hourOfCopies, int(turn/time.Minute), 0, 0, now.Location())
	if !next.After(now) {
		next = next.AddDate(0, 0, 1)
	}
	return next
}

// Night makes a copy in each place whose newest is older than age.
func (h *hubCopies) Night(ctx context.Context, now time.Time, age time.Duration) {
	h.refresh()
	for _, c := range h.Look() {
		if c.Problem == "" && now.Sub(c.Made) < age && !c.Made.After(now) {
			continue
		}
		_, err := h.tell(c.Place, func() (*hubbackup.Copy, error) {
			if err := h.mounted(c.Place); err != nil {
				return nil, err
			}
			return h.make(ctx, c.Place)
		})
		if err != nil {
			h.log.For("copies", h.Config.ID).Error("nightly copy of the hub", "place", c.Place, "error", err)
		}
	}
}

// mounted wants the folder of nightly copies there and on another disk. Below the
// mount point of a disk that is not mounted it would be made on the system's own.
func (h *hubCopies) mounted(place string) error {
	if _, err := vfs.OS.ReadDir(place); err != nil {
		return hint.Wrap(fmt.Errorf("the folder for copies is not there: %w", err), "is the disk mounted? make the folder on it once; it is not made by itself")
	}
	if h.besideData(place) {
		return hint.Wrap(fmt.Errorf("%s lies on the disk of the hub's own data", place), "is the other disk mounted? a copy here would be lost with the data")
	}
	return nil
}

// Stopped opens the state of a node that does not run, to copy it.
func Stopped(dir string, log cliout.Logger) control.Opener {
	return func(context.Context) (http.Handler, func() error, error) {
		c, err := config.HubPart(dir)
		if err != nil {
			return nil, nil, err
		}
		if err := BecomeOwner(dir); err != nil {
			return nil, nil, err
		}
		node, err := identity.LoadNode(dir)
		if err != nil {
			return nil, nil, fmt.Errorf("certificate of the node: %w", err)
		}
		state := filepath.Join(dir, "data", "state")
		if _, err := vfs.OS.ReadDir(state); err != nil {
			return nil, nil, hint.Wrap(fmt.Errorf("this node has no state yet: %w", err), "start it once with 'tramxa hub run --dir "+dir+"'")
		}
		f, err := fsm.Open(fsm.Options{Dir: state, BlockCache: 16 << 20, IndexCache: 16 << 20, Log: log.For("state", c.ID)})
		if err != nil {
			return nil, nil, err
		}
		if why := f.Damage(); why != nil {
			return nil, nil, hint.Wrap(errors.Join(why, f.Close()), "start the node: it comes back from its snapshot and the others; or take the copy on another node")
		}
		copies := &hubCopies{dir: dir, Config: c, pin: node.Pin, hub: f, leader: func() (hub.Peer, bool) { return hub.Peer{}, false }, log: log,
			Sick: func() string { return "" }} // f has proven itself when it was opened
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if err := copies.handle(w, r); err != nil {
				control.WriteProblem(w, err)
			}
		}), f.Close, nil
	}
}

func isReadOnly(err error) bool { return errors.Is(err, syscall.EROFS) }
