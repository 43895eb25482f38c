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

// Service manages accounts, logins and the audit log on one hub node. It is safe for concurrent use.
type Office struct {
	hub  *hub.Hub
	node string
	auth *auth.Auth
	now  func() time.Time

	moving sync.Mutex // held while local accounts are changed or migrated
	names  sync.Map   // login → name for local accounts, whose file stores no names

	flushing sync.Mutex // held while waiting entries are written

	mu       sync.Mutex
	steps    map[string]int64 // time step of the last code accepted on this node, by key
	waiting  []docstore.Edit  // queued audit log entries
	refusals refusals
}

// New returns the Service of a node. If h is nil, it uses only local accounts.
func New(h *hub.Hub, a *auth.Auth, now func() time.Time) *Office {
	o := &Office{hub: h, auth: a, now: now, steps: make(map[string]int64)}
	if h != nil {
		o.node = h.Status().Node
	}
	return o
}

// Auth returns this node's session manager.
func (o *Office) Auth() *auth.Auth { return o.auth }

// Shared reports whether the hub has a document store, which roles, second factors and the
// audit log require.
func (o *Office) Shared() bool { return o.hub != nil && o.hub.HasDesk() }

// Account returns the account with the given login, or ErrUnknownLogin.
func (o *Office) Account(login string) (a Account, err error) {
	own, _ := o.auth.Account(login) // read first: migration deletes it after writing the shared account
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

// Accounts returns all accounts, ordered by login.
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

// Empty reports whether no account exists. It returns false if the state cannot be read.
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

// Log writes an audit log entry, or queues it in memory if that fails. It is for events that
// must proceed regardless, such as logins. Use Record for access to personal data.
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

// queue buffers an entry for Maintain. The caller holds mu.
func (o *Office) queue(edit docstore.Edit) {
	if len(o.waiting) < maxWaiting {
		o.waiting = append(o.waiting, edit)
	}
}

// hasLeader reports whether the hub has a document store and a leader.
func (o *Office) led() bool {
	if !o.Shared() {
		return false
	}
	_, ok := o.hub.Leader()
	return ok
}

// tryWrite calls write with a short timeout, or fails at once if there is no leader.
func (o *Office) briefly(ctx context.Context, write func(context.Context) error) error {
	if !o.led() {
		return hub.ErrNotLeader
	}
	ctx, cancel := context.WithTimeout(ctx, notePatience)
	defer cancel()
	return write(ctx)
}

// Maintain migrates local accounts to the document store and writes the queued audit log
// entries, if there is a leader. The node calls it about once a second.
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

// Flush writes the queued audit log entries and the counts of denied requests. Call it before
// reading the audit log or stopping the node.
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
