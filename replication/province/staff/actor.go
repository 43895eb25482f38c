package staff

import (
	"context"
	"errors"
	"time"

	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

// Actor is the user who calls an action. A page and a command call the same action, which checks the
// actor's rights and writes the audit log entry.
type Actor struct {
	Login string // or Console
	Role  Role   // unused for Console, which may do everything
	From  string // client address
	Why   string

	// Log writes an entry, or queues it if the hub cannot write now. If it is nil, Record fails then.
	Log func(context.Context, Entry) error
}

// AtConsole is the actor of a command.
var AtConsole = Actor{Login: Console}

// ErrNotAllowed means that the actor's role may not change anything.
var ErrNotAllowed = errors.New("only an operator may do this")

// MayManage returns ErrNotAllowed unless the actor has the permission Manage.
func (a Actor) MayManage() error {
	if a.Login != Console && !a.Role.May(Manage) {
		return ErrNotAllowed
	}
	return nil
}

// Entry returns an audit log entry of the actor.
func (a Actor) Entry(at time.Time, what, about string) Entry {
	return Entry{At: at, Who: a.Login, What: what, About: about, Why: a.Why, From: a.From}
}

// Change is docstore.Change for an actor who may manage the hub. It commits the edits together with
// an audit log entry, whose subject decide sets. No edits mean no entry.
func (a Actor) Change(ctx context.Context, h *hub.Hub, what string, decide func(v *fsm.View, about *string) ([]docstore.Edit, error)) error {
	if err := a.MayManage(); err != nil {
		return err
	}
	return docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		var about string
		edits, err := decide(v, &about)
		if err != nil || len(edits) == 0 {
			return nil, err
		}
		return append(edits, a.Entry(h.Now(), what, about).Edit()), nil
	})
}

// Record writes the entry of an action that cannot use Change, and has made its change. Without
// a.Log it does nothing at a data level that has no audit log.
func (a Actor) Record(ctx context.Context, h *hub.Hub, what, about string) error {
	ctx, e := context.WithoutCancel(ctx), a.Entry(h.Now(), what, about)
	switch {
	case a.Log != nil:
		return a.Log(ctx, e)
	case !h.HasDocuments():
		return nil
	}
	return Record(ctx, h, e)
}

// retryWindow is how long IsRetry takes an equal entry for a retry.
const retryWindow = time.Hour

// IsRetry reports whether the last entry about the subject of e is recent and has the same user and
// action. e.At must be set.
func IsRetry(ctx context.Context, h docstore.Store, e Entry) (retry bool) {
	// If the log cannot be read, a second entry is better than none.
	_ = WalkAuditLog(ctx, h, Query{From: e.At.Add(-retryWindow), Until: e.At.Add(retryWindow)}, func(_ string, last Entry) bool {
		retry = last.About == e.About && last.Who == e.Who && last.What == e.What
		return last.About != e.About
	})
	return retry
}
