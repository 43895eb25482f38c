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
	"tramxa/replication/hub"
)

// Service manages accounts, logins and the audit log on one hub node. It is safe for concurrent use.
type Service struct {
	store docstore.Store
	hub   *hub.Hub // nil unless store is a hub
	node  string
	auth  *auth.Auth
	now   func() time.Time

	moving sync.Mutex // held while local accounts are changed or migrated

	namesMu sync.Mutex
	names   map[string]string // by login, for local accounts, whose file stores no names

	flushing sync.Mutex // held while waiting entries are written

	mu       sync.Mutex
	steps    map[string]int64 // time step of the last code accepted on this node, by key
	waiting  []docstore.Edit  // queued audit log entries
	refusals refusals
}

// New returns the Service of a node. If h is nil, it uses only the accounts in this node's file.
func New(h *hub.Hub, a *auth.Auth, now func() time.Time) *Service {
	o := &Service{hub: h, auth: a, now: now, names: make(map[string]string), steps: make(map[string]int64)}
	if h != nil {
		o.store, o.node = h, h.Status().Node
	}
	return o
}

// NewStandalone returns the Service of a server that is not a hub node. All accounts are in store; a only
// hashes passwords and tracks sessions and lockouts.
func NewStandalone(store docstore.Store, a *auth.Auth, now func() time.Time) *Service {
	o := New(nil, a, now)
	o.store = store
	return o
}

// Auth returns this node's session manager.
func (o *Service) Auth() *auth.Auth { return o.auth }

// HasDocumentStore reports whether the hub has a document store, which roles, second factors and the
// audit log require.
func (o *Service) HasDocumentStore() bool {
	return o.store != nil && (o.hub == nil || o.hub.HasDocuments())
}

// Account returns the account with the given login, or ErrUnknownLogin.
func (o *Service) Account(login string) (a Account, err error) {
	own, _ := o.auth.Account(login) // read first: migration deletes it after writing the shared account
	if o.store == nil {
		a = o.merge(a, own)
	} else {
		err = o.store.ViewDocuments(func(v docstore.Reader) error {
			d, err := o.read(v, auth.NormalizeLogin(login), own)
			a = d.Value
			return err
		})
	}
	if err == nil && a.Login == "" {
		err = ErrUnknownLogin
	}
	return a, err
}

// Accounts returns all accounts, ordered by login.
func (o *Service) Accounts() ([]Account, error) {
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

func (o *Service) shared(limit int) (list []docstore.Doc[Account], err error) {
	if o.store == nil {
		return nil, nil
	}
	err = o.store.ViewDocuments(func(v docstore.Reader) error {
		list, err = accounts.List(v, docstore.Range{Limit: limit})
		return err
	})
	return list, err
}

// Empty reports whether no account exists. It returns false if the state cannot be read.
func (o *Service) Empty() bool {
	if !o.auth.HasNoAccounts() {
		return false
	}
	list, err := o.shared(1)
	return err == nil && len(list) == 0
}

const (
	logTimeout = 3 * time.Second
	maxWaiting = 10_000
)

// Log writes an audit log entry, or queues it in memory if that fails. It is for events that
// must proceed regardless, such as logins. Use Record for access to personal data.
func (o *Service) Log(ctx context.Context, e Entry) {
	e.At = o.now()
	edit := e.Edit()
	if o.tryWrite(ctx, func(ctx context.Context) error { return docstore.Write(ctx, o.store, edit) }) != nil {
		o.later(edit)
	}
}

func (o *Service) later(edit docstore.Edit) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.queue(edit)
}

// queue buffers an audit log entry until Maintain can write it. The caller holds mu.
func (o *Service) queue(edit docstore.Edit) {
	if len(o.waiting) < maxWaiting {
		o.waiting = append(o.waiting, edit)
	}
}

func (o *Service) hasLeader() bool {
	if !o.HasDocumentStore() {
		return false
	}
	if o.hub == nil {
		return true
	}
	_, ok := o.hub.Leader()
	return ok
}

func (o *Service) tryWrite(ctx context.Context, write func(context.Context) error) error {
	if !o.hasLeader() {
		return hub.ErrNotLeader
	}
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	return write(ctx)
}

// Maintain migrates local accounts to the document store and writes the queued audit log
// entries, if there is a leader. The node calls it about once a second.
func (o *Service) Maintain(ctx context.Context) error {
	if !o.hasLeader() {
		return nil
	}
	if err := o.migrateLocal(ctx); err != nil {
		return err
	}
	o.mu.Lock()
	o.rotateRefusals(o.now())
	o.mu.Unlock()
	return o.writeWaiting(ctx)
}

// Flush writes the queued audit log entries and the counts of denied requests. Call it before
// reading the audit log or stopping the node.
func (o *Service) Flush(ctx context.Context) error {
	o.mu.Lock()
	o.summarizeRefusals(o.now())
	o.mu.Unlock()
	return o.tryWrite(ctx, o.writeWaiting)
}

func (o *Service) writeWaiting(ctx context.Context) error {
	o.flushing.Lock()
	defer o.flushing.Unlock()
	for {
		o.mu.Lock()
		edits := o.waiting[:min(len(o.waiting), 20)]
		o.mu.Unlock()
		if err := docstore.Write(ctx, o.store, edits...); err != nil || len(edits) == 0 {
			return err
		}
		o.mu.Lock()
		o.waiting = o.waiting[len(edits):]
		o.mu.Unlock()
	}
}
