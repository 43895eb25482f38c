//go:build e2e

package hub_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"tramxa/appliance/reporting/circular"
	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

const newForms = `{"version":1,"name":"Thông tư thử","codes":{"marital":[{"code":90,"vi":"thử","en":"trial"}]}}`

// TestCircularsReachStations checks that any node serves a published circular, and that
// publishing fails without a valid signature or while a node is too old.
func TestCircularsReachStations(t *testing.T) {
	t.Parallel()
	for _, level := range []uint8{1, 2} {
		w := linked(t, 1, func(o *hub.Options) { o.Level, o.RolloutEvery = level, 20*time.Millisecond })
		file, err := circular.Sign([]byte(newForms), w.Sign)
		if err != nil {
			t.Fatal(err)
		}
		publish := func(file []byte) (err error) {
			w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
				_, err = h.PublishCircular(ctx, file, "lan")
				if errors.Is(err, hub.ErrRefused) {
					return nil
				}
				return err
			})
			return err
		}
		if level == 1 {
			if err := publish(file); !errors.Is(err, hub.ErrRefused) {
				t.Errorf("published among old nodes: %v", err)
			}
			continue
		}
		w.OnLeader(replicationtest.Timeout, raised)
		if err := publish(file); err != nil {
			t.Fatal(err)
		}
		if err := publish(append(file, ' ')); !errors.Is(err, hub.ErrRefused) {
			t.Errorf("published though it was changed: %v", err)
		}
		for _, n := range w.Nodes {
			for end := time.Now().Add(replicationtest.Timeout); ; time.Sleep(20 * time.Millisecond) {
				got, err := w.UpdateClient(w.Stations[0], n).Circular(t.Context(), nil)
				if err == nil && string(got) == string(file) {
					break
				}
				if time.Now().After(end) {
					t.Fatalf("%s gives %q, %v", n.ID, got, err)
				}
			}
		}
	}
}

// raised waits until the fold version is the highest that this binary supports.
func raised(ctx context.Context, h *hub.Hub) error {
	if s := h.Status(); s.Fold < 2 {
		return errors.New("the fold version is not raised yet")
	}
	return ctx.Err()
}
