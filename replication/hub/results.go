package hub

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"tramxa/replication/docstore"
	"tramxa/replication/downlink"
	"tramxa/replication/fsm"
	"tramxa/replication/link"
	"tramxa/replication/orders"
)

const (
	// Results has the last answered request of each kind, by StationKey, a slash and the kind.
	Results docstore.Collection[orders.Entry] = "request-results"
	// Bundles has each station's last diagnostic bundle in parts, by StationKey, a slash and a number.
	Bundles docstore.Collection[[]byte] = "request-bundles"

	bundlePart = 2800 // so that the document stays below 4 KiB, and its space is reclaimed
)

var _ link.ResultStore = (*Hub)(nil)

// SignRequest returns this node's signature of an orders.Request.Statement.
func (h *Hub) SignRequest(statement []byte) ([]byte, error) { return h.o.Node.Sign(statement) }

// StoreResult implements link.ResultStore. It removes the request from the station's document, which
// acknowledges the result. It ignores a result whose request is not there, and one from a replaced PC.
func (h *Hub) StoreResult(ctx context.Context, p link.Peer, report []byte) error {
	r, err := orders.ParseReport(report)
	if err != nil {
		return fmt.Errorf("%w: %w", link.ErrProtocol, err)
	}
	key := StationKey(p.Station)
	return docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		row, err1 := activeStation(v, p)
		doc, err2 := downlink.Orders.Collection.Get(v, key)
		i := slices.IndexFunc(doc.Value.Requests, func(q orders.Request) bool { return q.ID == r.ID })
		if err := cmp.Or(err1, err2); err != nil || i < 0 || !bytes.Equal(r.Install, row.Install[:]) {
			return nil, err
		}
		e := orders.Entry{Request: doc.Value.Requests[i], Result: r.Result}
		e.Signature, e.Ended = nil, h.o.Now().UTC() // the station's clock may be wrong
		doc.Value.Requests = slices.Delete(doc.Value.Requests, i, i+1)
		edits := []docstore.Edit{downlink.Orders.Collection.Put(doc), Results.Set(key+"/"+string(e.Kind), e)}
		if e.Kind != orders.Diagnosis {
			return edits, nil
		}
		old, err := Bundles.List(v, docstore.Range{Prefix: key + "/"})
		parts := slices.Collect(slices.Chunk(r.Bundle, bundlePart))
		for n, part := range parts {
			edits = append(edits, Bundles.Set(fmt.Sprintf("%s/%02d", key, n), part))
		}
		for _, d := range old[min(len(parts), len(old)):] {
			edits = append(edits, Bundles.Remove(d))
		}
		return edits, err
	})
}
