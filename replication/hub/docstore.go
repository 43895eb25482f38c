package hub

import (
	"context"

	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
)

// ViewDocuments implements docstore.Store.
func (h *Hub) ViewDocuments(fn func(docstore.Reader) error) error {
	return h.View(func(v *fsm.View) error { return fn(v) })
}

// EditDocuments implements docstore.Store.
func (h *Hub) EditDocuments(ctx context.Context, c fsm.EditDocuments) error { return h.Execute(ctx, c) }
