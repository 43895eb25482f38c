package pgfeed

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/province/staff"
)

// order is the standing order to feed. It holds the password, as the state holds the
// stations' secrets.
type order struct {
	Target
	Every int `json:"every_seconds"`
	// Incarnation is of the hub that was given the order. One that is restored from a copy
	// waits for a new word: it may be a drill, and would set the database back.
	Incarnation string    `json:"incarnation"`
	State       State     `json:"state"`
	Since       time.Time `json:"since"`
	Trouble     string    `json:"trouble,omitempty"`
}

const (
	orders docstore.Shelf[order] = "feed"

	orderKey = "postgresql"
)

// State is how the standing order is.
type State string

// The states.
const (
	Off      State = "off"
	Starting State = "starting" // no pass has ended yet
	Running  State = "running"  // the last pass went through
	Failing  State = "failing"
	Held     State = "held" // the hub was restored from a copy; Start lets it go on
)

// Status is the standing order as every node knows it.
type Status struct {
	State    State     `json:"state"`
	Since    time.Time `json:"since,omitzero"`
	To       string    `json:"to,omitempty"`
	Province int       `json:"province,omitempty"`
	Every    int       `json:"every_seconds,omitempty"`
	Trouble  string    `json:"trouble,omitempty"`
}

// standing reads the order, and this hub's incarnation.
func (f Feed) standing() (d docstore.Doc[order], incarnation string, err error) {
	err = f.Hub.View(func(v *fsm.View) error {
		own, err := v.Incarnation()
		if incarnation = hex.EncodeToString(own[:]); err == nil {
			d, err = orders.Get(v, orderKey)
		}
		return err
	})
	if !d.Found() {
		d.Value.State = Off
	} else if d.Value.Incarnation != incarnation {
		d.Value.State, d.Value.Since, d.Value.Trouble = Held, time.Time{}, ""
	}
	return d, incarnation, err
}

// Status tells how the standing order is.
func (f Feed) Status() (Status, error) {
	d, _, err := f.standing()
	if o := d.Value; d.Found() {
		return Status{o.State, o.Since, o.String(), o.Province, o.Every, o.Trouble}, err
	}
	return Status{State: Off}, err
}

// Complete fills in from the standing order what a target leaves out, and validates it.
func (f Feed) Complete(t Target) (Target, error) {
	d, _, err := f.standing()
	if t.URL == "" {
		t.URL = d.Value.URL
	}
	if t.Province == 0 {
		t.Province = d.Value.Province
	}
	return t, errors.Join(err, t.Validate())
}

func (f Feed) entry(who, what string, t Target) staff.Entry {
	return staff.Entry{At: f.Now(), Who: who, What: what, About: fmt.Sprintf("%s (%02d)", t, t.Province), Person: what != "feed.stop"}
}

// ErrHeld means that the target is that of an order from before the hub was restored.
var ErrHeld = errors.New("this hub was restored from a copy, and a pass would set the database back to it")

// Once makes a pass, after the audit trail has taken who wanted it.
func (f Feed) Once(ctx context.Context, who string, t Target, anew bool) (Fed, error) {
	if err := t.Validate(); err != nil {
		return Fed{}, err
	}
	if d, _, err := f.standing(); err != nil || d.Value.State == Held && d.Value.Target == t {
		return Fed{}, cmp.Or(err, ErrHeld)
	}
	if err := staff.Record(ctx, f.Hub, f.entry(who, "feed.run", t)); err != nil {
		return Fed{}, err
	}
	return f.Pass(ctx, t, anew)
}

// Start gives the standing order: the node that leads makes a pass now, and again after
// each rest of so many seconds. It is refused unless this node reaches the database.
func (f Feed) Start(ctx context.Context, who string, t Target, every int) error {
	db, err := open(ctx, t, f.Pin.String(), true)
	if err != nil {
		return err
	}
	db.close()
	_, incarnation, err := f.standing()
	if err != nil {
		return err
	}
	o := order{Target: t, Every: every, Incarnation: incarnation, State: Starting, Since: f.Now()}
	return docstore.Write(ctx, f.Hub, orders.Set(orderKey, o), f.entry(who, "feed.start", t).Edit())
}

// Stop takes the standing order back, and so ends its pass. The database keeps its rows.
func (f Feed) Stop(ctx context.Context, who string) error {
	if err := f.Hub.Current(ctx); err != nil {
		return err
	}
	return docstore.Change(ctx, f.Hub, func(v *fsm.View) ([]docstore.Edit, error) {
		d, err := orders.Get(v, orderKey)
		if !d.Found() {
			return nil, err
		}
		return []docstore.Edit{orders.Remove(d), f.entry(who, "feed.stop", d.Value.Target).Edit()}, err
	})
}

// Keep follows the standing order whenever this node leads, until ctx ends.
func (f Feed) Keep(ctx context.Context, log *slog.Logger) {
	var ended time.Time
	var served uint64 // version of the order
	for tick(ctx) {
		d, _, err := f.standing()
		o := d.Value
		rest := time.Duration(o.Every) * time.Second
		if o.State == Failing {
			rest = min(rest, 5*time.Minute)
		}
		due := time.Since(ended) >= rest || o.State == Starting && d.Version != served
		if err != nil || o.State == Off || o.State == Held || !due || !f.Hub.Leads() {
			continue
		}
		if err := f.serve(ctx, d); err != nil {
			log.Warn("the feed to PostgreSQL fails", "to", o.String(), "error", err)
		}
		ended, served = time.Now(), d.Version
	}
}

// tick waits a second; false when ctx ends.
func tick(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(time.Second):
		return true
	}
}

// serve makes a pass for as long as the order stands, and notes a change of its state.
func (f Feed) serve(ctx context.Context, d docstore.Doc[order]) error {
	stands, cancel := context.WithCancel(ctx)
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer cancel()
		_, err = f.Pass(stands, d.Value.Target, false)
	}()
	for tick(stands) {
		if now, _, _ := f.standing(); now.Version != d.Version {
			cancel()
		}
	}
	<-done
	if errors.Is(err, context.Canceled) || ctx.Err() != nil {
		return nil
	}
	return errors.Join(err, f.note(ctx, d, err))
}

func (f Feed) note(ctx context.Context, d docstore.Doc[order], failure error) error {
	state, trouble := Running, ""
	if failure != nil {
		state, trouble = Failing, fmt.Sprintf("%.500s", failure)
	}
	o := &d.Value
	if o.State == state && o.Trouble == trouble {
		return nil
	}
	if o.Trouble = trouble; o.State != state {
		o.State, o.Since = state, f.Now()
	}
	if err := docstore.Write(ctx, f.Hub, orders.Put(d)); !errors.Is(err, docstore.ErrStale) {
		return err
	}
	return nil // there is a newer order
}
