package hub

import (
	"context"
	"time"

	"tramxa/replication/docstore"
	"tramxa/replication/downlink"
	"tramxa/replication/fsm"
	"tramxa/replication/link"
	"tramxa/replication/orders"
)

// twinFor is how long only one PC must have sent before the report of a twin ends.
const twinFor = 14 * 24 * time.Hour

// NoteTwin implements link.HealthStore.
func (h *Hub) NoteTwin(ctx context.Context, hello link.Hello) { h.noteSender(ctx, hello, true) }

// noteSender looks for a second PC behind a hello that gets no link.
func (h *Hub) noteSender(ctx context.Context, hello link.Hello, twin bool) {
	if !h.takesHealth(hello) {
		return
	}
	if _, err := h.changeHealth(ctx, hello, false, twin); err != nil {
		h.o.Log.Warn("cannot store the sender of a hello", "station", hello.Station, "error", err)
	}
}

// twinEdits starts, renews or ends the report of a twin. It is in the station's orders, so that both PCs show it.
func twinEdits(v *fsm.View, hello link.Hello, twin bool, now time.Time) ([]docstore.Edit, error) {
	doc, err := downlink.Orders.Collection.Get(v, StationKey(hello.Station))
	switch t, pc := &doc.Value.Twin, orders.PC(hello.Install); {
	case twin && (t.PC != pc || now.Sub(t.At).Abs() > 24*time.Hour):
		*t = orders.Twin{PC: pc, At: now.UTC().Truncate(time.Second)}
	case t.PC != "" && now.Sub(t.At).Abs() > twinFor:
		*t = orders.Twin{}
	default:
		return nil, err
	}
	return []docstore.Edit{downlink.Orders.Collection.Put(doc)}, err
}
