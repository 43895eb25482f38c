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

// Record writes the entry of an action that cannot use Change. It does nothing at a data level
// that has no audit log.
func (a Actor) Record(ctx context.Context, h *hub.Hub, what, about string) error {
	if !h.HasDocuments() {
		return nil
	}
	return Record(ctx, h, a.Entry(h.Now(), what, about))
}

// retryWindow is how long RecordOnce takes an equal entry for a retry.
const retryWindow = time.Hour

// RecordOnce is like Record for an event that a machine may retry. It writes nothing if the last
// entry about the same subject is recent and has the same user and action. e.At must be set.
func RecordOnce(ctx context.Context, h docstore.Store, e Entry) error {
	retry := false
	err := WalkAuditLog(ctx, h, Query{From: e.At.Add(-retryWindow), Until: e.At.Add(retryWindow)}, func(_ string, last Entry) bool {
		retry = last.About == e.About && last.Who == e.Who && last.What == e.What
		return last.About != e.About
	})
	if retry || err != nil {
		return err
	}
	return Record(ctx, h, e)
}
