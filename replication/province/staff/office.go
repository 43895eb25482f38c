package staff

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/auth"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

// Office is the accounts as one node has them. It is safe for concurrent use.
type Office struct {
	hub  *hub.Hub
	node string
	auth *auth.Auth
	now  func() time.Time

	moving sync.Mutex // the node's own accounts are changed, or moved
	names  sync.Map   // login → name of those; their file has no names

	flushing sync.Mutex // held while waiting entries are written

	mu       sync.Mutex
	steps    map[string]int64 // of the last code that this node took, by key
	waiting  []docstore.Edit  // for the trail
	refusals refusals
}

// New returns the office of a node. With a nil hub it has the node's own accounts alone.
func New(h *hub.Hub, a *auth.Auth, now func() time.Time) *Office {
	o := &Office{hub: h, auth: a, now: now, steps: make(map[string]int64)}
	if h != nil {
		o.node = h.Status().Node
	}
	return o
}

// Auth returns the keeper of this node's sessions.
func (o *Office) Auth() *auth.Auth { return o.auth }

// Shared reports whether the hub has the desk, and with it roles, second factor and trail.
func (o *Office) Shared() bool { return o.hub != nil && o.hub.HasDesk() }

// Account returns the account of a login, or ErrUnknown.
func (o *Office) Account(login string) (a Account, err error) {
	own, _ := o.auth.Account(login) // first: it leaves the file after it has come into the desk
	if o.hub == nil {
		a = o.merge(a, own)
	} else {
		err = o.hub.View(func(v *fsm.View) error {
			d, err := o.read(v, auth.Plain(login), own)
			a = d.Value
			return err
		})
	}
	if err == nil && a.Login == "" {
		err = ErrUnknown
	}
	return a, err
}

// Accounts returns all, by login.
func (o *Office) Accounts() ([]Account, error) {
	all := make(map[string]Account)
	for login := range o.auth.Logins() {
		if a, err := o.Account(login); err == nil {
			all[login] = a
		}
	}
	shared, err := o.shared(0)
	for _, d := range shared {
		all[d.Key] = d.Value
	}
	return slices.SortedFunc(maps.Values(all), func(a, b Account) int { return strings.Compare(a.Login, b.Login) }), err
}

func (o *Office) shared(limit int) (list []docstore.Doc[Account], err error) {
	if o.hub == nil {
		return nil, nil
	}
	err = o.hub.View(func(v *fsm.View) error {
		list, err = accounts.List(v, docstore.Range{Limit: limit})
		return err
	})
	return list, err
}

// Empty reports whether there is no account yet. A state that cannot be read is not empty.
func (o *Office) Empty() bool {
	if !o.auth.Empty() {
		return false
	}
	list, err := o.shared(1)
	return err == nil && len(list) == 0
}

const (
	notePatience = 3 * time.Second
	maxWaiting   = 10_000
)

// Note writes an entry about something that happens also when the trail cannot be written,
// like a login. The entry then waits in memory. A look at a person wants Record.
func (o *Office) Note(ctx context.Context, e Entry) {
	e.At = o.now()
	edit := e.Edit()
	if o.briefly(ctx, func(ctx context.Context) error { return docstore.Write(ctx, o.hub, edit) }) != nil {
		o.later(edit)
	}
}

func (o *Office) later(edit docstore.Edit) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.queue(edit)
}

// queue keeps an entry for Tend. The caller holds mu.
func (o *Office) queue(edit docstore.Edit) {
	if len(o.waiting) < maxWaiting {
		o.waiting = append(o.waiting, edit)
	}
}

// led reports whether writing is worth a try.
func (o *Office) led() bool {
	if !o.Shared() {
		return false
	}
	_, ok := o.hub.Leader()
	return ok
}

// briefly writes without keeping anybody waiting for an election.
func (o *Office) briefly(ctx context.Context, write func(context.Context) error) error {
	if !o.led() {
		return hub.ErrNotLeader
	}
	ctx, cancel := context.WithTimeout(ctx, notePatience)
	defer cancel()
	return write(ctx)
}

// Tend moves the node's own accounts into the desk and writes the entries that wait, as far
// as the hub takes them now. The node calls it every second or so.
func (o *Office) Tend(ctx context.Context) error {
	if !o.led() {
		return nil
	}
	if err := o.moveIn(ctx); err != nil {
		return err
	}
	o.mu.Lock()
	o.rotateRefusals(o.now())
	o.mu.Unlock()
	return o.writeWaiting(ctx)
}

// Flush writes the entries that wait and the counts of refusals so far. Call it before reading
// the trail or stopping the node.
func (o *Office) Flush(ctx context.Context) error {
	o.mu.Lock()
	o.summarizeRefusals(o.now())
	o.mu.Unlock()
	return o.briefly(ctx, o.writeWaiting)
}

func (o *Office) writeWaiting(ctx context.Context) error {
	o.flushing.Lock()
	defer o.flushing.Unlock()
	for {
		o.mu.Lock()
		edits := o.waiting[:min(len(o.waiting), 20)]
		o.mu.Unlock()
		if err := docstore.Write(ctx, o.hub, edits...); err != nil || len(edits) == 0 {
			return err
		}
		o.mu.Lock()
		o.waiting = o.waiting[len(edits):]
		o.mu.Unlock()
	}
}
