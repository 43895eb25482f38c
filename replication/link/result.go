package link

import (
	"context"
	"io"
	"net/http"
	"time"
)

// ResultPath is where a station posts the result of a request in OrdersDocument. The response is 204.
const ResultPath = UpdatePath + "/result"

// resultTimeout allows for a diagnostic bundle on a slow connection.
const resultTimeout = 5 * time.Minute

// ResultStore is an optional interface of a Province that also takes the results of requests.
type ResultStore interface {
	// StoreResult stores an encoded orders.Report. It returns ErrProtocol if that is invalid.
	StoreResult(ctx context.Context, p Peer, report []byte) error
}

func (h *Hub) result(w http.ResponseWriter, r *http.Request, p Peer) error {
	store, ok := h.o.Province.(ResultStore)
	if !ok {
		return ErrNoPart
	}
	return storeBody(w, r, p, store.StoreResult)
}

// storeBody passes a request's body to store, and responds with 204.
func storeBody(w http.ResponseWriter, r *http.Request, p Peer, store func(context.Context, Peer, []byte) error) error {
	if err := http.NewResponseController(w).SetReadDeadline(time.Now().Add(resultTimeout)); err != nil {
		return err
	}
	b, err := io.ReadAll(io.LimitReader(r.Body, MaxMailMessage))
	if err == nil {
		err = store(r.Context(), p, b)
	}
	if err == nil {
		w.WriteHeader(http.StatusNoContent)
	}
	return err
}
