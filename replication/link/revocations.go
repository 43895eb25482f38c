package link

import (
	"context"
	"net/http"
)

// RevocationStore is an optional interface of a Province that takes back the revocations that it has lost in
// a restore. A station posts them to the path of RevocationsDocument.
type RevocationStore interface {
	// StoreRevocations merges the content of a RevocationsDocument. It returns ErrProtocol if that is invalid.
	StoreRevocations(ctx context.Context, p Peer, content []byte) error
}

func (h *Hub) revocations(w http.ResponseWriter, r *http.Request, p Peer) error {
	store, ok := h.o.Province.(RevocationStore)
	if !ok {
		return ErrNoPart
	}
	return storeBody(w, r, p, store.StoreRevocations)
}
