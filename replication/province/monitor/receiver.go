package monitor

import (
	"context"
	"crypto/rand"
	"errors"

	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/province/staff"
)

// Channels by which alerts are sent. A hub has at most one receiver for each.
const (
	EmailChannel   = "email"
	WebhookChannel = "webhook"
)

// ErrInvalid wraps errors in a receiver's settings.
var ErrInvalid = errors.New("invalid alert receiver")

// A Receiver is a destination for alerts. Exactly one of Email and Webhook is set.
type Receiver struct {
	ID      string  `json:"id"` // changes with the settings, so that a new receiver gets all firing alerts
	Email   *Email  `json:"email,omitempty"`
	Webhook Webhook `json:"webhook,omitempty"`
}

// receivers is the collection of alert receivers, keyed by channel. It is readable without a quorum.
const receivers docstore.Collection[Receiver] = "alert-receivers"

// Channel returns EmailChannel or WebhookChannel.
func (r Receiver) Channel() string {
	if r.Email != nil {
		return EmailChannel
	}
	return WebhookChannel
}

// String describes the receiver without its secrets.
func (r Receiver) String() string {
	if r.Email != nil {
		return r.Email.String()
	}
	return r.Webhook.String()
}

func (r Receiver) validate() error {
	if r.Email != nil {
		return r.Email.validate()
	}
	return r.Webhook.validate()
}

func (r Receiver) send(ctx context.Context, m message) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	if r.Email != nil {
		return r.Email.send(ctx, m)
	}
	return r.Webhook.send(ctx, m)
}

// Receivers returns the alert receivers from this node's state.
func Receivers(h docstore.Hub) (list []Receiver, err error) {
	err = h.View(func(v *fsm.View) error {
		for _, channel := range []string{EmailChannel, WebhookChannel} {
			d, err := receivers.Get(v, channel)
			if err != nil {
				return err
			}
			if d.Found() {
				list = append(list, d.Value)
			}
		}
		return nil
	})
	return list, err
}

// SetReceiver replaces the receiver of a channel on all nodes.
func SetReceiver(ctx context.Context, h docstore.Hub, who string, r Receiver) error {
	if err := r.validate(); err != nil {
		return err
	}
	r.ID = rand.Text()
	return docstore.Write(ctx, h, receivers.Set(r.Channel(), r), staff.Entry{Who: who, What: "alerts.set", About: r.String()}.Edit())
}

// RemoveReceiver stops alerts on a channel.
func RemoveReceiver(ctx context.Context, h docstore.Hub, who, channel string) error {
	return docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		d, err := receivers.Get(v, channel)
		if !d.Found() {
			return nil, err
		}
		return []docstore.Edit{receivers.Remove(d), staff.Entry{Who: who, What: "alerts.remove", About: d.Value.String()}.Edit()}, err
	})
}
