package link

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
)

// CountedPath is where a station asks whether another commune counts a person:
//
//	POST /v1/update/counted   a CountedQuery; 200 and a CountedAnswer
//
// An older hub responds with 404.
const CountedPath = UpdatePath + "/counted"

// MaxCounted is the size limit of a CountedQuery or CountedAnswer in bytes.
const MaxCounted = 2 << 10

// CountedQuery describes the person whom a user is entering. All fields are required.
type CountedQuery struct {
	Number string `json:"number"` // personal number
	Name   string `json:"name"`
	Born   string `json:"born"` // yyyy-mm-dd, yyyy-mm or yyyy
	User   uint32 `json:"user"` // the user's number at the station, for the audit log
}

// CountedAnswer names the commune that counts the person. It is zero unless the number, name and
// date of birth all agree.
type CountedAnswer struct {
	Unit  uint32 `json:"unit,omitempty"`
	Place string `json:"place,omitempty"` // the commune's name and province
	// Limited means that the station has used up the day's questions, so the hub did not search.
	Limited bool `json:"limited,omitempty"`
}

// PersonFinder is an optional interface of an Intake that also answers a CountedQuery.
type PersonFinder interface {
	// Counted answers q. It returns ErrProtocol if q is incomplete.
	Counted(ctx context.Context, p Peer, q CountedQuery) (CountedAnswer, error)
}

func (h *Hub) counted(w http.ResponseWriter, r *http.Request, p Peer) error {
	finder, ok := h.o.Intake.(PersonFinder)
	if !ok {
		return ErrNoPart
	}
	var q CountedQuery
	if json.NewDecoder(io.LimitReader(r.Body, MaxCounted)).Decode(&q) != nil { // the error may quote personal data
		return fmt.Errorf("%w: invalid question", ErrProtocol)
	}
	ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
	defer cancel()
	a, err := finder.Counted(ctx, p, q)
	if err == nil {
		writeJSON(w, http.StatusOK, a)
	}
	return err
}
