package link

import (
	"context"
	"errors"
	"net/http"

	"tramxa/replication/health"
)

// healthHeader carries Hello.Health and Welcome.Health. Older versions ignore it.
const healthHeader = "Tx-Health"

func setHealth(h http.Header, b []byte) {
	if len(b) > 0 {
		h.Set(healthHeader, header(b))
	}
}

// getHealth returns nil if the header is missing or invalid, which must not prevent a link.
func getHealth(h http.Header) []byte {
	if b, _ := fromHeader(h.Get(healthHeader), health.MaxSize); len(b) > 0 {
		return b
	}
	return nil
}

// HealthStore is an optional interface of an Intake that sets Welcome.Health.
type HealthStore interface {
	// StoreHealth stores h.Health, which arrived on the link that h opened.
	StoreHealth(ctx context.Context, h Hello) error
	// NoteTwin records that h was refused because another process of the installation has a live link.
	NoteTwin(ctx context.Context, h Hello)
}

// withHealth returns a message handler that stores health records and passes all other messages to next.
func (l *hubLink) withHealth(ctx context.Context, next func([]byte) error) func([]byte) error {
	return func(b []byte) error {
		store, ok := l.hub.o.Intake.(HealthStore)
		if m, err := ParseMessage(b); ok && err == nil && m.Type == TypeHealth {
			hello := l.hello
			hello.Health = m.Data
			return store.StoreHealth(ctx, hello)
		}
		return next(b)
	}
}

// SendHealth sends a health record, which gets no response. It must not be called concurrently with
// Send. It returns errors.ErrUnsupported if the hub takes no records.
func (c *Conn) SendHealth(record []byte) error {
	if c.welcome.Health == nil {
		return errors.ErrUnsupported
	}
	return c.write(Message{Type: TypeHealth, Data: record}.Marshal())
}
