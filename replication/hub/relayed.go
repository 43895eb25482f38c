package hub

import (
	"context"
	"io"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/courier"
	"tramxa/replication/fsm"
)

// A Handover describes how a station gave a courier file to its district server.
type Handover struct {
	At    time.Time
	Acked journal.Seq // the station's cursor; a lower watermark means that the hub has lost records

	// Received equals At if the district's clock was compared with the hub's, and is zero otherwise.
	// ImportRelayed may raise At, but not Received.
	Received time.Time `json:",omitzero"`
	Original time.Time `json:",omitzero"` // At, before ImportRelayed has raised it
}

type handoverKey struct{}

// ImportRelayed is like ImportCourier for a file that waited at a district server. The station's last
// contact and the arrival of its records are dated by the handover, so an old file is not a new contact.
func (h *Hub) ImportRelayed(ctx context.Context, file []byte, from Handover, answer io.Writer) (CourierResult, error) {
	from.Original = from.At
	head, _ := courier.ReadHeader(file) // ImportCourier reports an invalid header
	err := h.fsm.View(func(v *fsm.View) error {
		row, _, err := v.Station(head.Station)
		if last := h.stationStatus(row, "").LastContact; last.After(from.At) { // the last contact never moves back
			from.At = last
		}
		return err
	})
	if err != nil {
		return CourierResult{}, err
	}
	return h.ImportCourier(context.WithValue(ctx, handoverKey{}, from), file, answer)
}

func handoverOf(ctx context.Context) (Handover, bool) {
	from, ok := ctx.Value(handoverKey{}).(Handover)
	return from, ok
}

// contactTime returns when the station sent the hello or batch that is being handled.
func (h *Hub) contactTime(ctx context.Context) time.Time {
	now := h.o.Now()
	if from, ok := handoverOf(ctx); ok && from.At.Before(now) && from.At.Unix() > 0 {
		return from.At
	}
	return now
}
